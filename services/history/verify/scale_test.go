package verify_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/verify"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// crowd places one tile a second, all over the board. Its users take turns.
type crowd struct {
	*storetest.Writer
	random *rand.Rand
	users  int
	placed int
}

const crowdUsers = 40

func newCrowd(t *testing.T, placements, users int) *crowd {
	c := &crowd{Writer: storetest.NewWriter(t, mem.New()), users: users, random: rand.New(rand.NewPCG(1, 2))}
	c.place(placements, 400)
	return c
}

func (c *crowd) place(placements, side int) {
	for range placements {
		user := board.UserID(fmt.Sprintf("user-%d", c.placed%c.users))
		c.Add(board.Placement{User: user, Colour: 3, AtMs: int64(c.placed) * 1000, SettingsVersion: 1}, board.Point{X: c.random.IntN(side), Y: c.random.IntN(side)})
		c.placed++
	}
}

func crowdSettings(context.Context) ([]board.SettingsRecord, error) {
	s := board.DefaultSettings()
	s.Version, s.CooldownMs = 1, crowdUsers*1000
	return []board.SettingsRecord{{Settings: s}}, nil
}

// Board runs in a serving node. More placements and more users must not cost it more memory, or more passes over the journals.
//
// The long history takes about 40 KB more than the short one, give or take 7 KB. It takes 250 KB more if the
// spool stays in memory, and 1 MB more if all users or whole journals do. The samples would also count a parallel test.
func TestVerifyOfALongHistory(t *testing.T) {
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	memory := func(placements, users int) (kept uint64) {
		st := &storetest.CountingStore{Store: newCrowd(t, placements, users).Store}
		var begin, now runtime.MemStats
		// It takes two collections to empty a sync.Pool. Its leftovers would hide some of Board's memory.
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&begin)
		measured := 0
		report, err := verify.Board(t.Context(), st, verify.Options{Settings: crowdSettings, BufferBytes: 32 << 10, Progress: func(done, _ int) {
			if done > measured {
				runtime.GC()
				runtime.ReadMemStats(&now)
				measured, kept = done, max(kept, now.HeapAlloc-min(begin.HeapAlloc, now.HeapAlloc))
			}
		}})
		if err != nil || report.Count > 0 || report.Placements != uint64(placements) || report.Users != users {
			t.Fatalf("got %+v, %v, want %d placements, %d users and no violations", report, err, placements, users)
		}
		if most := 2*placements + report.Blocks; st.Reads > most {
			t.Errorf("%d placements take %d reads, want at most %d", placements, st.Reads, most)
		}
		return kept
	}
	short, long := memory(2000, crowdUsers), memory(10_000, 5000)
	t.Logf("a short history takes %d bytes, a long one %d", short, long)
	if long > short+100_000 {
		t.Errorf("a short history takes %d bytes, a long one %d", short, long)
	}
	if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
		t.Errorf("temporary files are left: %v, %v", left, err)
	}
}

func TestVerifyWithoutATemporaryFolder(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	c := newCrowd(t, 100, crowdUsers)
	if _, err := verify.Board(t.Context(), c.Store, verify.Options{Settings: crowdSettings}); err != nil {
		t.Errorf("short history: got %v, want success without a temporary file", err)
	}
	if _, err := verify.Board(t.Context(), c.Store, verify.Options{Settings: crowdSettings, BufferBytes: 1}); err == nil || !strings.Contains(err.Error(), "TMPDIR") {
		t.Errorf("got %v, want an error that mentions TMPDIR", err)
	}
}

// Placements that arrive while Board runs cause no violations, even in new blocks.
func TestVerifyWhilePeoplePlace(t *testing.T) {
	c := newCrowd(t, 1000, crowdUsers)
	report, err := verify.Board(t.Context(), c.Store, verify.Options{Settings: crowdSettings, BufferBytes: 1, Progress: func(done, total int) {
		if done > total {
			t.Errorf("%d of %d blocks are done", done, total)
		}
		c.place(60, 700)
	}})
	if err != nil || report.Count > 0 || report.Users != crowdUsers {
		t.Errorf("got %+v, %v, want %d users and no violations", report, err, crowdUsers)
	}
}
