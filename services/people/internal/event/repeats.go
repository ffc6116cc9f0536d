package event

import (
	"context"

	"github.com/placed-board/placed/internal/idempotency"
)

// requestsMax is how many requests with an idempotency key the journal remembers.
// A repeat of an older one counts as a new request.
const requestsMax = 4096

// Earlier returns the event that the context's request has appended, or nil. It reads only memory.
// The caller must not change the event.
func (j *Journal) Earlier(ctx context.Context) *Event {
	e, _ := j.byRequest.Peek(idempotency.ID(ctx))
	return e
}

// SubmitOnce is like SubmitCaughtUp, but skips the decision if the context's request has appended an event before.
// It returns that event, or else the new one. The result is nil if the decision has changed nothing.
func (j *Journal) SubmitOnce(ctx context.Context, queue Queue, decide Decision) (*Event, error) {
	var result *Event
	err := j.SubmitCaughtUp(ctx, queue, func(nowMs int64) (_ *Event, err error) {
		result = j.Earlier(ctx)
		if result != nil {
			return nil, nil
		}
		result, err = decide(nowMs)
		if result != nil {
			result.RequestID = idempotency.ID(ctx)
		}
		return result, err
	})
	if err != nil {
		return nil, err // result must not be read, because the decision may still be running
	}
	return result, nil
}

// rememberRequest makes an applied event known to Earlier.
func (j *Journal) rememberRequest(e *Event) {
	if id, ok := idempotency.OfAttempt(e.Attempt); ok {
		j.byRequest.Add(id, e)
	}
}
