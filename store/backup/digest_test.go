package backup

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// A cluster would stop without copying a change that the digest misses. Upkeep must cause no copy.
func TestDigestCountsChangesButNoUpkeep(t *testing.T) {
	entry := func(p store.Partition) store.Commit {
		return store.Commit{Partition: p, Head: copiedHead(1), Rows: []store.Row{{Value: []byte("x")}}}
	}
	claim := func(key string) store.Commit {
		return store.Commit{Partition: store.Claims(255), Rows: []store.Row{{Key: key, Value: []byte("x")}}}
	}
	shard := func(index int, state store.ShardState, rows ...store.Row) store.Commit {
		head := store.Head{Version: 1, Attempt: 1, State: state.AppendTo(nil)}
		return store.Commit{Partition: store.Shard(index), Head: head, Rows: rows}
	}
	job := store.Row{Key: "1", Value: []byte("x")}
	outbox := []store.OutboxRecord{{Ticket: board.Ticket{Commit: 1}, User: "ann", Kind: board.KindUser}}
	for name, c := range map[string]struct {
		commit store.Commit
		counts bool
	}{
		"a tile":              {entry(store.Block(0)), true},
		"an undelivered tile": {shard(0, store.ShardState{Outbox: outbox}), true},
		"a job":               {shard(board.OpsShard, store.ShardState{}, job), true},
		"a setting":           {entry(store.Settings()), true},
		"an invite":           {entry(store.People()), true},
		"a group":             {entry(store.Groups()), true},
		"a ban":               {entry(store.BanIndex()), true},
		"a name":              {claim(store.UserPrefix + "ann"), true},
		"a handover":          {shard(0, store.ShardState{LastAtMs: 5}), false},
		"a webhook":           {claim(store.HookPrefix + "1"), false},
		"the event stream":    {entry(store.Events()), false},
	} {
		st := mem.New()
		digest := func() uint64 {
			sum, err := Digest(t.Context(), st)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			return sum
		}
		before := digest()
		if _, err := st.Commit(t.Context(), &c.commit); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := digest() != before; got != c.counts {
			t.Errorf("%s changes the digest: got %t, want %t", name, got, c.counts)
		}
	}
}
