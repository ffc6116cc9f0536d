package people

import (
	"context"

	"github.com/placed-board/placed/people/internal/event"
)

// Room keeps the room code, which is a shared password for new players. Nodes derive the code from a random seed.
type Room struct {
	journal *event.Journal
	state   *roomState // guarded by the journal's lock
}

type roomState struct {
	seed string
}

func (st *roomState) apply(e *event.Event) {
	if set, ok := e.Body.(event.RoomSet); ok {
		st.seed = set.Seed
	}
}

// Seed returns the seed of the code, or "" if the room needs no code.
func (r *Room) Seed() string {
	r.journal.RLock()
	defer r.journal.RUnlock()
	return r.state.seed
}

// Set makes a new room code if on is true, and otherwise turns the code off.
func (r *Room) Set(ctx context.Context, on bool, by, why string) error {
	set := event.RoomSet{By: by, Why: why}
	if on {
		set.Seed = event.NewID() // a counter would bring old codes back after a restore
	}
	return r.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		return event.New(nowMs, set), nil
	})
}
