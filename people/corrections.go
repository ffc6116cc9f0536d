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
	// StartMs is when the board was created, or when the event before this one ended. 0.4.0 does not store it.
	// By this time, a restore recognises the event in a backup from before its end.
	StartMs int64 `json:"start_ms,omitempty"`
	board.EventCorrection
}

// Correction is a stored change of a finished event.
type Correction struct {
	correction
	AtMs int64
	By   string
}

func (e *event) correction() Correction { return Correction{*e.Correction, e.AtMs, e.By} }

// CorrectEvent stores a correction of the event that a job has ended. The caller has used feature.EventCorrections.
// previousEndMs is 0 for the first event.
func (s *Service) CorrectEvent(
	ctx context.Context, previousEndMs int64, end board.Job, change board.EventCorrection, by, why string,
) error {
	return s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		startMs := cmp.Or(previousEndMs, reg.createdMs)
		c := &correction{EndJob: end.ID, Number: end.EndsEvent, StartMs: startMs, EventCorrection: change}
		return &event{Kind: kindEventCorrected, AtMs: nowMs, By: by, Why: why, Correction: c}, nil
	})
}

// Corrections returns all corrections, also of events that this board lacks. Callers must not change the list.
func (s *Service) Corrections() []Correction {
	return read(s, func(reg *Registry) []Correction { return reg.correctionLog })
}

// EventCorrection returns the sum of the corrections of the event that a job has ended.
func (s *Service) EventCorrection(endJob string) board.EventCorrection {
	return read(s, func(reg *Registry) board.EventCorrection { return reg.corrections[endJob] })
}

// applyCorrection applies an event of kindEventCorrected, and adds it to the moderators' log.
func (reg *Registry) applyCorrection(e *event) {
	c, old := e.Correction, reg.corrections[e.Correction.EndJob]
	reg.corrections[c.EndJob] = board.EventCorrection{Title: cmp.Or(c.Title, old.Title), Hidden: cmp.Or(c.Hidden, old.Hidden)}
	reg.correctionLog = append(reg.correctionLog, e.correction())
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
