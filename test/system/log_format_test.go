//go:build integration && unix

package system

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// TestJSONLog checks that a log collector can parse every line of a node: from the start, the libraries, and the final error.
func TestJSONLog(t *testing.T) {
	t.Parallel()
	o := newOwner(t, "--log-format", "json", "--log-level", "debug")
	// Unless placed replaces its logger, gRPC writes plain lines with this variable.
	o.env = append(o.env, "PLACED_COOLDONW=1s", "GRPC_GO_LOG_SEVERITY_LEVEL=info")
	o.start()
	edge := o.startEdge("--log-format", "json")
	_, secret, _ := strings.Cut(strings.TrimSpace(readFile(t, filepath.Join(o.dir, "host-link"))), "=")
	edge.stop()
	o.stop()
	checkJSONLog(t, edge, "INFO board http://")
	checkJSONLog(t, o.node, "INFO board http://", "WARN the environment variable PLACED_COOLDONW", "DEBUG store engine", "DEBUG gossip", "INFO stopping")
	if o.logged(secret) || o.logged(o.token()) {
		t.Error("the log has the host's link or the admin token")
	}

	failing := newNode(t, "--width", "0")
	failing.env = []string{"PLACED_LOG_FORMAT=json"}
	failing.launch()
	if code := failing.awaitExit(stopTimeout); code != 2 {
		t.Errorf("a board without width: exit code %d, want 2", code)
	}
	checkJSONLog(t, failing, "ERROR ")
}

// checkJSONLog checks that a node wrote only JSON records. Each of wanted is a record's level and the beginning of its message.
func checkJSONLog(t *testing.T, n *node, wanted ...string) {
	t.Helper()
	if out := n.process.Stdout.String(); out != "" {
		t.Errorf("standard output has %q", out)
	}
	var messages strings.Builder
	for line := range strings.Lines(n.log()) {
		var record struct {
			Time       time.Time
			Level, Msg string
		}
		if err := json.Unmarshal([]byte(line), &record); err != nil || record.Time.IsZero() || record.Msg == "" {
			t.Errorf("not a record (%v): %s", err, line)
		}
		messages.WriteString("\n" + record.Level + " " + record.Msg)
	}
	for _, want := range wanted {
		if !strings.Contains(messages.String(), "\n"+want) {
			t.Errorf("no record begins with %q:%s", want, &messages)
		}
	}
}
