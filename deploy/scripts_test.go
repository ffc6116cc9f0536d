//go:build integration

package deploy

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/test/kit/testprocess"
)

// stubProgram is a script that records its arguments, reports that it is ready, and waits to be stopped. Its child must not
// hold the caller's pipes open.
const stubProgram = `#!/usr/bin/env bash
printf '%s\n' "$$" "$PLACED_SESSION_KEY" "$@" >>"$(basename "$0").calls"
[ -n "$ONCE" ] && exit
trap 'basename "$0" >>stopped; kill $!; exit 0' TERM
sleep 600 >/dev/null 2>&1 &
echo 'Cassandra answers'
echo '  cluster    gossip'
wait
`

// withStubs copies a script into a new folder, with stubs for the programs. It returns the folder.
func withStubs(t *testing.T, script string) string {
	dir := t.TempDir()
	for path, text := range map[string]string{
		script: readFile(t, "../"+script), ".ci/processes.sh": readFile(t, "../.ci/processes.sh"), "bin/placed": stubProgram, "bin/cassandra": stubProgram,
	} {
		path = filepath.Join(dir, path)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// TestClusterScript: make cluster runs the demo on its Cassandra. It stops the demo first, which then drops its keyspace.
func TestClusterScript(t *testing.T) {
	dir := withStubs(t, ".ci/cluster")
	cmd := exec.Command(filepath.Join(dir, ".ci/cluster"), "--nodes", "5")
	cmd.Env = append(os.Environ(), "CASSANDRA_PORT=1234")
	process := testprocess.Start(t, cmd, syscall.SIGTERM)
	if _, err := process.AwaitOutput(t.Context(), readyTimeout, "gossip"); err != nil {
		t.Fatal(err)
	}
	if err := process.Stop(readyTimeout); err != nil {
		t.Fatal(err)
	}
	const wantArgs = "\ndemo\n--cassandra-hosts\n127.0.0.1:1234\n--nodes\n5\n"
	if got := readFile(t, filepath.Join(dir, "placed.calls")); !strings.HasSuffix(got, wantArgs) {
		t.Errorf("placed got %q, want %q", got, wantArgs)
	}
	if got := readFile(t, filepath.Join(dir, "stopped")); got != "placed\ncassandra\n" {
		t.Errorf("the programs stopped in the order %q", got)
	}
}

// TestEdgesScriptRestartsNodes: the commands that make edges prints kill a node, and start it again as it was started.
func TestEdgesScriptRestartsNodes(t *testing.T) {
	dir := withStubs(t, ".ci/edges")
	cmd := exec.Command(filepath.Join(dir, ".ci/edges"), "--announce", "two words")
	cmd.Env = append(os.Environ(), "DIR=its data")
	process := testprocess.Start(t, cmd, syscall.SIGTERM)
	if _, err := process.AwaitOutput(t.Context(), readyTimeout, "Ctrl-C"); err != nil {
		t.Fatal(err)
	}
	printed := process.Stdout.String()
	kills := regexp.MustCompile(`(?m)^  kill:   kill -9 (\d+)$`).FindAllStringSubmatch(printed, -1)
	restarts := regexp.MustCompile(`(?m)^  again:  (.+)$`).FindAllStringSubmatch(printed, -1)
	if len(kills) != 3 || len(restarts) != 3 {
		t.Fatalf("the lines for three nodes are not in\n%s", printed)
	}
	calls := filepath.Join(dir, "placed.calls")
	before := readFile(t, calls)
	for i := range restarts {
		if !strings.Contains("\n"+before, "\n"+kills[i][1]+"\n") {
			t.Errorf("%s is not the PID of a node", kills[i][1])
		}
		command := exec.CommandContext(t.Context(), "bash", "-c", restarts[i][1])
		command.Dir, command.Env = dir, append(os.Environ(), "ONCE=1")
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", restarts[i][1], err, out)
		}
	}
	pidLine := regexp.MustCompile(`(?m)^\d+$`)
	first := pidLine.ReplaceAllString(before, "")
	if after := pidLine.ReplaceAllString(readFile(t, calls), ""); after != first+first || !strings.Contains(first, "\ntwo words\n") {
		t.Errorf("the restarts differ from the first starts:\n%s\nall starts:\n%s", first, after)
	}
}
