package people

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// restoreOver does to the people of two boards what a restore does, and opens the result. It carries twice, as after a crash.
func restoreOver(t *testing.T, replaced, backup *mem.Data) *Service {
	t.Helper()
	for _, entry := range replaced.Journal(store.People(), 1) {
		if _, err := store.Append(t.Context(), mem.NewShared(backup), store.People(), backup.Head(store.People()).Version+1, entry.Value); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 {
		if _, err := CarryClaims(t.Context(), mem.NewShared(replaced), mem.NewShared(backup), slog.New(slog.DiscardHandler)); err != nil {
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
		if c := visitor(i, board.UserID(fmt.Sprintf("%06d%s", i, strings.Repeat("𝔸", 42)))); userPartition(c.User) == 0 {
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
	makeInvites(t, next, board.InviteRequest{Names: []board.UserID{"Cleo"}})
	losers := []board.NameEntry{
		claim(t, old, visitor(3, "ann"), nil), makeInvites(t, old, board.InviteRequest{Names: []board.UserID{"Bob"}})[0], claim(t, old, visitor(4, "Cleo"), nil),
	}
	claim(t, old, visitor(5, "Dee"), nil)
	s := restoreOver(t, replaced, backup)
	for name, want := range map[board.Name]board.UserID{"Ann": "anon-1", "Bob": "anon-2", "Cleo": "Cleo", "Dee": "anon-5"} {
		if owner, err := s.Owner(t.Context(), name); owner.User != want || owner.FullName() != name || err != nil {
			t.Errorf("%s belongs to %+v, %v; want %s", name, owner, err, want)
		}
	}
	for _, loser := range losers {
		if entry, err := s.UseLink(t.Context(), loser.ID, "", ""); err != nil || !strings.HasPrefix(string(entry.Name), string(loser.Name)+" ") {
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
