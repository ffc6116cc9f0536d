package past

import (
	"slices"

	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

const (
	// tailMarksMax is about how many marks a full tail has.
	tailMarksMax = 64
	// marksPerSave is the number of new marks between two saves of the index file. A start reads only later commits.
	marksPerSave = 4
)

// tailMark says that no placement up to a version of the journal is later than a time.
// Readers of recent placements begin at a mark, and so skip most of the tail.
type tailMark struct {
	Version  uint64
	LatestMs int64
}

// savedTail is the tail as the index file holds it.
type savedTail struct {
	Segment    store.Segment
	Marks      []tailMark
	Placements []byte // encoded as in a clip
}

// startTail begins a new tail after the checkpoint that ends the last segment.
func (b *block) startTail(last *store.Checkpoint) {
	b.tail = store.Segment{Version: last.Version, EarliestMs: history.Never, LatestMs: last.LatestMs}
	b.tailClip = newClip(last)
	b.tailMarks = nil
	b.tailOrigin = 0
	if count := len(b.segments); count > 0 {
		b.tailOrigin = b.segments[count-1].Origin
	}
}

func (b *block) addToTail(commit *store.JournalCommit) {
	for i := range commit.Placements {
		p := &commit.Placements[i]
		b.tail.EarliestMs = min(b.tail.EarliestMs, p.AtMs)
		b.tail.LatestMs = max(b.tail.LatestMs, p.AtMs)
		b.tail.MaxDelayMs = max(b.tail.MaxDelayMs, b.tail.LatestMs-p.AtMs)
		b.tailClip.add(p)
	}
	b.tail.Version = commit.Version
	b.tailOrigin = history.EntryOrigin(store.JournalEntry{Version: commit.Version, Value: commit.Encoded})

	marksDue := b.tailClip.count * tailMarksMax / b.step
	if len(b.tailMarks) < marksDue {
		b.tailMarks = append(b.tailMarks, tailMark{Version: b.tail.Version, LatestMs: b.tail.LatestMs})
		if len(b.tailMarks)%marksPerSave == 0 {
			b.indexOutdated = true
		}
	}
}

// saveTail returns the tail for the index file. It does not copy it.
func (b *block) saveTail() *savedTail {
	_, placements := b.tailClip.parts()
	return &savedTail{Segment: b.tail, Marks: b.tailMarks, Placements: placements}
}

// restoreTail fills the tail that startTail has just begun.
func (b *block) restoreTail(saved *savedTail, origin history.Origin) {
	b.tailOrigin = origin
	b.tail = saved.Segment
	b.tailMarks = saved.Marks
	d := clipDecoder{rest: saved.Placements}
	for len(d.rest) > 0 {
		d.next()
		b.tailClip.addTile(d.atMs, d.tile, d.colour)
	}
}

// versionBefore returns a version of the journal up to which all placements are earlier than a time, or 0.
// It is the newest one that the tail or a checkpoint knows of.
func (b *block) versionBefore(atMs int64) uint64 {
	if b.tail.LatestMs < atMs {
		return b.tail.Version
	}
	for _, mark := range slices.Backward(b.tailMarks) {
		if mark.LatestMs < atMs {
			return mark.Version
		}
	}
	return b.checkpointVersion(b.checkpointBefore(atMs))
}
