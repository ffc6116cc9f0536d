package deploy

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"
)

// standIn is a stub that records its arguments, reports that it is ready, and waits to be stopped. Its child must not
// hold the caller's pipes open.
const standIn = `#!/usr/bin/env bash
printf '%s\n' "$$" "$PLACED_SESSION_KEY" "$@" >>"$(basename "$0").calls"
echo 'Cassandra answers'
echo '  cluster    gossip'
[ -n "$ONCE" ] && exit
trap 'kill $!; exit 0' TERM
sleep 600 >/dev/null 2>&1 &
wait
`

// TestClusterScriptRestartsNodes runs the scripts of make cluster and make edges with stand-ins for the programs. The commands that they
// print must kill a node, and start it again as it was started.
func TestClusterScriptRestartsNodes(t *testing.T) {
	for _, script := range []string{".ci/cluster", ".ci/edges"} {
		t.Run(filepath.Base(script), func(t *testing.T) { testTrial(t, script) })
	}
}

func testTrial(t *testing.T, script string) {
	dir := t.TempDir()
	for path, text := range map[string]string{
		script: read(t, "../"+script), ".ci/processes.sh": read(t, "../.ci/processes.sh"), "bin/placed": standIn, "bin/cassandra": standIn,
	} {
		path = filepath.Join(dir, path)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	trial := exec.CommandContext(t.Context(), filepath.Join(dir, script), "--announce", "two words")
	trial.Cancel = func() error { return trial.Process.Signal(syscall.SIGTERM) }
	trial.Env, trial.WaitDelay = append(os.Environ(), "DIR=its data"), readyWithin
	output, err := trial.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := trial.Start(); err != nil {
		t.Fatal(err)
	}
	limit := time.AfterFunc(readyWithin, func() { _ = trial.Process.Signal(syscall.SIGTERM) }) // then the reads below end
	defer func() {
		limit.Stop()
		_ = trial.Process.Signal(syscall.SIGTERM)
		_ = trial.Wait()
	}()
	printed := readUntil(t, output, regexp.MustCompile("Ctrl-C"))
	kills := regexp.MustCompile(`(?m)^  kill:   kill -9 (\d+)$`).FindAllStringSubmatch(printed, -1)
	again := regexp.MustCompile(`(?m)^  again:  (.+)$`).FindAllStringSubmatch(printed, -1)
	if len(kills) != 3 || len(again) != 3 {
		t.Fatalf("the lines for three nodes are not in\n%s", printed)
	}
	calls := filepath.Join(dir, "placed.calls")
	before := read(t, calls)
	for i := range again {
		if !strings.Contains("\n"+before, "\n"+kills[i][1]+"\n") {
			t.Errorf("%s is the process of no node", kills[i][1])
		}
		command := exec.CommandContext(t.Context(), "bash", "-c", again[i][1])
		command.Dir, command.Env = dir, append(os.Environ(), "ONCE=1")
		if out, err := command.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v: %s", again[i][1], err, out)
		}
	}
	process := regexp.MustCompile(`(?m)^\d+$`)
	first := process.ReplaceAllString(before, "")
	if after := process.ReplaceAllString(read(t, calls), ""); after != first+first || !strings.Contains(first, "\ntwo words\n") {
		t.Errorf("started as\n%s\nand again, all in all\n%s", first, after)
	}
}
