package demo

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// founderTiles is how many tiles a player must have placed to found a group.
	founderTiles = 5
	// templateID is the ID of each group's only template.
	templateID = "picture"
)

// A player's name is an adjective and an animal. The two lengths have no common divisor, so the first 72 names differ.
var (
	adjectives = []string{"Brave", "Calm", "Eager", "Jolly", "Lucky", "Nimble", "Sleepy", "Witty"}
	animals    = []string{"Otter", "Heron", "Badger", "Gecko", "Moose", "Panda", "Finch", "Walrus", "Lynx"}
)

func playerName(n int) string { return adjectives[n%len(adjectives)] + " " + animals[n%len(animals)] }

// group is some players who paint one design.
type group struct {
	design
	players []*player               // the founder first
	drawing atomic.Pointer[drawing] // the version that they paint now
	edits   int                     // how often the founder has published the template
	version uint64                  // of the template on the node
}

// newGroup returns a group with room for its players.
func newGroup(d design) *group {
	g, first := &group{design: d}, d.draw(0)
	g.drawing.Store(first)
	g.players = make([]*player, (len(first.tiles)+tilesPerPlayer-1)/tilesPerPlayer)
	return g
}

// found signs the players in, founds and lists the group on the node, and lets them follow it. Their numbers begin at first.
func (g *group) found(ctx context.Context, s *Simulation, first int) error {
	var joining errgroup.Group
	for i := range g.players {
		n := first + i
		address := fmt.Sprintf("2001:db8:%x::1", n) // a network for each player, from the range for documentation
		joining.Go(func() (err error) {
			g.players[i], err = s.join(ctx, playerName(n), address)
			return err
		})
	}
	if err := joining.Wait(); err != nil {
		return err
	}
	founder := g.players[0]
	for range founderTiles {
		founder.takeTurn(ctx, g.drawing.Load())
	}
	founded, err := founder.HTTP().FoundGroup(ctx, g.group)
	if err == nil {
		_, err = founder.HTTP().SetGroupListed(ctx, founded.ID, true)
	}
	if err != nil {
		return fmt.Errorf("found %s: %w", g.group, err)
	}
	for _, p := range g.players {
		p.group = founded.ID
		joining.Go(func() error { return p.HTTP().Follow(ctx, founded.ID) })
	}
	if err := joining.Wait(); err != nil {
		return err
	}
	return g.publish(ctx)
}

// publish makes the next version of the design the group's template.
func (g *group) publish(ctx context.Context) error {
	founder, next := g.players[0], g.draw(g.edits)
	edit := board.TemplateEdit{Version: g.version, Title: g.title, X: g.x, Y: g.y, Picture: &next.picture}
	changed, err := founder.HTTP().PutTemplate(ctx, founder.group, templateID, edit)
	if err != nil {
		return fmt.Errorf("publish the template of %s: %w", g.group, err)
	}
	g.edits, g.version = g.edits+1, changed.Version
	g.drawing.Store(next)
	return nil
}

// rush places a player's tiles of the opening rush.
func (g *group) rush(ctx context.Context, p *player) {
	worker.Sleep(ctx, rand.N(rushPace)) // so that the players do not place in step
	for range rushTurns {
		next := time.Now().Add(rushPace)
		p.takeTurn(ctx, g.drawing.Load())
		worker.Sleep(ctx, time.Until(next))
	}
}

// paint lets a player paint at leisure until ctx ends. A refused player keeps trying, because a pause or a ban may end.
func (g *group) paint(ctx context.Context, p *player) {
	for worker.Sleep(ctx, rand.N(restMax)) {
		p.takeTurn(ctx, g.drawing.Load())
	}
}

// recolour changes the picture's colour whenever it is finished, so there is always something left to paint.
func (g *group) recolour(ctx context.Context) {
	for g.colours != "" && worker.Sleep(ctx, lookEvery) {
		if len(g.players[0].wrongTiles(g.drawing.Load())) == 0 {
			_ = g.publish(ctx) // if the host has removed the group or banned its founder, the picture stays as it is
		}
	}
}
