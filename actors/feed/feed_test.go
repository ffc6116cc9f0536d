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
	f := newFeedFixture(t)
	f.publish(chunk0, 1, tile(5, 1))
	if e := f.publish(chunk0, 3, tile(6, 1)); coretest.One[RequestImages](t, e).Block != 0 {
		t.Fatal("asked for another block")
	}
	coretest.None[RequestImages](t, f.publish(chunk0, 5, tile(5, 15))) // asked already
	f.publish(chunk1, 1, tile(8, 2))
	sections := f.tick()
	if len(sections) != 2 || len(sections[0].Tiles) != 1 || sections[1].Chunk != chunk1 {
		t.Fatalf("got %+v, want chunk 0 up to the gap, and chunk 1", sections)
	}
	f.nowMs += imagesRetryMs
	coretest.One[RequestImages](t, f.send(Tick{})) // nobody answers: asked again, without a new placement
	f.image(chunk0, 3, tile(5, 1), tile(9, 1), tile(6, 1))
	f.nowMs += imagesRetryMs
	coretest.One[RequestImages](t, f.send(Tick{})) // the image was older than the gap
	f.image(chunk0, 4, tile(5, 1), tile(9, 1), tile(6, 1), tile(7, 1))
	sections = f.tick() // the feed has kept placement 5
	want := wire.Section{Kind: wire.SectionPatch, Width: board.Width4, Advance: 2}
	want.Tiles = []wire.Tile{tile(5, 15), tile(7, 1)}
	if len(sections) != 1 || !sameSection(sections[0], want) {
		t.Fatalf("got %+v, want %+v", sections, want)
	}
	f.nowMs += imagesRetryMs
	coretest.None[RequestImages](t, f.send(Tick{}))
	f.publish(chunk0, 2, tile(9, 9)) // a duplicate
	f.image(chunk0, 3)
	if sections = f.tick(); sections != nil {
		t.Fatalf("got %+v, want no frame for outdated messages", sections)
	}
}

func TestFeedChoosesTheSection(t *testing.T) {
	var many, same []wire.Tile
	for i := range 700 {
		many = append(many, tile(i, 3))
	}
	for i := range 10 {
		same = append(same, tile(4, board.Colour(i)))
	}
	for _, c := range []struct {
		name    string
		tiles   []wire.Tile
		kind    wire.SectionKind
		width   board.Width
		count   int
		advance uint64
	}{
		{"one", []wire.Tile{tile(1, 1)}, wire.SectionRun, board.Width4, 1, 0},
		{"some", []wire.Tile{tile(1, 1), tile(2, 2), tile(1, 3)}, wire.SectionRun, board.Width4, 3, 0},
		{"a tile again and again", same, wire.SectionPatch, board.Width4, 1, 10},
		{"a colour above 15", []wire.Tile{tile(1, 16)}, wire.SectionRun, board.Width8, 1, 0},
		{"a quarter of the chunk", many, wire.SectionSet, board.Width4, 0, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newFeedFixture(t)
			f.publish(chunk0, 1, c.tiles...)
			s := f.tick()[0]
			if s.Kind != c.kind || s.Width != c.width || len(s.Tiles) != c.count || s.Advance != c.advance {
				t.Fatalf("got %+v, want kind %v, width %v, %d tiles, advance %d", s, c.kind, c.width, c.count, c.advance)
			}
			if s.Kind == wire.SectionSet && s.Sequence != uint64(len(c.tiles)) {
				t.Errorf("sequence = %d, want %d", s.Sequence, len(c.tiles))
			}
		})
	}
	f := newFeedFixture(t)
	if f.tick() != nil || f.feed.FrameNumber() != 0 {
		t.Error("a tick without changes made a frame")
	}
}

