package node

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/backup/replica"
)

// This file runs the continuous backup.

const (
	// backupGrace is how far the copy may fall behind its interval before it counts as failing.
	backupGrace = time.Minute
	// lastCopyTimeout is how long a stopping node tries to send its last changes. After that, only its store has them.
	lastCopyTimeout = 20 * time.Second
	// restartCopyTimeout replaces lastCopyTimeout when the node restarts itself, because players are waiting.
	restartCopyTimeout = 2 * time.Second
	// describeTimeout is how long a copy waits for the number of placements. After that, it keeps the last known one.
	describeTimeout = 2 * time.Second
	// loadedPoll is how often the first round asks whether the board has loaded.
	loadedPoll = 100 * time.Millisecond
)

// continuousBackup is the state of a node's continuous backup.
type continuousBackup struct {
	bucket bucket.Bucket         // nil without a backup
	sender *replica.Sender       // nil until the node listens, and on Cassandra
	copies *replica.Periodic     // nil until the node listens, and on the embedded store
	status func() replica.Status // of the sender, or of the copies of a board on Cassandra; nil without both
	place  placeWatch

	unchanged     *restore.UnchangedMark // nil unless the node has started on a restored, unchanged keyspace
	setupWarning  atomic.Pointer[string] // on Cassandra, the last result of setupJudge
	wasClockRight bool                   // on Cassandra, the actors' last verdict before they stopped

	summary atomic.Pointer[replica.Summary] // the newest one; nil until the board has loaded
	isFinal atomic.Bool                     // the actors stop, so the summary stays as it is
}

// copiedStore returns the store of a node that has a continuous backup.
func (n *Node) copiedStore() replica.Embedded {
	return replica.Embedded{Store: n.store.(*datadir.Store).Store}
}

// prepareContinuousBackup runs before the actors start. So Close sends the last changes after they have stopped,
// and before the store closes.
func (n *Node) prepareContinuousBackup(ctx context.Context) error {
	if n.backup.bucket == nil {
		return nil
	}
	if n.config.Store == storeCassandra {
		n.closers = append(n.closers, n.sendLastCopy)
		return nil
	}
	n.closers = append(n.closers, n.sendLastChanges)
	// A full disk must not stop the start. The sender then records the end when it begins.
	if err := n.copiedStore().EndRuns(ctx); err != nil {
		n.log.Warn("cannot record where the last run of the backup has ended", "error", err)
	}
	return nil
}

// sendLastChanges fails if no copy has the last changes, so that the program does not exit with 0.
func (n *Node) sendLastChanges() error {
	if n.backup.sender == nil {
		return nil
	}
	restarts := n.restarts()
	timeout := lastCopyTimeout
	if restarts {
		timeout = restartCopyTimeout
	}
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	err := n.backup.sender.LastRound(ctx)
	n.state.unsent = nil
	if err != nil {
		n.state.unsent = fmt.Errorf("the node has stopped, but the backup may lack its last changes. "+
			"Keep the data directory: %w", err)
	}
	if err != nil && restarts {
		n.log.Warn("the backup may lack the last changes until the node has restarted", "error", err)
		return nil
	}
	return n.state.unsent
}

// startContinuousBackup starts sending changes, if the flags ask for that.
func (n *Node) startContinuousBackup(ctx context.Context) error {
	if n.backup.bucket == nil || n.config.Store == storeCassandra {
		return nil
	}
	keys, err := datadir.ReadKeys(n.config.DataDir)
	if err != nil {
		return fmt.Errorf("read the keys for the backup: %w", err)
	}
	history, err := n.system.Operator.SettingsHistory(ctx)
	if err != nil {
		return err
	}
	meta, err := n.store.Meta(ctx)
	if err != nil {
		return err
	}
	n.backup.sender, err = replica.NewSender(replica.Config{
		Store: n.copiedStore(), Bucket: n.backup.bucket, Epoch: n.system.Reader.Epoch(),
		RestoredAt: time.UnixMilli(restore.LastRestoredAtMs(history)),
		Every:      n.config.Continuous.Every, Keys: keys, Describe: n.describeBoard, Log: n.log, Now: time.Now,
		IsUrgent: restore.Protects, CreatedMs: meta.CreatedAtMs,
	})
	if err != nil {
		return err
	}
	n.backup.status = n.backup.sender.Status
	n.exportBackupStatus()
	n.onClose(n.keepLastSummary)
	isFirst := true
	round := func(ctx context.Context) error {
		if isFirst {
			n.awaitLoaded(ctx)
			isFirst = false
		} else {
			n.backup.sender.Wait(ctx)
		}
		return n.sendChanges(ctx)
	}
	n.services.Workers.Start(worker.Worker{
		Name: "continuous-backup", Outage: "the continuous backup fails", Round: round,
	})
	return nil
}

// awaitLoaded lets the first copy know the number of placements. An idle board sends no second one.
func (n *Node) awaitLoaded(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, backupGrace)
	defer cancel()
	for !n.system.Reader.Loaded() && ctx.Err() == nil {
		worker.Sleep(ctx, loadedPoll)
	}
}

// sendChanges is one round of the backup.
func (n *Node) sendChanges(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	err := n.backup.sender.Round(ctx)
	n.inspectBackupPlace(ctx)
	return err
}

// keepLastSummary describes the board for the last copy, which is made after the actors have stopped.
func (n *Node) keepLastSummary() {
	n.describeBoard(context.Background())
	n.backup.isFinal.Store(true)
}

// describeBoard returns the title and the number of placements, by which operators tell the boards in a backup apart.
func (n *Node) describeBoard(ctx context.Context) *replica.Summary {
	reader := n.system.Reader
	if n.backup.isFinal.Load() || !reader.Loaded() {
		return n.backup.summary.Load()
	}
	ctx, cancel := context.WithTimeout(ctx, describeTimeout)
	defer cancel()
	counts, err := reader.BlockCounts(ctx)
	if err != nil {
		return n.backup.summary.Load()
	}
	summary := &replica.Summary{Title: reader.Settings().Title}
	for _, count := range counts {
		summary.Placements += count
	}
	n.backup.summary.Store(summary)
	return summary
}
