package people

import (
	"cmp"
	"context"

	"github.com/placed-board/placed/board"
)

// correction is a host's change of a finished event. It names the event by the ID of the job that ended it.
// So it applies to a restored board that has this event, and to no event after a reset.
type correction struct {
	EndJob string `json:"end_job"`
	Number int    `json:"number"` // of the event, for the moderators' log
	board.EventCorrection
}

// CorrectEvent stores a correction of the event that a job has ended. The caller has used feature.EventCorrections.
func (s *Service) CorrectEvent(ctx context.Context, end board.Job, change board.EventCorrection, by, why string) error {
	return s.submit(ctx, func(_ *Registry, nowMs int64) (*event, error) {
		c := &correction{EndJob: end.ID, Number: end.EndsEvent, EventCorrection: change}
		return &event{Kind: kindEventCorrected, AtMs: nowMs, By: by, Why: why, Correction: c}, nil
	})
}

// EventCorrection returns the sum of the corrections of the event that a job has ended.
func (s *Service) EventCorrection(endJob string) board.EventCorrection {
	return read(s, func(reg *Registry) board.EventCorrection { return reg.corrections[endJob] })
}

// applyCorrection applies an event of kindEventCorrected, and adds it to the moderators' log.
func (reg *Registry) applyCorrection(e *event) {
	c, old := e.Correction, reg.corrections[e.Correction.EndJob]
	reg.corrections[c.EndJob] = board.EventCorrection{Title: cmp.Or(c.Title, old.Title), Hidden: cmp.Or(c.Hidden, old.Hidden)}
	record := func(kind board.ActionKind) {
		action := board.Action{Kind: kind, AtMs: e.AtMs, By: e.By, Why: e.Why, Count: c.Number}
		reg.actions = appendLatest(reg.actions, action, actionsMax)
	}
	if c.Title != nil {
		record(board.ActionRenameEvent)
	}
	switch {
	case c.Hidden == nil:
	case *c.Hidden:
		record(board.ActionHideEvent)
	default:
		record(board.ActionShowEvent)
	}
}
