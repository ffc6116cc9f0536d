package node

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// This file lets a node implement operate.Maintenance.

var errEdgeHasNoData = fmt.Errorf("%w: this node is an edge and has no data: send the command to its owner", board.ErrRefused)

// Backup implements operate.Maintenance.
func (n *Node) Backup(ctx context.Context, w io.Writer, forOperator bool) error {
	if _, edge := n.store.(*join.EdgeStore); edge {
		return fmt.Errorf("%w. In a browser, open your host link at the address of the main server, "+
			"and download the backup there", errEdgeHasNoData)
	}
	source := n.backupSource()
	if !forOperator && !n.config.HostsOwnMachine { // with the key, a host could sign in as anybody
		source.SessionKey = nil
	}
	return asRefusal(source.Write(ctx, w))
}

// backupSource returns the board with its session key.
func (n *Node) backupSource() backup.Source {
	return backup.Source{
		Store: n.store, SessionKey: n.serverConfig.SessionKey,
		Version: n.config.Version, DataDir: backup.DataDir{Dir: n.config.DataDir},
	}
}

// asRefusal wraps an error in board.ErrRefused if the store refused the operation without changing anything.
func asRefusal(err error) error {
	if errors.Is(err, store.ErrBusy) || errors.Is(err, store.ErrFull) || errors.Is(err, store.ErrCorrupt) {
		return fmt.Errorf("%w: %w", board.ErrRefused, err)
	}
	return err
}

// Reset implements operate.Maintenance. After the restart, the node serves the new board, with the same protections.
func (n *Node) Reset(ctx context.Context, by, why string) error {
	if _, edge := n.store.(*join.EdgeStore); edge {
		return errEdgeHasNoData
	}
	if _, ok := n.store.(*datadir.Store); !ok {
		return fmt.Errorf("%w: a board kept in %s cannot be reset: start placed on an empty store, such as another keyspace",
			board.ErrRefused, n.store.Capabilities().Name)
	}
	dir := backup.DataDir{Dir: n.config.DataDir}
	if err := restore.PrepareReset(ctx, dir, n.system.Reader.Settings().Settings, by, why, n.log); err != nil {
		return asRefusal(err)
	}
	n.log.Info("the board was reset: the node restarts", "by", by, "why", why)
	n.requestRestart()
	return nil
}
