package shard

import (
	"fmt"
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

// testRowsMax is how many rows the shards of the tests may cache.
const testRowsMax = 1000

// fixture is a shard core on a store that answers when the test says so.
type fixture struct {
	t      *testing.T
	shard  *Shard
	store  *mem.Data
	index  int
	nowMs  int64
	rules  *partition.Rules
	turns  map[board.UserID]uint64
	sealed *store.Commit
}

func newFixture(t *testing.T) *fixture {
	f := &fixture{
		t: t, store: mem.NewData(), index: alice.Shard(), nowMs: coretest.StartMs, turns: map[board.UserID]uint64{},
		rules: coretest.Rules(nil, func(s *board.Settings) { s.CooldownMs = 0 }),
	}
	f.restart(coretest.NodeA)
	return f
}

// restart makes a fresh core on the same store.
func (f *fixture) restart(node partition.Node) {
	f.shard = New(f.index, node, f.rules, coretest.Random(), testRowsMax)
	f.load(f.send(Tick{}))
}

// load answers Load from the store.
func (f *fixture) load(effects []Effect) []Effect {
	f.t.Helper()
	e := coretest.One[Load](f.t, effects)
	loaded := Loaded{Generation: e.Generation, Head: f.store.Head(store.Shard(f.index)), Rows: map[board.UserID]store.UserRow{}}
	state, err := store.DecodeShardState(f.index, loaded.Head.State)
	if err != nil {
		f.t.Fatal(err)
	}
	for _, c := range state.Outbox {
		loaded.Rows[c.User] = f.row(c.User)
	}
	return f.send(loaded)
}

func (f *fixture) row(userID board.UserID) store.UserRow {
	value, _ := f.store.Row(store.Shard(f.index), string(userID))
	row, _ := store.DecodeUserRow(value)
	return row
}

func (f *fixture) send(m Message) []Effect {
	return slices.Clone(f.shard.Receive(f.nowMs, m))
}

func (f *fixture) fromUser(e user.Effect) []Effect {
	return slices.Clone(f.shard.HandleUserRequest(f.nowMs, e))
}

// request asks for the user's next placement.
func (f *fixture) request(userID board.UserID, at board.Point) []Effect {
	f.turns[userID]++
	return f.fromUser(user.RequestPlacement{
		User: userID, Generation: f.shard.Generation(), Turn: f.turns[userID], Nonce: f.turns[userID], At: at, Colour: 1, RowBefore: f.row(userID),
	})
}

// seal grants a slot and returns what the core gives to the store.
func (f *fixture) seal() *store.Commit {
	f.t.Helper()
	f.sealed = coretest.One[MakeCommit](f.t, f.send(SlotGranted{})).Commit
	return f.sealed
}

// commit grants a slot, lets the store apply the commit, and tells the core.
func (f *fixture) commit() []Effect {
	f.t.Helper()
	return f.apply(f.seal())
}

// commitRemovals waits until the shard removes its applied placements from the outbox.
func (f *fixture) commitRemovals() {
	f.t.Helper()
	f.nowMs += RemovalDelayMs
	f.send(Tick{})
	f.commit()
}

func (f *fixture) apply(c *store.Commit) []Effect {
	return f.send(CommitDone{Attempt: c.Head.Attempt, Result: f.store.Commit(c)})
}

// confirm tells the shard that placements are on the board.
func (f *fixture) confirm(placements ...store.OutboxRecord) []Effect {
	m := PlacementsConfirmed{Shard: f.index, Block: placements[0].At.Block()}
	for i, c := range placements {
		m.Results = append(m.Results, ConfirmedTicket{Ticket: c.Ticket, Sequence: uint64(i + 1)})
	}
	return f.send(m)
}

// outbox returns the outbox as the store has it.
func (f *fixture) outbox() []store.OutboxRecord {
	state, err := store.DecodeShardState(f.index, f.store.Head(store.Shard(f.index)).State)
	if err != nil {
		f.t.Fatal(err)
	}
	return state.Outbox
}

// sentTo returns the messages that the effects send to a user.
func sentTo(userID board.UserID, effects []Effect) []user.Message {
	var messages []user.Message
	for _, e := range coretest.Only[TellUser](effects) {
		if e.User == userID {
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

const alice, bob board.UserID = "alice", "bob"

func ref(session int) user.SessionRef {
	return user.SessionRef{Node: "a:1", Session: wire.SessionID(session)}
}
