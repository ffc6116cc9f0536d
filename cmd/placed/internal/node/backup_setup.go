package node

import (
	"time"

	"github.com/placed-board/placed/app"
)

// This file decides whether the nodes of a cluster are set up for one backup. It reads no clock and does no I/O.

const (
	// reportsSettle is how long the nodes' reports may be incomplete or stale, after a start or a move of the jobs.
	reportsSettle = 5 * time.Second
	// backupNodeAway is how long the only node with a backup may be away, before the cluster counts as having none.
	backupNodeAway = 10 * time.Minute

	noClusterBackupWarning = "this cluster has no backup: if its keyspace is lost or damaged, so is the event. " +
		"Give every node the same --backup-to (PLACED_BACKUP_TO): a bucket, or a shared folder"
	lacksFlagWarning = "other nodes have a --backup-to, but this one has none. " +
		"No copies are made while it is the jobs node: give every node the same --backup-to"
	notSharedWarning = "this node does not find the copies that other nodes have in their backup. " +
		"Give every node the same --backup-to. A folder must be a share that all nodes have mounted"
)

// setupFacts are what a node knows about the backups of all nodes.
type setupFacts struct {
	now       time.Time
	own       app.BackupSetup
	checkedAt time.Time // when this node's last successful check of the bucket began

	inCluster bool
	others    map[string]app.BackupSetup // by address
	silent    []string                   // members without a report, because they are starting
}

// setupJudge turns facts into a warning. It remembers how long they have lasted.
type setupJudge struct {
	declined   bool          // this node has --backup-to none
	checkEvery time.Duration // how often the nodes check the bucket

	last        string    // the last warning of withoutCopies
	quietUntil  time.Time // a missing backup is not reported before this time
	missedMs    int64     // the time of a copy that only other nodes have found, or 0
	missedSince time.Time
}

// warning returns what is wrong with the set-up, or "". Call it about once a second.
func (j *setupJudge) warning(f setupFacts) string {
	if !f.own.Copies {
		j.last = j.withoutCopies(f)
		return j.last
	}
	if j.missesCopy(f) {
		return notSharedWarning
	}
	return ""
}

// withoutCopies judges a node that has no bucket or folder.
func (j *setupJudge) withoutCopies(f setupFacts) string {
	if j.quietUntil.IsZero() && f.inCluster {
		j.quietUntil = f.now.Add(reportsSettle)
	}
	hasCopies, hasArchives := false, f.own.Archives
	for _, other := range f.others {
		hasCopies, hasArchives = hasCopies || other.Copies, hasArchives || other.Archives
	}
	switch {
	case hasCopies:
		return lacksFlagWarning
	case hasArchives:
		j.quietUntil = f.now.Add(backupNodeAway)
		return ""
	case len(f.silent) > 0:
		return j.last
	case j.declined || f.now.Before(j.quietUntil):
		return ""
	}
	return noClusterBackupWarning
}

// missesCopy reports whether another node still finds a copy that this one does not, after both have looked again.
func (j *setupJudge) missesCopy(f setupFacts) bool {
	newestMs := newestReported(f.others)
	if newestMs <= f.own.NewestMs {
		j.missedMs = 0
		return false
	}
	if j.missedMs <= f.own.NewestMs {
		j.missedMs, j.missedSince = newestMs, f.now
	}
	return f.checkedAt.After(j.missedSince) && f.now.Sub(j.missedSince) > j.checkEvery+reportsSettle
}

// newestReported returns the time of the newest copy that any of the nodes has found, or 0.
func newestReported(setups map[string]app.BackupSetup) (newestMs int64) {
	for _, setup := range setups {
		newestMs = max(newestMs, setup.NewestMs)
	}
	return newestMs
}
