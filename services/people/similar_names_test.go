package people

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/store/mem"
)

func wantOwner(t *testing.T, s *Service, name board.Name, want board.UserID) {
	t.Helper()
	if got, err := s.Directory.Owner(t.Context(), name); got.User != want || got.FullName() != name || err != nil {
		t.Errorf("%s belongs to %+v, %v; want %s", name, got, err, want)
	}
}

// Ian and Lan both get their names, in any order and way, and keep them through a reset. Nobody can pose as either.
func TestTwinNamesShareABoard(t *testing.T) {
	for _, pair := range [][]board.UserID{{"Ian", "Lan"}, {"Lan", "Ian"}, {"Ema", "Erna"}} {
		for _, invited := range [][]bool{{false, false}, {false, true}, {true, false}, {true, true}} {
			t.Run(fmt.Sprint(pair, invited), func(t *testing.T) {
				core := mem.NewData()
				s, owners := openInMode(t, core, "open"), map[board.UserID]board.UserID{}
				for i, name := range pair {
					must(t, s.Names.CheckFree(t.Context(), board.Name(name)))
					if invited[i] {
						owners[name] = makeInvites(t, s, board.InviteRequest{Names: []board.UserID{name}})[0].User
					} else {
						owners[name] = claim(t, s, visitor(i, name), nil).User
					}
				}
				s = restoreOver(t, core, mem.NewData())
				for name, user := range owners {
					wantOwner(t, s, board.Name(name), user)
					cyrillic := strings.ReplaceAll(string(name), "a", "\u0430")
					for _, imitation := range []string{string(name), name.FoldName(), cyrillic} {
						claim(t, s, visitor(9, board.UserID(imitation)), board.ErrNameTaken)
					}
				}
			})
		}
	}
}

func TestErasureLeavesTheSimilarName(t *testing.T) {
	players := []board.Claim{visitor(1, "Ian"), visitor(2, "Lan")}
	for i, erased := range players {
		core, backup, stays := mem.NewData(), mem.NewData(), players[1-i]
		s := openInMode(t, core, "open")
		claim(t, s, players[0], nil)
		restoreOver(t, core, backup).Close()
		claim(t, s, players[1], nil)
		_, err := s.Erasures.Erase(t.Context(), board.PersonChange{User: erased.User})
		must(t, err)
		if strings.Contains(dumpRows(core), fmt.Sprintf(`%q,"traits"`, erased.User)) {
			t.Errorf("a row still says who was %s", erased.Name)
		}
		for _, s := range []*Service{s, restoreOver(t, core, backup)} {
			wantOwner(t, s, board.Name(stays.Name), stays.User)
			claim(t, s, visitor(3, erased.Name), board.ErrNameTaken)
		}
	}
}

func TestRenameCannotImitateTheSimilarName(t *testing.T) {
	s := openInMode(t, mem.NewData(), "open")
	ian := claim(t, s, visitor(1, "Ian"), nil)
	claim(t, s, visitor(2, "Lan"), nil)
	_, err := s.Names.Rename(t.Context(), board.PersonChange{User: ian.User, Name: "lan"})
	if !errors.Is(err, board.ErrNameTaken) {
		t.Errorf("got %v", err)
	}
}

// An older release's row does not say which of the names it stands for.
func TestRowWithoutTraitsKeepsBothNames(t *testing.T) {
	s := openInMode(t, mem.NewData(), "open")
	_, err := s.Names.rows.InsertHolder(t.Context(), rows.LookupChain("Lan").Key(0), rows.Holder{User: "anon-1"})
	must(t, err)
	claim(t, s, visitor(2, "Lan"), board.ErrNameTaken)
	claim(t, s, visitor(3, "Ian"), board.ErrNameTaken)
}
