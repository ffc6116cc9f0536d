package node

import (
	"strings"
	"testing"
	"time"
)

// After a long stop, a longer interval would only make the backup worse.
func TestLateBackupBlamesTheIntervalOnlyAfterOneHasPassed(t *testing.T) {
	for uptime, want := range map[time.Duration]string{time.Second: "wait for", 2 * time.Hour: "raise"} {
		n := &Node{config: Config{Store: storeCassandra}, startedAt: time.Now().Add(-uptime)}
		n.config.Continuous.Every = time.Hour
		if got := n.lateBackupWarning(); !strings.Contains(got, want) {
			t.Errorf("after %v: got %q, want %q", uptime, got, want)
		}
	}
}
