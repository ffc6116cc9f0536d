package feed

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// An edge that was cut off from the owner gets the images of most chunks. If it passed them on, it would write half a
// megabyte to every session. In a crowd, that delays the heartbeats until pages give up their connections.
func TestMissedPlacementsFitIntoASocket(t *testing.T) {
	const missed = 1000 // three seconds of r/place 2017
	const socketBytes = 64 * 1024
	f := newFeedFixture(t)
	f.applySettings(func(s *board.Settings) { s.Width, s.Height = 1000, 1000 })
	random := rand.New(rand.NewPCG(1, 1))
	placed := map[board.ChunkID][]wire.Tile{}
	for range missed {
		at := board.Point{X: random.IntN(1000), Y: random.IntN(1000)}
		placed[at.Chunk()] = append(placed[at.Chunk()], tile(at.Tile(), board.Colour(random.IntN(16))))
	}
	for chunk, tiles := range placed {
		f.image(chunk, uint64(len(tiles)), tiles...)
	}
	frame := coretest.One[ToSubscribers](t, f.tickEffects()).Message.(FramePublished)
	if len(frame.Sections) != len(placed) || len(frame.Whole) > socketBytes {
		t.Errorf("the frame has %d bytes for %d of %d chunks, want at most %d bytes",
			len(frame.Whole), len(frame.Sections), len(placed), socketBytes)
	}
}

// A client may have seen some of the placements that its node has missed, on a board from a cache or another node.
// Whichever it has seen, the node's section must give it the right tiles. The test tries all short histories.
func TestAReplacedChunkIsRightFromEverySequence(t *testing.T) {
	const placementsMax = 4
	patches := 0
	var try func(history []wire.Tile)
	try = func(history []wire.Tile) {
		f := newFeedFixture(t)
		f.publish(chunk0, 1, history[0])
		f.tick()
		f.image(chunk0, uint64(len(history)), history...)
		for _, section := range f.tick() {
			if section.Kind == wire.SectionPatch {
				patches++
				checkPatch(t, section, history)
			}
		}
		if len(history) > placementsMax {
			return
		}
		for _, next := range []wire.Tile{tile(0, 0), tile(0, 1), tile(0, 16), tile(1, 0), tile(1, 1), tile(2, 1)} {
			try(append(slices.Clone(history), next))
		}
	}
	try([]wire.Tile{tile(0, 1)})
	if patches == 0 {
		t.Error("no history gave a patch")
	}
}

// checkPatch checks a patch that stands for all placements of a history but the first.
func checkPatch(t *testing.T, patch wire.Section, history []wire.Tile) {
	t.Helper()
	paint := func(placements []wire.Tile) (tiles board.Tiles) {
		for _, p := range placements {
			tiles[p.Index] = p.Colour
		}
		return tiles
	}
	if patch.Advance != uint64(len(history)-1) {
		t.Fatalf("after %v, the patch advances by %d", history, patch.Advance)
	}
	for held := 1; held < len(history); held++ {
		if paint(slices.Concat(history[:held], patch.Tiles)) != paint(history) {
			t.Fatalf("after %v, the patch %v leaves wrong tiles at sequence %d", history, patch.Tiles, held)
		}
	}
}
