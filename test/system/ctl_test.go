//go:build integration && unix

package system

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testlog"
)

// token returns the operators' token.
func (n *node) token() string {
	n.t.Helper()
	return strings.TrimSpace(readFile(n.t, filepath.Join(n.dir, "admin-token")))
}

// tryCtl runs placed ctl and returns what it prints, and its exit code.
func (n *node) tryCtl(args ...string) (stdout, stderr string, code int) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), ctlTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, n.binary, append([]string{"ctl", "--admin", n.adminURL, "--data-dir", n.dir}, args...)...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); cmd.ProcessState == nil {
		n.t.Fatalf("placed ctl %s: %v", strings.Join(args, " "), err)
	}
	return out.String(), errs.String(), cmd.ProcessState.ExitCode()
}

// ctl runs placed ctl -o json, which has to succeed, and decodes its output into result unless that is nil.
func (n *node) ctl(result any, args ...string) {
	n.t.Helper()
	stdout, stderr, code := n.tryCtl(append([]string{"-o", "json"}, args...)...)
	if code != 0 {
		n.t.Fatalf("placed ctl %s: code %d\n%s%s", strings.Join(args, " "), code, stderr, stdout)
	}
	if result == nil {
		result = new(any)
	}
	if err := json.Unmarshal([]byte(stdout), result); err != nil {
		n.t.Fatalf("placed ctl %s: %v in %q", strings.Join(args, " "), err, stdout)
	}
}

// set changes settings by ctl and returns the new version.
func (n *node) set(args ...string) board.SettingsRecord {
	n.t.Helper()
	var record board.SettingsRecord
	n.ctl(&record, append([]string{"settings", "set", "--why", "system test"}, args...)...)
	return record
}

func (n *node) settings() board.SettingsRecord {
	n.t.Helper()
	var record board.SettingsRecord
	n.ctl(&record, "settings", "get")
	return record
}

func (n *node) status() board.Status {
	n.t.Helper()
	status, err := n.admin().Status(n.t.Context())
	if err != nil {
		n.t.Fatalf("status: %v", err)
	}
	return status
}

func (n *node) admin() *client.Admin {
	return &client.Admin{URL: n.adminURL, Token: n.token(), By: "system-test"}
}

// verify runs placed ctl verify and expects no violations.
func (n *node) verify() board.VerifyReport {
	n.t.Helper()
	stdout, stderr, code := n.tryCtl("-o", "json", "verify")
	var report board.VerifyReport
	if err := json.Unmarshal([]byte(stdout), &report); err != nil {
		n.t.Fatalf("ctl verify: %v, code %d\n%s%s", err, code, stderr, stdout)
	}
	if code != 0 || report.Count != 0 {
		n.t.Errorf("ctl verify: code %d, %d violations: %v", code, report.Count, report.Violations)
	}
	return report
}

// metrics returns every series of /metrics on the operators' listener, by name with labels.
func (n *node) metrics() map[string]float64 {
	n.t.Helper()
	a := mustRequest(n.t, http.DefaultClient, http.MethodGet, n.adminURL+"/metrics", "", "Authorization: Bearer "+n.token())
	if a.status != http.StatusOK {
		n.t.Fatalf("GET /metrics: %d %s", a.status, a.body)
	}
	return n.parseMetrics(a.body)
}

func (n *node) parseMetrics(body []byte) map[string]float64 {
	n.t.Helper()
	series := map[string]float64{}
	for line := range strings.Lines(string(body)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		space := strings.LastIndexByte(line, ' ') // labels may have spaces
		v, err := strconv.ParseFloat(line[space+1:], 64)
		if err != nil {
			n.t.Fatalf("metrics: %q: %v", line, err)
		}
		series[line[:space]] = v
	}
	return series
}

func (n *node) settingsHistory() []board.SettingsRecord {
	n.t.Helper()
	var records []board.SettingsRecord
	n.ctl(&records, "settings", "history")
	return records
}

// run runs a command of the program that must succeed, and returns what it prints.
func (n *node) run(args ...string) string {
	n.t.Helper()
	var out, errs bytes.Buffer
	cmd := exec.CommandContext(n.t.Context(), n.binary, args...)
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		n.t.Fatalf("placed %s: %v: %s", strings.Join(args, " "), err, testlog.Tail(errs.String(), 1000))
	}
	return out.String()
}
