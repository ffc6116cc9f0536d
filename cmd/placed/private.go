package main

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
	// privateTimeout bounds how long a starting node tries to store --private. Then the start fails, so that the board is never served
	// to everybody by mistake. It outlasts the ten seconds in which a node that starts alone expects older ones.
	privateTimeout = 20 * time.Second
	// privateRetryEvery is how often it tries.
	privateRetryEvery = 250 * time.Millisecond
)

// checkPrivate refuses --private on a held board. It runs before the node stores other flags, such as --auth.
func (n *node) checkPrivate(ctx context.Context) error {
	if n.Private == nil || !*n.Private || n.system.Reader.Settings().Private {
		return nil
	}
	err := people.CheckStoredHold(ctx, n.store, feature.PrivateBoards)
	if errors.Is(err, feature.ErrHeld) {
		return fmt.Errorf("start without --private first: %w", err)
	}
	return nil // applyPrivate reports a store that fails
}

// applyPrivate stores --private in the settings, for other nodes and later starts. It runs before the node listens.
func (n *node) applyPrivate(ctx context.Context) error {
	if n.Private == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, privateTimeout)
	defer cancel()
	for settings := n.system.Reader.Settings(); settings.Private != *n.Private; settings = n.system.Reader.Settings() {
		err := n.storePrivate(ctx, settings.Settings)
		waitsForNodes := errors.Is(err, feature.ErrWaiting) && !errors.Is(err, feature.ErrHeld)
		again := err == nil || errors.Is(err, board.ErrConflict) || waitsForNodes // a node applies a change a little later
		if !again || !worker.Sleep(ctx, privateRetryEvery) {
			return fmt.Errorf("store --private=%v: %w", *n.Private, cmp.Or(err, ctx.Err()))
		}
	}
	if n.Store != "mem" { // that store forgets the setting
		n.Private = nil // the flag applies only once: if the node restarts by itself, the settings decide
	}
	return nil
}

// storePrivate stores the version of the settings that follows current.
func (n *node) storePrivate(ctx context.Context, current board.Settings) error {
	next := current
	if next.Private = *n.Private; next.Private {
		if err := n.services.People.UseFeature(ctx, feature.PrivateBoards); err != nil {
			return err
		}
	}
	_, err := n.system.Operator.ChangeSettings(ctx, current.Version, next, ctl.Operator(""), fmt.Sprintf("started with --private=%v", next.Private))
	return err
}
