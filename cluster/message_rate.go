package cluster

import (
	"math"
	"sync"
	"time"
)

// rateWindow is the time after which a message counts only about a third in a messageRate.
const rateWindow = 250 * time.Millisecond

// messageRate is a moving average of the messages that a node sends. It is safe for concurrent use.
type messageRate struct {
	mu    sync.Mutex // guards the fields below
	count float64    // recent messages, weighted by their age
	at    time.Time  // when count was current
}

func (r *messageRate) add(now time.Time, messages int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.count, r.at = r.countAt(now)+float64(messages), now
}

func (r *messageRate) perSecond(now time.Time) float64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.countAt(now) / rateWindow.Seconds()
}

func (r *messageRate) countAt(now time.Time) float64 {
	return r.count * math.Exp(-now.Sub(r.at).Seconds()/rateWindow.Seconds())
}
