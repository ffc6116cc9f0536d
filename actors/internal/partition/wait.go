package partition

// Waits that shards and regions share.
const (
	// LoadRetryMs is how long a core waits after a failed read before it reads again.
	LoadRetryMs = 200
	// LateCommitWaitMs is how long a new owner gives the previous owner to finish its last commit. After this wait, the
	// new owner loads its blocks and checks its shards' heads.
	LateCommitWaitMs = 200
	// ForwardedGraceMs is how long a node keeps running a shard or region that it does not own, counted from the last
	// forwarded message. The sender believes that this node is the owner, so more messages may follow.
	ForwardedGraceMs = 2000
)

// Elapsed reports whether ms have passed since sinceMs, or the wall clock has jumped back.
func Elapsed(nowMs, sinceMs, ms int64) bool { return !StillWaiting(nowMs, sinceMs+ms, ms) }

// StillWaiting reports whether a wait until untilMs is still running. maxMs is the longest possible wait: if more is
// left, the wall clock has jumped back, and the wait ends.
func StillWaiting(nowMs, untilMs, maxMs int64) bool {
	return nowMs < untilMs && untilMs-nowMs <= maxMs
}
