package node

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/store/backup/replica"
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

// A ban that waits for its copy is normal. Only an overdue copy may wake an operator.
func TestUncopiedProtectionWarnsOnlyWhenLate(t *testing.T) {
	for _, isLate := range []bool{false, true} {
		n := &Node{config: Config{Store: storeCassandra}}
		n.backup.status = func() replica.Status {
			return replica.Status{Newest: time.Now(), Lacks: replica.Lacks{Protections: true}, UrgentLate: isLate}
		}
		status, warnings := n.ownBackupStatus(), n.backupWarnings()
		warns := slices.Contains(warnings, urgentLateWarning)
		if !status.LacksDecisions || status.Failing != isLate || warns != isLate {
			t.Errorf("late: %t; got %+v and the warnings %q", isLate, status, warnings)
		}
	}
}
