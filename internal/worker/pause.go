package worker

import (
	"context"
	"sync"
	"time"
)

const (
	// busyFor is how long the board counts as busy after a change.
	busyFor = time.Second
	// pauseMin is the shortest pause. Shorter ones are added up, because timers are not precise enough for them.
	pauseMin = 5 * time.Millisecond
	// stepMax is the most time that one step counts for, so that a request that timed out causes no long pause.
	stepMax = time.Second
)

// Pause leaves half of the time to placements while people place. Call it after each step of a long task, with the
// time at which the step began. Hold no lock that a visitor may need. Pause returns the time at which the next step
// begins.
//
// Waiting for the store counts as work, so the store gets the same relief as the processor. All goroutines of a round
// share one half: eight of them together do as much as one.
//
// Pause does nothing outside the rounds of a worker with YieldsTo. So code that also serves requests may call it.
func Pause(ctx context.Context, stepBegan time.Time) time.Time {
	if p, ok := ctx.Value(pacerKey{}).(*pacer); ok {
		if pause := p.pauseAfter(time.Since(stepBegan)); pause >= pauseMin {
			Sleep(ctx, pause)
		}
	}
	return time.Now()
}

type pacerKey struct{}

// withPacer returns the context for one round of a worker.
func withPacer(ctx context.Context, w *Worker) context.Context {
	if w.YieldsTo == nil {
		return ctx
	}
	return context.WithValue(ctx, pacerKey{}, &pacer{frameNumber: w.YieldsTo, limit: w.YieldsFor})
}

// pacer computes the pauses of one round. It is safe for concurrent use.
type pacer struct {
	frameNumber func() uint64 // Worker.YieldsTo
	limit       time.Duration // Worker.YieldsFor

	mu          sync.Mutex // guards the fields below
	firstStepAt time.Time  // when the first step ended. A round may wait for hours before it has work
	frame       uint64     // the frame number at the last step
	frameSeenAt time.Time  // when that number was new; zero until it changes
	resumeAt    time.Time  // when all steps so far have had their pauses
}

// pauseAfter records a step that has just ended, and returns how long its goroutine must pause.
func (p *pacer) pauseAfter(worked time.Duration) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	now, frame := time.Now(), p.frameNumber()
	if p.firstStepAt.IsZero() {
		p.firstStepAt = now
	} else if frame != p.frame {
		p.frameSeenAt = now
	}
	p.frame = frame

	boardIsBusy := now.Sub(p.frameSeenAt) < busyFor
	mustFinish := p.limit > 0 && now.Sub(p.firstStepAt) > p.limit
	if !boardIsBusy || mustFinish {
		return 0
	}
	worked = min(worked, stepMax)
	// Each step books twice its duration, for the work and for an equal pause. Concurrent steps queue their bookings.
	if began := now.Add(-worked); p.resumeAt.Before(began) {
		p.resumeAt = began
	}
	p.resumeAt = p.resumeAt.Add(2 * worked)
	return p.resumeAt.Sub(now)
}
