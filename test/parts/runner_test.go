//go:build integration && unix

package main

import (
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// TestRunnerReportsEveryPart: if .ci/run-parts lost a failure, a broken change would pass.
func TestRunnerReportsEveryPart(t *testing.T) {
	runner, err := filepath.Abs(repository + "/.ci/run-parts")
	if err != nil {
		t.Fatal(err)
	}
	makefile := testfile.Temp(t, "Makefile", "good other:\n\t@true\nbad:\n\t@echo the cause; false\n")
	summary := regexp.MustCompile(`(?m)^=== (\w+: \w+) in \d+ s`)
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"good", "other"}, "good: passed, other: passed, all: passed"},
		{[]string{"bad", "good"}, "bad: FAILED, good: passed, all: FAILED"},
		{[]string{"--background", "other", "good"}, "good: passed, other: passed, all: passed"},
		{[]string{"--background", "bad other", "good"}, "good: passed, bad: FAILED, other: passed, all: FAILED"},
	} {
		run := exec.CommandContext(t.Context(), runner, c.args...)
		run.Dir = filepath.Dir(makefile)
		out, err := run.CombinedOutput()
		var results []string
		for _, match := range summary.FindAllStringSubmatch(string(out), -1) {
			results = append(results, match[1])
		}
		if got := strings.Join(results, ", "); got != c.want {
			t.Errorf("%q: got %q, want %q", c.args, got, c.want)
		}
		wantFailure := strings.Contains(c.want, "FAILED")
		if (err != nil) != wantFailure || strings.Contains(string(out), "the cause") != wantFailure {
			t.Errorf("%q ended with %v:\n%s", c.args, err, out)
		}
	}
}
