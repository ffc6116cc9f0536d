package main

import (
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestLimitsAreSettings turns a visitor away, does what the log says, and lets the visitor in, all without a restart.
func TestLimitsAreSettings(t *testing.T) {
	s := serve(t, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--store", "mem", "--unlimited", "192.0.2.0/24")
	set := func(args ...string) board.SettingsRecord {
		t.Helper()
		var r board.SettingsRecord
		decode(t, s.ctl(append([]string{"-o", "json", "settings", "set"}, args...)...), &r)
		return r
	}
	if r := set("--requests-per-second", "1", "--connections-per-address", "300", "--sign-ins-per-hour", "7"); r.RequestsPerSecond != 1 || r.ConnectionsPerAddress != 300 || r.SignInsPerHour != 7 {
		t.Errorf("the settings are %+v", r.Settings)
	}
	await(t, "a visitor to be turned away", func() bool { return status(s.board+"/") == http.StatusTooManyRequests })
	const advice = "placed ctl settings set --requests-per-second"
	if log := s.stderr.String(); strings.Count(log, advice) != 1 {
		t.Errorf("the log does not say once how to raise the limit:\n%s", log)
	}
	set("--requests-per-second", "5000")
	for range 100 {
		if got := status(s.board + "/"); got != http.StatusOK {
			t.Fatalf("after the limit was raised: %d", got)
		}
	}
	set("--sign-ins-per-hour", "0")
	for command, words := range map[string][]string{
		"get":     {"connections per address", "300", "5000", "set by each node's flag"},
		"history": {"requests per second 5000", "sign-ins per hour set by each node's flag"},
	} {
		r := s.ctl("settings", command)
		for _, w := range words {
			if !strings.Contains(r.stdout, w) {
				t.Errorf("ctl settings %s does not say %q:\n%s", command, w, r.stdout)
			}
		}
	}
	if r := s.ctl("settings", "set", "--requests-per-second=-1"); r.code != 2 || !strings.Contains(r.stderr, "requests per second") {
		t.Errorf("a limit below 0: %+v", r)
	}
}
