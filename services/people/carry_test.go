package people

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// restoreOver does to the people of two boards what a restore does, and opens the result. It carries twice, as after a crash.
func restoreOver(t *testing.T, replaced, backup *mem.Data) *Service {
	t.Helper()
	if _, err := mem.NewShared(backup).Meta(t.Context()); err != nil {
		backup.Create(store.Meta{Format: store.FormatVersion})
	}
	for range 2 {
		unreadable := func(err error) { t.Error(err) }
		_, err := Carry(t.Context(), mem.NewShared(replaced), mem.NewShared(backup), unreadable, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
	}
	return openInMode(t, backup, "open")
}

// One partition gets more of the largest rows than a commit holds.
func TestResetKeepsAllClaims(t *testing.T) {
	replaced := mem.NewData()
	old := openInMode(t, replaced, "open")
	for i, count := 0, 0; count < 2*carriedPerCommit; i++ {
		if c := visitor(i, board.UserID(fmt.Sprintf("%06d%s", i, strings.Repeat("𝔸", 42)))); rows.UserKey(c.User).Partition == store.Claims(0) {
			c.Password = strings.Repeat("0", 64)
			claim(t, old, c, nil)
			count++
		}
	}
	reset := mem.NewData()
	restoreOver(t, replaced, reset)
	if dumpRows(reset) != dumpRows(replaced) {
		t.Error("the rows differ")
	}
}

func TestTheBackupKeepsANameOfBothBoards(t *testing.T) {
	replaced, backup := mem.NewData(), mem.NewData()
	old, next := openInMode(t, replaced, "open"), openInMode(t, backup, "open")
	claim(t, next, visitor(1, "Ann"), nil)
	claim(t, next, visitor(2, "Bob"), nil)
	cleo := makeInvites(t, next, board.InviteRequest{Names: []board.UserID{"Cleo"}})[0].User
	losers := []board.NameEntry{
		claim(t, old, visitor(3, "ann"), nil), makeInvites(t, old, board.InviteRequest{Names: []board.UserID{"Bob"}})[0], claim(t, old, visitor(4, "Cleo"), nil),
	}
	claim(t, old, visitor(5, "Dee"), nil)
	s := restoreOver(t, replaced, backup)
	for name, want := range map[board.Name]board.UserID{"Ann": "anon-1", "Bob": "anon-2", "Cleo": cleo, "Dee": "anon-5"} {
		if owner, err := s.Directory.Owner(t.Context(), name); owner.User != want || owner.FullName() != name || err != nil {
			t.Errorf("%s belongs to %+v, %v; want %s", name, owner, err, want)
		}
	}
	for _, loser := range losers {
		if entry, err := s.Links.Use(t.Context(), loser.ID, "", ""); err != nil || !strings.HasPrefix(string(entry.Name), string(loser.Name)+" ") {
			t.Errorf("the other %s is now %+v, %v; want a suffix", loser.Name, entry, err)
		}
	}
}

func TestRestoreDoesNotReviveAnAddress(t *testing.T) {
	replaced, backup := mem.NewData(), mem.NewData()
	old := openInMode(t, replaced, "open")
	c := board.Claim{ID: "0000000000000001", Name: "bot", Address: "a"}
	claim(t, openInMode(t, backup, "open"), c, nil)
	mustUse(t, old, claim(t, old, c, nil).ID, "", "bot")
	claim(t, restoreOver(t, replaced, backup), board.Claim{Name: "bot", Address: "a"}, board.ErrNameTaken)
}

// A revoked link stays revoked, and a link that is newer than the backup works.
func TestRestoreKeepsTheNewerInvites(t *testing.T) {
	replaced, backup := mem.NewData(), mem.NewData()
	old := openInMode(t, replaced, "open")
	invite := func(name board.UserID) string {
		return makeInvites(t, old, board.InviteRequest{Names: []board.UserID{name}})[0].ID
	}
	revoked := invite("Ann")
	restoreOver(t, replaced, backup).Close() // now the backup has that invite
	if _, err := old.Links.Revoke(t.Context(), []string{revoked}, "host", ""); err != nil {
		t.Fatal(err)
	}
	newer := invite("Bob")
	s := restoreOver(t, replaced, backup)
	if _, err := s.Links.Use(t.Context(), revoked, "", ""); !errors.Is(err, board.ErrEntryRevoked) {
		t.Errorf("the revoked link gives %v", err)
	}
	mustUse(t, s, newer, "", "Bob")
}

// Two servers have continued one board. The older decision of the replaced one must not win by being appended last.
func TestTheNewerRoomCodeOfDivergedBoardsWins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		setRoom := func(data *mem.Data, on bool) string {
			time.Sleep(time.Second)
			s := openInMode(t, data, "open")
			if err := s.Room.Set(t.Context(), on, "host", ""); err != nil {
				t.Fatal(err)
			}
			return s.Room.Seed()
		}
		replaced, backup := mem.NewData(), mem.NewData()
		setRoom(replaced, false)
		want := setRoom(backup, true)
		if got := restoreOver(t, replaced, backup).Room.Seed(); got != want {
			t.Errorf("got the seed %q, want the backup's newer one", got)
		}
		want = setRoom(replaced, true)
		if got := restoreOver(t, replaced, backup).Room.Seed(); got != want {
			t.Errorf("got the seed %q, want the replaced board's newer one", got)
		}
	})
}
