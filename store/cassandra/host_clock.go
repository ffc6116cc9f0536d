package cassandra

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// hostClockErrorMax is how far a host's clock may be from this machine's.
const hostClockErrorMax = 5 * time.Second

// errWrongClock fails the probe of a host whose clock is wrong. A host gives its time to the writes that it
// coordinates. With a fast clock, they would hide later writes. With a slow one, they would be ignored.
var errWrongClock = errors.New("the host's clock is wrong")

// hostClocks compares the hosts' clocks with this machine's. It is safe for concurrent use.
type hostClocks struct {
	mu       sync.Mutex           // guards agreedAt
	agreedAt map[string]time.Time // when each host last had this machine's time, by the host's ID
}

// check judges the time that a host has read between sent and answered.
// This machine's clock may be the wrong one. So check blames the host only if another host has lately had that time.
func (c *hostClocks) check(hostID string, sent, hostTime, answered time.Time) error {
	off := max(sent.Sub(hostTime), hostTime.Sub(answered))
	c.mu.Lock()
	defer c.mu.Unlock()
	if off <= hostClockErrorMax {
		if c.agreedAt == nil {
			c.agreedAt = map[string]time.Time{}
		}
		c.agreedAt[hostID] = answered
		return nil
	}
	for otherID, agreedAt := range c.agreedAt {
		if otherID != hostID && answered.Sub(agreedAt) <= probeTimeout {
			return fmt.Errorf("%w by %v", errWrongClock, off.Round(time.Second))
		}
	}
	return nil
}
