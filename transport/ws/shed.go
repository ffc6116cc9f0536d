package ws

import (
	"slices"
	"time"

	"github.com/placed-board/placed/wire"
)

// A node sheds sessions in steps, and counts its sessions again before each step. So it also reaches its target behind
// a load balancer that sends some of the clients straight back.
const (
	// shedStepEvery is the time between two steps.
	shedStepEvery = 2 * time.Second
	// shedMoveWithin is the time that a client gets to leave. It ends before the next step counts the sessions.
	shedMoveWithin = 1500 * time.Millisecond
	// shedSteps is how many steps it takes if no client comes back.
	shedSteps = 10
	// shedStepsMax is the number of steps after which the node keeps the sessions that it still has.
	shedStepsMax = 30
)

// shedding is the progress of one call of ShedSessions. Only its steps use it, one after the other.
type shedding struct {
	target    int        // how many sessions the node is to keep
	perStep   int        // the most sessions that one step asks
	stepsLeft int        // of shedStepsMax
	unasked   []*session // those that were open at the call, so no client is asked twice
}

// ShedSessions asks clients to reconnect, until the node has count sessions fewer than now or a minute has passed.
// It returns at once, and replaces what is left of an earlier call.
//
// It closes no session: if a client stays, the node asks another one. It spares the sessions of the 2017 API, which
// cannot resume and would miss placements.
func (s *Server) ShedSessions(count int) {
	sessions := s.sessionList()
	progress := &shedding{
		target:    len(sessions) - count,
		perStep:   (count + shedSteps - 1) / shedSteps,
		stepsLeft: shedStepsMax,
	}
	progress.unasked = slices.DeleteFunc(sessions, func(session *session) bool { return session.is2017 })
	s.shedding.Store(progress)
	time.AfterFunc(shedStepEvery, func() { s.shedStep(progress) })
}

// shedStep asks the next clients to reconnect, and schedules the next step.
func (s *Server) shedStep(progress *shedding) {
	if s.shedding.Load() != progress {
		return // a newer call has replaced this one
	}
	toAsk := min(s.Count()-progress.target, progress.perStep)
	if toAsk <= 0 || progress.stepsLeft == 0 || len(progress.unasked) == 0 {
		s.shedding.CompareAndSwap(progress, nil) // frees the sessions that close later
		return
	}
	move := wire.Prepare(&wire.Move{WithinMs: shedMoveWithin.Milliseconds()})
	for toAsk > 0 && len(progress.unasked) > 0 {
		status := progress.unasked[0].Send(move)
		progress.unasked = progress.unasked[1:]
		if status == wire.WriteDone || status == wire.WriteKept {
			toAsk--
		}
	}
	progress.stepsLeft--
	time.AfterFunc(shedStepEvery, func() { s.shedStep(progress) })
}
