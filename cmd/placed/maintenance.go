package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// maintenance backs the board up and resets it. It implements admin.Maintenance.
type maintenance struct {
	dir     string // the data directory
	store   store.Store
	system  *actors.System
	log     *slog.Logger
	restart chan struct{} // buffered, size 1: the node must restart, with the new board or a new sign-in mode
}

var errAskOwner = fmt.Errorf("%w: this node is an edge and has no data: send the command to its owner", board.ErrRefused)

// Backup implements admin.Maintenance.
func (k *maintenance) Backup(ctx context.Context, w io.Writer) error {
	if _, edge := k.store.(*ownerStore); edge {
		return fmt.Errorf("%w. In a browser, open your host link at the address of the main server, and download the backup there", errAskOwner)
	}
	return refusedBy(backup.Write(ctx, w, k.store, version()))
}

// refusedBy wraps an error in board.ErrRefused if the store refused the operation without changing anything.
func refusedBy(err error) error {
	if errors.Is(err, backup.ErrUnable) || errors.Is(err, store.ErrBusy) || errors.Is(err, store.ErrFull) {
		return fmt.Errorf("%w: %w", board.ErrRefused, err)
	}
	return err
}

// Reset implements admin.Maintenance. After the restart, the node serves the new board, with the bans and invites of this one.
func (k *maintenance) Reset(ctx context.Context, by, why string) error {
	if _, edge := k.store.(*ownerStore); edge {
		return errAskOwner
	}
	if _, ok := k.store.(*replaceableStore); !ok {
		return fmt.Errorf("%w: a board kept in %s cannot be reset: start placed on another keyspace", board.ErrRefused, k.store.Capabilities().Name)
	}
	audit := backup.Audit{By: by, Why: "reset"}
	if why != "" {
		audit.Why += ": " + why
	}
	if err := (backup.DataDir{Dir: k.dir}).Reset(ctx, k.system.Settings(), audit, k.log); err != nil {
		return refusedBy(err)
	}
	k.log.Info("the board was reset: the node restarts", "by", by, "why", why)
	k.startAnew()
	return nil
}

// startAnew restarts the node within this process.
func (k *maintenance) startAnew() {
	select {
	case k.restart <- struct{}{}:
	default: // a restart is already pending
	}
}
