package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/people"
)

const (
	// privateTimeout bounds how long a starting node tries to store --private. Then the start fails,
	// so that the board is never served to everybody by mistake.
	// It outlasts the ten seconds in which a node that starts alone expects older ones.
	privateTimeout = 20 * time.Second
	// privateRetryEvery is how often it tries.
	privateRetryEvery = 250 * time.Millisecond
)

// appliesPrivate reports whether this start must store --private.
func (n *Node) appliesPrivate() bool { return n.config.Private != nil && !n.state.privateApplied }

// checkPrivate refuses --private on a held board. It runs before the node stores other flags, such as --auth.
func (n *Node) checkPrivate(ctx context.Context) error {
	if !n.appliesPrivate() || !*n.config.Private || n.system.Reader.Settings().Private {
		return nil
	}
	err := people.CheckStoredHold(ctx, n.wrappedStore, feature.PrivateBoards)
	if errors.Is(err, feature.ErrHeld) {
		return fmt.Errorf("start without --private first: %w", err)
	}
	return nil // applyPrivate reports a store that fails
}

// applyPrivate stores --private in the settings, for other nodes and later starts. It runs before the node listens.
func (n *Node) applyPrivate(ctx context.Context) error {
	if !n.appliesPrivate() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, privateTimeout)
	defer cancel()
	for {
		settings := n.system.Reader.Settings()
		if settings.Private == *n.config.Private {
			break
		}
		err := n.storePrivate(ctx, settings.Settings)
		waitsForNodes := errors.Is(err, feature.ErrWaiting) && !errors.Is(err, feature.ErrHeld)
		// A node applies a change a little later, so the loop also goes on after a success.
		again := err == nil || errors.Is(err, board.ErrConflict) || waitsForNodes
		if !again || !worker.Sleep(ctx, privateRetryEvery) {
			return fmt.Errorf("store --private=%v: %w", *n.config.Private, cmp.Or(err, ctx.Err()))
		}
	}
	n.state.privateApplied = n.config.Store != storeMem // that store forgets the setting
	return nil
}

// storePrivate stores the version of the settings that follows current.
func (n *Node) storePrivate(ctx context.Context, current board.Settings) error {
	next := current
	next.Private = *n.config.Private
	if next.Private {
		if err := n.services.People.Level.UseFeature(ctx, feature.PrivateBoards); err != nil {
			return err
		}
	}
	why := fmt.Sprintf("started with --private=%v", next.Private)
	_, err := n.system.Operator.ChangeSettings(ctx, current.Version, next, ctl.Operator(""), why)
	return err
}
