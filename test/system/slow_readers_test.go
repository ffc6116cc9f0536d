//go:build integration && unix

package system

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// Sizes of the test of slow readers.
const (
	readers     = 200
	slowReaders = 2                // 1%
	slowRounds  = 10               // placements of each user while the sockets are full
	slowTimeout = 30 * time.Second // until the node notices full sockets
	// fillChangesMax limits the changes of the palette that are sent to fill a socket. It takes 7 to 9, of 14 KB each.
	fillChangesMax = 30
)

// addSlowReaders adds n mirrors, and returns the Stall that stops and resumes their reading.
func (s *storm) addSlowReaders(n int) *load.Stall {
	s.t.Helper()
	stall := &load.Stall{}
	for range n {
		session := s.dial(client.Options{Mirror: true, Whole: true, Dial: stall.Dial})
		if err := session.Live(s.t.Context()); err != nil {
			s.t.Fatal(err)
		}
		s.mirrors = append(s.mirrors, session)
	}
	s.t.Cleanup(stall.Resume) // before the sessions are closed
	return stall
}

// fillSockets keeps sending a large palette to all sessions, until the sockets of the slow readers are full on each node.
func fillSockets(t *testing.T, nodes ...*node) {
	t.Helper()
	admin, settings := nodes[0].admin(), nodes[0].settings()
	palette := settings.Palette
	for i := len(palette); i < board.PaletteMax; i++ {
		palette = append(palette, board.PaletteEntry{Name: fmt.Sprintf("colour with a rather long name %d", i)[:board.PaletteNameBytesMax], RGB: uint32(i)})
	}
	full := func() bool {
		return !slices.ContainsFunc(nodes, func(n *node) bool {
			return n.metrics()["placed_ws_lagging_sessions"] < slowReaders
		})
	}
	patch := client.SettingsPatch{Palette: palette}
	for changes := 0; changes < fillChangesMax && !full(); changes++ {
		record, err := admin.ChangeSettings(t.Context(), settings.Version, patch, "fill sockets")
		if err != nil {
			t.Fatal(err)
		}
		settings = record
	}
	eventually(t, slowTimeout, "the slow readers' sockets to be full", full)
}

// TestSlowReaders stops 1% of the readers until the node finds their sockets full. While they are stopped, the others must place and
// see every tile. Nobody is disconnected, and in the end all boards are equal (I5, I7).
func TestSlowReaders(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "250", "--height", "200", "--cooldown", "0s")
	s := startStorm(t, n, workload{users: 24, mirrors: readers - slowReaders, area: board.Rect{Width: 200, Height: 200}, colours: 16})
	healthy := s.mirrors[0]
	slow := s.addSlowReaders(slowReaders)
	s.awaitEveryone()
	slow.Stop()
	fillSockets(t, n)
	marker := n.connect(client.Options{Name: "marker"})
	for round := range slowRounds {
		s.awaitEveryone()
		at, colour := board.Point{X: 210, Y: round}, board.Colour(1+round) // outside the storm's area
		o, err := marker.Place(t.Context(), at, colour)
		if err != nil {
			t.Fatal(err)
		}
		s.recorder.recordSent("marker", o.Turn, o.Nonce, at, colour)
		s.recorder.recordAnswer("marker", o)
		awaitTile(t, healthy, at, colour)
	}
	if lagging := n.metrics()["placed_ws_lagging_sessions"]; lagging < slowReaders {
		t.Errorf("%v sessions lag, want the %d that do not read", lagging, slowReaders)
	}
	slow.Resume()
	s.awaitEveryone()
	s.stop()
	s.checkStayedConnected()
	s.finish()
}
