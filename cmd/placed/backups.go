package main

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store/backup"
)

// backupFlags turn on scheduled backups.
type backupFlags struct {
	BackupEvery time.Duration `placeholder:"DURATION" help:"Back the board up at this interval, such as 6h (default: never)."`
	BackupDir   string        `type:"path" placeholder:"DIR" help:"Directory of the scheduled backups (default: backups in --data-dir)."`
	BackupKeep  int           `default:"7" placeholder:"N" help:"Number of scheduled backups to keep (default: 7)."`
}

// checkBackups validates the flags before anything is written.
func (c *serveCommand) checkBackups() error {
	switch {
	case c.BackupEvery == 0 && c.BackupDir != "":
		return terminal.Usagef("--backup-dir does nothing without an interval: add one, such as --backup-every 6h")
	case c.BackupEvery == 0:
		return nil
	case c.EdgeOf != "":
		return terminal.Usagef("an edge has no data to back up: set --backup-every on its owner")
	case c.BackupEvery < time.Second:
		return terminal.Usagef("--backup-every %v: use at least 1s", c.BackupEvery)
	case c.BackupKeep < 1:
		return terminal.Usagef("--backup-keep %d: keep at least 1", c.BackupKeep)
	}
	return nil
}

// scheduleBackups starts the backups, if the flags ask for them.
func (n *node) scheduleBackups(context.Context) error {
	if n.BackupEvery == 0 {
		return nil
	}
	schedule, err := backup.NewSchedule(backup.ScheduleConfig{
		Source: n.backupSource(), Epoch: n.system.Reader.Epoch(), Dir: cmp.Or(n.BackupDir, filepath.Join(n.DataDir, "backups")),
		Every: n.BackupEvery, Keep: n.BackupKeep, Log: n.log, Metrics: n.metrics,
	})
	if err != nil {
		return fmt.Errorf("%w. You can also choose another --backup-dir", err)
	}
	n.services.Workers.Start(worker.Worker{
		Name: "backups", Outage: "The last scheduled backup failed, and the older ones are kept", Round: schedule.BackUpWhenDue,
	})
	return nil
}
