package domain

import "time"

// orderWaits are the waits after the first, second and later failed orders in a row. The last one repeats.
// Let's Encrypt allows five failed validations an hour for a name.
var orderWaits = []time.Duration{
	2 * time.Minute, orderWaitAfterFix, 30 * time.Minute, time.Hour, 2 * time.Hour, 4 * time.Hour, 8 * time.Hour,
}

// orderWaitAfterFix replaces a longer wait when the operator may have removed the cause.
// Orders at this interval never exceed the quota.
const orderWaitAfterFix = 15 * time.Minute

// failedOrders describes the orders that have failed since the last certificate.
// It is stored, so that it outlasts a restart.
type failedOrders struct {
	Count      int       `json:"count"`
	Last       time.Time `json:"last,omitzero"`        // when the last one began
	Reason     string    `json:"reason,omitzero"`      // why it failed, and what to do
	RetryAfter time.Time `json:"retry_after,omitzero"` // as the authority has demanded
}

// next returns the earliest time for another order.
func (f failedOrders) next(mayBeFixed bool) time.Time {
	if f.Count <= 0 {
		return time.Time{}
	}
	wait := orderWaits[min(f.Count, len(orderWaits))-1]
	if mayBeFixed {
		wait = min(wait, orderWaitAfterFix)
	}
	return later(f.Last.Add(wait), f.RetryAfter)
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}
