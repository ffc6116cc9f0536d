package node

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/people"
)

// holdTimeout bounds how long a starting node tries to store --hold-level. Then the start fails,
// so that no player can end the way back.
const holdTimeout = time.Minute

// storeHold stores --hold-level. It runs before the services that could raise the board's level.
func (n *Node) storeHold(ctx context.Context) error {
	if n.config.HoldLevel.Number == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, holdTimeout)
	defer cancel()
	if err := people.StoreHold(ctx, n.wrappedStore, n.config.HoldLevel); err != nil {
		return fmt.Errorf("store --hold-level %s: %w", n.config.HoldLevel.Number, err)
	}
	return nil
}

// logHold says whether the board is held, and why --hold-level has no effect.
func (n *Node) logHold(context.Context) error {
	upgrade, asked := n.services.People.Level.Report(), n.config.HoldLevel
	switch {
	case upgrade.HeldFor != "":
		n.log.Info("the board is held for an earlier release, so newer features wait. "+
			"To end that, run: placed ctl upgrade finish",
			"release", upgrade.HeldFor)
	case asked.Number == "":
	case upgrade.Level > asked.Level && upgrade.Level < feature.Level():
		n.log.Warn("--hold-level holds nothing, because that release can no longer open this board. "+
			"Name the oldest release instead",
			"release", asked.Number, "oldest_release", upgrade.OldestRelease)
	case upgrade.Level > asked.Level:
		n.log.Warn("--hold-level has no effect, because that release can no longer open this board. "+
			"Remove the flag",
			"release", asked.Number, "oldest_release", upgrade.OldestRelease)
	default:
		n.log.Info("--hold-level makes no feature wait, because that release knows them all", "release", asked.Number)
	}
	return nil
}
