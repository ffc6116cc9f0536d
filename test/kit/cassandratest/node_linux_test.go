//go:build integration

package cassandratest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testport"
)

// TestPauseAndStop pauses, resumes and stops one node. A second node must not start in the same folder. The store's TestNodeKilledAndPaused
// covers kills and restarts.
func TestPauseAndStop(t *testing.T) {
	ctx := t.Context()
	node, err := Start(ctx, Options{Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := node.Stop(); err != nil {
			t.Error(err)
		}
	})
	if _, err := Start(ctx, Options{Dir: node.opts.Dir}); err == nil || !strings.Contains(err.Error(), "another node runs in") {
		t.Fatalf("a second node in the same folder: got %v, want a refusal", err)
	}

	pauseAndResume(t, node)

	stopped := node.PID()
	if err := node.Pause(); err != nil {
		t.Fatal(err)
	}
	if err := node.Stop(); err != nil { // a paused node too
		t.Fatal(err)
	}
	mustBeGone(t, stopped)
	if node.PID() != 0 {
		t.Fatalf("a stopped node has pid %d", node.PID())
	}
}

// pauseAndResume checks that a paused node accepts connections (the kernel does) but answers nothing.
func pauseAndResume(t *testing.T, node *Node) {
	t.Helper()
	if err := node.Pause(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	err := node.probe().ready(ctx)
	var timeout net.Error
	if !errors.As(err, &timeout) || !timeout.Timeout() {
		t.Fatalf("probe of a paused node: got %v, want a timeout", err)
	}
	if err := node.Resume(); err != nil {
		t.Fatal(err)
	}
	if err := node.probe().ready(t.Context()); err != nil {
		t.Fatalf("probe of a resumed node: %v", err)
	}
}

// mustBeGone checks that there is no such process any more, not even one that waits to be reaped.
func mustBeGone(t *testing.T, pid int) {
	t.Helper()
	if state, err := processState(pid); !errors.Is(err, fs.ErrNotExist) {
		t.Fatalf("process %d is still there: state %q, %v", pid, state, err)
	}
}

// Start explains what is missing or wrong on the machine.
func TestStartErrors(t *testing.T) {
	busy := testport.Listen(t)
	for _, c := range []struct {
		name string
		opts Options
		want string
	}{
		{"no folder", Options{}, "Options.Dir is empty"},
		{"port in use", Options{Dir: t.TempDir(), CQLPort: busy.Addr().(*net.TCPAddr).Port}, "address already in use"},
		{"not an address of this machine", Options{Dir: t.TempDir(), ListenAddress: "192.0.2.1"}, "cannot assign requested address"},
	} {
		t.Run(c.name, func(t *testing.T) {
			node, err := Start(t.Context(), c.opts)
			if err == nil {
				_ = node.Kill()
				t.Fatal("Start succeeded, want an error")
			}
			if !strings.Contains(err.Error(), c.want) {
				t.Fatalf("error %q, want %q in it", err, c.want)
			}
		})
	}
}

// A JVM that exits early is reported at once, with the end of its log: here the data folder is a file.
func TestStartShowsTheLog(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "commitlog"), []byte("not a folder"), 0o644); err != nil {
		t.Fatal(err)
	}
	_, err := Start(t.Context(), Options{Dir: dir})
	if err == nil || !strings.Contains(err.Error(), "the process exited unexpectedly") || !strings.Contains(err.Error(), "commitlog") {
		t.Fatalf("error %v, want the exit and the log's last lines", err)
	}
}

// A cancelled start leaves no process and frees the folder.
func TestStartCancelled(t *testing.T) {
	dir := t.TempDir()
	ctx, cancel := context.WithCancelCause(t.Context())
	go func() {
		defer cancel(errors.New("cancelled by the test"))
		tick := time.NewTicker(10 * time.Millisecond)
		defer tick.Stop()
		for ; ctx.Err() == nil; <-tick.C {
			if info, err := os.Stat(filepath.Join(dir, "cassandra.log")); err == nil && info.Size() > 0 {
				return
			}
		}
	}()
	if _, err := Start(ctx, Options{Dir: dir}); err == nil || !strings.Contains(err.Error(), "cancelled by the test") {
		t.Fatalf("error %v, want the cause of the cancellation", err)
	}
	if n := javaProcesses(t, dir); n != 0 {
		t.Fatalf("%d processes run in %s", n, dir)
	}
	unlock, ok, err := tryLock(filepath.Join(dir, "lock"))
	if err != nil || !ok {
		t.Fatalf("the folder is still locked: %v", err)
	}
	unlock()
}

// javaProcesses counts the processes whose command line names dir.
func javaProcesses(t *testing.T, dir string) (n int) {
	t.Helper()
	cmdlines, err := filepath.Glob("/proc/[0-9]*/cmdline")
	if err != nil || len(cmdlines) == 0 {
		t.Fatalf("no processes to look at: %v", err)
	}
	for _, path := range cmdlines {
		if data, err := os.ReadFile(path); err == nil && strings.Contains(string(data), dir) {
			n++
		}
	}
	return n
}

func TestFindJava(t *testing.T) {
	fake := func(version string) string {
		path := filepath.Join(t.TempDir(), "java")
		script := fmt.Sprintf("#!/bin/sh\necho 'openjdk version \"%s\" 2025-01-01' >&2\n", version)
		if err := os.WriteFile(path, []byte(script), 0o755); err != nil {
			t.Fatal(err)
		}
		return path
	}
	old, right, newer := fake("1.8.0_402"), fake("17.0.15"), fake("25")
	got, err := findJava(t.Context(), []string{"/nonexistent/java", old, newer, right})
	if err != nil || got != right {
		t.Fatalf("found %q, %v; want %q", got, err, right)
	}
	_, err = findJava(t.Context(), []string{old, newer})
	if err == nil || !strings.Contains(err.Error(), "make deps") || !strings.Contains(err.Error(), "is version 25") {
		t.Fatalf("error %v, want install advice and the versions found", err)
	}
	if _, err := findJava(t.Context(), nil); err == nil {
		t.Fatal("findJava succeeded without candidates")
	}
}
