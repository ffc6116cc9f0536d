package actors

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/query"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// historyOf reads a whole history in pages.
func historyOf(t *testing.T, limit int, page func(board.HistoryCursor, int) ([]board.HistoryItem, board.HistoryCursor, error)) []board.HistoryItem {
	t.Helper()
	var all []board.HistoryItem
	for at := (board.HistoryCursor{}); ; {
		items, next, err := page(at, limit)
		if err != nil {
			t.Fatal(err)
		}
		if all = append(all, items...); next.End() {
			return all
		}
		if len(items) != limit {
			t.Fatalf("got %d items before the last page, want %d", len(items), limit)
		}
		at = next
	}
}

// journalOf returns every placement of the journals, by block and in their order.
func journalOf(t *testing.T, st store.Store) []board.Placement {
	t.Helper()
	var all []board.Placement
	blocks, err := st.Blocks(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range blocks {
		for commit, err := range store.Commits(t.Context(), st, b, 1) {
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, commit.Placements...)
		}
	}
	return all
}

// compareHistories compares every tile's and user's whole history, in pages of several sizes, with the journals (I6).
func compareHistories(n *testNode) {
	t := n.t
	t.Helper()
	<-time.After(5 * time.Second) // removals are committed
	jobs, err := store.ReadJobs(t.Context(), n.node.Store)
	if err != nil {
		t.Fatal(err)
	}
	itemOf := func(p *board.Placement) board.HistoryItem {
		item := p.HistoryItem()
		item.Hidden = !history.NewRule(jobs).Public(p)
		return item
	}
	tiles, turns := map[board.Point][]board.HistoryItem{}, map[board.UserID][]board.Placement{}
	for _, p := range journalOf(t, n.node.Store) {
		tiles[p.Point()] = append(tiles[p.Point()], itemOf(&p))
		if p.Kind == board.KindUser {
			turns[p.User] = append(turns[p.User], p)
		}
	}
	for p, want := range tiles {
		slices.Reverse(want)
		for _, limit := range []int{1, 3, 100} {
			got := historyOf(t, limit, func(c board.HistoryCursor, limit int) ([]board.HistoryItem, board.HistoryCursor, error) {
				return n.TileHistory(t.Context(), p, board.HistoryQuery{From: c, Limit: limit, WithHidden: true})
			})
			if !slices.Equal(got, want) {
				t.Errorf("tile %v in pages of %d: %+v, the journal has %+v", p, limit, got, want)
			}
		}
	}
	for user, list := range turns {
		slices.SortFunc(list, func(a, b board.Placement) int { return cmp.Compare(b.Turn, a.Turn) })
		var want []board.HistoryItem
		for i := range list {
			want = append(want, itemOf(&list[i]))
		}
		for _, limit := range []int{1, 3, 100} {
			got := historyOf(t, limit, func(c board.HistoryCursor, limit int) ([]board.HistoryItem, board.HistoryCursor, error) {
				return n.UserHistory(t.Context(), user, board.HistoryQuery{From: c, Limit: limit, WithHidden: true})
			})
			if !slices.Equal(got, want) {
				t.Errorf("user %s in pages of %d: %+v, the journal has %+v", user, limit, got, want)
			}
		}
	}
}

func TestHistoriesMatchTheJournals(t *testing.T) {
	st := mem.New()
	synctest.Test(t, func(t *testing.T) {
		n := start(t, st, func(c *Config) { c.Board.CooldownMs = 100 })
		var group sync.WaitGroup
		for u := range 8 {
			group.Go(func() {
				for i := range uint64(20) { // few tiles of two blocks, many of them in the same commit
					o := n.place(fmt.Sprintf("user-%d", u), i+1, i+1, 98+(u+int(i)*7)%4, int(i)%2)
					if o.Verdict != board.VerdictAccepted {
						t.Errorf("user %d: got %+v, want accepted", u, o)
					}
					<-time.After(time.Duration(o.WaitMs) * time.Millisecond)
				}
			})
		}
		group.Wait()
		if _, err := n.Clear(t.Context(), board.Rect{X: 99, Width: 1, Height: 1}, "ops", "test"); err != nil {
			t.Error(err)
		}
		eventually(t, "cleared", func() bool {
			jobs, err := n.Jobs(t.Context())
			return err == nil && len(jobs) == 1 && jobs[0].Done
		})
		compareHistories(n)
		n.verifyAndStop()
		n = start(t, st, nil) // a new process continues the histories
		n.wantAccepted(n.place("user-3", 21, 21, 98, 0))
		compareHistories(n)
		n.verifyAndStop()
	})
}

func TestHistoryRefusesInvalidPositions(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 5, 5))
		n.wantAccepted(n.place("bob", 1, 1, 6, 6))
		at := func(block board.BlockID, version uint64, index uint16) board.HistoryCursor {
			return board.HistoryCursor{CommitRef: board.CommitRef{Block: block, Version: version}, Index: index}
		}
		for _, c := range []board.HistoryCursor{at(0, 9, 0), at(0, 2, 0), at(1, 1, 0), at(9999, 1, 0), at(0, 1<<63, 3)} {
			if _, _, err := n.TileHistory(n.t.Context(), board.Point{X: 5, Y: 5}, board.HistoryQuery{From: c, Limit: 5}); !errors.Is(err, board.ErrCursor) {
				t.Errorf("tile from %+v: %v, want ErrCursor", c, err)
			}
			if _, _, err := n.UserHistory(n.t.Context(), "alice", board.HistoryQuery{From: c, Limit: 5}); !errors.Is(err, board.ErrCursor) {
				t.Errorf("user from %+v: %v, want ErrCursor", c, err)
			}
		}
		if _, _, err := n.TileHistory(n.t.Context(), board.Point{X: 300}, board.HistoryQuery{Limit: 5}); !errors.Is(err, query.ErrBounds) {
			t.Errorf("a tile off the board: %v, want ErrBounds", err)
		}
		for what, read := range map[string]func() ([]board.HistoryItem, board.HistoryCursor, error){
			"tile": func() ([]board.HistoryItem, board.HistoryCursor, error) {
				return n.TileHistory(n.t.Context(), board.Point{X: 7, Y: 7}, board.HistoryQuery{Limit: 5})
			},
			"user": func() ([]board.HistoryItem, board.HistoryCursor, error) {
				return n.UserHistory(n.t.Context(), "nobody", board.HistoryQuery{Limit: 5})
			},
		} {
			if items, next, err := read(); len(items) != 0 || !next.End() || err != nil {
				t.Errorf("%s without placements: %+v, %+v, %v", what, items, next, err)
			}
		}
	})
}
