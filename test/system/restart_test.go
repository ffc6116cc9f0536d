//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
)

// Sizes of the test of restarts.
const (
	manyPlacements = 40_000
	manyUsers      = 3_000
	fillersAtOnce  = 1_000 // it divides manyUsers, so no user has two placements under way
	fillTimeout    = 2 * time.Minute
)

// TestRestartWithManyPlacements restarts a board of 1000x1000 tiles with 40,000 placements in its journals, after a clean
// stop and after kill -9. The board must not change. `bench sweep` measures how long a start takes.
func TestRestartWithManyPlacements(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	fill(t, filepath.Join(n.dir, "board"))
	j := readJournals(t, n.dir)
	if len(j.placements) < manyPlacements {
		t.Fatalf("the journals hold %d placements", len(j.placements))
	}
	for _, end := range []func(){n.stop, n.kill, n.stop} {
		n.start()
		body := n.board()
		j.replay(t, newRecorder(), chunksOf(t, body))
		end()
	}
	n.start()
	if report := n.verify(); int(report.Placements) != len(j.placements) {
		t.Errorf("verify counts %d placements, the journals hold %d", report.Placements, len(j.placements))
	}
	n.stop()
}

// fill creates a store with many placements. It calls the actors directly, which is faster than using sockets.
func fill(t *testing.T, dir string) {
	t.Helper()
	st := openEmbedded(t, dir)
	c := actors.DefaultConfig()
	c.Node = actors.Node{ID: 1, Address: "alone", Incarnation: rand.Uint64()}
	c.Store, c.Logger, c.Metrics = st, slog.New(slog.DiscardHandler), prometheus.NewRegistry()
	c.Board.CooldownMs = 0
	system, err := actors.Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), fillTimeout)
	defer cancel()
	var fillers sync.WaitGroup
	for filler := range fillersAtOnce {
		random := rand.New(rand.NewPCG(seed, uint64(filler)))
		fillers.Go(func() {
			for i := filler; i < manyPlacements; i += fillersAtOnce {
				placeUntilAccepted(ctx, system, board.PlaceRequest{
					User:   board.UserID(fmt.Sprint("filler ", i%manyUsers)),
					Nonce:  random.Uint64(),
					At:     board.Point{X: random.IntN(1000), Y: random.IntN(1000)},
					Colour: board.Colour(random.IntN(16)),
				})
			}
		})
	}
	fillers.Wait()
	system.Stop(ctx)
	if err := st.Close(); err != nil || ctx.Err() != nil {
		t.Fatalf("fill the journals: %v, %v", err, ctx.Err())
	}
}

// placeUntilAccepted sends a placement again after each other answer, as a client does, until ctx ends.
func placeUntilAccepted(ctx context.Context, system *actors.System, request board.PlaceRequest) {
	for ctx.Err() == nil && system.Sessions.Place(ctx, request, player.Sender{}).Verdict != board.VerdictAccepted {
		load.Sleep(ctx, refusedPause)
	}
}
