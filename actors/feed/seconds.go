package feed

import (
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// This file makes the live feed, for clients that poll over HTTP (docs/protocol.md, section 14).
//
// The live feed has one wire.Second for each second of the wall clock. The open second is the one that collects changes
// now. To cut a second is to close it and build its wire.Second.
//
// Each second also lists the sequences of a range of chunks, so that clients notice missed changes. That range moves
// over the board from second to second, and is called the rotation.

// Bounds of the seconds.
const (
	// stallSecondsMax is how far the clock may be ahead of the open second. Up to this limit, the feed cuts all overdue
	// seconds. Beyond it, the live feed restarts, and clients load the board again.
	stallSecondsMax = 10
	// stepBackSecondsMax is how far the clock may be behind the open second. Up to this limit, the feed waits for the
	// clock. Beyond it, the live feed restarts.
	stepBackSecondsMax = 2
	// secondImagesMax is the most images in one second. Further images are left out. Clients fetch those chunks when
	// the rotation shows that they are outdated.
	secondImagesMax = 400
	// rotationSeconds is how long the rotation takes to list all chunks. It takes longer on a large board, because a
	// second lists at most wire.SecondChunksMax chunks.
	rotationSeconds = 10
)

// seconds collects the changes of the open second.
type seconds struct {
	open     int64                    // the open second, as a Unix time
	changed  map[board.ChunkID]uint64 // for each changed chunk, its sequence before the first change
	previous map[board.ChunkID]uint64 // the changes of the second before; nil unless CutSeconds is called with overlap
}

// recordChange records that a chunk has changed. before is the chunk's sequence before the change.
func (s *seconds) recordChange(id board.ChunkID, before uint64) {
	if s.changed == nil {
		s.changed = map[board.ChunkID]uint64{}
	}
	if earlier, ok := s.changed[id]; !ok || before < earlier {
		s.changed[id] = before
	}
}

// recordReappeared notes the chunks of the table that were outside the board under the old settings. Clients have
// nothing of those chunks, so the change starts at sequence 0.
func (s *seconds) recordReappeared(table Table, old *board.Settings) {
	for c := range table.All() {
		if !old.HasChunk(c.Chunk) {
			s.recordChange(c.Chunk, 0)
		}
	}
}

// OpenSecond returns the number of the second that will hold the next changes.
func (f *Feed) OpenSecond() int64 { return f.seconds.open }

// RestartSeconds forgets the changes so far, and opens the second of wallMs.
func (f *Feed) RestartSeconds(wallMs int64) { f.seconds = seconds{open: wallMs / 1000} }

// CutSeconds returns the seconds that have ended by wallMs, oldest first. It fills in only what the feed knows: the
// number, the settings version, the rotation and the frame.
//
// If overlap is true, each second repeats the changes of the previous second. A cluster needs this, because its nodes
// cut at slightly different moments. A client that gets consecutive seconds from different nodes would otherwise miss
// changes.
func (f *Feed) CutSeconds(wallMs int64, overlap bool) (cut []*wire.Second) {
	now := wallMs / 1000
	if now > f.seconds.open+stallSecondsMax || now < f.seconds.open-stepBackSecondsMax {
		f.RestartSeconds(wallMs)
	}
	for f.seconds.open < now {
		next := seconds{open: f.seconds.open + 1}
		if overlap {
			next.previous = maps.Clone(f.seconds.changed)
		}
		for id, before := range f.seconds.previous {
			f.seconds.recordChange(id, before)
		}
		second := &wire.Second{Second: f.seconds.open, SettingsVersion: f.rules.Version(), Frame: f.secondFrame()}
		second.First, second.Last, second.Chunks = f.rotation(second.Second)
		cut = append(cut, second)
		f.seconds = next
	}
	return cut
}

// secondFrame returns the changes of the open second in the form of a repair, or nil if nothing has changed.
func (f *Feed) secondFrame() *wire.Frame {
	chunks := make([]wire.ChunkAt, 0, len(f.seconds.changed))
	for id, before := range f.seconds.changed {
		chunks = append(chunks, wire.ChunkAt{Chunk: id, Sequence: before})
	}
	var sections []wire.Section
	images := 0
	for _, section := range f.repairSections(chunks) {
		isImage := section.Kind == wire.SectionSet
		if isImage {
			images++
		}
		if !isImage || images <= secondImagesMax {
			section.Tiles = slices.Clone(section.Tiles) // the second outlives the next frame
			sections = append(sections, section)
		}
	}
	if len(sections) == 0 {
		return nil
	}
	return &wire.Frame{Tick: f.frameNumber, Repair: true, Sections: sections}
}

// rotation returns the range of chunks that a second lists, and the sequences of the chunks in that range that have
// placements. The range depends only on the second and the board's size, so all nodes choose the same.
func (f *Feed) rotation(second int64) (first, last board.ChunkID, chunks []wire.ChunkAt) {
	s := f.rules.Settings()
	cols := ceilDiv(s.Width, board.ChunkSize)
	total := cols * ceilDiv(s.Height, board.ChunkSize)
	rangeSize := min(ceilDiv(total, rotationSeconds), wire.SecondChunksMax)
	rangeCount := ceilDiv(total, rangeSize)
	rangeIndex := int(uint64(second) % uint64(rangeCount))
	begin := rangeIndex * rangeSize
	end := min(begin+rangeSize, total)
	nth := func(i int) board.ChunkID { return board.NewChunkID(i%cols, i/cols) } // counts chunks row by row
	for i := begin; i < end; i++ {
		if c := f.chunks[nth(i)]; c != nil && c.sequence > 0 {
			chunks = append(chunks, wire.ChunkAt{Chunk: c.id, Sequence: c.sequence})
		}
	}
	return nth(begin), nth(end - 1), chunks
}

func ceilDiv(a, b int) int { return (a + b - 1) / b }
