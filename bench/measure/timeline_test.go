package measure

import (
	"testing"
	"time"
)

func TestPercentileFromLeavesOutEarlierSeconds(t *testing.T) {
	var l Timeline
	for i := range time.Duration(100) {
		l.Add(0, time.Minute)
		l.Add(2*time.Second+i*50*time.Millisecond, (i+1)*time.Millisecond)
	}
	if got := l.PercentileFrom(time.Second, 50); got < 46*time.Millisecond || got > 55*time.Millisecond {
		t.Errorf("the median is %v, want about 50 ms", got)
	}
	if got := l.PercentileFrom(time.Hour, 99); got != 0 {
		t.Errorf("got %v without events, want 0", got)
	}
}
