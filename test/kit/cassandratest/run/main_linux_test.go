//go:build integration

package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testprocess"
)

const waitMax = 150 * time.Second // a node's start on a busy machine

// start runs the command in a fresh folder and returns once it has printed a line that matches; the first group is
// returned.
func start(t *testing.T, match string) (process *testprocess.Process, dir, group string) {
	t.Helper()
	bin := filepath.Join(t.TempDir(), "run")
	if out, err := exec.Command("go", "build", "-o", bin, ".").CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	dir = t.TempDir()
	cmd := exec.Command(bin, "-dir", dir, "-port", "0")
	output := &testlog.Buffer{}
	cmd.Stdout, cmd.Stderr = output, output
	process = testprocess.Start(t, cmd, syscall.SIGKILL)
	groups, err := process.AwaitOutput(t.Context(), waitMax, match)
	if err != nil {
		t.Fatal(err)
	}
	return process, dir, groups[1]
}

// waitGone waits until no process other than a zombie has dir on its command line.
func waitGone(t *testing.T, dir string) {
	t.Helper()
	deadline := time.Now().Add(waitMax)
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for ; ; <-tick.C {
		left := processesIn(t, dir)
		if len(left) == 0 {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("processes that name %s are still there: %v", dir, left)
		}
	}
}

// processesIn lists the processes that name dir on their command line; a zombie has none.
func processesIn(t *testing.T, dir string) (pids []string) {
	t.Helper()
	paths, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no processes to look at: %v", err)
	}
	for _, path := range paths {
		if data, err := os.ReadFile(path); err == nil && strings.Contains(string(data), dir) {
			pids = append(pids, strings.Split(path, "/")[2])
		}
	}
	return pids
}

// Ctrl-C stops the node gracefully, and the command exits with 0.
func TestInterruptStopsTheNode(t *testing.T) {
	process, dir, addr := start(t, `answers on (127\.0\.0\.1:\d+)`)
	if err := process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if code, err := process.AwaitExit(waitMax); err != nil || code != 0 {
		t.Fatalf("the command on %s ended with code %d (%v), want success", addr, code, err)
	}
	if left := processesIn(t, dir); len(left) != 0 {
		t.Fatalf("processes left: %v", left)
	}
	log, err := os.ReadFile(filepath.Join(dir, "cassandra.log"))
	if err != nil || !strings.Contains(string(log), "Drain") && !strings.Contains(string(log), "DRAIN") {
		t.Fatalf("the node's log shows no clean shutdown (%v)", err)
	}
}

// A command that is killed takes the JVM with it.
func TestNodeDiesWithItsParent(t *testing.T) {
	process, dir, pid := start(t, `cassandra starts" pid=(\d+)`)
	if left := processesIn(t, dir); len(left) < 2 {
		t.Fatalf("processes %v, want the command and its JVM %s", left, pid)
	}
	if err := process.Kill(); err != nil {
		t.Fatal(err)
	}
	waitGone(t, dir)
}
