package partition

// The interval between head checks doubles with each check that finds no commit of another node. Up to 50% of jitter is
// added, so that the partitions of a node do not all check at once.
const (
	// HeadCheckMs is the first interval, after a partition was loaded.
	HeadCheckMs = 5000
	// HeadCheckMsMax is the longest interval, without the random part.
	HeadCheckMsMax = 300_000
)

// HeadCheck schedules the checks by which a partition's owner notices commits of other nodes. A node that is cut off
// from the cluster may commit, and die before it publishes the commit. Without a check, viewers might never see those
// placements.
//
// A block checks by reading its head. A shard checks by committing, even if it has nothing to write. A conflict shows
// the shard that another node has written. A success ensures that no delayed commit of the previous owner can still be
// applied.
type HeadCheck struct {
	random     func() uint64
	dueAtMs    int64 // when the next check is due
	intervalMs int64 // the current interval, without jitter
	off        bool  // no check is due until Restart; see RecordCommit
}

// NewHeadCheck returns a schedule that takes its jitter from random.
func NewHeadCheck(random func() uint64) HeadCheck { return HeadCheck{random: random} }

// Restart returns to the shortest interval, and schedules the next check after firstDelayMs. Call it when the partition
// was loaded or the membership has changed.
func (h *HeadCheck) Restart(wallMs, firstDelayMs int64) {
	h.intervalMs = HeadCheckMs
	h.off = false
	h.scheduleAfter(wallMs, firstDelayMs)
}

// Reschedule schedules the next check after the same interval.
func (h *HeadCheck) Reschedule(wallMs int64) { h.scheduleAfter(wallMs, h.intervalMs) }

// BackOff doubles the interval, up to HeadCheckMsMax, and schedules the next check.
func (h *HeadCheck) BackOff(wallMs int64) {
	h.intervalMs = min(2*h.intervalMs, HeadCheckMsMax)
	h.Reschedule(wallMs)
}

// RecordCommit records a successful commit of this node. The commit shows that no other node has written, so it
// postpones the next check. The interval doubles only if a check was due. shared is Node.Shared.
//
// If the store is not shared, checks stop. The only possible rival was a write from before this node's restart, and
// that write can no longer succeed.
func (h *HeadCheck) RecordCommit(wallMs int64, shared bool) {
	if h.Due(wallMs) {
		h.BackOff(wallMs)
	} else {
		h.Reschedule(wallMs)
	}
	h.off = !shared
}

func (h *HeadCheck) scheduleAfter(wallMs, delayMs int64) {
	jitterMs := int64(h.random() % uint64(delayMs/2+1))
	h.dueAtMs = wallMs + delayMs + jitterMs
}

// Due reports whether it is time for a check.
func (h *HeadCheck) Due(wallMs int64) bool {
	const waitMsMax = 2 * HeadCheckMsMax // more than any interval with its jitter
	return !h.off && !StillWaiting(wallMs, h.dueAtMs, waitMsMax)
}
