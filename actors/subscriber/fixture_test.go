package subscriber

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

const alice = board.UserID("alice")

var (
	chunk0   = board.NewChunkID(0, 0)
	chunk1   = board.NewChunkID(1, 0)
	farChunk = board.NewChunkID(2, 2)
)

func tile(index int, colour board.Colour) wire.Tile {
	return wire.Tile{Index: uint16(index), Colour: colour}
}

// testConn is a socket that accepts every write. While it is stalled, it buffers one and refuses the rest.
type testConn struct {
	sent    []wire.Prepared
	tail    wire.Prepared
	stalled bool
	closed  int
}

func (c *testConn) Send(m wire.Prepared) wire.WriteStatus {
	switch {
	case c.closed != 0:
		return wire.WriteClosed
	case c.Flush() != wire.WriteDone:
		return wire.WriteBusy
	case c.stalled:
		c.tail = m
		return wire.WriteKept
	}
	c.sent = append(c.sent, m)
	return wire.WriteDone
}

func (c *testConn) Flush() wire.WriteStatus {
	if c.tail != nil && c.stalled {
		return wire.WriteKept
	}
	if c.tail != nil {
		c.sent = append(c.sent, c.tail)
		c.tail = nil
	}
	return wire.WriteDone
}

func (c *testConn) Close(code int, _ string) { c.closed = code }

// take decodes and removes the messages sent so far.
func (c *testConn) take(t *testing.T) []wire.ServerMessage {
	t.Helper()
	var out []wire.ServerMessage
	for _, m := range coretest.Split(slices.Concat(c.sent...)) {
		decoded, err := wire.DecodeServer(coretest.Payload(m))
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, decoded)
	}
	c.sent = nil
	return out
}

// fixture is a subscriber core connected to a real feed core, which answers at once.
// The board is 120x120: chunks 0..2 by 0..2.
type fixture struct {
	t        *testing.T
	nowMs    int64
	rules    *partition.Rules
	feed     *feed.Feed
	sub      *Subscriber
	feedDown bool // the feed does not answer
}

func newFixture(t *testing.T) *fixture {
	rules := coretest.Rules(nil, func(s *board.Settings) { s.Width, s.Height = 120, 120 })
	f := &fixture{t: t, nowMs: coretest.StartMs, rules: rules, feed: feed.New(77, 88, 0, rules)}
	f.sub = New(0, coretest.NodeA, NodeHello{Epoch: 77, Incarnation: 88}, f.rules, PaceAboveViewers)
	f.toFeed(feed.GetSequences{})
	return f
}

// toSubscriber delivers a message, passes the resulting requests to the feed, and returns the messages for shards.
func (f *fixture) toSubscriber(m Message) []ToShard {
	effects := slices.Clone(f.sub.Receive(f.nowMs, m))
	for _, e := range coretest.Only[ToFeed](effects) {
		if !f.feedDown {
			f.toFeed(e.Message)
		}
	}
	return coretest.Only[ToShard](effects)
}

// toFeed delivers a message, and passes the feed's output to the subscriber.
func (f *fixture) toFeed(m feed.Message) {
	for _, e := range slices.Clone(f.feed.Receive(f.nowMs, m)) {
		switch e := e.(type) {
		case feed.ToSubscribers:
			f.toSubscriber(FromFeed{e.Message})
		case feed.ToSubscriber:
			f.toSubscriber(FromFeed{e.Message})
		case feed.RequestImages, feed.TellObservers:
		}
	}
}

// publish gives the feed consecutive placements of one chunk, starting at a sequence.
func (f *fixture) publish(chunk board.ChunkID, sequence uint64, tiles ...wire.Tile) {
	m := feed.PlacementsPublished{Block: chunk.Block()}
	for i, x := range tiles {
		placed := region.PublishedTile{Chunk: chunk, Tile: x.Index, Colour: x.Colour, Sequence: sequence + uint64(i)}
		m.Tiles = append(m.Tiles, placed)
	}
	f.feed.Receive(f.nowMs, m)
}

func (f *fixture) frame(chunk board.ChunkID, sequence uint64, tiles ...wire.Tile) {
	f.publish(chunk, sequence, tiles...)
	f.nowMs += feed.TickMs
	f.toFeed(feed.Tick{})
}

func (f *fixture) open(id wire.SessionID, userID board.UserID) *testConn {
	c := &testConn{}
	f.toSubscriber(SessionOpened{Session: id, Conn: c, Person: player.Session{User: userID, Name: board.Name(userID)}})
	return c
}

// openViewer opens a session of the whole board and discards its first messages.
func (f *fixture) openViewer(id wire.SessionID) *testConn {
	c := f.open(id, "")
	f.toSubscriber(FromClient{Session: id, Message: &wire.Subscribe{Whole: true}})
	c.sent = nil
	return c
}

func (f *fixture) change(change func(*board.Settings)) {
	f.rules = coretest.Rules(f.rules, change)
	f.toFeed(feed.SettingsChanged{Rules: f.rules})
	f.toFeed(feed.Tick{})
}

// onlyMessage returns the only message, which is of the wanted type.
func onlyMessage[T wire.ServerMessage](t *testing.T, messages []wire.ServerMessage) T {
	t.Helper()
	if len(messages) == 1 {
		if m, ok := messages[0].(T); ok {
			return m
		}
	}
	t.Fatalf("want one %T, got %+v", *new(T), messages)
	return *new(T)
}
