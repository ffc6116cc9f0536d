package main

import (
	"net/http"
	"strings"
	"testing"
)

// TestLimitsAreSettings hits a rate limit, then raises it as the log advises, without a restart.
func TestLimitsAreSettings(t *testing.T) {
	s := startServe(t, "--store", "mem", "--unlimited", "192.0.2.0/24")
	r := s.settings("set", "--requests-per-second", "1", "--connections-per-address", "300", "--sign-ins-per-hour", "7")
	if r.RequestsPerSecond != 1 || r.ConnectionsPerAddress != 300 || r.SignInsPerHour != 7 {
		t.Errorf("got %+v, want the limits 1, 300 and 7", r.Settings)
	}
	eventually(t, "a request to be rate-limited", func() bool { return getStatus(s.board+"/") == http.StatusTooManyRequests })
	const advice = "placed ctl settings set --requests-per-second"
	if log := s.stderr.String(); strings.Count(log, advice) != 1 {
		t.Errorf("the log does not say once how to raise the limit:\n%s", log)
	}
	s.settings("set", "--requests-per-second", "5000")
	for range 100 {
		if got := getStatus(s.board + "/"); got != http.StatusOK {
			t.Fatalf("after the limit was raised: got status %d, want 200", got)
		}
	}
	s.settings("set", "--sign-ins-per-hour", "0")
	for command, words := range map[string][]string{
		"get":     {"connections per address", "300", "5000", "set by each node's flag"},
		"history": {"requests per second 5000", "sign-ins per hour set by each node's flag"},
	} {
		r := s.ctl("settings", command)
		wantContains(t, r.stdout, words...)
	}
	wantExit(t, s.ctl("settings", "set", "--requests-per-second=-1"), 2, "requests per second")
}
