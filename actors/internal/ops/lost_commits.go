package ops

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

const (
	// lossCheckEvery is how often a node reads the heads of the partitions that may have lost commits, if any.
	lossCheckEvery = 2 * time.Second
	// lossesNamedMax is how many partitions the warning names. It counts the rest.
	lossesNamedMax = 10
)

// LostCommitCheck returns a worker that fails while the store lacks commits that it has acknowledged. The error names
// the partitions. The worker mends nothing, because Cassandra's repair may still bring the commits back.
func (o *Operator) LostCommitCheck() worker.Worker {
	var verdict error
	round := func(ctx context.Context) error {
		// While the store does not answer, keep the last verdict. The outage has its own warnings.
		if losses, err := o.findLosses(ctx); err == nil {
			verdict = lossError(losses)
		}
		return verdict
	}
	return worker.Worker{
		Name: "lost-commits", Outage: "the store has lost commits, so a part of the board may take no tiles",
		Every: lossCheckEvery, Round: round,
	}
}

// findLosses reads the head of each suspect partition, and describes those that have really lost commits.
func (o *Operator) findLosses(ctx context.Context) (losses []string, _ error) {
	for p, reached := range o.node.Versions.Suspects() {
		head, err := o.node.Store.Head(ctx, p)
		if err != nil {
			return nil, err
		}
		o.node.Versions.Found(p, head.Version)
		if head.Version < reached {
			losses = append(losses, fmt.Sprintf("%s is back at version %d of %d", o.describe(p), head.Version, reached))
		}
	}
	slices.Sort(losses)
	return losses, nil
}

// describe names a partition for operators, who know a block by its region.
func (o *Operator) describe(p store.Partition) string {
	if p.Class != store.ClassBlock {
		return p.String()
	}
	settings := o.node.Settings()
	col, row := colAndRow(settings, settings.RegionOf(board.BlockID(p.Index)))
	return fmt.Sprintf("region %d,%d (%v)", col, row, p)
}

// lossError returns the warning about some losses, or nil if there are none.
func lossError(losses []string) error {
	if len(losses) == 0 {
		return nil
	}
	if len(losses) > lossesNamedMax {
		losses = append(losses[:lossesNamedMax], fmt.Sprintf("and %d more", len(losses)-lossesNamedMax))
	}
	return fmt.Errorf("%s. Repair Cassandra. If placed ctl verify then fails, stop all nodes and run placed revive, "+
		`as "Revive a board" in docs/cassandra-maintenance.md shows`, strings.Join(losses, "; "))
}
