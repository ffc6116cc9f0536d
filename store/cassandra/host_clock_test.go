package cassandra

import (
	"testing"
	"time"
)

func TestHostWithAWrongClock(t *testing.T) {
	var clocks hostClocks
	sent := time.Now()
	answered := sent.Add(6 * time.Second)
	if err := clocks.check("a", sent, sent.Add(time.Hour), answered); err != nil {
		t.Errorf("no host agrees with this machine, but one is blamed: %v", err)
	}
	if err := clocks.check("b", sent, sent, answered); err != nil {
		t.Errorf("a late answer counts as a wrong clock: %v", err)
	}
	for _, off := range []time.Duration{time.Hour, -time.Minute} {
		if err := clocks.check("a", sent, sent.Add(off), answered); causeOf(err) != causeClock {
			t.Errorf("a clock that is %v ahead: got %v", off, err)
		}
	}
}

// If this machine's clock jumps, the only host must not fail its probes for it.
func TestHostsOwnAgreementDoesNotBlameIt(t *testing.T) {
	var clocks hostClocks
	now := time.Now()
	for _, off := range []time.Duration{0, time.Hour} {
		if err := clocks.check("a", now, now.Add(off), now); err != nil {
			t.Errorf("a clock that is %v ahead: got %v", off, err)
		}
	}
}
