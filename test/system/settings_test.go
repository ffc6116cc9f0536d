//go:build integration && unix

package system

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// settingsTimeout is when a test stops waiting for new settings.
const settingsTimeout = 30 * time.Second

// settingsArrivals records the versions of the settings that each session received, in order.
type settingsArrivals struct {
	mu       sync.Mutex // guards received
	received map[int][]uint64
}

func (w *settingsArrivals) record(session int, settings board.Settings) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.received[session] = append(w.received[session], settings.Version)
}

// count returns how many sessions have received a version last. It fails the test if a session's versions ever went back.
func (w *settingsArrivals) count(t *testing.T, version uint64) (sessions int) {
	t.Helper()
	w.mu.Lock()
	defer w.mu.Unlock()
	for session, versions := range w.received {
		if !slices.IsSorted(versions) {
			t.Fatalf("session %d received the versions %v, out of order", session, versions)
		}
		if versions[len(versions)-1] == version {
			sessions++
		}
	}
	return sessions
}

// TestLiveSettings changes every setting under load. Every session must receive each change, in order, without losses or reconnects
// (I1, I5, I9).
func TestLiveSettings(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "300", "--height", "250", "--cooldown", "0s")
	arrivals := &settingsArrivals{received: map[int][]uint64{}}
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

// changeSettings changes settings by placed ctl and waits until every session has received them.
func (s *storm) changeSettings(arrivals *settingsArrivals, args ...string) {
	s.t.Helper()
	version := s.node.set(args...).Version
	eventually(s.t, settingsTimeout, fmt.Sprintf("all sessions to receive %v", args), func() bool {
		return arrivals.count(s.t, version) == len(s.sessions())
	})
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
