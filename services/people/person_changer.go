package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
)

// personChanger takes the steps that a rename, a new link and an erasure have in common.
type personChanger struct {
	journal   *event.Journal
	directory *Directory
}

// personDecision is an event.Decision about one person.
type personDecision func(p registry.Person, change board.PersonChange, nowMs int64) (*event.Event, error)

// submit reads the user's row, and appends the event that decide returns. Its result is that of SubmitOnce.
func (c *personChanger) submit(
	ctx context.Context, change board.PersonChange, decide personDecision,
) (*event.Event, error) {
	p, err := c.directory.loadPerson(ctx, change.User)
	if err != nil {
		return nil, err
	}
	queue := event.StaffQueue
	if event.RequestOf(change).IsFrom(change.User) {
		queue = event.PublicQueue
	}
	return c.journal.SubmitOnce(ctx, queue, func(nowMs int64) (*event.Event, error) {
		return decide(p, change, nowMs)
	})
}
