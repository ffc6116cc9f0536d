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
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// maintenance backs the board up and resets it. It implements admin.Maintenance.
type maintenance struct {
	dir     string // the data directory
	store   store.Store
	system  *actors.System
	log     *slog.Logger
	restart chan struct{} // buffered, size 1: the node must restart (see runOnce)
}

var errEdgeHasNoData = fmt.Errorf("%w: this node is an edge and has no data: send the command to its owner", board.ErrRefused)

// Backup implements admin.Maintenance.
func (m *maintenance) Backup(ctx context.Context, w io.Writer) error {
	if _, edge := m.store.(*ownerStore); edge {
		return fmt.Errorf("%w. In a browser, open your host link at the address of the main server, and download the backup there", errEdgeHasNoData)
	}
	return asRefusal(backup.Write(ctx, w, m.store, version()))
}

// asRefusal wraps an error in board.ErrRefused if the store refused the operation without changing anything.
func asRefusal(err error) error {
	if errors.Is(err, backup.ErrUnsupported) || errors.Is(err, store.ErrBusy) || errors.Is(err, store.ErrFull) {
		return fmt.Errorf("%w: %w", board.ErrRefused, err)
	}
	return err
}

// Reset implements admin.Maintenance. After the restart, the node serves the new board, with the bans and invites of this one.
func (m *maintenance) Reset(ctx context.Context, by, why string) error {
	if _, edge := m.store.(*ownerStore); edge {
		return errEdgeHasNoData
	}
	if _, ok := m.store.(*datadir.Store); !ok {
		return fmt.Errorf("%w: a board kept in %s cannot be reset: start placed on another keyspace", board.ErrRefused, m.store.Capabilities().Name)
	}
	audit := backup.Audit{By: by, Why: "reset"}
	if why != "" {
		audit.Why += ": " + why
	}
	if err := (backup.DataDir{Dir: m.dir}).Reset(ctx, m.system.Settings(), audit, m.log); err != nil {
		return asRefusal(err)
	}
	m.log.Info("the board was reset: the node restarts", "by", by, "why", why)
	m.requestRestart()
	return nil
}

// requestRestart restarts the node within this process.
func (m *maintenance) requestRestart() {
	select {
	case m.restart <- struct{}{}:
	default: // a restart is already pending
	}
}
