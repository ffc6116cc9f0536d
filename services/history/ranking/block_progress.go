package ranking

import "slices"

// commitsPerMark is how many commits of a block share one element of blockProgress.LatestMs.
const commitsPerMark = 256

// blockProgress says how far a block's journal is counted. The exported fields are saved.
type blockProgress struct {
	First uint64 // the version at which counting began, at or before the event's first commit; 0 before the first read
	Next  uint64 // the version to read next

	// LatestMs is an index from times to versions. It has one element, a mark, for every commitsPerMark commits
	// from First on. A mark is the latest time in its commits or before them, so the marks never decrease.
	LatestMs []int64

	// Placements is how many placements the commits before Next have, at least.
	// It is 0 after loading a file of release 0.5.0.
	Placements uint64

	caughtUp bool     // the block's new commits were counted at least once since the tally was opened
	recount  *recount // nil unless the block is stale
}

// isStale reports whether the block waits for a recount. Its new commits are not counted meanwhile.
func (b *blockProgress) isStale() bool { return b.recount != nil }

// hasCounted reports whether any commit is counted.
func (b *blockProgress) hasCounted() bool { return b.Next > b.First }

// advance notes that the commit Next is counted. latestMs is the latest time in it.
func (b *blockProgress) advance(latestMs int64) {
	lastMark := len(b.LatestMs) - 1
	if lastMark >= 0 {
		latestMs = max(latestMs, b.LatestMs[lastMark])
	}
	beginsMark := (b.Next-b.First)%commitsPerMark == 0
	if beginsMark {
		b.LatestMs = append(b.LatestMs, latestMs)
	} else {
		b.LatestMs[lastMark] = latestMs
	}
	b.Next++
}

// versionAt returns a version before which all counted placements are older than a time.
func (b *blockProgress) versionAt(atMs int64) uint64 {
	mark, _ := slices.BinarySearch(b.LatestMs, atMs)
	return min(b.First+uint64(mark)*commitsPerMark, b.Next)
}
