package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/placed-board/placed/internal/measure"
)

// TestCrowd runs every step with real processes, and with enough sessions that both edges pace their frames. It checks only that nothing is
// lost: the figures mean nothing on a busy machine.
func TestCrowd(t *testing.T) {
	results := filepath.Join(t.TempDir(), "results.json")
	_, stdout, stderr := bench(t, "crowd", "--sessions", "2100", "--edges", "2", "--rate", "50", "--users", "50", "--listeners", "8",
		"--visitors", "20", "--window", "1s", "--duration", "1s", "--results", results)
	t.Log(stdout, stderr)
	body, err := os.ReadFile(results)
	if err != nil {
		t.Fatal(err)
	}
	var report measure.Report
	if err := json.Unmarshal(body, &report); err != nil {
		t.Fatal(err)
	}
	for _, check := range report.Checks {
		if check.Invariant && check.Outcome != measure.Pass {
			t.Errorf("%s: %s %s", check.Name, check.Value, check.Detail)
		}
	}
	for _, name := range []string{
		"lost acknowledgements", "divergent boards", "sessions that did not come back", "sessions lost when the owner restarts", "visitors who got no board",
	} {
		if !slices.ContainsFunc(report.Checks, func(c measure.Check) bool { return c.Name == name }) {
			t.Errorf("no verdict on %q", name)
		}
	}
}
