package history_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// TestHistoryOfBrokenChains: corrupt links cause an error, never an endless walk.
func TestHistoryOfBrokenChains(t *testing.T) {
	at := board.Point{X: 3, Y: 4}
	placement := func(sequence, previous uint64, before board.CommitRef) board.Placement {
		return board.Placement{Chunk: at.Chunk(), Tile: uint16(at.Tile()), Sequence: sequence, User: "ada", PreviousVersion: previous, UserPrevious: before}
	}
	for name, p := range map[string]board.Placement{
		"links to itself":           placement(1, 1, board.CommitRef{Version: 1}),
		"links to a missing commit": placement(1, 7, board.CommitRef{Version: 7}),
		"links to the wrong commit": placement(1, 2, board.CommitRef{Version: 2}),
	} {
		t.Run(name, func(t *testing.T) {
			core := mem.NewData()
			other := placement(2, 0, board.CommitRef{})
			other.User, other.Tile = "bob", 9
			for i, q := range []board.Placement{p, other} {
				c := store.BlockCommit{Placements: []board.Placement{q}}
				core.Commit(&store.Commit{
					Partition: store.Block(0), Head: store.Head{Version: uint64(i + 1), Attempt: uint64(i + 1)}, Rows: []store.Row{{Value: c.AppendTo(nil)}},
				})
			}
			start := board.NewestIn(board.CommitRef{Version: 1})
			if _, _, err := history.OfTile(t.Context(), mem.NewShared(core), at)(start, 10); !errors.Is(err, store.ErrCorrupt) && !errors.Is(err, store.ErrNotFound) {
				t.Errorf("OfTile: got %v, want ErrCorrupt or ErrNotFound", err)
			}
			if _, _, err := history.OfUser(t.Context(), mem.NewShared(core), "ada", start, 10); !errors.Is(err, store.ErrCorrupt) && !errors.Is(err, store.ErrNotFound) {
				t.Errorf("OfUser: got %v, want ErrCorrupt or ErrNotFound", err)
			}
		})
	}
}

// TestHistoryWithinACommit follows a user and a tile through records of one commit, as imports have them.
func TestHistoryWithinACommit(t *testing.T) {
	core, at := mem.NewData(), board.Point{X: 3, Y: 4}
	var c store.BlockCommit
	for i, user := range []board.UserID{"ada", "bob", "ada", "ada"} {
		p := board.Placement{Chunk: at.Chunk(), Tile: uint16(at.Tile()), Sequence: uint64(i + 1), Kind: board.KindImport, User: user}
		if i > 0 {
			p.PreviousVersion = 1
		}
		if i > 1 {
			p.UserPrevious = board.CommitRef{Version: 1}
		}
		c.Placements = append(c.Placements, p)
	}
	core.Commit(&store.Commit{Partition: store.Block(0), Head: store.Head{Version: 1, Attempt: 1}, Rows: []store.Row{{Value: c.AppendTo(nil)}}})
	for name, want := range map[string][]uint64{"tile": {4, 3, 2, 1}, "ada": {4, 3, 1}, "bob": {2}} {
		for limit := 1; limit < 5; limit++ {
			var got []uint64
			for from := board.NewestIn(board.CommitRef{Version: 1}); !from.End(); {
				var found []board.Placement
				var err error
				if name == "tile" {
					found, from, err = history.OfTile(t.Context(), mem.NewShared(core), at)(from, limit)
				} else {
					found, from, err = history.OfUser(t.Context(), mem.NewShared(core), board.UserID(name), from, limit)
				}
				if err != nil {
					t.Fatal(err)
				}
				for _, p := range found {
					got = append(got, p.Sequence)
				}
			}
			if !slices.Equal(got, want) {
				t.Fatalf("%s in pages of %d: got %v, want %v", name, limit, got, want)
			}
		}
	}
}
