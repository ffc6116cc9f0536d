package feed

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// A chunk with a gap is held back until its image arrives. Other chunks are not delayed.
func TestFeedHoldsBackAGap(t *testing.T) {
	r := newFeedRig(t)
	r.applied(chunk0, 1, t3(5, 1))
	if e := r.applied(chunk0, 3, t3(6, 1)); coretest.One[RequestImages](t, e).Block != 0 {
		t.Fatal("asked for another block")
	}
	coretest.None[RequestImages](t, r.applied(chunk0, 4, t3(7, 1))) // asked already
	r.applied(chunk1, 1, t3(8, 2))
	sections := r.tick()
	if len(sections) != 2 || len(sections[0].Tiles) != 1 || sections[1].Chunk != chunk1 {
		t.Fatalf("got %+v, want chunk 0 up to the gap, and chunk 1", sections)
	}
	r.nowMs += imagesRetryMs
	coretest.One[RequestImages](t, r.send(Tick{})) // nobody answers: asked again, without a new placement
	r.image(chunk0, 3, t3(5, 1), t3(9, 1), t3(6, 1))
	r.nowMs += imagesRetryMs
	coretest.One[RequestImages](t, r.send(Tick{})) // the image was older than the gap
	r.image(chunk0, 4, t3(5, 1), t3(9, 1), t3(6, 1), t3(7, 1))
	r.applied(chunk0, 5, t3(5, 15))
	sections = r.tick()
	if len(sections) != 1 || sections[0].Kind != wire.SectionSet || sections[0].Sequence != 5 {
		t.Fatalf("got %+v, want one image at sequence 5", sections)
	}
	r.nowMs += imagesRetryMs
	coretest.None[RequestImages](t, r.send(Tick{}))
	r.applied(chunk0, 2, t3(9, 9)) // a duplicate
	r.image(chunk0, 3)
	if sections = r.tick(); sections != nil {
		t.Fatalf("got %+v, want no frame for outdated messages", sections)
	}
}

func TestFeedChoosesTheSection(t *testing.T) {
	var many, same []wire.Tile
	for i := range 700 {
		many = append(many, t3(i, 3))
	}
	for i := range 10 {
		same = append(same, t3(4, board.Colour(i)))
	}
	for _, c := range []struct {
		name    string
		tiles   []wire.Tile
		kind    wire.SectionKind
		width   board.Width
		count   int
		advance uint64
	}{
		{"one", []wire.Tile{t3(1, 1)}, wire.SectionRun, board.Width4, 1, 0},
		{"some", []wire.Tile{t3(1, 1), t3(2, 2), t3(1, 3)}, wire.SectionRun, board.Width4, 3, 0},
		{"a tile again and again", same, wire.SectionPatch, board.Width4, 1, 10},
		{"a colour above 15", []wire.Tile{t3(1, 16)}, wire.SectionRun, board.Width8, 1, 0},
		{"a quarter of the chunk", many, wire.SectionSet, board.Width4, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newFeedRig(t)
			r.applied(chunk0, 1, c.tiles...)
			s := r.tick()[0]
			if s.Kind != c.kind || s.Width != c.width || len(s.Tiles) != c.count || s.Advance != c.advance {
				t.Fatalf("got %+v, want kind %v, width %v, %d tiles, advance %d", s, c.kind, c.width, c.count, c.advance)
			}
			if s.Kind == wire.SectionSet && s.Sequence != uint64(len(c.tiles)) {
				t.Errorf("sequence = %d, want %d", s.Sequence, len(c.tiles))
			}
		})
	}
	r := newFeedRig(t)
	if r.tick() != nil || r.feed.Tick() != 0 {
		t.Error("a tick without changes made a frame")
	}
}

func TestFeedRepairs(t *testing.T) {
	r := newFeedRig(t)
	for i := range chunkRecentMax + 10 {
		r.applied(chunk0, uint64(i+1), t3(i, 2))
	}
	r.applied(far, 1, t3(1, 1))
	r.tick()
	newest := uint64(chunkRecentMax + 10)

	run := r.repair(wire.ChunkAt{Chunk: chunk0, Sequence: newest - 2})
	want := wire.Section{Chunk: chunk0, Kind: wire.SectionRun, Width: board.Width4, Sequence: newest - 2, Tiles: []wire.Tile{t3(264, 2), t3(265, 2)}}
	if len(run) != 1 || !sameSection(run[0], want) {
		t.Fatalf("got %+v, want %+v", run, want)
	}
	for _, held := range []uint64{0, newest - chunkRecentMax - 1, newest + 5} {
		if s := r.repair(wire.ChunkAt{Chunk: chunk0, Sequence: held}); len(s) != 1 || s[0].Kind != wire.SectionSet || s[0].Sequence != newest {
			t.Errorf("repair from sequence %d = %+v, want the newest image", held, s)
		}
	}
	twice := r.repair(wire.ChunkAt{Chunk: far}, wire.ChunkAt{Chunk: chunk0}, wire.ChunkAt{Chunk: far})
	if len(twice) != 2 || twice[0].Chunk != chunk0 {
		t.Errorf("a chunk named twice: got %+v, want two sorted sections", twice)
	}
	if s := r.repair(wire.ChunkAt{Chunk: chunk0, Sequence: newest}, wire.ChunkAt{Chunk: chunk1}, wire.ChunkAt{Chunk: board.NewChunkID(9, 9)}); s != nil {
		t.Errorf("got %+v, want no repair of current or unused chunks", s)
	}
	r.applied(chunk0, newest+1, t3(3, 3))
	if s := r.repair(wire.ChunkAt{Chunk: chunk0, Sequence: newest}); s != nil {
		t.Errorf("got %+v, want no repair before the next frame", s)
	}
}

