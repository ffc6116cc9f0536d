package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/diskspace"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup/replica"
)

const (
	// freeBytesMin is the free space below which a node without an embedded store reports its disk.
	// Such a node keeps only caches there, such as past boards and atlases. The embedded store has a limit of its own.
	freeBytesMin = 16 << 20
	// diskCheckEvery is how often such a node looks at its disk.
	diskCheckEvery = time.Second
	// diskFullHold is how long the disk counts as full after it last was. Temporary files come and go, and the jobs
	// must not move each time.
	diskFullHold = 10 * time.Second
)

// diskState is what a node without an embedded store knows about the disk of its data directory.
type diskState struct {
	isFull       atomic.Bool
	copyShortage atomic.Pointer[diskspace.Shortage] // of the last copy of the board that did not fit; may be nil
}

// localFaults returns the faults that only this node may see.
func (n *Node) localFaults() []board.Fault {
	faults := n.system.Operator.HostAndJoinFaults()
	if n.disk.isFull.Load() {
		detail := fmt.Sprintf("has a full disk: free some space for %s", n.config.DataDir)
		faults = append(faults, board.Fault{Machine: n.owner.Address, Kind: board.FaultDisk, Detail: detail})
	}
	return faults
}

// diskChecker returns the work of telling the actors whether the disk is full. The jobs node then hands over.
func (n *Node) diskChecker() worker.Worker {
	var fullAt time.Time
	return worker.Worker{Name: "disk", Every: diskCheckEvery, Round: func(context.Context) error {
		free, err := diskspace.Free(n.config.DataDir)
		shortage := n.disk.copyShortage.Load()
		if err == nil && free < freeBytesMin || shortage != nil && !shortage.IsRelieved() {
			fullAt = time.Now()
		}
		isFull := time.Since(fullAt) < diskFullHold
		n.disk.isFull.Store(isFull)
		n.system.Reader.SetDiskFull(isFull)
		return nil
	}}
}

// copyRound returns a round of the cluster's backup. A copy needs far more than freeBytesMin, so the disk also counts
// as full after a copy did not fit. Once the disk is freed, the next attempt comes at once.
func (n *Node) copyRound(copies *replica.Periodic) func(context.Context) error {
	var lastErr error
	var wasFull bool
	return func(ctx context.Context) error {
		isFull := n.disk.isFull.Load()
		if wasFull && !isFull {
			copies.EndBackoff()
		}
		err := copies.Round(ctx)
		isNew := !errors.Is(err, lastErr) // Round repeats an error until its next attempt
		if errors.Is(err, store.ErrFull) && isNew {
			n.disk.copyShortage.Store(diskspace.NewShortage(n.config.DataDir))
		}
		lastErr, wasFull = err, isFull
		return err
	}
}
