//go:build integration && unix

package system

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testwait"
)

// Sizes of the tests of import and export.
const (
	importedRows    = 200_000
	exportsInAStorm = 3
	importTimeout   = 2 * time.Minute
	killRounds      = 3
	bytesPerKill    = 2 << 20 // bytes by which the store grows before each kill
)

// historyLines returns distinct, unsorted CSV rows in the 2017 format.
func historyLines(rows int) []string {
	r := rand.New(rand.NewPCG(17, 4))
	lines := make([]string, rows)
	for i := range lines {
		lines[i] = fmt.Sprintf("%d,user%d,%d,%d,%d\n", 1490991480000+r.Int64N(250_000_000), i%5000, r.IntN(1000), r.IntN(1000), i%16)
	}
	return lines
}

// TestKilledImportResumes kills an import several times. Rerunning the command must complete it with every row.
func TestKilledImportResumes(t *testing.T) {
	t.Parallel()
	lines := historyLines(importedRows)
	path := filepath.Join(t.TempDir(), "history.csv")
	writeFile(t, path, "ts,user,x_coordinate,y_coordinate,color\n"+strings.Join(lines, ""))
	var n *node
	// Nothing can stop the import at an exact point. If it ends before a kill arrives, the test starts over with an empty folder.
	eventually(t, importTimeout, "an import that every kill interrupts", func() bool {
		n = newNode(t)
		for round := range killRounds {
			killImport(t, n, path, int64(round+1)*bytesPerKill)
			if settings := readJournals(t, n.dir).settings; len(settings) != 1 { // the import's last commit adds a second version
				return false
			}
		}
		return true
	})
	n.launch()
	if code := n.awaitExit(stopTimeout); code != 1 || !n.logged("has not ended") {
		t.Fatalf("serving a partly imported board: code %d, %s", code, n.log())
	}
	if out := n.run("import", "--data-dir", n.dir, path); !strings.Contains(out, "resumed an interrupted import") {
		t.Errorf("got output %q, want a resumed import", out)
	}
	n.start()
	if report := n.verify(); report.Placements != importedRows || report.Users != 5000 {
		t.Errorf("verify counted %d placements of %d users", report.Placements, report.Users)
	}
	exported := strings.SplitAfter(n.run("export", "--names", "--admin", n.adminURL, "--data-dir", n.dir), "\n")
	slices.Sort(exported)
	slices.Sort(lines)
	if got := exported[1 : len(exported)-1]; !slices.Equal(got, lines) { // without the header and what follows the last line end
		t.Errorf("the %d exported rows differ from the %d imported ones", len(got), len(lines))
	}
	n.stop()
}

// killImport starts or resumes an import and kills it once the store reaches bytesMin. The import may end first.
func killImport(t *testing.T, n *node, path string, bytesMin int64) {
	t.Helper()
	cmd := exec.Command(n.binary, "import", "--quiet", "--data-dir", n.dir, path)
	process := testprocess.Start(t, cmd, syscall.SIGKILL)
	testwait.Within(importTimeout)(t, fmt.Sprintf("the import to write %d bytes", bytesMin), func() bool {
		return !process.Running() || dirSize(filepath.Join(n.dir, "board")) >= bytesMin
	})
	if !process.Running() && !process.State().Success() {
		t.Fatalf("the import failed by itself: %v", process.State())
	}
	if err := process.Kill(); err != nil {
		t.Fatal(err)
	}
}

// dirSize returns the total size of the files in dir.
func dirSize(dir string) (sum int64) {
	entries, _ := os.ReadDir(dir) // none yet: nothing is written
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			sum += info.Size()
		}
	}
	return sum
}

// TestExportInAStorm exports a board while people place on it. The export must be complete, ordered and importable.
func TestExportInAStorm(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "200", "--height", "200", "--cooldown", "20ms")
	s := startStorm(t, n, workload{users: 20, mirrors: 2, area: board.Rect{Width: 200, Height: 200}, colours: 16})
	before := 0
	for i := range exportsInAStorm {
		s.awaitAccepted(100)
		path := filepath.Join(t.TempDir(), "export.csv.gz")
		n.run("export", "-o", path, "--admin", n.adminURL, "--data-dir", n.dir)
		out := n.run("import", "--quiet", "--data-dir", filepath.Join(t.TempDir(), "imported"), "--width", "200", "--height", "200", path)
		placements := 0
		if _, err := fmt.Sscanf(out, "imported %d placements", &placements); err != nil || placements < before+100 || !strings.Contains(out, " 0 rows left out") {
			t.Errorf("export %d was imported as %q, after %d placements before", i, out, before)
		}
		before = placements
	}
	s.finish()
}
