package rehearsal

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// faults counts one kind of fault, and keeps the first as an example.
type faults struct {
	count int
	first string
}

func (f *faults) add(format string, args ...any) {
	if f.count++; f.count == 1 {
		f.first = fmt.Sprintf(format, args...)
	}
}

// audit compares the answers of a rehearsal with the store.
type audit struct {
	*run
	lost, extra, withoutNetwork faults
}

// checkJournals checks every answer against the store of the stopped node.
func (r *run) checkJournals(ctx context.Context, report *measure.Report) error {
	a := audit{run: r}
	err := r.location().Use(ctx, func(st store.Loader) error {
		if err := fill.PlacedSince(ctx, st, r.history, a.checkStored); err != nil {
			return err
		}
		return a.checkNetworks(ctx, st)
	})
	a.checkAnswers()
	networks := measure.Zero("newcomers whose network was not recorded", a.withoutNetwork.count, a.withoutNetwork.first)
	networks.Invariant = false
	report.AddChecks(measure.Zero("lost tiles", a.lost.count, a.lost.first), measure.Zero("extra tiles", a.extra.count, a.extra.first), networks)
	return err
}

// checkStored checks that a placement in the journals was planned, and is where its answer said.
func (a *audit) checkStored(p *board.Placement) {
	if p.Nonce == warmUpNonce {
		return
	}
	if p.Nonce < 1 || p.Nonce > uint64(len(a.placements)) {
		a.extra.add("%s placed a tile at %v that was not planned", p.User, p.Point())
		return
	}
	n := int(p.Nonce - 1)
	planned, result := a.request(n), &a.placements[n]
	switch {
	case p.User != a.userOf(n) || p.Point() != (board.Point{X: planned.X, Y: planned.Y}) || int(p.Colour) != planned.Colour:
		a.extra.add("placement %d is stored as colour %d at %v by %s, but was %+v by %s", n, p.Colour, p.Point(), p.User, planned, a.userOf(n))
	case result.found:
		a.extra.add("placement %d is stored twice", n)
	case result.refusal != board.CodeOK:
		a.extra.add("placement %d is stored, but was refused: %v", n, result.refusal)
	case result.sequence != 0 && result.sequence != p.Sequence:
		a.extra.add("placement %d is number %d of its chunk, but the answer said %d", n, p.Sequence, result.sequence)
	default:
		result.found, result.atMs = true, p.AtMs
	}
}

// checkAnswers checks that each accepted placement was found, and came a cooldown after its player's previous one.
func (a *audit) checkAnswers() {
	for n, result := range a.placements {
		if result.sequence != 0 && !result.found {
			a.lost.add("placement %d of %s was accepted, but is not stored", n, a.userOf(n))
		}
		if n < a.Players || n >= a.count(a.Rate) || !result.found {
			continue
		}
		if previous := a.placements[n-a.Players]; previous.found && result.atMs-previous.atMs < Cooldown.Milliseconds() {
			a.extra.add("%s placed two tiles within %d ms", a.userOf(n), result.atMs-previous.atMs)
		}
	}
}

// checkNetworks checks that moderators could find the network of each newcomer who has placed.
func (a *audit) checkNetworks(ctx context.Context, st store.Store) error {
	for _, result := range a.placements[a.count(a.Rate):] {
		if !result.found {
			continue
		}
		known, err := fill.HasNetwork(ctx, st, result.newcomer)
		if err != nil {
			return err
		}
		if !known {
			a.withoutNetwork.add("such as %s", result.newcomer)
		}
	}
	return nil
}
