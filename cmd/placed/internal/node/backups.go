package node

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/backup"
)

// scheduleBackups starts the backups, if the config asks for them.
func (n *Node) scheduleBackups(context.Context) error {
	config := n.config.Scheduled
	if config.Every == 0 {
		return nil
	}
	schedule, err := backup.NewSchedule(backup.ScheduleConfig{
		Source: n.backupSource(), Epoch: n.system.Reader.Epoch(), Dir: n.scheduledDir(),
		Every: config.Every, Keep: config.Keep, Log: n.log, Metrics: n.metrics,
	})
	if err != nil {
		return fmt.Errorf("%w. You can also choose another --backup-dir", err)
	}
	n.services.Workers.Start(worker.Worker{
		Name: "backups", Outage: "The last scheduled backup failed, and the older ones are kept",
		Round: schedule.BackUpWhenDue, YieldsTo: n.system.Reader.FrameNumber, YieldsFor: backupYieldsFor(config.Every),
	})
	return nil
}

// scheduledDir returns the directory of the scheduled backups.
func (n *Node) scheduledDir() string {
	return cmp.Or(n.config.Scheduled.Dir, filepath.Join(n.config.DataDir, "backups"))
}

// backupYieldsFor returns how long a backup from Cassandra may yield to placements. The rest of the interval is left
// for finishing it at full speed, and for sending it.
func backupYieldsFor(interval time.Duration) time.Duration { return interval / 3 }
