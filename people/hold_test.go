package people

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/people/internal/journal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

func storeHold(t *testing.T, data *mem.Data, number string) {
	t.Helper()
	release, err := feature.ParseRelease(number)
	if err == nil {
		err = StoreHold(t.Context(), mem.NewShared(data), release)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// A node that was started without the flag must not end the way back, even before it has polled.
func TestHoldBindsNodesThatRunAlready(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := mem.NewData()
		asked, idle := openInMode(t, data, "open"), openInMode(t, data, "open")
		storeHold(t, data, "0.3.0")
		if err := asked.Level.UseFeature(t.Context(), feature.ListedGroups); !errors.Is(err, feature.ErrHeld) {
			t.Errorf("got %v, want ErrHeld", err)
		}
		time.Sleep(2 * journal.PollEvery)
		if got := idle.Level.Report(); got.HeldFor != "0.3.0" || got.OldestRelease != "0.2.0" {
			t.Errorf("the idle node reports %+v", got)
		}

		if _, err := asked.Level.FinishUpgrade(t.Context(), "zoe", ""); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * journal.PollEvery)
		if got := idle.Level.Report(); got.HeldFor != "" || got.OldestRelease != "0.7.0" || len(got.Waiting) > 0 {
			t.Errorf("after the upgrade, the idle node reports %+v", got)
		}
	})
}

func TestHoldForTheOldestReleaseCounts(t *testing.T) {
	for _, order := range [][]string{{"0.2.0", "0.3.0"}, {"0.3.0", "0.2.0"}} {
		data := mem.NewData()
		for _, number := range order {
			storeHold(t, data, number)
		}
		if got := openInMode(t, data, "open").Level.Report().HeldFor; got != "0.2.0" {
			t.Errorf("after %v, the board is held for %q", order, got)
		}
	}
}

// An unreadable row may be a hold.
func TestLevelStaysIfTheHoldCannotBeRead(t *testing.T) {
	st := mem.New()
	s := open(t, st)
	st.SetScript(func(c mem.Call) mem.Outcome {
		if c.Op == mem.OpRow {
			return mem.Refuse(store.ErrBusy)
		}
		return mem.Normal()
	})
	if err := s.Level.UseFeature(t.Context(), feature.ListedGroups); !errors.Is(err, store.ErrBusy) || s.Level.Current() != 0 {
		t.Errorf("got %v and level %d", err, s.Level.Current())
	}
}

func TestNewcomersGetNamesWhileTheBoardIsHeldFor020(t *testing.T) {
	data := mem.NewData()
	storeHold(t, data, "0.2.0")
	s := openInMode(t, data, "open")
	if ann := claim(t, s, board.Claim{Name: "Ann"}, nil); ann.User != "Ann" || s.Level.Current() != 0 {
		t.Errorf("got %+v and level %d", ann, s.Level.Current())
	}
}

func TestUpgradeCannotFinishBesideAnOlderNode(t *testing.T) {
	data := mem.NewData()
	storeHold(t, data, "0.3.0")
	s := openBesideOlderNode(t, data)
	_, err := s.Level.FinishUpgrade(t.Context(), "zoe", "")
	if !errors.Is(err, feature.ErrWaiting) || s.Level.Report().HeldFor != "0.3.0" {
		t.Errorf("got %v and %+v", err, s.Level.Report())
	}
}

func TestFinishingWithoutAHoldKeepsTheWayBack(t *testing.T) {
	got, err := open(t, mem.New()).Level.FinishUpgrade(t.Context(), "zoe", "")
	if err != nil || got.Level != 0 {
		t.Errorf("got %+v, %v", got, err)
	}
}