func TestFeedRepairs(t *testing.T) {
	f := newFeedFixture(t)
	for i := range chunkRecentMax + 10 {
		f.publish(chunk0, uint64(i+1), tile(i, 2))
	}
	f.publish(farChunk, 1, tile(1, 1))
	f.tick()
	newest := uint64(chunkRecentMax + 10)

	run := f.repair(wire.ChunkAt{Chunk: chunk0, Sequence: newest - 2})
	want := wire.Section{Chunk: chunk0, Kind: wire.SectionRun, Width: board.Width4, Sequence: newest - 2, Tiles: []wire.Tile{tile(264, 2), tile(265, 2)}}
	if len(run) != 1 || !sameSection(run[0], want) {
		t.Fatalf("got %+v, want %+v", run, want)
	}
	for _, held := range []uint64{0, newest - chunkRecentMax - 1, newest + 5} {
		if s := f.repair(wire.ChunkAt{Chunk: chunk0, Sequence: held}); len(s) != 1 || s[0].Kind != wire.SectionSet || s[0].Sequence != newest {
			t.Errorf("repair from sequence %d = %+v, want the newest image", held, s)
		}
	}
	twice := f.repair(wire.ChunkAt{Chunk: farChunk}, wire.ChunkAt{Chunk: chunk0}, wire.ChunkAt{Chunk: farChunk})
	if len(twice) != 2 || twice[0].Chunk != chunk0 {
		t.Errorf("a chunk named twice: got %+v, want two sorted sections", twice)
	}
	if s := f.repair(wire.ChunkAt{Chunk: chunk0, Sequence: newest}, wire.ChunkAt{Chunk: chunk1}, wire.ChunkAt{Chunk: board.NewChunkID(9, 9)}); s != nil {
		t.Errorf("got %+v, want no repair of current or unused chunks", s)
	}
	f.publish(chunk0, newest+1, tile(3, 3))
	if s := f.repair(wire.ChunkAt{Chunk: chunk0, Sequence: newest}); s != nil {
		t.Errorf("got %+v, want no repair before the next frame", s)
	}
}

func TestFeedResumes(t *testing.T) {
	f := newFeedFixture(t)
	for i := range 5 {
		f.publish(chunk0, uint64(i+1), tile(i, 1))
		f.tick()
	}
	for _, c := range []struct {
		tick uint64
		want int
	}{{5, 0}, {3, 2}, {0, 5}} {
		m := f.resume(c.tick)
		if len(m) != c.want+1 || coretest.Decode[*wire.Base](t, m[c.want]).Tick != 5 {
			t.Fatalf("resume from %d = %+v, want %d frames", c.tick, m, c.want)
		}
		for i, prepared := range m[:c.want] {
			if frame := coretest.Decode[*wire.Frame](t, prepared); frame.Tick != c.tick+uint64(i)+1 {
				t.Errorf("message %d after tick %d has tick %d", i, c.tick, frame.Tick)
			}
		}
	}
	if f.resume(6) != nil {
		t.Error("resumed from a future tick")
	}
	f.nowMs += RingAgeMsMax - 3*TickMs
	f.tick()
	if f.resume(1) != nil || f.resume(3) == nil {
		t.Error("the ring does not hold exactly the frames of the last RingAgeMsMax")
	}
	f.applySettings(nil)
	if f.resume(5) != nil {
		t.Error("resumed across a change of settings")
	}
	f.publish(chunk0, 6, tile(9, 1))
	f.tick()
	if m := f.resume(6); len(m) != 1 {
		t.Errorf("resume after the change = %+v, want only a base", m)
	}

	f = newFeedFixture(t)
	var image [board.ChunkTiles]wire.Tile
	for i := range image {
		image[i] = tile(i, board.Colour(1+i%15))
	}
	var sequence uint64
	for range 2 * ringBytesMax / 1250 {
		sequence += board.ChunkTiles
		f.image(chunk0, sequence, image[:]...)
		f.nowMs -= TickMs // at one moment
		f.tick()
	}
	f.send(Tick{})
	if f.feed.ring.bytes > ringBytesMax || len(f.feed.ring.entries) < 1000 {
		t.Errorf("the ring keeps %d frames of %d bytes", len(f.feed.ring.entries), f.feed.ring.bytes)
	}
}

// A restarted feed does not know which sequences its clients have, so it first sends each chunk as an image.
func TestFeedRestarts(t *testing.T) {
	f := newFeedFixture(t)
	f.feed = New(77, 88, 41, f.rules)
	f.publish(chunk0, 1, tile(5, 1))
	s := f.tick()
	if f.feed.FrameNumber() != 42 || len(s) != 1 || s[0].Kind != wire.SectionSet || s[0].Sequence != 1 {
		t.Fatalf("tick %d, sections %+v; want tick 42 and one image", f.feed.FrameNumber(), s)
	}
	if f.resume(41) != nil || f.resume(42) == nil {
		t.Error("want a resume only from ticks after the restart")
	}
	f.publish(chunk0, 2, tile(6, 1))
	if s = f.tick(); s[0].Kind != wire.SectionRun {
		t.Errorf("got %+v, want a run", s)
	}
}

