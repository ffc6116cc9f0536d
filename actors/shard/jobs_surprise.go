package shard

import (
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
)

// A stamp paints only inside the open area. Its other tiles are a surprise: they stay off the board, where no reader
// can find them. The job is done meanwhile, so it delays no other job. When more of the stamp lies in the open area,
// the same job walks its rectangle again. So one undo reverts all of the stamp.

// endingWaitMs is how long a surprise waits after a closed board has lost its open area. Ending an event makes that
// change too, just before it starts the job that ends the event. That job cancels the surprise.
const endingWaitMs = 5000

// limitToOpenArea makes a new stamp leave out its tiles outside the open area.
func (j *job) limitToOpenArea(open board.Rect) {
	if j.Stamp != "" && open.Intersect(j.Rect) != j.Rect {
		j.opened = []board.Rect{open}
	}
}

// mayWrite reports whether the job's current walk includes a tile.
func (j *job) mayWrite(at board.Point) bool {
	if len(j.opened) == 0 {
		return j.Rect.Contains(at)
	}
	firstWalk := slices.IndexFunc(j.opened, func(open board.Rect) bool { return open.Contains(at) })
	return j.Rect.Contains(at) && firstWalk == len(j.opened)-1
}

// waitsWithin reports whether an area may have tiles that the stamp has left out so far.
func (j *job) waitsWithin(area board.Rect) bool {
	part := j.Rect.Intersect(area)
	hasPart := func(open board.Rect) bool { return open.Intersect(part) == part }
	return len(j.opened) > 0 && part.Valid() && !slices.ContainsFunc(j.opened, hasPart)
}

// resumeSurprise starts another walk of the oldest finished stamp whose area has opened, and returns that stamp.
// It returns nil if there is none.
func (l *jobList) resumeSurprise(rules *partition.Rules, wallMs int64) *job {
	settings := rules.Settings()
	mayBeEnding := settings.Frozen && !settings.OpenArea.Valid()
	ageMs := wallMs - rules.Record.AtMs // negative if a node with a faster clock made the change
	if mayBeEnding && max(ageMs, -ageMs) < endingWaitMs {
		return nil
	}
	var oldest *job
	for _, j := range slices.Backward(l.all) {
		if j.EndsEvent != 0 {
			break
		}
		if j.Done && j.waitsWithin(settings.Shown()) && !l.isUndone(j) {
			oldest = j
		}
	}
	if oldest == nil {
		return nil
	}
	oldest.opened = append(oldest.opened, settings.Shown())
	oldest.queueCursor = cursor{}
	oldest.sealedCursor = cursor{}
	oldest.Done = false
	oldest.isDirty = true
	return oldest
}

// isUndone reports whether an undo names a job, and is not undone itself.
func (l *jobList) isUndone(j *job) bool {
	return slices.ContainsFunc(l.all, func(undo *job) bool { return undo.Undoes == j.ID && !l.isUndone(undo) })
}