func TestFeedResumes(t *testing.T) {
	r := newFeedRig(t)
	for i := range 5 {
		r.applied(chunk0, uint64(i+1), t3(i, 1))
		r.tick()
	}
	for _, c := range []struct {
		tick uint64
		want int
	}{{5, 0}, {3, 2}, {0, 5}} {
		m := r.resume(c.tick)
		if !m.OK || len(m.Messages) != c.want || m.Tick != 5 {
			t.Fatalf("resume from %d = %+v, want %d frames", c.tick, m, c.want)
		}
		for i, sealed := range m.Messages {
			if f := opened[*wire.Frame](t, sealed); f.Tick != c.tick+uint64(i)+1 {
				t.Errorf("message %d after tick %d has tick %d", i, c.tick, f.Tick)
			}
		}
	}
	if r.resume(6).OK {
		t.Error("resumed from a future tick")
	}
	r.nowMs += ringMs - 3*TickMs
	r.tick()
	if r.resume(1).OK || !r.resume(3).OK {
		t.Error("the ring does not hold exactly the frames of the last ringMs")
	}
	r.adopt(nil)
	if r.resume(5).OK {
		t.Error("resumed across a change of settings")
	}
	r.applied(chunk0, 6, t3(9, 1))
	r.tick()
	if m := r.resume(6); !m.OK || len(m.Messages) != 0 {
		t.Errorf("resume after the change = %+v, want OK and no frames", m)
	}

	r = newFeedRig(t)
	var image [board.ChunkTiles]wire.Tile
	for i := range image {
		image[i] = t3(i, board.Colour(1+i%15))
	}
	var sequence uint64
	for range 2 * ringBytesMax / 1250 {
		sequence += board.ChunkTiles
		r.image(chunk0, sequence, image[:]...)
		r.nowMs -= TickMs // at one moment
		r.tick()
	}
	r.send(Tick{})
	if r.feed.ringBytes > ringBytesMax || len(r.feed.ring) < 1000 {
		t.Errorf("the ring keeps %d frames of %d bytes", len(r.feed.ring), r.feed.ringBytes)
	}
}

// A restarted feed does not know which sequences its clients have, so it first sends each chunk as an image.
func TestFeedRestarts(t *testing.T) {
	r := newFeedRig(t)
	r.feed = New(77, 88, 41, r.rules)
	r.applied(chunk0, 1, t3(5, 1))
	s := r.tick()
	if r.feed.Tick() != 42 || len(s) != 1 || s[0].Kind != wire.SectionSet || s[0].Sequence != 1 {
		t.Fatalf("tick %d, sections %+v; want tick 42 and one image", r.feed.Tick(), s)
	}
	if r.resume(41).OK || !r.resume(42).OK {
		t.Error("want a resume only from ticks after the restart")
	}
	r.applied(chunk0, 2, t3(6, 1))
	if s = r.tick(); s[0].Kind != wire.SectionRun {
		t.Errorf("got %+v, want a run", s)
	}
}

// Hashes, frames, tables and bodies cover every chunk that overlaps the board, and no other. Tiles outside a shrunk board are kept.
func TestFeedShrinksAndGrows(t *testing.T) {
	r := newFeedRig(t)
	r.applied(chunk0, 1, t3(1, 1))
	r.applied(far, 1, t3(2, 2))
	r.tick()
	whole := r.feed.hashes
	told := r.adopt(func(s *board.Settings) { s.Width = 100 })
	if len(told.Table) != 1 || told.Table[0].Chunk != chunk0 || told.Hashes == whole || told.Tick != 1 {
		t.Fatalf("after shrinking: got %+v, want only chunk 0 and new hashes", told)
	}
	if c := opened[*wire.SettingsChanged](t, told.Sealed); c.Settings.Width != 100 || c.Tick != 1 {
		t.Fatalf("got %+v, want width 100 at tick 1", c)
	}
	r.applied(far, 2, t3(3, 3))
	if s := r.tick(); s != nil {
		t.Fatalf("got %+v, want no frame for a chunk off the board", s)
	}
	if s := r.repair(wire.ChunkAt{Chunk: far}); s != nil {
		t.Fatalf("got %+v, want no repair of a chunk off the board", s)
	}
	if b := body(t, r); len(b.Chunks) != 1 || b.Width != 100 {
		t.Fatalf("body %+v, want one chunk and width 100", b)
	}
	told = r.adopt(func(s *board.Settings) { s.Width = 120 })
	if len(told.Table) != 2 || told.Table[1].Sequence != 2 || told.Table[1].TilesHash != r.feed.chunks[far].tiles.Hash(far) {
		t.Fatalf("after growing: got %+v, want the far chunk at sequence 2", told.Table)
	}
	if b := body(t, r); len(b.Chunks) != 2 || b.Chunks[1].Sequence != 2 || b.Epoch != 77 || b.Incarnation != 88 {
		t.Fatalf("body %+v, want both chunks", b)
	}
	m := coretest.One[ToSubscriber](t, r.send(GetTable{Subscriber: 3}))
	if table := m.Message.(TableReply); m.Subscriber != 3 || !slices.Equal(table.Table, told.Table) || table.Hashes != told.Hashes || table.Rules != r.rules {
		t.Errorf("got %+v, want the table of %+v", table, told)
	}
	older := coretest.Rules(nil, nil)
	if r.send(SettingsChanged{older}); r.feed.next != nil {
		t.Error("older settings were accepted")
	}
}

