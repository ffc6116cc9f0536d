package cassandra

import (
	"testing"
	"time"
)

func TestHostWithAWrongClock(t *testing.T) {
	var clocks hostClocks
	sent := time.Now()
	answered := sent.Add(6 * time.Second)
	if err := clocks.check(sent, sent.Add(time.Hour), answered); err != nil {
		t.Errorf("no host agrees with this machine, but one is blamed: %v", err)
	}
	if err := clocks.check(sent, sent, answered); err != nil {
		t.Errorf("a late answer counts as a wrong clock: %v", err)
	}
	for _, off := range []time.Duration{time.Hour, -time.Minute} {
		if err := clocks.check(sent, sent.Add(off), answered); causeOf(err) != causeClock {
			t.Errorf("a clock that is %v ahead: got %v", off, err)
		}
	}
}
