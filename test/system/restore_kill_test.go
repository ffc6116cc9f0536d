//go:build integration && unix

package system

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// TestKillDuringARestore kills placed restore at moments from its start to its end. The next start must serve the old
// board and say so, or the restored one with all newer protections.
func TestKillDuringARestore(t *testing.T) {
	t.Parallel()
	folder, original := filepath.Join(t.TempDir(), "copy"), filepath.Join(t.TempDir(), "original")
	n := startNode(t, "--width", "20", "--height", "20", "--cooldown", "0s", "--backup-to", folder)
	n.paintingVisitor(board.Point{X: 0})
	n.stop() // sends the last changes
	at := time.Now().UTC()
	n.start()
	n.paintingVisitor(board.Point{X: 1})
	n.ctl(nil, "ban", "troll", "--unseen")
	n.set("--newcomer-wait", "1h")
	n.stop()
	n.setFlag("--backup-to", "none")
	copyDir := func(from, to string) {
		if err := os.RemoveAll(to); err != nil {
			t.Fatal(err)
		}
		if out, err := exec.CommandContext(t.Context(), "cp", "-a", from, to).CombinedOutput(); err != nil {
			t.Fatalf("cp: %v: %s", err, out)
		}
	}
	copyDir(n.dir, original)
	restore := []string{"restore", folder, "--at", at.Format(time.RFC3339Nano), "--data-dir", n.dir, "--yes"}
	began := time.Now()
	n.run(restore...)
	whole := time.Since(began)

	const steps = 6
	for step := range steps + 1 {
		copyDir(original, n.dir)
		killDuring(t, exec.Command(n.binary, restore...), n.dir, whole*time.Duration(step)/steps)
		_, err := os.Stat(filepath.Join(n.dir, "board.restoring"))
		wasIncomplete := err == nil
		t.Logf("step %d: the restore was incomplete: %t", step, wasIncomplete)
		n.start()
		var bans []board.Ban
		n.ctl(&bans, "ban", "list")
		if len(bans) != 1 || n.settings().NewcomerWaitMs == 0 {
			t.Errorf("step %d: got the bans %+v and the settings %+v", step, bans, n.settings())
		}
		want := map[bool]int{true: 2, false: 1}[wasIncomplete]
		if got := n.verify().Placements; int(got) != want {
			t.Errorf("step %d: got %d placements, want %d", step, got, want)
		}
		n.stop()
		if n.logged("has changed nothing") != wasIncomplete {
			t.Errorf("step %d: the restore was incomplete: %t, and the log is\n%s", step, wasIncomplete, n.log())
		}
	}
}

// killDuring starts a restore, and kills it some time after it has begun to write.
func killDuring(t *testing.T, cmd *exec.Cmd, dataDir string, after time.Duration) {
	restore := testprocess.Start(t, cmd, syscall.SIGKILL)
	err := restore.Await(t.Context(), waitTimeout, "the restore's first write", func(context.Context) bool {
		staged, _ := filepath.Glob(filepath.Join(dataDir, "board.re*"))
		return len(staged) > 0
	})
	if err != nil {
		t.Fatal(err)
	}
	time.Sleep(after) // any moment must be safe, so this decides nothing
	if err := restore.Kill(); err != nil {
		t.Fatal(err)
	}
}
