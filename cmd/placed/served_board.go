package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// servedBoard is the board that this node serves: its store and its actors. It implements admin.Maintenance.
type servedBoard struct {
	dir     string // the data directory
	store   store.Store
	system  *actors.System
	member  *join.Node // nil for a single node
	log     *slog.Logger
	restart chan struct{} // buffered, size 1: the node must restart (see runOnce)
	workers *worker.Group
}

var errEdgeHasNoData = fmt.Errorf("%w: this node is an edge and has no data: send the command to its owner", board.ErrRefused)

// Backup implements admin.Maintenance.
func (b *servedBoard) Backup(ctx context.Context, w io.Writer) error {
	if _, edge := b.store.(*join.EdgeStore); edge {
		return fmt.Errorf("%w. In a browser, open your host link at the address of the main server, and download the backup there", errEdgeHasNoData)
	}
	return asRefusal(b.backupSource().Write(ctx, w))
}

func (b *servedBoard) backupSource() backup.Source {
	return backup.Source{Store: b.store, Version: version(), DataDir: backup.DataDir{Dir: b.dir}}
}

// asRefusal wraps an error in board.ErrRefused if the store refused the operation without changing anything.
func asRefusal(err error) error {
	if errors.Is(err, store.ErrBusy) || errors.Is(err, store.ErrFull) {
		return fmt.Errorf("%w: %w", board.ErrRefused, err)
	}
	return err
}

// Reset implements admin.Maintenance. After the restart, the node serves the new board, with the bans and invites of this one.
func (b *servedBoard) Reset(ctx context.Context, by, why string) error {
	if _, edge := b.store.(*join.EdgeStore); edge {
		return errEdgeHasNoData
	}
	if _, ok := b.store.(*datadir.Store); !ok {
		return fmt.Errorf("%w: a board kept in %s cannot be reset: start placed on an empty store, such as another keyspace", board.ErrRefused, b.store.Capabilities().Name)
	}
	audit := backup.Audit{By: by, Why: "reset"}
	if why != "" {
		audit.Why += ": " + why
	}
	if err := (backup.DataDir{Dir: b.dir}).Reset(ctx, b.system.Reader.Settings(), audit, b.log); err != nil {
		return asRefusal(err)
	}
	b.log.Info("the board was reset: the node restarts", "by", by, "why", why)
	b.requestRestart()
	return nil
}

// requestRestart restarts the node within this process.
func (b *servedBoard) requestRestart() {
	select {
	case b.restart <- struct{}{}:
	default: // a restart is already pending
	}
}
