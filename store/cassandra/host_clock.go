package cassandra

import (
	"errors"
	"fmt"
	"sync"
	"time"
)

// hostClockErrorMax is how far a host's clock may be from this machine's.
const hostClockErrorMax = 5 * time.Second

// errWrongClock fails the probe of a host whose clock is wrong. A host takes the timestamps of the writes that it
// coordinates from its clock. If the clock is ahead, those writes hide later writes. If it is behind, they are ignored.
var errWrongClock = errors.New("the host's clock is wrong")

// hostClocks compares the hosts' clocks with this machine's. It is safe for concurrent use.
type hostClocks struct {
	mu       sync.Mutex           // guards agreedAt
	agreedAt map[string]time.Time // by host ID: when the host's clock last agreed with this machine's
}

// check returns errWrongClock if a host's clock is wrong. hostTime is what that clock showed during a request.
// sent and answered are the start and the end of the request, by this machine's clock.
//
// This machine's clock may be the wrong one. So check blames the host only if the clock of another host has recently
// agreed with this machine's.
func (c *hostClocks) check(hostID string, sent, hostTime, answered time.Time) error {
	off := max(sent.Sub(hostTime), hostTime.Sub(answered)) // how far hostTime lies outside the request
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
		isRecent := answered.Sub(agreedAt) <= probeTimeout // one probe may take that long
		if otherID != hostID && isRecent {
			return fmt.Errorf("%w by %v", errWrongClock, off.Round(time.Second))
		}
	}
	return nil
}
