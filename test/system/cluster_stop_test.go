//go:build integration && campaign && unix

package system

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestClusterBackupAtTheStop checks that operators may delete the machines if all nodes have exited with 0.
func TestClusterBackupAtTheStop(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "backup")
	var first *node
	c := startCluster(t, setup{
		flags: slices.Concat(defaultFlags, []string{"--backup-to", folder}),
		configure: func(i int, n *node) {
			if i == 0 {
				first = n
				return
			}
			// If the jobs moved during the first copy, the new jobs node would make a second one.
			first.awaitBackup("a first copy", func(s board.BackupStatus) bool { return s.Copied })
		},
	})
	var placed uint64
	place := func(n *node) {
		placed++
		placeAs(t, n, fmt.Sprint("player", placed), board.Colour(placed))
	}
	wantAllIn := func(backup string) {
		t.Helper()
		var report struct{ Verify board.VerifyReport }
		err := json.Unmarshal([]byte(first.run("test-backup", backup, "-o", "json")), &report)
		if err != nil || report.Verify.Placements != placed {
			t.Fatalf("got %d placements (%v), want %d", report.Verify.Placements, err, placed)
		}
	}
	startAndPlace := func() {
		for _, n := range c.nodes {
			n.start()
		}
		c.awaitMembers(first, clusterNodes)
		place(first)
	}

	t.Log("a rolling restart")
	bases := filepath.Join(folder, "*", "*", "*.base")
	before, _ := filepath.Glob(bases)
	for _, n := range c.nodes {
		place(n)
		n.stop()
		n.start()
		c.awaitMembers(n, clusterNodes)
	}
	if after, _ := filepath.Glob(bases); !slices.Equal(after, before) {
		t.Errorf("got %q, want no copy after %q", after, before)
	}

	t.Log("one node stops, one dies, and the last one stops")
	first.stop()
	c.nodes[1].kill()
	c.nodes[2].stop()
	wantAllIn(folder)

	t.Log("all nodes stop together")
	startAndPlace()
	if failed := c.stopTogether(); failed != nil {
		t.Fatalf("no clean exit: %s", failed.log())
	}
	wantAllIn(folder)

	t.Log("all nodes stop together, and the backup fails")
	startAndPlace()
	if err := os.Rename(folder, folder+".away"); err != nil {
		t.Fatal(err)
	}
	writeFile(t, folder, "no folder")
	failed := c.stopTogether()
	if failed == nil {
		t.Fatal("all nodes have exited with 0")
	}
	_, flags, hasCommand := strings.Cut(failed.log(), ": placed backup ")
	if !hasCommand {
		t.Fatalf("the error names no command: %s", failed.log())
	}
	archive := filepath.Join(t.TempDir(), "board.tar")
	first.run(append([]string{"backup", archive, "--data-dir", t.TempDir()}, strings.Fields(flags)...)...)
	wantAllIn(archive)
}

// stopTogether sends SIGTERM to all nodes at once. It returns a node that has exited with an error, or nil.
func (c *testCluster) stopTogether() (failed *node) {
	for _, n := range c.nodes {
		n.signal(syscall.SIGTERM)
	}
	for _, n := range c.nodes {
		if n.awaitExit(stopTimeout) != 0 {
			failed = n
		}
	}
	return failed
}