func body(t *testing.T, r *feedRig) *wire.BoardBody {
	t.Helper()
	var b *wire.BoardBody
	r.send(GetBody{Reply: func(p PublishedBody) {
		var err error
		if b, err = wire.DecodeBoard(p.Body); err != nil || b.Tick != p.Tick {
			t.Fatalf("tick %d, body %+v: %v", p.Tick, b, err)
		}
	}})
	return b
}

func TestFeedTellsTilesAndColours(t *testing.T) {
	r := newFeedRig(t)
	r.applied(chunk0, 1, t3(51, 1))
	r.tick()
	r.applied(chunk0, 2, t3(51, 7))
	var now, empty region.ChunkImage
	r.send(GetTiles{Chunk: chunk0, Reply: func(i region.ChunkImage) { now = i }})
	r.send(GetTiles{Chunk: far, Reply: func(i region.ChunkImage) { empty = i }})
	if now.Sequence != 2 || now.Tiles[51] != 7 || empty.Tiles != nil {
		t.Fatalf("got sequence %d and %+v, want 2 and an empty chunk", now.Sequence, empty)
	}
	colour := func(p board.Point) Answered {
		m := coretest.One[ToSubscriber](t, r.send(GetColour{Subscriber: 2, Answered: Answered{Session: 4, Outcome: board.PlaceOutcome{At: p}}}))
		return m.Message.(Answered)
	}
	if a := colour(board.Point{X: 1, Y: 1}); !a.ColourLookedUp || !a.Outcome.TrueColour || a.Outcome.Colour != 1 || a.Session != 4 {
		t.Errorf("got %+v, want colour 1, as in the newest frame", a)
	}
	if a := colour(board.Point{X: 500, Y: 1}); !a.ColourLookedUp || a.Outcome.TrueColour {
		t.Errorf("got %+v, want no colour for a tile off the board", a)
	}
}

// Watchers get every placement once, with its user. For an image, they get the tiles that it changes.
func TestFeedTellsWatchers(t *testing.T) {
	r := newFeedRig(t)
	r.applied(chunk0, 1, t3(5, 1))
	coretest.None[TellWatchers](t, r.frame())
	r.feed.Watch()
	tile := region.PublishedTile{Chunk: chunk0, Tile: 6, Colour: 2, Kind: board.KindClear, Sequence: 2, User: "ann"}
	r.send(PlacementsPublished{Tiles: []region.PublishedTile{tile, tile}}) // the duplicate is ignored
	told := coretest.One[TellWatchers](t, r.frame())
	if want := []board.PlacedTile{{At: chunk0.Point(6), Colour: 2, Kind: board.KindClear, User: "ann"}}; !slices.Equal(told.Placed, want) || told.Lost {
		t.Fatalf("got %+v, want %+v", told, want)
	}
	coretest.None[TellWatchers](t, r.frame())
	r.applied(chunk0, 3, t3(7, 3))
	r.image(chunk0, 9, t3(5, 1), t3(6, 4), t3(7, 3))
	told = coretest.One[TellWatchers](t, r.frame())
	if want := []board.PlacedTile{{At: chunk0.Point(7), Colour: 3}, {At: chunk0.Point(6), Colour: 4}}; !slices.Equal(told.Placed, want) || told.Lost {
		t.Fatalf("after an image: got %+v, want %+v", told, want)
	}
}

// A restarted feed does not know what its watchers have seen.
func TestFeedThatStartedAgainTellsOfALoss(t *testing.T) {
	r := newFeedRig(t)
	r.feed = New(77, 88, 4, r.rules)
	r.feed.Watch()
	r.image(chunk0, 9, t3(5, 1))
	if told := coretest.One[TellWatchers](t, r.frame()); !told.Lost {
		t.Fatalf("got %+v, want Lost", told)
	}
}
