package feed

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

const alice = board.UserID("alice")

// feedRig is a feed core with the time and the rules of its messages. The board is 120x120: chunks 0..2 by 0..2.
type feedRig struct {
	t     *testing.T
	feed  *Feed
	nowMs int64
	rules *partition.Rules
}

func newFeedRig(t *testing.T) *feedRig {
	rules := coretest.Rules(nil, func(s *board.Settings) { s.Width, s.Height = 120, 120 })
	return &feedRig{t: t, feed: New(77, 88, 0, rules), nowMs: coretest.StartMs, rules: rules}
}

func (r *feedRig) send(m Message) []Effect { return slices.Clone(r.feed.Receive(r.nowMs, m)) }

// applied sends consecutive placements of one chunk, starting at a sequence.
func (r *feedRig) applied(chunk board.ChunkID, sequence uint64, tiles ...wire.Tile) []Effect {
	m := PlacementsPublished{Block: chunk.Block()}
	for i, x := range tiles {
		m.Tiles = append(m.Tiles, region.PublishedTile{Chunk: chunk, Tile: x.Index, Colour: x.Colour, Sequence: sequence + uint64(i)})
	}
	return r.send(m)
}

func (r *feedRig) image(chunk board.ChunkID, sequence uint64, tiles ...wire.Tile) []Effect {
	var image board.Tiles
	for _, x := range tiles {
		image[x.Index] = x.Colour
	}
	return r.send(BlockImages{Block: chunk.Block(), Chunks: []region.ChunkImage{{Chunk: chunk, Sequence: sequence, Tiles: &image}}})
}

// tick makes a frame and returns its sections; nil when there is none.
func (r *feedRig) tick() []wire.Section {
	for _, e := range coretest.Only[ToSubscribers](r.frame()) {
		if m, ok := e.Message.(FramePublished); ok {
			f := opened[*wire.Frame](r.t, m.Whole)
			if f.Tick != m.Tick || len(m.Marks) != len(f.Sections) {
				r.t.Fatalf("frame %d has %d sections, its message says %d and %d", f.Tick, len(f.Sections), m.Tick, len(m.Marks))
			}
			return f.Sections
		}
	}
	return nil
}

// opened decodes a sealed message.
func opened[T wire.ServerMessage](t *testing.T, m wire.Sealed) T {
	t.Helper()
	decoded, err := wire.DecodeServer(coretest.Payload(m))
	if err != nil {
		t.Fatal(err)
	}
	x, ok := decoded.(T)
	if !ok {
		t.Fatalf("want %T, got %+v", *new(T), decoded)
	}
	return x
}

func (r *feedRig) repair(chunks ...wire.ChunkAt) []wire.Section {
	m := coretest.One[ToSubscriber](r.t, r.send(GetRepair{Session: 5, RepairID: 6, Chunks: chunks})).Message.(RepairReply)
	if m.Session != 5 || m.RepairID != 6 {
		r.t.Fatalf("got %+v, want session 5 and repair ID 6", m)
	}
	if m.Sealed == nil {
		return nil
	}
	f := opened[*wire.Frame](r.t, m.Sealed)
	if !f.Repair {
		r.t.Fatal("the frame is not marked as a repair")
	}
	return f.Sections
}

func (r *feedRig) resume(tick uint64) ResumeReply {
	return coretest.One[ToSubscriber](r.t, r.send(GetResume{Session: 5, Tick: tick})).Message.(ResumeReply)
}

// adopt applies new settings and returns the message to the subscribers.
func (r *feedRig) adopt(change func(*board.Settings)) SettingsPublished {
	r.rules = coretest.Rules(r.rules, change)
	r.send(SettingsChanged{r.rules})
	return r.frame()[0].(ToSubscribers).Message.(SettingsPublished)
}

var (
	chunk0 = board.NewChunkID(0, 0)
	chunk1 = board.NewChunkID(1, 0)
	far    = board.NewChunkID(2, 2)
)

func t3(index int, colour board.Colour) wire.Tile {
	return wire.Tile{Index: uint16(index), Colour: colour}
}

func sameSection(a wire.Section, b wire.Section) bool {
	return a.Chunk == b.Chunk && a.Kind == b.Kind && a.Width == b.Width && a.Advance == b.Advance && a.Sequence == b.Sequence &&
		slices.Equal(a.Tiles, b.Tiles) && slices.Equal(a.Image, b.Image)
}

// frame advances to the next tick and returns all its effects.
func (r *feedRig) frame() []Effect {
	r.nowMs += TickMs
	return r.send(Tick{})
}

// testConn is a socket that accepts every write. While it is stalled, it buffers one and refuses the rest.
type testConn struct {
	sent    []wire.Sealed
	tail    wire.Sealed
	stalled bool
	closed  int
}

func (c *testConn) Send(m wire.Sealed) wire.WriteStatus {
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

// subscriberRig is a subscriber core connected to a real feed core, which answers at once.
type subscriberRig struct {
	feedRig
	sub  *Subscriber
	mute bool // the feed does not answer
}

func newSubscriberRig(t *testing.T) *subscriberRig {
	r := &subscriberRig{feedRig: *newFeedRig(t)}
	r.sub = NewSubscriber(0, coretest.NodeA, NodeHello{Epoch: 77, Incarnation: 88}, r.rules, SubscriberCrowd)
	r.ask(GetTable{})
	return r
}

// tell delivers a message, passes the resulting requests to the feed, and returns the messages for shards.
func (r *subscriberRig) tell(m SubscriberMessage) []ToShard {
	effects := slices.Clone(r.sub.Receive(r.nowMs, m))
	for _, e := range coretest.Only[ToFeed](effects) {
		if !r.mute {
			r.ask(e.Message)
		}
	}
	return coretest.Only[ToShard](effects)
}

// ask delivers a message, and passes the feed's output to the subscriber.
func (r *subscriberRig) ask(m Message) {
	for _, e := range r.feedRig.send(m) {
		switch e := e.(type) {
		case ToSubscribers:
			r.tell(e.Message)
		case ToSubscriber:
			r.tell(e.Message)
		case RequestImages, TellWatchers:
		}
	}
}

func (r *subscriberRig) frame(chunk board.ChunkID, sequence uint64, tiles ...wire.Tile) {
	r.applied(chunk, sequence, tiles...)
	r.nowMs += TickMs
	r.ask(Tick{})
}

func (r *subscriberRig) open(id wire.SessionID, userID board.UserID) *testConn {
	c := &testConn{}
	r.tell(SessionOpened{Session: id, Conn: c, User: userID})
	return c
}

// live opens a session of the whole board and discards its first messages.
func (r *subscriberRig) live(id wire.SessionID) *testConn {
	c := r.open(id, "")
	r.tell(FromClient{Session: id, Message: &wire.Subscribe{Whole: true}})
	c.sent = nil
	return c
}

func (r *subscriberRig) change(change func(*board.Settings)) {
	r.rules = coretest.Rules(r.rules, change)
	r.ask(SettingsChanged{r.rules})
	r.ask(Tick{})
}

// only1 returns the only message, which is of the wanted type.
func only1[T wire.ServerMessage](t *testing.T, messages []wire.ServerMessage) T {
	t.Helper()
	if len(messages) == 1 {
		if m, ok := messages[0].(T); ok {
			return m
		}
	}
	t.Fatalf("want one %T, got %+v", *new(T), messages)
	return *new(T)
}
