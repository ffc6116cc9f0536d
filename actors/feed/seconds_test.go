package feed

import (
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// newSecondsFixture returns a feed at the beginning of its first second.
func newSecondsFixture(t *testing.T) *feedFixture {
	f := newFeedFixture(t)
	f.nowMs -= f.nowMs % 1000
	f.feed.RestartSeconds(f.nowMs)
	return f
}

// cut makes a frame after some time, and returns the seconds that have ended, as a client decodes them.
func (f *feedFixture) cut(afterMs int64, overlap bool) (seconds []*wire.Second) {
	f.nowMs += afterMs
	f.send(Tick{})
	for _, s := range f.feed.CutSeconds(f.nowMs, overlap) {
		s.Report = 1
		decoded, err := wire.DecodeSecond(wire.AppendSecond(nil, s))
		if err != nil {
			f.t.Fatal(err)
		}
		seconds = append(seconds, decoded)
	}
	return seconds
}

// modelWatcher is a client that only polls. It maps each chunk that it has to its sequence and tiles.
type modelWatcher map[board.ChunkID]watchedChunk

type watchedChunk struct {
	held  uint64
	tiles board.Tiles
}

// apply follows the protocol, and returns the chunks that the watcher would have to fetch.
func (w modelWatcher) apply(second *wire.Second) (behind []board.ChunkID) {
	var sections []wire.Section
	if second.Frame != nil {
		sections = second.Frame.Sections
	}
	for _, s := range sections {
		c := w[s.Chunk]
		switch end := s.Sequence + uint64(len(s.Tiles)); {
		case end <= c.held:
		case s.Kind == wire.SectionSet:
			_ = c.tiles.SetImage(s.Image, s.Width) // the decoder has checked its size
			c.held = end
		case s.Sequence > c.held:
			behind = append(behind, s.Chunk)
		default:
			for _, t := range s.Tiles[c.held-s.Sequence:] {
				c.tiles[t.Index] = t.Colour
			}
			c.held = end
		}
		w[s.Chunk] = c
	}
	for _, listed := range second.Chunks {
		if listed.Sequence > w[listed.Chunk].held {
			behind = append(behind, listed.Chunk)
		}
	}
	return behind
}

// shows reports whether the watcher has the feed's board.
func (w modelWatcher) shows(f *Feed) bool {
	return maps.EqualFunc(w, f.chunks, func(a watchedChunk, b *chunkCopy) bool { return a.held == b.sequence && a.tiles == b.tiles })
}

// A cache may ask another node for each second. If that left gaps, all its watchers would fetch chunks all the time.
func TestSecondsOfTwoNodesLeaveNoGap(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		nodes := []*feedFixture{newSecondsFixture(t), newSecondsFixture(t)}
		first := nodes[0].feed.OpenSecond()
		nodes[1].nowMs += rapid.Int64Range(0, 250).Draw(rt, "skew")
		const busyTicks, ticks = 60, 80
		var cut [2][]*wire.Second
		sequences := map[board.ChunkID]uint64{}
		for tick := range ticks {
			chunk := rapid.SampledFrom([]board.ChunkID{chunk0, chunk1, farChunk}).Draw(rt, "chunk")
			var tiles []wire.Tile
			if tick < busyTicks {
				for i := range rapid.SampledFrom([]int{0, 1, 1, 3, chunkRecentMax / 2}).Draw(rt, "placements") {
					tiles = append(tiles, tile((tick+i)%40, board.Colour(tick%20)))
				}
			}
			for i, node := range nodes {
				node.publish(chunk, sequences[chunk]+1, tiles...)
				cut[i] = append(cut[i], node.cut(TickMs, true)...)
			}
			sequences[chunk] += uint64(len(tiles))
		}
		watcher := modelWatcher{}
		for i := range cut[0] {
			second := cut[rapid.IntRange(0, 1).Draw(rt, "node")][i]
			if behind := watcher.apply(second); second.Second != first+int64(i) || behind != nil {
				rt.Fatalf("second %d has the number %d, and leaves the chunks %v behind", i, second.Second-first, behind)
			}
		}
		if !watcher.shows(nodes[0].feed) {
			rt.Fatal("the watcher's board differs")
		}
	})
}

