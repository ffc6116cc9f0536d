package store_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// scanCountingStore also counts the rows of scans.
type scanCountingStore struct{ storetest.CountingStore }

func (c *scanCountingStore) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		for row, err := range c.Store.Rows(ctx, p, after) {
			if c.Reads++; !yield(row, err) {
				return
			}
		}
	}
}

// The list has the bans from before the index and those after it. Its cost does not grow with the number of users.
func TestBansComeFromTheIndex(t *testing.T) {
	st := mem.New()
	write := func(user board.UserID, untilMs int64) {
		p, row := store.Shard(user.Shard()), store.UserRow{Ban: store.Ban{BannedUntilMs: untilMs}}
		head := store.Head{Version: st.Data().Head(p).Version + 1, Attempt: 1}
		st.Data().Commit(&store.Commit{Partition: p, Head: head, Rows: []store.Row{{Key: string(user), Value: row.AppendTo(nil)}}})
	}
	for i := range 5000 {
		write(board.UserID(fmt.Sprint("player ", i)), 0)
	}
	write("old troll", 7)
	if err := store.IndexBans(t.Context(), st, "player 1"); err != nil { // the node crashed before it wrote this ban
		t.Fatal(err)
	}
	if bans, err := store.Bans(t.Context(), st); err != nil || len(bans) != 1 {
		t.Fatalf("first list: got %v, %v, want 1 ban", bans, err)
	}
	trolls := []board.UserID{"a", "b", "c", "d", "e", "f"}
	var moderators sync.WaitGroup
	for _, troll := range trolls {
		moderators.Go(func() {
			if err := store.IndexBans(t.Context(), st, troll); err != nil {
				t.Error(err)
			}
		})
	}
	moderators.Wait()
	for _, troll := range trolls {
		write(troll, 9)
	}
	c := &scanCountingStore{storetest.CountingStore{Store: st}}
	bans, err := store.Bans(t.Context(), c)
	if err != nil || len(bans) != 7 || bans["old troll"].BannedUntilMs != 7 || bans["f"].BannedUntilMs != 9 || c.Reads > 20 {
		t.Errorf("second list, after %d reads: got %v, %v, want 7 bans within 20 reads", c.Reads, bans, err)
	}
}

// Rankings wait for the bans after each start, and a scan of ten million rows is slow.
func TestTheEmbeddedStoreUsesALongIndexToo(t *testing.T) {
	const banned = 2001
	var trolls []board.UserID
	for i := range banned {
		trolls = append(trolls, board.UserID(fmt.Sprint("troll ", i)))
	}
	for st, want := range map[*mem.Store]int{mem.New(): banned, mem.NewShared(mem.NewData()): 0} {
		_, err := store.Bans(t.Context(), st) // completes the index
		if err := errors.Join(err, store.IndexBans(t.Context(), st, trolls...)); err != nil {
			t.Fatal(err)
		}
		c := &storetest.CountingStore{Store: st}
		if _, err := store.Bans(t.Context(), c); err != nil || c.Reads < want || c.Reads > want+10 {
			t.Errorf("shared %v: got %d reads and %v, want about %d", st.Capabilities().Shared, c.Reads, err, want)
		}
	}
}
