package demo

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// TrollNames is how many names the troll uses.
	TrollNames = 16
	// trollRestMax bounds the random rest before each tile of one name.
	trollRestMax = time.Second
)

// trollAddresses are where the names come from: one network, in a range for documentation.
// One address would not do, because it counts as only ten players.
var trollAddresses = []string{"203.0.113.66", "203.0.113.67"}

// removalSteps says how a host removes the troll.
const removalSteps = "Desk > Reports > Check, then the scribble and \"Also ban\""

// reportedTile belongs to the scribble and to no design. So no honest player paints it, and the report names the troll.
var reportedTile = board.Point{X: 62, Y: 29}

// raid lets the troll scribble until all the names are banned or ctx ends. A player reports the scribble.
func (s *Simulation) raid(ctx context.Context, tell func(news string)) {
	ctx, cancel := context.WithCancel(ctx) // its end disconnects the troll
	defer cancel()
	var names []*player
	for i := range TrollNames {
		p, err := s.join(ctx, fmt.Sprintf("Not A Troll %d", i+1), trollAddresses[i%len(trollAddresses)])
		if err != nil {
			break // the host may have set a room code
		}
		names = append(names, p)
	}
	if len(names) == 0 {
		if ctx.Err() == nil {
			tell("A troll wanted to join, but could not sign in.")
		}
		return
	}
	drawing := scribble.draw(0)
	var scribbling, reporting sync.WaitGroup
	for _, p := range names {
		scribbling.Go(func() {
			for worker.Sleep(ctx, rand.N(trollRestMax)) {
				if p.takeTurn(ctx, drawing) == board.CodeBanned {
					return
				}
			}
		})
	}
	reporting.Go(func() {
		if report(ctx, s.groups[0].players[0], drawing) {
			tell(fmt.Sprintf("A troll with %d names is scribbling on the cat, and was reported.", len(names)))
			tell("  To remove the troll, open the host's link and choose " + removalSteps + ".")
		}
	})
	scribbling.Wait()
	banned := ctx.Err() == nil
	cancel()
	reporting.Wait()
	if banned {
		tell("All the troll's names are banned. The troll will not come back.")
	}
}

// report lets a player report the scribble once a third of it is on the board. It returns false if ctx ends first.
func report(ctx context.Context, reporter *player, d *drawing) bool {
	const text = "Somebody with many names is scribbling on our cat. Choose " + removalSteps
	for worker.Sleep(ctx, lookEvery) {
		missing := reporter.wrongTiles(d)
		unpainted := slices.ContainsFunc(missing, func(t tile) bool { return t.at == reportedTile })
		if unpainted || len(missing) > len(d.tiles)*2/3 {
			continue
		}
		if reporter.HTTP().Report(ctx, reportedTile, "picture", text) == nil {
			return true
		}
	}
	return false
}
