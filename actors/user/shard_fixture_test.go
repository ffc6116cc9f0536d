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

// testRowsMax is how many rows the shards of the tests may cache.
const testRowsMax = 1000

// shardFixture is a shard core on a store that answers when the test says so.
type shardFixture struct {
	t      *testing.T
	shard  *Shard
	store  *mem.Data
	index  int
	nowMs  int64
	rules  *partition.Rules
	turns  map[board.UserID]uint64
	sealed *store.Commit
}

func newShardFixture(t *testing.T) *shardFixture {
	f := &shardFixture{
		t: t, store: mem.NewData(), index: alice.Shard(), nowMs: coretest.StartMs, turns: map[board.UserID]uint64{},
		rules: coretest.Rules(nil, func(s *board.Settings) { s.CooldownMs = 0 }),
	}
	f.restart(coretest.NodeA)
	return f
}

// restart makes a fresh core on the same store.
func (f *shardFixture) restart(node partition.Node) {
	f.shard = NewShard(f.index, node, f.rules, coretest.Random(), testRowsMax)
	f.load(f.send(ShardTick{}))
}

// load answers LoadShard from the store.
func (f *shardFixture) load(effects []ShardEffect) []ShardEffect {
	f.t.Helper()
	e := coretest.One[LoadShard](f.t, effects)
	loaded := ShardLoaded{Generation: e.Generation, Head: f.store.Head(store.Shard(f.index)), Rows: map[board.UserID]store.UserRow{}}
	state, err := store.DecodeShardState(f.index, loaded.Head.State)
	if err != nil {
		f.t.Fatal(err)
	}
	for _, c := range state.Outbox {
		loaded.Rows[c.User] = f.row(c.User)
	}
	return f.send(loaded)
}

func (f *shardFixture) row(user board.UserID) store.UserRow {
	value, _ := f.store.Row(store.Shard(f.index), string(user))
	row, _ := store.DecodeUserRow(value)
	return row
}

func (f *shardFixture) send(m ShardMessage) []ShardEffect {
	return slices.Clone(f.shard.Receive(f.nowMs, m))
}

func (f *shardFixture) fromUser(e Effect) []ShardEffect {
	return slices.Clone(f.shard.HandleUserRequest(f.nowMs, e))
}

// request asks for the user's next placement.
func (f *shardFixture) request(user board.UserID, at board.Point) []ShardEffect {
	f.turns[user]++
	return f.fromUser(RequestPlacement{
		User: user, Generation: f.shard.Generation(), Turn: f.turns[user], Nonce: f.turns[user], At: at, Colour: 1, RowBefore: f.row(user),
	})
}

// seal grants a slot and returns what the core gives to the store.
func (f *shardFixture) seal() *store.Commit {
	f.t.Helper()
	f.sealed = coretest.One[MakeShardCommit](f.t, f.send(ShardSlotGranted{})).Commit
	return f.sealed
}

// commit grants a slot, lets the store apply the commit, and tells the core.
func (f *shardFixture) commit() []ShardEffect {
	f.t.Helper()
	return f.apply(f.seal())
}

// commitRemovals waits until the shard removes its applied placements from the outbox.
func (f *shardFixture) commitRemovals() {
	f.t.Helper()
	f.nowMs += RemovalDelayMs
	f.send(ShardTick{})
	f.commit()
}

func (f *shardFixture) apply(c *store.Commit) []ShardEffect {
	return f.send(ShardCommitDone{Attempt: c.Head.Attempt, Result: f.store.Commit(c)})
}

// confirm tells the shard that placements are on the board.
func (f *shardFixture) confirm(placements ...store.OutboxRecord) []ShardEffect {
	m := PlacementsConfirmed{Shard: f.index, Block: placements[0].At.Block()}
	for i, c := range placements {
		m.Results = append(m.Results, ConfirmedTicket{Ticket: c.Ticket, Sequence: uint64(i + 1)})
	}
	return f.send(m)
}

// outbox returns the outbox as the store has it.
func (f *shardFixture) outbox() []store.OutboxRecord {
	state, err := store.DecodeShardState(f.index, f.store.Head(store.Shard(f.index)).State)
	if err != nil {
		f.t.Fatal(err)
	}
	return state.Outbox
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

func nthUser(i int) board.UserID { return board.UserID(fmt.Sprintf("someone %d", i)) }

// inBlock returns a tile of one of the hundred blocks.
func inBlock(block int) board.Point {
	return board.Point{X: block%10*board.BlockSize + 1, Y: block/10*board.BlockSize + 1}
}
