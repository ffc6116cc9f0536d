package replay

import (
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// A busy block commits several placements at once, so a position in a clip does not name a version.
func TestLastPlacementsAreFoundInCommitsOfAnySize(t *testing.T) {
	const tiles = 12
	for _, sizeMax := range []int{1, 2, 6} {
		r, st := rand.New(rand.NewPCG(1, uint64(sizeMax))), mem.New()
		var journal []committedPlacement
		for version := uint64(1); version <= 100; version++ {
			var commit store.BlockCommit
			for range 1 + r.IntN(sizeMax) {
				n := len(journal) + 1
				p := board.Placement{Tile: uint16(r.IntN(tiles)), User: "ann", AtMs: int64(n), Sequence: uint64(n)}
				commit.Placements, journal = append(commit.Placements, p), append(journal, committedPlacement{p, version})
			}
			must(store.Append(t.Context(), st, store.Block(0), version, commit.AppendTo(nil)))
		}
		b := pastWithFiles(st, 16, t.TempDir()).newBlock(0)
		if err := b.update(t.Context(), b.store); err != nil || len(b.segments) < 5 {
			t.Fatalf("got %d segments, %v", len(b.segments), err)
		}
		for n, segment := range b.segments {
			wanted, want := map[blockTile]int{blockTile(r.IntN(tiles)): 0, blockTile(r.IntN(tiles)): 0}, map[blockTile]committedPlacement{}
			for ; len(journal) > 0 && journal[0].version <= segment.Version; journal = journal[1:] {
				if _, ok := wanted[blockTile(journal[0].Tile)]; ok {
					want[blockTile(journal[0].Tile)] = journal[0]
				}
			}
			if got := must(b.lastPlacements(t.Context(), n, wanted)); !maps.Equal(got, want) {
				t.Errorf("commits of up to %d, segment %d: got %+v, want %+v", sizeMax, n, got, want)
			}
		}
	}
}

// A player may paint a tile after a rollback has planned it. The rollback's write then lands on top, and must not hide the player's tile.
func TestATileThatIsPaintedDuringARollbackIsNoAnchor(t *testing.T) {
	e, at := historytest.NewEvent(t, mem.New()), board.Point{X: stage.X, Y: stage.Y}
	e.Paint("troll", at, 15)
	plan := e.Plan
	e.Plan = func(jobs []store.Job) ([]store.Change, error) {
		defer func() {
			e.NowMs -= 2 // its time is just before the job's
			e.Paint("ann", at, 3)
			e.NowMs += 2
		}()
		return plan(jobs)
	}
	e.NowMs += 10 * hourMs
	e.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{"troll"}})
	e.NowMs += hourMs
	if err := check(e, startNode(e, 1, t.TempDir()), e.NowMs); err != nil {
		t.Error(err)
	}
}
