package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/test/model"
)

// This file has what the model test does to a node's files and backups.

// prepareFor gives the node a continuous backup if the steps need one. Half of the seeds move without an archive.
func (m *modelNode) prepareFor(seed int, steps []model.Step) {
	movesWithoutArchive := seed%2 == 0 && slices.ContainsFunc(steps, model.Step.Moves)
	if movesWithoutArchive || slices.ContainsFunc(steps, model.Step.NeedsContinuousBackup) {
		m.backupTo = m.t.TempDir()
	}
}

func (m *modelNode) HasContinuousBackup() bool { return m.backupTo != "" }

func (m *modelNode) EmptyContinuousBackup() error {
	if m.backupTo == "" {
		return nil
	}
	_, err := m.takeBackupAway()
	return err
}

// takeBackupAway moves the continuous backup in one step, because the node may be running. It returns the new folder.
func (m *modelNode) takeBackupAway() (string, error) {
	away := filepath.Join(m.t.TempDir(), "away")
	if err := os.MkdirAll(m.backupTo, 0o700); err != nil {
		return "", err
	}
	return away, os.Rename(m.backupTo, away)
}

// loseServer stops the node, and discards what it sends to the continuous backup meanwhile.
func (m *modelNode) loseServer() error {
	away, err := m.takeBackupAway()
	if err != nil {
		return err
	}
	return errors.Join(m.stop(), os.RemoveAll(m.backupTo), os.Rename(away, m.backupTo))
}

func (m *modelNode) Restore(how model.Restore) error {
	stop := m.stop
	if how.Unsent {
		stop = m.loseServer
	}
	err := stop()
	switch {
	case err != nil || how.OverBoard:
	case how.Archive == nil:
		err = os.RemoveAll(m.dir)
	case m.emptyStore != nil:
		m.storeFlags = m.emptyStore()
	default: // the archive has to bring the session key back too
		err = errors.Join(os.RemoveAll(m.boardDir()), os.RemoveAll(filepath.Join(m.dir, datadir.SessionKeyFile)))
	}
	if err != nil {
		return err
	}
	if r := runPlaced(m.t.Context(), m.restoreArgs(how)...); r.code != 0 {
		return fmt.Errorf("placed restore: %s", r.stderr)
	}
	return nil
}

func (m *modelNode) restoreArgs(how model.Restore) []string {
	from := m.backupTo
	if how.Archive != nil {
		from = tempFile(m.t, "backup.tar", string(how.Archive))
	}
	args := append([]string{"restore", from, "--data-dir", m.dir, "--yes"}, m.storeFlags...)
	if how.Exact {
		args = append(args, "--exact")
	}
	if !how.At.IsZero() { // a whole second would include its fractions
		args = append(args, "--at", how.At.Add(time.Microsecond).Format(time.RFC3339Nano))
	}
	return args
}

func (m *modelNode) boardDir() string { return backup.DataDir{Dir: m.dir}.Board() }

func (m *modelNode) CopyDisk() (string, error) {
	if err := m.stop(); err != nil {
		return "", err
	}
	disk := m.t.TempDir()
	return disk, os.CopyFS(disk, os.DirFS(m.boardDir()))
}

func (m *modelNode) SetDiskBack(disk string) error {
	if err := m.stop(); err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(m.boardDir()), os.CopyFS(m.boardDir(), os.DirFS(disk)))
}
