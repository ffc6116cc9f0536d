package feed

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// feedFixture is a feed core with the time and the rules of its messages. The board is 120x120: chunks 0..2 by 0..2.
type feedFixture struct {
	t     *testing.T
	feed  *Feed
	nowMs int64
	rules *partition.Rules
}

func newFeedFixture(t *testing.T) *feedFixture {
	rules := coretest.Rules(nil, func(s *board.Settings) { s.Width, s.Height = 120, 120 })
	return &feedFixture{t: t, feed: New(77, 88, 0, rules), nowMs: coretest.StartMs, rules: rules}
}

func (f *feedFixture) send(m Message) []Effect { return slices.Clone(f.feed.Receive(f.nowMs, m)) }

// publish sends consecutive placements of one chunk, starting at a sequence.
func (f *feedFixture) publish(chunk board.ChunkID, sequence uint64, tiles ...wire.Tile) []Effect {
	m := PlacementsPublished{Block: chunk.Block()}
	for i, x := range tiles {
		m.Tiles = append(m.Tiles, region.PublishedTile{Chunk: chunk, Tile: x.Index, Colour: x.Colour, Sequence: sequence + uint64(i)})
	}
	return f.send(m)
}

func (f *feedFixture) image(chunk board.ChunkID, sequence uint64, tiles ...wire.Tile) []Effect {
	var image board.Tiles
	for _, x := range tiles {
		image[x.Index] = x.Colour
	}
	return f.send(BlockImages{Block: chunk.Block(), Chunks: []region.ChunkImage{{Chunk: chunk, Sequence: sequence, Tiles: &image}}})
}

// tick makes a frame and returns its sections; nil when there is none.
func (f *feedFixture) tick() []wire.Section {
	for _, e := range coretest.Only[ToSubscribers](f.tickEffects()) {
		if m, ok := e.Message.(FramePublished); ok {
			frame := coretest.Decode[*wire.Frame](f.t, m.Whole)
			if frame.Tick != m.Tick || len(m.Versions) != len(frame.Sections) {
				f.t.Fatalf("frame %d has %d sections, its message says %d and %d", frame.Tick, len(frame.Sections), m.Tick, len(m.Versions))
			}
			return frame.Sections
		}
	}
	return nil
}

func (f *feedFixture) repair(chunks ...wire.ChunkAt) []wire.Section {
	m := coretest.One[ToSubscriber](f.t, f.send(GetRepair{Session: 5, RepairID: 6, Chunks: chunks})).Message.(RepairReply)
	if m.Session != 5 || m.RepairID != 6 {
		f.t.Fatalf("got %+v, want session 5 and repair ID 6", m)
	}
	if m.Prepared == nil {
		return nil
	}
	frame := coretest.Decode[*wire.Frame](f.t, m.Prepared)
	if !frame.Repair {
		f.t.Fatal("the frame is not marked as a repair")
	}
	return frame.Sections
}

// resume returns the messages for a client that has the frames up to a tick; nil if it cannot resume.
func (f *feedFixture) resume(tick uint64) []wire.Prepared {
	request := GetResume{Session: 5, From: wire.Resume{Epoch: 77, Incarnation: 88, Tick: tick}}
	return coretest.One[ToSubscriber](f.t, f.send(request)).Message.(ResumeReply).Messages
}

// applySettings applies new settings and returns the message to the subscribers.
func (f *feedFixture) applySettings(change func(*board.Settings)) SettingsPublished {
	f.rules = coretest.Rules(f.rules, change)
	f.send(SettingsChanged{f.rules})
	return f.tickEffects()[0].(ToSubscribers).Message.(SettingsPublished)
}

var (
	chunk0   = board.NewChunkID(0, 0)
	chunk1   = board.NewChunkID(1, 0)
	farChunk = board.NewChunkID(2, 2)
)

func tile(index int, colour board.Colour) wire.Tile {
	return wire.Tile{Index: uint16(index), Colour: colour}
}

func sameSection(a wire.Section, b wire.Section) bool {
	return a.Chunk == b.Chunk && a.Kind == b.Kind && a.Width == b.Width && a.Advance == b.Advance && a.Sequence == b.Sequence &&
		slices.Equal(a.Tiles, b.Tiles) && slices.Equal(a.Image, b.Image)
}

// tickEffects advances to the next tick and returns all its effects.
func (f *feedFixture) tickEffects() []Effect {
	f.nowMs += TickMs
	return f.send(Tick{})
}