// Hashes, frames, tables and bodies cover every chunk that overlaps the board, and no other. Tiles outside a shrunk board are kept.
func TestFeedShrinksAndGrows(t *testing.T) {
	f := newFeedFixture(t)
	f.publish(chunk0, 1, tile(1, 1))
	f.publish(farChunk, 1, tile(2, 2))
	f.tick()
	whole := f.feed.hashes
	got := f.applySettings(func(s *board.Settings) { s.Width = 100 })
	chunks := slices.Collect(got.Table.All())
	if len(chunks) != 1 || chunks[0].Chunk != chunk0 || got.Hashes == whole || got.Tick != 1 {
		t.Fatalf("after shrinking: got %+v, want only chunk 0 and new hashes", got)
	}
	if c := coretest.Decode[*wire.SettingsChanged](t, got.Prepared); c.Settings.Width != 100 || c.Tick != 1 {
		t.Fatalf("got %+v, want width 100 at tick 1", c)
	}
	f.publish(farChunk, 2, tile(3, 3))
	if s := f.tick(); s != nil {
		t.Fatalf("got %+v, want no frame for a chunk off the board", s)
	}
	if s := f.repair(wire.ChunkAt{Chunk: farChunk}); s != nil {
		t.Fatalf("got %+v, want no repair of a chunk off the board", s)
	}
	if b := body(t, f); len(b.Chunks) != 1 || b.Width != 100 {
		t.Fatalf("body %+v, want one chunk and width 100", b)
	}
	got = f.applySettings(func(s *board.Settings) { s.Width = 120 })
	chunks = slices.Collect(got.Table.All())
	if len(chunks) != 2 || chunks[1].Sequence != 2 || chunks[1].TilesHash != f.feed.chunks[farChunk].tiles.Hash(farChunk) {
		t.Fatalf("after growing: got %+v, want the far chunk at sequence 2", got.Table)
	}
	if b := body(t, f); len(b.Chunks) != 2 || b.Chunks[1].Sequence != 2 || b.Epoch != 77 || b.Incarnation != 88 {
		t.Fatalf("body %+v, want both chunks", b)
	}
	m := coretest.One[ToSubscriber](t, f.send(GetSequences{Subscriber: 3}))
	if table := m.Message.(SequencesReply); m.Subscriber != 3 || !slices.Equal(slices.Collect(table.Table.All()), chunks) || table.Hashes != got.Hashes || table.Rules != f.rules {
		t.Errorf("got %+v, want the table of %+v", table, got)
	}
	older := coretest.Rules(nil, nil)
	if f.send(SettingsChanged{older}); f.feed.nextRules != nil {
		t.Error("older settings were accepted")
	}
}

func body(t *testing.T, f *feedFixture) *wire.BoardBody {
	t.Helper()
	var b *wire.BoardBody
	f.send(GetBody{Reply: func(p PublishedBody) {
		var err error
		if b, err = wire.DecodeBoard(p.Body); err != nil || b.Tick != p.Tick {
			t.Fatalf("tick %d, body %+v: %v", p.Tick, b, err)
		}
	}})
	return b
}

