package storeio

import (
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// While commits take longer than quickCommitMs, a partition lingers after each commit: its next commit waits, and
// collects more placements. Each further millisecond of a commit adds lingerFactor milliseconds, up to lingerMsMax.
const (
	quickCommitMs = 30
	lingerFactor  = 8
	lingerMsMax   = 600
	// saturatedLingerMsMax replaces lingerMsMax while a crowd fills the processors.
	saturatedLingerMsMax = 1500
	// commitWindow is the number of recent commits over which their duration is averaged, roughly.
	commitWindow = 16
)

// linger gives a slow store fewer, larger commits, because a commit costs Cassandra nearly the same at any size.
// Fewer slots would do that too, but would also delay the partitions that rarely commit. linger is safe for concurrent
// use. Its times are monotonic.
type linger struct {
	mu       sync.Mutex                // guards the fields below
	commitMs float64                   // the average duration of a commit
	untilMs  map[store.Partition]int64 // when each partition may commit again
}

// record notes a commit. The ops shard never lingers, because it carries out the moderators' removals.
func (l *linger) record(p store.Partition, startMs, endMs, limitMs int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	tookMs := min(endMs-startMs, lingerMsMax) // so that one outage counts little
	l.commitMs += (float64(tookMs) - l.commitMs) / commitWindow
	if p != store.Shard(board.OpsShard) {
		l.untilMs[p] = endMs + min((int64(l.commitMs)-quickCommitMs)*lingerFactor, limitMs)
	}
}

// waitMs returns how long a partition must wait before it commits.
func (l *linger) waitMs(p store.Partition, nowMs int64) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return max(0, l.untilMs[p]-nowMs)
}
