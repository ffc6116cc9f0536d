package people

import (
	"github.com/placed-board/placed/services/people/bans"
	"github.com/placed-board/placed/services/people/corrections"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/reports"
	"github.com/placed-board/placed/services/people/room"
)

// state is all that a node knows from the journal's events. Each part sees every event, and picks its own kinds.
type state struct {
	registry    *registry.Registry
	bans        *bans.State
	reports     *reports.State
	room        room.State
	corrections corrections.State
	actions     actionLog
}

func newState(cfg Config) *state {
	board := event.Board{Epoch: cfg.Epoch, CreatedMs: cfg.CreatedMs}
	st := &state{registry: registry.New(cfg.SignIn), bans: bans.NewState(board)}
	st.reports = reports.NewState(reports.StateConfig{
		Board:   board,
		Removed: st.bans.Removed,
		Erased:  st.registry.Names.IsErased,
	})
	return st
}

// apply applies the next event to all parts. The caller has the journal's lock.
func (st *state) apply(e *event.Event) registry.Effects {
	effects := st.registry.Apply(e)
	st.bans.Apply(e)
	st.reports.Apply(e)
	st.room.Apply(e)
	st.corrections.Apply(e)
	st.actions.apply(e, st.registry) // after the registry, because it looks up the event's entries there
	return effects
}
