package node

import (
	"context"
	"errors"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
)

// saveTurnsTimeout bounds how long a starting node tries to store --saved-turns.
// After that, it warns and starts without.
const saveTurnsTimeout = 10 * time.Second

// saveTurnsOnNewBoard applies --saved-turns if the board was created after this node started.
// Saved turns need a higher level, which only an existing board can store.
// So the value goes into version 2 of the settings.
func (n *Node) saveTurnsOnNewBoard(ctx context.Context) error {
	first := n.system.Reader.Settings()
	if n.config.SavedTurns == 1 || first.Version != 1 || first.AtMs < n.startedAt.UnixMilli() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, saveTurnsTimeout)
	defer cancel()
	err := n.services.People.Level.UseFeature(ctx, feature.SavedTurns)
	if err == nil {
		next := first.Settings
		next.SavedTurns = n.config.SavedTurns
		_, err = n.system.Operator.ChangeSettings(ctx, first.Version, next, first.By, "created with --saved-turns")
	}
	if err != nil && !errors.Is(err, board.ErrConflict) { // after a conflict, another new node has been faster
		n.log.Warn("--saved-turns was not applied: use placed ctl settings set --saved-turns", "error", err)
	}
	return nil
}