// Nothing else would ever correct a quiet chunk whose last change a watcher has missed.
func TestRotationRevealsAMissedChange(t *testing.T) {
	for _, c := range []struct{ width, height, seconds int }{{1, 1, 1}, {120, 120, 9}, {1000, 1000, 10}, {3000, 2001, 10}, {10_000, 10_000, 100}} {
		f := newSecondsFixture(t)
		f.applySettings(func(s *board.Settings) { s.Width, s.Height = c.width, c.height })
		want := slices.Compact([]board.ChunkID{chunk0, board.Point{X: c.width - 1, Y: c.height - 1}.Chunk()})
		for _, id := range want {
			f.publish(id, 1, tile(0, 5))
		}
		f.cut(1000, false) // the watcher misses this one
		var behind []board.ChunkID
		for range c.seconds {
			second := f.cut(1000, false)[0]
			if behind = append(behind, modelWatcher{}.apply(second)...); second.Frame != nil {
				t.Fatalf("a second without changes has the frame %+v", second.Frame)
			}
		}
		if slices.Sort(behind); !slices.Equal(behind, want) {
			t.Errorf("%dx%d: %d seconds reveal the chunks %v, want %v", c.width, c.height, c.seconds, behind, want)
		}
	}
}

func TestSecondsWhenTheClockMoves(t *testing.T) {
	for _, c := range []struct {
		name    string
		afterMs int64
		cut     int
		open    int64 // counted from the first second
		kept    bool  // a second has the placement, now or later
	}{
		{"within the second", 999, 0, 0, true},
		{"at its end", 1000, 1, 1, true},
		{"a stall", stallSecondsMax * 1000, stallSecondsMax, stallSecondsMax, true},
		{"a small step back", -stepBackSecondsMax * 1000, 0, 0, true},
		{"an hour ahead", 3_600_000, 0, 3600, false},
		{"an hour back", -3_600_000, 0, -3600, false},
	} {
		f := newSecondsFixture(t)
		first := f.feed.OpenSecond()
		f.publish(chunk0, 1, tile(0, 5))
		seconds := f.cut(c.afterMs, false)
		if open := f.feed.OpenSecond() - first; len(seconds) != c.cut || open != c.open {
			t.Errorf("%s: %d seconds were cut and second %d is open, want %d and %d", c.name, len(seconds), open, c.cut, c.open)
		}
		next := append(seconds, f.cut(3000, false)...)[0]
		if (next.Second == first) != c.kept || (next.Frame != nil) != c.kept {
			t.Errorf("%s: the next second is %d, with the frame %+v", c.name, next.Second-first, next.Frame)
		}
	}
}

// Watchers drop the chunks outside a smaller board, and need them again when it grows.
func TestSecondHasTheChunksThatReappear(t *testing.T) {
	f := newSecondsFixture(t)
	f.publish(chunk0, 1, tile(0, 5))
	f.publish(farChunk, 1, tile(1, 6))
	watcher := modelWatcher{}
	watcher.apply(f.cut(1000, false)[0])
	f.applySettings(func(s *board.Settings) { s.Width, s.Height = 50, 50 })
	delete(watcher, farChunk)
	f.publish(farChunk, 2, tile(2, 7)) // it was accepted before the change
	if second := f.cut(1000, false)[0]; second.Frame != nil {
		t.Fatalf("got %+v, want nothing from outside the board", second.Frame)
	}
	f.applySettings(func(s *board.Settings) { s.Width, s.Height = 120, 120 })
	f.publish(farChunk, 3, tile(3, 8))
	second := f.cut(1000, false)[0]
	if behind := watcher.apply(second); behind != nil || !watcher.shows(f.feed) || second.SettingsVersion != f.rules.Version() {
		t.Errorf("the watcher is behind in %v after %+v", behind, second)
	}
}

// A node keeps 60 seconds, so a clear of a large board must not make them huge.
func TestSecondLimitsItsImages(t *testing.T) {
	f := newSecondsFixture(t)
	f.feed.rules = coretest.Rules(f.rules, func(s *board.Settings) { s.Width, s.Height = 1100, 1100 })
	for i := range secondImagesMax + 20 {
		f.image(board.NewChunkID(i%21, i/21), 1000)
	}
	placed := board.NewChunkID(21, 21)
	f.publish(placed, 1, tile(0, 5))
	if sections := f.cut(1000, false)[0].Frame.Sections; len(sections) != secondImagesMax+1 || sections[secondImagesMax].Chunk != placed {
		t.Errorf("got %d sections, want %d images and the placement", len(sections), secondImagesMax)
	}
}
