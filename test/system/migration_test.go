//go:build integration && unix

package system

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/migrate"
)

const migratedLog = "the board has a newer format now"

// useNextFormat makes the node's next start that of a later release, which has one more step.
func (n *node) useNextFormat() {
	n.t.Helper()
	binary, err := faultyBinary()
	if err != nil {
		n.t.Fatal(err)
	}
	n.binary, n.env = binary, append(slices.Clone(n.env), "PLACED_NEXT_FORMAT=1")
}

func (n *node) upgradeReport() board.UpgradeReport {
	n.t.Helper()
	status, err := n.admin().Status(n.t.Context())
	if err != nil {
		n.t.Fatal(err)
	}
	return status.Upgrade
}

// checkConverted fails unless the stopped node's board has the row that the step of useNextFormat writes.
func (n *node) checkConverted() {
	n.t.Helper()
	st := openEmbedded(n.t, filepath.Join(n.dir, "board"))
	defer st.Close()
	if _, err := st.Row(n.t.Context(), store.Claims(0), "made-up"); err != nil {
		n.t.Errorf("the step has not converted the board: %v", err)
	}
}

// The oldest board needs the most writes: those of the storage engine's upgrade, and those of every step.
func TestNodeIsKilledAtEachWriteOfAMigration(t *testing.T) {
	t.Parallel()
	oldest, isMigrated := releases[0], false
	for write := 1; !isMigrated && !t.Failed(); write++ {
		t.Run(fmt.Sprint("write ", write), func(t *testing.T) {
			n := newNode(t, oldest.flags...)
			unpack(t, oldest.path("data-stopped.tar.gz"), n.dir)
			n.useNextFormat()
			next := oldest
			next.env = n.env
			n.env = append(slices.Clone(n.env), fmt.Sprint("PLACED_KILL_AT_WRITE=", write))
			n.launch()
			eventually(t, waitTimeout, "the kill, or the end of the migration", func() bool {
				return !n.running() || n.logged(migratedLog)
			})
			isMigrated = n.logged(migratedLog)
			if isMigrated {
				return
			}
			if code := n.awaitExit(waitTimeout); code != -1 {
				t.Fatalf("the node was not killed, but has exited with the code %d", code)
			}
			next.checkPlayers = func(n *node, _ string, _ bool) {
				if got := n.upgradeReport().Level; got != migrate.Newest()+1 {
					t.Errorf("the next start has left the board in format %d", got)
				}
			}
			next.check(n, "embedded", false)
			n.checkConverted()
		})
	}
}

// The later release differs from this one by a step alone.
func TestAStepIsAllThatANewFormatNeeds(t *testing.T) {
	t.Parallel()
	o := startOwner(t)
	edge := o.startEdge()
	o.stop()
	o.useNextFormat()
	o.start()
	o.awaitEdges(1)
	eventually(t, waitTimeout, "the status to name the edge", func() bool {
		return strings.Contains(o.upgradeReport().Reason, "upgrade or stop")
	})
	if got := o.upgradeReport().Level; got != migrate.Newest() {
		t.Fatalf("the board has format %d while an edge of the previous release runs", got)
	}

	edge.stop()
	edge.useNextFormat()
	edge.start()
	want := board.UpgradeReport{Level: migrate.Newest() + 1}
	eventually(t, readyTimeout+waitTimeout, "the new format on both nodes", func() bool {
		return o.upgradeReport() == want && edge.upgradeReport() == want
	})

	newEdge(t, o.remote).checkStartFails("start the newer placed")
	o.stop()
	o.binary = placedBinary
	o.checkStartFails("start the newer placed")
}
