package replica

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup/bucket"
)

// This file lets the last node of a cluster copy the board when it stops.

const (
	// heartbeatWait is how long a stopping node waits for a change of another node's roster entry. Nodes rewrite their
	// entries every second, so an entry that stays the same is that of a dead node.
	heartbeatWait = 5 * time.Second
	heartbeatPoll = 100 * time.Millisecond
	// lastCopyAttempts is how often the last node tries its copy, with lastCopyPause in between.
	lastCopyAttempts = 3
	lastCopyPause    = 2 * time.Second
)

var (
	errWrongClock = errors.New("this node's clock is wrong, so it sends no copy")
	// A held board may have bans and erasures that its restore has read from the old keyspace, and that no copy has.
	errHeldAtStop = errors.New("nobody has changed this board since its restore, so it has sent no copy. " +
		"If this was a trial restore, you can ignore this error")
)

// AnotherNodeRuns reports whether the roster shows the heartbeat of another node. In doubt, it returns false.
//
// A node calls it after its last write, and after it has left the roster. A node that still runs makes the same check
// when it stops. So however many nodes stop together, at least one gets false, and calls LastRound.
func AnotherNodeRuns(ctx context.Context, roster store.Roster, ownAddress string) bool {
	ctx, cancel := context.WithTimeout(ctx, heartbeatWait)
	defer cancel()
	var before map[string][]byte
	for ; ctx.Err() == nil; worker.Sleep(ctx, heartbeatPoll) {
		entries, _, err := roster.RosterEntries(ctx)
		if err != nil {
			continue
		}
		delete(entries, ownAddress) // leaving the roster may have failed
		if len(entries) == 0 {
			return false
		}
		for address, entry := range entries {
			if before[address] != nil && !bytes.Equal(before[address], entry) {
				return true
			}
		}
		before = entries
	}
	return false
}

// LastRound sends a copy, unless the newest copy has every change or the board is held. It returns an error if the
// bucket may still lack a change. Call it after the last Round. It does not ask PeriodicConfig.MayCopy, because the
// last node need not be the jobs node.
func (p *Periodic) LastRound(ctx context.Context, isClockRight bool) error {
	for attempt := 1; ; attempt++ {
		err := p.sendUnlessCurrent(ctx, isClockRight)
		isPermanent := errors.Is(err, bucket.ErrMisconfigured) || errors.Is(err, ErrEmptyBoard) ||
			errors.Is(err, errBoardGone) || errors.Is(err, errHeldAtStop)
		if err == nil || isPermanent || attempt == lastCopyAttempts {
			return err
		}
		if !worker.Sleep(ctx, lastCopyPause) {
			return err
		}
	}
}

// sendUnlessCurrent is one attempt of LastRound.
func (p *Periodic) sendUnlessCurrent(ctx context.Context, isClockRight bool) error {
	before, err := p.check(ctx)
	if err != nil {
		return err
	}
	if before.isHeld {
		return errHeldAtStop
	}
	at := p.config.Now().Truncate(time.Millisecond)
	covers, err := p.readCoverage(ctx, &before.findings)
	if err != nil {
		return err
	}
	if !before.hasEveryChange(covers) {
		if !isClockRight {
			return errWrongClock
		}
		if err := p.sendAndCheck(ctx, &before, at, covers); err != nil {
			return err
		}
	}
	after := p.currentState().findings
	switch {
	case after.future != "":
		return fmt.Errorf("%s: a restore would choose %s, which is from the future", p.config.Bucket, after.future)
	case !after.hasEveryChange(covers):
		return fmt.Errorf("%s: another node's copy counts as the newest, and has other changes", p.config.Bucket)
	}
	return nil
}

// hasEveryChange reports whether the newest copy is whole, and was made from the store in its current state.
func (f *findings) hasEveryChange(current coverage) bool {
	return f.damage == nil && !f.isSuperseded && f.covers != nil && f.covers.Digest == current.Digest
}
