package membership

const (
	// driftMs is how far a peer's clock may drift between two measurements, which are StatusEveryMs apart.
	driftMs = 1
	// oneWayFadeMs is how far the estimated offset of an older release may fall with each status.
	oneWayFadeMs = 25
)

// peerClock is what this node has measured of a peer's clock: an interval that contains the peer's offset. The offset
// is the peer's wall clock minus this node's monotonic clock, so it survives a jump of this node's wall clock.
//
// A delay only widens the interval of a measurement, so it cannot look like a wrong clock.
type peerClock struct {
	measured      bool
	lowMs, highMs int64
}

// addRoundTrip records that the peer's clock showed peerMs at some moment between two monotonic times. It narrows the
// interval to what all measurements allow. If they contradict each other, the peer's clock was set, and only the new
// measurement counts.
func (c *peerClock) addRoundTrip(sentMs, peerMs, receivedMs int64) {
	newest := peerClock{measured: true, lowMs: peerMs - receivedMs, highMs: peerMs - sentMs}
	c.lowMs = max(c.lowMs-driftMs, newest.lowMs)
	c.highMs = min(c.highMs+driftMs, newest.highMs)
	if !c.measured || c.lowMs > c.highMs {
		*c = newest
	}
}

// addOneWay records the time in a status of release 0.6.0 or older, which answers no probe. A delay makes the offset
// look too small, so the largest recent reading counts as exact. A lasting delay can therefore look like a wrong clock.
// Ignoring these peers would be worse: a wrong clock could end cooldowns early during an upgrade.
func (c *peerClock) addOneWay(peerMs, receivedMs int64) {
	offsetMs := peerMs - receivedMs
	wasSetBack := c.lowMs-offsetMs > peerStaleMs
	if c.measured && !wasSetBack {
		offsetMs = max(offsetMs, c.lowMs-oneWayFadeMs)
	}
	*c = peerClock{measured: true, lowMs: offsetMs, highMs: offsetMs}
}

// skewMs returns how far the peer's clock is certainly ahead of this node's clock; negative if it is certainly behind.
// It returns 0 if the two clocks may agree. The arguments are this node's current time.
func (c *peerClock) skewMs(wallMs, monoMs int64) int64 {
	ownOffsetMs := wallMs - monoMs
	switch {
	case c.measured && ownOffsetMs < c.lowMs:
		return c.lowMs - ownOffsetMs
	case c.measured && ownOffsetMs > c.highMs:
		return c.highMs - ownOffsetMs
	}
	return 0
}
