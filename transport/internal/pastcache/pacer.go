package pastcache

import (
	"runtime"
	"time"
)

// stretchMax is how long drawing may go on without a rest. A placement that needs the same processor waits no longer.
// Encoding a PNG or a scaled-down board cannot be interrupted, so Go's scheduler divides that into slices of 10 ms.
const stretchMax = 4 * time.Millisecond

// workPerRest is how many times longer the work is than the rest after it.
const workPerRest = 4

// oversleptMax bounds the credit for a late timer. A longer delay means that the node is busy, and earns no credit.
const oversleptMax = 2 * time.Millisecond

// pacer keeps drawing to four fifths of a processor, by resting. Waiting for a processor counts as work,
// so drawing takes less on a node that is short of time.
type pacer struct {
	workingSince time.Time
	restUntil    time.Time // the end of the rest after the previous board
	// overslept is how much longer the rests were than planned. A timer may fire a millisecond late, which is as long
	// as a whole rest, so the next rests are shorter by this much.
	overslept time.Duration
}

// begin waits until the next board may be drawn.
func (p *pacer) begin() {
	time.Sleep(time.Until(p.restUntil))
	p.workingSince = time.Now()
}

// rest pauses if the work has gone on for stretchMax.
func (p *pacer) rest() {
	stopped := time.Now()
	worked := stopped.Sub(p.workingSince)
	if worked < stretchMax {
		return
	}
	due := worked/workPerRest - p.overslept
	if due > 0 {
		time.Sleep(due)
	} else {
		runtime.Gosched()
	}
	p.workingSince = time.Now()
	p.overslept = min(p.workingSince.Sub(stopped)-due, oversleptMax)
}

// limitRest shortens the rest for the work so far to limit, if it would be longer.
func (p *pacer) limitRest(limit time.Duration) {
	if earliest := time.Now().Add(-limit * workPerRest); p.workingSince.Before(earliest) {
		p.workingSince = earliest
	}
}

// end leaves the last rest to the next board, so that this one's visitor does not wait for it.
func (p *pacer) end() {
	p.restUntil = time.Now().Add(time.Since(p.workingSince) / workPerRest)
}
