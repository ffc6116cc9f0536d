//go:build integration && unix

package system

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/crashpoint"
	"github.com/placed-board/placed/client"
)

// TestPlannedChangeIsAppliedOnce crashes the node just before and just after the commit that applies a planned change. After the restart,
// the change must be applied exactly once. First it checks that a connected session receives a planned change.
func TestPlannedChangeIsAppliedOnce(t *testing.T) {
	t.Parallel()
	n := newCrashingNode(t, "--width", "100", "--height", "100", "--cooldown", "0s")
	n.start()
	session := n.connect(client.Options{Mirror: true, Whole: true})
	n.planSoon("--frozen", "--why", "live")
	eventually(t, settingsTimeout, "the session to receive a planned change", func() bool { return session.Settings().Frozen })
	if hello := session.Hello(); hello.Settings.Frozen {
		t.Error("the session got the change only by reconnecting")
	}
	n.stop()

	cooldowns := map[string]string{crashpoint.BeforeSettingsCommit: "1s", crashpoint.AfterSettingsCommit: "2s"}
	for point, cooldown := range cooldowns {
		n.crashAt(point + ":2") // the first is the plan itself
		n.start()
		n.planSoon("--cooldown", cooldown, "--why", point)
		n.awaitCrash(point)
		n.noCrash()
		n.start()
		eventually(t, settingsTimeout, "the planned change to be applied", func() bool { return len(n.settings().Plan) == 0 })
		n.stop()
	}
	n.start()
	for point := range cooldowns {
		times := 0
		for _, r := range n.settingsHistory() {
			if strings.HasPrefix(r.Why, "planned as ") && strings.HasSuffix(r.Why, point) {
				times++
			}
		}
		if times != 1 {
			t.Errorf("%s: applied %d times, want once", point, times)
		}
	}
	n.verify()
	n.stop()
}

// planSoon plans a change for two seconds from now, and tries again if that time passes before the request arrives.
// Any other failure ends the test, unless the node has a crash point: it may reach that before it answers.
func (n *node) planSoon(flags ...string) {
	n.t.Helper()
	eventually(n.t, settingsTimeout, "a planned time to be accepted", func() bool {
		_, stderr, code := n.tryCtl(append([]string{"settings", "plan", "add", "--at", "+2s"}, flags...)...)
		if strings.Contains(stderr, "in the past") {
			return false
		}
		if code != 0 && n.env == nil {
			n.t.Fatalf("planning %v: code %d, %s", flags, code, stderr)
		}
		return true
	})
}
