package feed

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// journal is the placements of chunk0. The first has sequence 1.
type journal []region.PublishedTile

// journalOf returns a journal in which each placement has a user of its own.
func journalOf(tiles ...wire.Tile) (j journal) {
	for i, t := range tiles {
		user := board.UserID(fmt.Sprint("user ", i+1))
		j = append(j, region.PublishedTile{
			Chunk: chunk0, Tile: t.Index, Colour: t.Colour, Sequence: uint64(i + 1), User: user,
		})
	}
	return j
}

func (j journal) placement(sequence int) Message {
	return PlacementsPublished{Tiles: j[sequence-1 : sequence]}
}

func (j journal) image(sequence int) Message {
	tiles := paint(board.Tiles{}, j[:sequence])
	return BlockImages{Chunks: []region.ChunkImage{{Chunk: chunk0, Sequence: uint64(sequence), Tiles: &tiles}}}
}

// observed returns a placement as observers get it.
func (j journal) observed(sequence int) board.PlacedTile {
	t := j[sequence-1]
	return board.PlacedTile{At: chunk0.Point(int(t.Tile)), Colour: t.Colour, User: t.User}
}

// liveFeed is the feed of a node that shows its board. It records what observers and viewers get.
type liveFeed struct {
	*feedFixture
	placed   []board.PlacedTile
	sections []wire.Section
}

func newLiveFeed(t *testing.T) *liveFeed {
	f := &liveFeed{feedFixture: newFeedFixture(t)}
	f.feed.Watch()
	return f
}

// tickAfter lets time pass, and asks for a frame.
func (f *liveFeed) tickAfter(ms int64) {
	f.nowMs += ms
	effects := f.send(Tick{Live: true})
	for _, e := range coretest.Only[TellObservers](effects) {
		f.placed = append(f.placed, e.Placed...)
	}
	for _, e := range coretest.Only[ToSubscribers](effects) {
		f.sections = append(f.sections, e.Message.(FramePublished).Sections...)
	}
}

// When a block moves, the new region's image and placements arrive before the old region's last placements.
func TestFeedWaitsForOvertakenPlacements(t *testing.T) {
	tiles := []wire.Tile{tile(1, 1), tile(1, 2), tile(3, 3)}
	f, j := newLiveFeed(t), journalOf(tiles...)
	f.send(j.image(2))
	f.send(j.placement(3))
	f.publish(chunk1, 1, tile(9, 9))
	f.tickAfter(overtakenWaitMs - 1)
	if len(f.sections) != 1 || f.sections[0].Chunk != chunk1 {
		t.Fatalf("got %+v, want only the other chunk", f.sections)
	}
	if image := f.feed.latestImage(chunk0); image.Sequence != 3 || image.Tiles[1] != 2 || image.Tiles[3] != 3 {
		t.Errorf("jobs read sequence %d and %v, want all three placements", image.Sequence, image.Tiles[:4])
	}
	f.placed, f.sections = nil, nil
	f.send(PlacementsPublished{Tiles: j[:2]})
	f.tickAfter(0)
	if want := []board.PlacedTile{j.observed(1), j.observed(2), j.observed(3)}; !slices.Equal(f.placed, want) {
		t.Errorf("observers got %+v, want %+v", f.placed, want)
	}
	run := wire.Section{Kind: wire.SectionRun, Width: board.Width4, Tiles: tiles}
	if len(f.sections) != 1 || !sameSection(f.sections[0], run) {
		t.Errorf("viewers got %+v, want %+v", f.sections, run)
	}
}

// A lost placement must neither stop its chunk for long, nor cost the other placements their users.
func TestFeedGivesUpOnALostPlacement(t *testing.T) {
	f, j := newLiveFeed(t), journalOf(tile(1, 1), tile(2, 2), tile(3, 3))
	f.send(j.image(1))
	f.tickAfter(overtakenWaitMs - 1)
	for _, m := range []Message{j.image(2), j.placement(2), j.placement(3)} {
		f.send(m)
	}
	f.tickAfter(1)
	want := []board.PlacedTile{j.observed(2), {At: chunk0.Point(1), Colour: 1}, j.observed(3)}
	if !slices.Equal(f.placed, want) {
		t.Errorf("observers got %+v, want %+v", f.placed, want)
	}
}

// A chunk whose region never answers must not fill the node's memory.
func TestFeedKeepsOnlySoManyEarlyPlacements(t *testing.T) {
	f := newFeedFixture(t)
	f.publish(chunk0, 2, make([]wire.Tile, 2*earlyWindow)...)
	if kept := len(f.feed.chunks[chunk0].waiting); kept != earlyWindow-1 {
		t.Errorf("the feed keeps %d placements, want %d", kept, earlyWindow-1)
	}
	f.publish(chunk0, 1, tile(1, 1))
	f.nowMs += imagesRetryMs
	coretest.One[RequestImages](t, f.send(Tick{})) // for the dropped placements
}

// Whatever the order of the messages, observers get each placement that arrives once, in order, with its user.
// And their picture ends up right, even if placements are lost.
func TestFeedOrdersPlacements(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		someTile := rapid.Custom(func(r *rapid.T) wire.Tile {
			return tile(rapid.IntRange(0, 3).Draw(r, "tile"), board.Colour(rapid.IntRange(0, 3).Draw(r, "colour")))
		})
		j := journalOf(rapid.SliceOfN(someTile, 1, 12).Draw(r, "journal")...)
		messages := []Message{j.image(len(j)), j.image(rapid.IntRange(1, len(j)).Draw(r, "image"))}
		var want []board.PlacedTile
		for sequence := 1; sequence <= len(j); sequence++ {
			copies := rapid.SampledFrom([]int{1, 1, 1, 2, 0}).Draw(r, "copies")
			messages = append(messages, slices.Repeat([]Message{j.placement(sequence)}, copies)...)
			if copies > 0 {
				want = append(want, j.observed(sequence))
			}
		}
		f := newLiveFeed(t)
		for _, m := range rapid.Permutation(messages).Draw(r, "order") {
			f.send(m)
			if rapid.Bool().Draw(r, "frame") {
				f.tickAfter(1)
			}
			if err := f.feed.Check(); err != nil {
				r.Fatal(err)
			}
		}
		f.tickAfter(overtakenWaitMs)

		var picture board.Tiles
		for _, p := range f.placed {
			picture[p.At.Tile()] = p.Colour
		}
		if final := paint(board.Tiles{}, j); picture != final || f.feed.chunks[chunk0].tiles != final {
			r.Errorf("observers see %v and viewers %v, want %v", picture[:4], f.feed.chunks[chunk0].tiles[:4], final[:4])
		}
		if len(want) < len(j) { // some were lost
			f.placed = slices.DeleteFunc(f.placed, func(p board.PlacedTile) bool { return p.User == "" })
		}
		if !slices.Equal(f.placed, want) {
			r.Errorf("observers got %+v, want %+v", f.placed, want)
		}
	})
}
