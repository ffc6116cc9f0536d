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

	"github.com/placed-board/placed/internal/testkit/testprocess"
)

// stubProgram is a script that records its arguments, reports that it is ready, and waits to be stopped. Its child must not
// hold the caller's pipes open.
const stubProgram = `#!/usr/bin/env bash
printf '%s\n' "$$" "$PLACED_SESSION_KEY" "$@" >>"$(basename "$0").calls"
echo 'Cassandra answers'
echo '  cluster    gossip'
[ -n "$ONCE" ] && exit
trap 'kill $!; exit 0' TERM
sleep 600 >/dev/null 2>&1 &
wait
`

// TestClusterScriptRestartsNodes runs the scripts of make cluster and make edges with stubs for the programs. The commands that they
// print must kill a node, and start it again as it was started.
func TestClusterScriptRestartsNodes(t *testing.T) {
	for _, script := range []string{".ci/cluster", ".ci/edges"} {
		t.Run(filepath.Base(script), func(t *testing.T) { testClusterScript(t, script) })
	}
}

func testClusterScript(t *testing.T, script string) {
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
	cmd := exec.Command(filepath.Join(dir, script), "--announce", "two words")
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
