//go:build unix

package system_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// settingsLatencyMax is how soon every session must receive new settings. The test adds twice the duration of `placed ctl settings get`, to
// allow for running ctl on a busy machine.
const settingsLatencyMax = time.Second

// lateChangesMax is how many changes may miss settingsLatencyMax. A stall of the machine delays one change; a slow node delays many.
const lateChangesMax = 2

// settingsTimeout is when a test stops waiting for new settings.
const settingsTimeout = 30 * time.Second

// settingsArrivals records when each session received each version of the settings.
type settingsArrivals struct {
	late     int        // changes that missed settingsLatencyMax
	mu       sync.Mutex // guards received
	received map[uint64]map[int]time.Time
}

func (w *settingsArrivals) record(session int, settings board.Settings) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.received[settings.Version] == nil {
		w.received[settings.Version] = map[int]time.Time{}
	}
	w.received[settings.Version][session] = time.Now()
}

// count returns how many sessions have received a version, and when the last of them did.
func (w *settingsArrivals) count(version uint64) (sessions int, last time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, at := range w.received[version] {
		if at.After(last) {
			last = at
		}
	}
	return len(w.received[version]), last
}

// TestLiveSettings changes every setting under load. Every session must receive each change within a second, without losses or
// reconnects (I1, I5, I9). It measures time, so it does not run in parallel.
func TestLiveSettings(t *testing.T) {
	n := startNode(t, "--width", "300", "--height", "250", "--cooldown", "0s")
	arrivals := &settingsArrivals{received: map[uint64]map[int]time.Time{}}
	l := singleNodeLoad()
	l.onSettings = arrivals.record
	s := startStorm(t, n, l)
	change := func(args ...string) {
		t.Helper()
		s.changeSettings(arrivals, args...)
		s.awaitAccepted(50)
	}
	s.awaitEveryone()

	bounds := s.recorder.answerCount("bounds")
	change("--width", "150", "--height", "100", "--yes")
	eventually(t, waitTimeout, "somebody to place off the shrunk board", func() bool { return s.recorder.answerCount("bounds") > bounds })
	change("--width", "520", "--height", "430")
	s.awaitEveryone()
	change("--cooldown", "1s")
	change("--cooldown", "0s")
	s.awaitEveryone()

	change("--palette-file", paletteFile(t, 40))
	s.colours.Store(40)
	s.awaitEveryone()
	s.checkFreeze(arrivals)
	for _, size := range []string{"300", "1000", "100"} {
		change("--region-size", size)
		s.awaitEveryone()
	}
	change("--announcement", "Hello, everybody")
	for _, session := range s.sessions() {
		if stats := session.Stats(); stats.Losses > 0 || stats.Connects != 1 || stats.Fetches > 1 {
			t.Errorf("a session of %q was disconnected %d times and fetched the board %d times", session.User(), stats.Losses, stats.Fetches)
		}
		if got := session.Settings(); got.Announcement != "Hello, everybody" || len(got.Palette) != 40 || got.Width != 520 || got.RegionSize != 100 {
			t.Errorf("a session of %q ends with the settings %+v", session.User(), got)
		}
	}
	s.finish()
}

// changeSettings changes settings by placed ctl and measures until every session has received them.
func (s *storm) changeSettings(arrivals *settingsArrivals, args ...string) {
	s.t.Helper()
	began := time.Now()
	s.node.settings()
	limit := settingsLatencyMax + 2*time.Since(began)
	began = time.Now()
	record := s.node.set(args...)
	all := len(s.sessions())
	eventually(s.t, settingsTimeout, fmt.Sprintf("all sessions to receive %v", args), func() bool {
		received, _ := arrivals.count(record.Version)
		return received == all
	})
	_, last := arrivals.count(record.Version)
	s.t.Logf("%v: ctl took %v, the last of %d sessions received it after %v (limit %v)", args[0],
		time.Since(began).Round(time.Millisecond), all, last.Sub(began).Round(time.Millisecond), limit.Round(time.Millisecond))
	if last.Sub(began) > limit {
		if arrivals.late++; arrivals.late > lateChangesMax {
			s.t.Errorf("%d changes reached the last session later than their limit", arrivals.late)
		}
	}
}

// checkFreeze freezes and unfreezes the board. While it is frozen, nothing may change and all mirrors must converge.
func (s *storm) checkFreeze(arrivals *settingsArrivals) {
	s.t.Helper()
	s.changeSettings(arrivals, "--frozen")
	eventually(s.t, waitTimeout, "the board to be frozen", func() bool {
		status := s.node.status()
		return status.FrozenFully && status.OpenCharges == 0
	})
	placements := s.node.verify().Placements
	refused := s.recorder.answerCount("frozen")
	s.awaitConverged(placements)
	eventually(s.t, waitTimeout, "everybody to be refused", func() bool { return s.recorder.answerCount("frozen") > refused+len(s.users) })
	if now := s.node.verify().Placements; now != placements {
		s.t.Errorf("a frozen board grew from %d to %d placements", placements, now)
	}
	s.changeSettings(arrivals, "--no-frozen")
	s.awaitEveryone()
}

// paletteFile returns a file with a palette: that of a new board, and more colours.
func paletteFile(t *testing.T, colours int) string {
	t.Helper()
	palette := board.DefaultPalette()
	for i := len(palette); i < colours; i++ {
		palette = append(palette, board.PaletteEntry{Name: fmt.Sprintf("colour %d", i), RGB: uint32(i) * 0x010305})
	}
	b, err := json.Marshal(palette)
	path := filepath.Join(t.TempDir(), "palette.json")
	if err == nil {
		err = os.WriteFile(path, b, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}
