package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/people/internal/event"
	"github.com/placed-board/placed/people/internal/registry"
	"github.com/placed-board/placed/people/level"
)

// personChanger takes the steps that a rename, a new link and an erasure have in common.
type personChanger struct {
	journal   *event.Journal
	directory *Directory
	level     *level.Service
}

// personDecision is an event.Decision about one person.
type personDecision func(p registry.Person, change board.PersonChange, nowMs int64) (*event.Event, error)

// submit raises the board's level for a feature, reads the user's row, and appends the event that decide returns.
func (c *personChanger) submit(
	ctx context.Context, f feature.Feature, change board.PersonChange, decide personDecision,
) error {
	if err := c.level.UseFeature(ctx, f); err != nil {
		return err
	}
	p, err := c.directory.loadPerson(ctx, change.User)
	if err != nil {
		return err
	}
	queue := event.StaffQueue
	if event.RequestOf(change).IsFrom(change.User) {
		queue = event.PublicQueue
	}
	return c.journal.SubmitCaughtUp(ctx, queue, func(nowMs int64) (*event.Event, error) {
		return decide(p, change, nowMs)
	})
}
