package actors

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/store/mem"
)

// An idle node should cost almost nothing, but the timeouts of the next placement must be checked as often as ever.
func TestIdleActorsGetFewTicks(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		active, ticks := make(activity, 1), make(chan struct{}, 1000)
		n.tickWhileActive(active, always(100), func(int64) { ticks <- struct{}{} })
		count := func(d time.Duration) (count int) {
			<-time.After(d)
			synctest.Wait()
			for ; len(ticks) > 0; count++ {
				<-ticks
			}
			return count
		}
		for range 2 {
			if got := count(idleAfterMs * time.Millisecond); got != idleAfterMs/100 {
				t.Errorf("active actors got %d ticks, want %d", got, idleAfterMs/100)
			}
			if got := count(10 * time.Second); got != 10 {
				t.Errorf("idle actors got %d ticks in 10 s, want 10", got)
			}
			active.record()
		}
	})
}
