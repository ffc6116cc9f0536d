package user

import (
	"fmt"
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// shardRig is a shard core on a store that answers when the test says so.
type shardRig struct {
	t      *testing.T
	shard  *Shard
	store  *mem.Core
	index  int
	nowMs  int64
	rules  *partition.Rules
	turns  map[board.UserID]uint64
	sealed *store.Commit
}

func newShardRig(t *testing.T) *shardRig {
	r := &shardRig{
		t: t, store: mem.NewCore(), index: alice.Shard(), nowMs: coretest.StartMs, turns: map[board.UserID]uint64{},
		rules: coretest.Rules(nil, func(s *board.Settings) { s.CooldownMs = 0 }),
	}
	r.restart(coretest.NodeA)
	return r
}

// restart makes a fresh core on the same store.
func (r *shardRig) restart(node partition.Node) {
	r.shard = NewShard(r.index, node, r.rules, coretest.Random())
	r.load(r.send(ShardTick{}))
}

// load answers LoadShard from the store.
func (r *shardRig) load(effects []ShardEffect) []ShardEffect {
	r.t.Helper()
	e := coretest.One[LoadShard](r.t, effects)
	loaded := ShardLoaded{Generation: e.Generation, Head: r.store.Head(store.Shard(r.index)), Rows: map[board.UserID]store.UserRow{}}
	state, err := store.DecodeShardState(r.index, loaded.Head.State)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, c := range state.Open {
		loaded.Rows[c.User] = r.row(c.User)
	}
	return r.send(loaded)
}

func (r *shardRig) row(user board.UserID) store.UserRow {
	value, _ := r.store.Row(store.Shard(r.index), string(user))
	row, _ := store.DecodeUserRow(value)
	return row
}

func (r *shardRig) send(m ShardMessage) []ShardEffect {
	return slices.Clone(r.shard.Receive(r.nowMs, m))
}

func (r *shardRig) user(e Effect) []ShardEffect {
	return slices.Clone(r.shard.FromUser(r.nowMs, e))
}

// ask asks for the user's next placement.
func (r *shardRig) ask(user board.UserID, at board.Point) []ShardEffect {
	r.turns[user]++
	return r.user(RequestPlacement{
		User: user, Generation: r.shard.Generation(), Turn: r.turns[user], Nonce: r.turns[user], At: at, Colour: 1, Before: r.row(user),
	})
}

// seal grants a slot and returns what the core gives to the store.
func (r *shardRig) seal() *store.Commit {
	r.t.Helper()
	r.sealed = coretest.One[MakeShardCommit](r.t, r.send(ShardSlotGranted{})).Commit
	return r.sealed
}

// commit grants a slot, lets the store apply the commit, and tells the core.
func (r *shardRig) commit() []ShardEffect {
	r.t.Helper()
	return r.apply(r.seal())
}

// commitRemovals waits until the shard removes its applied placements from the outbox.
func (r *shardRig) commitRemovals() {
	r.t.Helper()
	r.nowMs += RemoveMs
	r.send(ShardTick{})
	r.commit()
}

func (r *shardRig) apply(c *store.Commit) []ShardEffect {
	return r.send(ShardCommitDone{Attempt: c.Head.Attempt, Result: r.store.Commit(c)})
}

// placed tells the shard that placements are on the board.
func (r *shardRig) placed(placements ...store.Pending) []ShardEffect {
	m := PlacementsConfirmed{Shard: r.index, Block: placements[0].At.Block()}
	for i, c := range placements {
		m.Results = append(m.Results, ConfirmedTicket{Ticket: c.Ticket, Sequence: uint64(i + 1)})
	}
	return r.send(m)
}

// open returns the outbox as the store has it.
func (r *shardRig) open() []store.Pending {
	state, err := store.DecodeShardState(r.index, r.store.Head(store.Shard(r.index)).State)
	if err != nil {
		r.t.Fatal(err)
	}
	return state.Open
}

// sentTo returns the messages that the effects send to a user.
func sentTo(user board.UserID, effects []ShardEffect) []Message {
	var messages []Message
	for _, e := range coretest.Only[TellUser](effects) {
		if e.User == user {
			messages = append(messages, e.Message)
		}
	}
	return messages
}

func someone(i int) board.UserID { return board.UserID(fmt.Sprintf("someone %d", i)) }

// inBlock returns a tile of one of the hundred blocks.
func inBlock(block int) board.Point {
	return board.Point{X: block%10*board.BlockSize + 1, Y: block/10*board.BlockSize + 1}
}
