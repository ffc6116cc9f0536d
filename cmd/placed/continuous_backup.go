package main

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/fileerr"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/backup/replica"
)

// This file runs the continuous backup, and tells operators and hosts whether the board is safe.

const (
	// backupGrace is how far the copy may fall behind its interval before it counts as failing.
	backupGrace = time.Minute
	// lastCopyTimeout is how long a stopping node tries to send its last changes. After that, only its disk has them.
	lastCopyTimeout = 20 * time.Second
	// restartCopyTimeout replaces lastCopyTimeout when the node restarts itself, because players are waiting.
	restartCopyTimeout = 2 * time.Second
)

// continuousBackup is the state of a node's continuous backup.
type continuousBackup struct {
	bucket bucket.Bucket   // nil without a backup
	sender *replica.Sender // nil until the node listens
	place  placeWatch
}

// planLastCopy makes close send the last changes: after the actors have stopped, and before the store closes.
func (n *node) planLastCopy(context.Context) error {
	n.onClose(func() {
		if n.backup.sender == nil {
			return
		}
		timeout := lastCopyTimeout
		if errors.Is(context.Cause(n.running), errRestart) {
			timeout = restartCopyTimeout
		}
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		if err := n.backup.sender.LastRound(ctx); err != nil {
			n.log.Warn("the backup lacks the last changes: keep the data directory", "error", err)
		}
	})
	return nil
}

// startContinuousBackup starts sending changes, if the flags ask for that.
func (n *node) startContinuousBackup(context.Context) error {
	if n.backup.bucket == nil {
		return nil
	}
	keys, err := datadir.ReadKeys(n.DataDir)
	if err != nil {
		return fmt.Errorf("read the keys for the backup: %w", err)
	}
	n.backup.sender, err = replica.NewSender(replica.Config{
		Store: n.store.(*datadir.Store).Store, Bucket: n.backup.bucket, Epoch: n.system.Reader.Epoch(),
		Every: n.BackupToEvery, Keys: keys, Log: n.log, Now: time.Now,
	})
	if err != nil {
		return err
	}
	n.exportBackupStatus()
	n.services.Workers.Start(worker.Worker{
		Name: "continuous-backup", Outage: "the continuous backup fails", Every: n.BackupToEvery, Round: n.sendChanges,
	})
	return nil
}

// sendChanges is one round of the backup.
func (n *node) sendChanges(ctx context.Context) error {
	err := n.backup.sender.Round(ctx)
	n.inspectBackupPlace(ctx)
	return err
}

const (
	noBackupWarning = "this board has no continuous backup: if its disk is lost, so is the event. " +
		"Set --backup-to (PLACED_BACKUP_TO) to a bucket, or to a folder on another disk"
)

// backupWarnings says what keeps the board from being safe. The worker's group reports failed rounds.
func (n *node) backupWarnings() (warnings []string) {
	if n.needsBackup() {
		warnings = append(warnings, noBackupWarning)
	}
	warnings = append(warnings, n.backupPlaceWarnings()...)
	if status := n.ownBackupStatus(); status != nil && status.Failing && status.Error == "" {
		warnings = append(warnings, "the continuous backup is over a minute late, because sending takes too long")
	}
	return warnings
}

// needsBackup reports whether other machines play on a board that has no copy.
func (n *node) needsBackup() bool {
	if n.BackupTo != "" || n.Store != "pebble" || n.EdgeOf != "" || n.temporary {
		return false
	}
	listener, err := netip.ParseAddrPort(n.server.Addr().String())
	return err == nil && !listener.Addr().IsLoopback() || n.PublicURL != "" || len(n.TrustedProxies) > 0
}

// ownBackupStatus describes the backup that this node sends, or returns nil.
func (n *node) ownBackupStatus() *board.BackupStatus {
	if n.backup.sender == nil {
		return nil
	}
	s := n.backup.sender.Status()
	status := &board.BackupStatus{Copied: !s.Newest.IsZero(), BehindMs: s.Behind.Milliseconds()}
	if status.Copied {
		status.AgeMs = time.Since(s.Newest).Milliseconds()
	}
	if s.Err != nil {
		status.Error = fileerr.Explain(s.Err).Error()
	}
	// The first copy of a large board may take long without any fault.
	status.Failing = s.Behind > n.BackupToEvery+backupGrace && (status.Copied || s.Err != nil)
	return status
}

// backupStatus is ownBackupStatus, but an edge describes the backup of its owner.
func (n *node) backupStatus() *board.BackupStatus {
	if n.EdgeOf != "" {
		return n.services.Warnings.Backup()
	}
	return n.ownBackupStatus()
}

// exportBackupStatus registers the metrics of ownBackupStatus.
func (n *node) exportBackupStatus() {
	n.metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "placed_backup_behind_seconds", Help: "Age of the oldest change that the continuous backup lacks; 0 if it has all.",
		}, func() float64 { return n.backup.sender.Status().Behind.Seconds() }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "placed_backup_behind_limit_seconds", Help: "How far the continuous backup may be behind: its interval and a minute.",
		}, (n.BackupToEvery+backupGrace).Seconds),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "placed_backup_sent_bytes_total", Help: "Bytes that the continuous backup has sent.",
		}, func() float64 { return float64(n.backup.sender.Status().Sent) }),
	)
}
