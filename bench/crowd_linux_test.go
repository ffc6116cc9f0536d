//go:build integration

package main

import "testing"

// TestCrowd runs every step with real processes, and with enough sessions that both edges pace their frames. It checks only that nothing is
// lost: the figures mean nothing on a busy machine.
func TestCrowd(t *testing.T) {
	report, _, _ := benchReport(t, "crowd", "--sessions", "2100", "--edges", "2", "--rate", "50", "--users", "50", "--listeners", "8",
		"--visitors", "20", "--window", "1s", "--duration", "1s")
	wantChecks(t, report, "lost acknowledgements", "divergent boards", "sessions that did not come back",
		"sessions lost when the owner restarts", "visitors who got no board")
	for _, key := range []string{"ackP50Ratio", "ackP99Ratio"} {
		if _, ok := report.Figures[key]; !ok {
			t.Errorf("the report lacks the figure %s", key)
		}
	}
}
