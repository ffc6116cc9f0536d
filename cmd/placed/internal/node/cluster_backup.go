package node

import (
	"context"
	"encoding/hex"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/backup/replica"
)

// This file runs the backup of a board on Cassandra. Every node checks the bucket, and the jobs node sends the copies.

const (
	// clusterBackupPoll is how often a node asks itself whether a copy or a check is due.
	clusterBackupPoll = time.Second
	// bucketCheckEvery is how often each node lists the bucket, unless the interval of the copies is shorter.
	bucketCheckEvery = time.Minute
	// bucketRetryEvery replaces bucketCheckEvery after a failure, so that the warning ends soon after its cause.
	bucketRetryEvery = 10 * time.Second
	// outgoingDir is the folder in the data directory that holds a copy until it is sent.
	// Archives have another one, so neither has to wait for the other.
	outgoingDir = "outgoing"
)

// startClusterBackup starts the copies if the flags ask for them. In any case, it compares the nodes' flags.
func (n *Node) startClusterBackup(ctx context.Context) error {
	if n.config.Store != storeCassandra {
		return nil
	}
	if n.backup.bucket != nil {
		if err := n.startCopies(ctx); err != nil {
			return err
		}
	}
	judge := setupJudge{declined: n.config.Continuous.Declined, checkEvery: n.checkInterval()}
	round := func(ctx context.Context) error {
		n.backup.setupWarning.Store(new(judge.warning(n.gatherSetup(ctx))))
		return nil
	}
	n.services.Workers.Start(worker.Worker{Name: "backup-setup", Every: clusterBackupPoll, Round: round})
	return nil
}

func (n *Node) startCopies(ctx context.Context) error {
	meta, err := n.store.Meta(ctx)
	if err != nil {
		return err
	}
	history, err := n.system.Operator.SettingsHistory(ctx)
	if err != nil {
		return err
	}
	outgoing := backup.DataDir{Dir: filepath.Join(n.config.DataDir, outgoingDir)}
	if _, release, err := outgoing.ReserveTempDir(); err == nil { // removes the copy of a process that was killed
		_ = release() // the next copy reports a disk that fails
	}
	config := replica.PeriodicConfig{
		Source: backup.Source{Store: n.store, DataDir: outgoing}, Meta: meta, IsUnchanged: n.backup.unchanged.IsSet,
		Bucket: n.backup.bucket, Every: n.config.Continuous.Every,
		// Most nodes have the key from the join secret, and not from a file. Tokens differ from node to node.
		Keys:      map[string][]byte{datadir.SessionKeyFile: hex.AppendEncode(nil, n.serverConfig.SessionKey)},
		MayCopy:   func() bool { return n.runsJobsWith(duty.Own | duty.Write) },
		MayDelete: func() bool { return n.runsJobsWith(duty.Own | duty.Write | duty.Plan) },
		Describe:  n.describeBoard, IsUrgent: restore.Protects, Log: n.log, Now: time.Now,
	}
	if restoredMs := restore.LastRestoredAtMs(history); restoredMs != 0 {
		config.RestoredAt = time.UnixMilli(restoredMs)
	}
	copies := replica.NewPeriodic(config)
	n.backup.copies, n.backup.status = copies, copies.Status
	n.onClose(func() {
		n.keepLastSummary()
		n.backup.wasClockRight = n.system.Reader.Duties().Has(duty.Write)
	})
	n.exportBackupStatus()
	n.services.Workers.Start(n.bucketChecker(copies))
	n.services.Workers.Start(worker.Worker{
		Name: "backup-changes", Outage: "the node cannot tell what the cluster's backup lacks",
		Every: clusterBackupPoll, Round: copies.Watch,
	})
	n.services.Workers.Start(worker.Worker{
		Name: "cluster-backup", Outage: "the cluster's backup fails",
		Every: clusterBackupPoll, Round: n.copyRound(copies),
		YieldsTo: n.system.Reader.FrameNumber, YieldsFor: backupYieldsFor(config.Every),
	})
	return nil
}

// runsJobsWith reports whether this is the jobs node, and is fit for the duties.
func (n *Node) runsJobsWith(duties duty.Set) bool {
	reader := n.system.Reader
	return reader.RunsJobs() && reader.Loaded() && reader.Duties().Has(duties)
}

func (n *Node) checkInterval() time.Duration { return min(n.config.Continuous.Every, bucketCheckEvery) }

// bucketChecker checks at an interval, and as soon as another node has seen a new copy.
func (n *Node) bucketChecker(copies *replica.Periodic) worker.Worker {
	var due time.Time
	var heardMs int64
	var err error
	round := func(ctx context.Context) error {
		newestMs := newestReported(n.services.Warnings.BackupSetups())
		isNews := newestMs != heardMs && newestMs > n.ownBackupSetup().NewestMs
		if !isNews && time.Now().Before(due) {
			return err
		}
		heardMs = newestMs
		err = copies.Check(ctx)
		n.inspectBackupPlace(ctx)
		pause := n.checkInterval()
		if err != nil {
			pause = min(pause, bucketRetryEvery)
		}
		due = time.Now().Add(pause)
		return err
	}
	return worker.Worker{
		Name: "backup-check", Outage: "the cluster's backup cannot be checked", Every: clusterBackupPoll, Round: round,
	}
}

// ownBackupSetup returns what this node tells the others. It is nil unless the board is on Cassandra.
func (n *Node) ownBackupSetup() *app.BackupSetup {
	if n.config.Store != storeCassandra {
		return nil
	}
	setup := &app.BackupSetup{Copies: n.backup.status != nil, Archives: n.config.Scheduled.Every > 0}
	if setup.Copies {
		setup.NewestMs = max(n.backup.status().Newest.UnixMilli(), 0)
	}
	return setup
}

func (n *Node) gatherSetup(ctx context.Context) setupFacts {
	f := setupFacts{now: time.Now(), own: *n.ownBackupSetup(), others: n.services.Warnings.BackupSetups()}
	if f.own.Copies {
		f.checkedAt = n.backup.status().Checked
	}
	if n.member == nil {
		return f
	}
	cluster := n.system.Operator.Cluster(ctx)
	f.inCluster = true
	for _, m := range cluster.Members {
		if _, hasReported := f.others[m.Address]; !hasReported && m.Address != cluster.Node {
			f.silent = append(f.silent, m.Address)
		}
	}
	return f
}

// announcedBackupStatus is the status that webhooks announce, or nil. In a cluster, only the jobs node raises the
// alarm, and it first gets time to replace a copy that has aged while all nodes were stopped.
func (n *Node) announcedBackupStatus() *board.BackupStatus {
	if n.config.Store != storeCassandra {
		return n.ownBackupStatus()
	}
	status := n.backupStatus()
	mayAlarm := n.system.Reader.RunsJobs() && time.Since(n.startedAt) > backupGrace
	if status != nil && status.Failing && !mayAlarm {
		return nil
	}
	return status
}