func TestFeedReturnsTilesAndColours(t *testing.T) {
	f := newFeedFixture(t)
	f.publish(chunk0, 1, tile(51, 1))
	f.tick()
	f.publish(chunk0, 2, tile(51, 7))
	var now, empty region.ChunkImage
	f.send(GetTiles{Chunk: chunk0, Reply: func(i region.ChunkImage) { now = i }})
	f.send(GetTiles{Chunk: farChunk, Reply: func(i region.ChunkImage) { empty = i }})
	if now.Sequence != 2 || now.Tiles[51] != 7 || empty.Tiles != nil {
		t.Fatalf("got sequence %d and %+v, want 2 and an empty chunk", now.Sequence, empty)
	}
	colour := func(p board.Point) ColourReply {
		request := GetColour{Subscriber: 2, Session: 4, Refusal: board.PlaceOutcome{At: p, Colour: 7}}
		return coretest.One[ToSubscriber](t, f.send(request)).Message.(ColourReply)
	}
	if a := colour(board.Point{X: 1, Y: 1}); !a.Known || a.Colour != 1 || a.Refusal.Colour != 7 || a.Session != 4 {
		t.Errorf("got %+v, want colour 1, as in the newest frame", a)
	}
	if a := colour(board.Point{X: 60, Y: 60}); !a.Known || a.Colour != 0 {
		t.Errorf("got %+v, want colour 0 in a chunk without placements", a)
	}
	if a := colour(board.Point{X: 500, Y: 1}); a.Known {
		t.Errorf("got %+v, want no colour for a tile off the board", a)
	}
}

// Observers get every placement once, with its user. For an image, they get the tiles that it changes.
func TestFeedNotifiesObservers(t *testing.T) {
	f := newFeedFixture(t)
	f.publish(chunk0, 1, tile(5, 1))
	coretest.None[TellObservers](t, f.tickEffects())
	f.feed.Watch()
	published := region.PublishedTile{Chunk: chunk0, Tile: 6, Colour: 2, Kind: board.KindClear, Sequence: 2, User: "ann"}
	f.send(PlacementsPublished{Tiles: []region.PublishedTile{published, published}}) // the duplicate is ignored
	got := coretest.One[TellObservers](t, f.tickEffects())
	if want := []board.PlacedTile{{At: chunk0.Point(6), Colour: 2, Kind: board.KindClear, User: "ann"}}; !slices.Equal(got.Placed, want) || got.Lost {
		t.Fatalf("got %+v, want %+v", got, want)
	}
	coretest.None[TellObservers](t, f.tickEffects())
	f.publish(chunk0, 3, tile(7, 3))
	f.image(chunk0, 9, tile(5, 1), tile(6, 4), tile(7, 3))
	got = coretest.One[TellObservers](t, f.tickEffects())
	if want := []board.PlacedTile{{At: chunk0.Point(7), Colour: 3}, {At: chunk0.Point(6), Colour: 4}}; !slices.Equal(got.Placed, want) || got.Lost {
		t.Fatalf("after an image: got %+v, want %+v", got, want)
	}
}

// A start brings every tile of the board in images. A list of them would take 40 times the memory of the board.
func TestFeedListsOnlySoManyTilesOfImages(t *testing.T) {
	f := newFeedFixture(t)
	f.applySettings(func(s *board.Settings) { s.Width = board.SideMax })
	f.feed.Watch()
	paint := func(chunks int, colour board.Colour) TellObservers {
		var tiles []wire.Tile
		for i := range board.ChunkTiles {
			tiles = append(tiles, tile(i, colour))
		}
		for col := range chunks {
			f.image(board.NewChunkID(col, 0), uint64(colour)*board.ChunkTiles, tiles...)
		}
		return coretest.One[TellObservers](t, f.tickEffects())
	}
	const fitting = observedTilesMax / board.ChunkTiles
	if got := paint(200, 1); !got.Lost || len(got.Placed) != 0 || cap(got.Placed) > 2*observedTilesMax {
		t.Errorf("got Lost %v and %d tiles in room for %d, want only Lost", got.Lost, len(got.Placed), cap(got.Placed))
	}
	for id, c := range f.feed.chunks {
		if c.packed != nil || c.replacement != nil {
			t.Fatalf("the feed keeps a second copy of chunk %v", id)
		}
	}
	if got := paint(fitting, 2); got.Lost || len(got.Placed) != fitting*board.ChunkTiles {
		t.Errorf("got Lost %v and %d tiles, want all tiles of %d chunks", got.Lost, len(got.Placed), fitting)
	}
}

// A restarted feed does not know what its watchers have seen.
func TestRestartedFeedReportsALoss(t *testing.T) {
	f := newFeedFixture(t)
	f.feed = New(77, 88, 4, f.rules)
	f.feed.Watch()
	f.image(chunk0, 9, tile(5, 1))
	if got := coretest.One[TellObservers](t, f.tickEffects()); !got.Lost {
		t.Fatalf("got %+v, want Lost", got)
	}
}
