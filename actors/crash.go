package actors

import "github.com/placed-board/placed/store"

// Crash points are the moments at which a node can die with something half done. Tests end a real process at each of them and check
// that nothing is lost or doubled. Each comment says what is durable then, and what happens next.
const (
	// CrashBeforeShardCommit: nothing is durable. The client's retry is a new placement.
	CrashBeforeShardCommit = "before-shard-commit"
	// CrashAfterShardCommit: the placement is in the outbox, but the shard has not received the store's answer. Its next owner finds the
	// placement and sends it to its block. The client's retry joins it and gets "accepted".
	CrashAfterShardCommit = "after-shard-commit"
	// CrashBeforeBlockCommit: the placement has reached its region, but only in memory. The outbox still has it, as above.
	CrashBeforeBlockCommit = "before-block-commit"
	// CrashAfterBlockCommit: the placement is on the board, but the block has not confirmed it. The shard sends it again,
	// and the block recognises its ticket.
	CrashAfterBlockCommit = "after-block-commit"
	// CrashBeforeRemoval: the placement is on the board, but still in the outbox. The shard sends it again, as above.
	CrashBeforeRemoval = "before-removal"
	// CrashBeforeSettingsCommit: the change of settings is not durable. The old settings stay active.
	CrashBeforeSettingsCommit = "before-settings-commit"
	// CrashAfterSettingsCommit: the change is durable, but has not been announced. The node reads it when it restarts, and tells the others.
	CrashAfterSettingsCommit = "after-settings-commit"
)

// CrashPoints lists every crash point.
var CrashPoints = []string{
	CrashBeforeShardCommit, CrashAfterShardCommit, CrashBeforeBlockCommit, CrashAfterBlockCommit, CrashBeforeRemoval,
	CrashBeforeSettingsCommit, CrashAfterSettingsCommit,
}

// crashPointsOf returns the points around a commit of the class.
func crashPointsOf(c store.Class) (before, after string) {
	switch c {
	case store.ClassShard:
		return CrashBeforeShardCommit, CrashAfterShardCommit
	case store.ClassBlock:
		return CrashBeforeBlockCommit, CrashAfterBlockCommit
	case store.ClassSettings:
		return CrashBeforeSettingsCommit, CrashAfterSettingsCommit
	}
	return "", ""
}
