package node

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/fileerr"
	"github.com/placed-board/placed/store/backup/replica"
)

// This file tells operators and hosts whether the continuous backup keeps the board safe.

const noBackupWarning = "this board has no continuous backup: if its disk is lost, so is the event. " +
	"Set --backup-to (PLACED_BACKUP_TO) to a bucket, or to a folder on another disk"

const unchangedWarning = "nobody has changed this board since its restore, so it sends nothing to the backup, " +
	"and deletes no old copies. Unless this is a trial restore, place a tile or change a setting"

const urgentLateWarning = "the cluster's backup still lacks the closing, a ban or another urgent change. " +
	"Keep the keyspace until a new copy arrives, or save the board with placed backup"

// backupWarnings says what keeps the board from being safe. The worker's group reports failed rounds.
func (n *Node) backupWarnings() (warnings []string) {
	if n.needsBackup() {
		warnings = append(warnings, noBackupWarning)
	}
	if warning := n.backup.setupWarning.Load(); warning != nil && *warning != "" {
		warnings = append(warnings, *warning)
	}
	warnings = append(warnings, n.backupPlaceWarnings()...)
	if n.backup.status == nil {
		return warnings
	}
	s := n.backup.status()
	if s.NeedsChange {
		warnings = append(warnings, unchangedWarning)
	} else if s.UrgentLate {
		warnings = append(warnings, urgentLateWarning)
	} else if status := n.describeBackup(s); status.Failing && status.Error == "" {
		warnings = append(warnings, n.lateBackupWarning())
	}
	if s.Future != "" {
		warnings = append(warnings, fmt.Sprintf("the backup has a copy from the future, which a restore would take "+
			"for the newest. If the nodes' clocks are right, delete %s in %s", s.Future, n.backup.bucket))
	}
	if s.CleanErr != nil {
		warnings = append(warnings, fmt.Sprintf(
			"the backup's old copies cannot be deleted, so they may keep erased names: %v",
			fileerr.Explain(s.CleanErr)))
	}
	if len(s.Others) > 0 {
		warnings = append(warnings, otherBoardsWarning(s, n.backup.bucket.String()))
	}
	return warnings
}

func (n *Node) lateBackupWarning() string {
	if n.config.Store != storeCassandra {
		return "the continuous backup is over a minute late, because its requests take too long"
	}
	advice := "If no other warning says why, the copies take too long: raise --backup-to-every"
	if time.Since(n.startedAt) < n.config.Continuous.Every+backupGrace {
		advice = "If all nodes were stopped, wait for the first copy since their start"
	}
	return fmt.Sprintf("the cluster's backup has no copy from the last %v. %s", n.behindLimit(), advice)
}

// behindLimit is how far the backup may be behind. A full copy may take a second interval to arrive.
func (n *Node) behindLimit() time.Duration {
	if n.config.Store == storeCassandra {
		return 2*n.config.Continuous.Every + backupGrace
	}
	return n.config.Continuous.Every + backupGrace
}

// isFailing reports whether operators must be told that the backup is late.
func (n *Node) isFailing(s replica.Status) bool {
	isLate, hasCopy := s.Behind > n.behindLimit(), !s.Newest.IsZero()
	if n.config.Store == storeCassandra {
		return isLate || s.UrgentLate || !hasCopy && s.Err != nil && s.Behind > backupGrace
	}
	return isLate && (hasCopy || s.Err != nil) // the first copy of a large board may take long without any fault
}

// otherBoardsWarning names the other board with the newest copy.
func otherBoardsWarning(s replica.Status, place string) string {
	other := s.Others[len(s.Others)-1]
	return fmt.Sprintf("the backup also has the board %s, with a copy from %s. This server's board is %s. "+
		"If another server uses the same --backup-to, stop the wrong one. "+
		"A restore asks for the board until you delete the other, whose copies may keep erased names. "+
		"To compare them, run: placed restore --list %s",
		other.ID, terminal.FormatTime(other.Newest.UnixMilli()), s.Board, terminal.ShellQuote(place))
}

// needsBackup reports whether other machines play on a board that has no copy.
func (n *Node) needsBackup() bool {
	if n.backup.bucket != nil || n.config.Continuous.Declined || n.config.Store != storePebble || n.config.isEdge() {
		return false
	}
	listener, err := netip.ParseAddrPort(n.server.Addr().String())
	isOpen := err == nil && !listener.Addr().IsLoopback()
	return isOpen || n.serverConfig.PublicURL != "" || len(n.serverConfig.TrustedProxies) > 0
}

// ownBackupStatus describes the backup that this node sends or checks, or returns nil.
func (n *Node) ownBackupStatus() *board.BackupStatus {
	if n.backup.status == nil {
		return nil
	}
	return n.describeBackup(n.backup.status())
}

func (n *Node) describeBackup(s replica.Status) *board.BackupStatus {
	status := &board.BackupStatus{
		Copied: !s.Newest.IsZero(), BehindMs: s.Behind.Milliseconds(),
		Board: s.Board, CheckOverdue: s.Overdue, Waiting: s.HeldUnchanged, Failing: n.isFailing(s),
		LacksPlacements: s.Lacks.Placements, LacksClosing: s.Lacks.Closing, LacksDecisions: s.Lacks.Protections,
	}
	if status.Copied {
		status.AgeMs = max(time.Since(s.Newest).Milliseconds(), 0) // another server's clock may have been ahead
		status.CheckAgeMs = time.Since(s.Checked).Milliseconds()
	}
	if s.Err != nil {
		status.Error = fileerr.Explain(s.Err).Error()
	}
	if n.config.Store == storeCassandra && n.backup.place.unmountedFor() > backupGrace {
		status.Failing, status.Error = true, unmountedWarning
	}
	return status
}

// backupStatus is ownBackupStatus, but a node without a backup, such as an edge, describes that of another node.
func (n *Node) backupStatus() *board.BackupStatus {
	if n.backup.bucket == nil {
		return n.services.Warnings.Backup()
	}
	return n.ownBackupStatus()
}

// exportBackupStatus registers the metrics of ownBackupStatus.
func (n *Node) exportBackupStatus() {
	n.metrics.MustRegister(
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "placed_backup_behind_seconds",
			Help: "Age of the oldest change that the continuous backup lacks, or how late its check is; 0 if it has all.",
		}, func() float64 { return max(n.backup.status().Behind, n.backup.place.unmountedFor()).Seconds() }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "placed_backup_behind_limit_seconds",
			Help: "How far the continuous backup may be behind: its interval (on Cassandra, two) and a minute.",
		}, n.behindLimit().Seconds),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "placed_backup_sent_bytes_total", Help: "Bytes that the continuous backup has sent.",
		}, func() float64 { return float64(n.backup.status().Sent) }),
	)
}

// exportBackupWarnings registers the metric of backupWarnings. A node without a backup has it too.
func (n *Node) exportBackupWarnings(context.Context) error {
	return n.metrics.Register(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "placed_backup_warnings",
		Help: "Warnings of the status about the continuous backup. Failed rounds are in placed_worker_failing.",
	}, func() float64 { return float64(len(n.backupWarnings())) }))
}
