//go:build integration

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/test/kit/testfile"
)

// TestStormAgainstARealNode runs the commands that verify a board end to end against one node.
func TestStormAgainstARealNode(t *testing.T) {
	t.Setenv("PLACED_ADMIN_TOKEN", strings.Repeat("a", 32)) // left over from an earlier run; the new node must make its own
	node, err := target.Start(t.Context(), target.Options{Binary: os.Getenv("BENCH_PLACED"), Cooldown: 50 * time.Millisecond, Store: "mem", Width: 300, Height: 200})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := node.Close(); err != nil {
			t.Error(err)
		}
	}()
	admin, err := node.Admin()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PLACED_ADMIN_TOKEN", admin.Token)
	for _, loop := range []string{"--cooldown-aware", "--closed-loop"} {
		_, stdout, _ := benchReport(t, "storm", "--url", node.URL, "--admin", node.AdminURL, loop, "--duration", "1500ms", "--warmup", "100ms",
			"--users", "100", "--rate", "300", "--listeners", "5", "--doublers", "4")
		if !regexp.MustCompile(`own replay of its journals +0 in [1-9]\d* placements`).MatchString(stdout) {
			t.Errorf("%s: the node's journals hold no placements, or wrong ones", loop)
		}
		for _, line := range []string{"extra tiles", "lost acknowledgements", "sequence gaps", "divergent boards"} {
			if !strings.Contains(stdout, line) {
				t.Errorf("%s: the output lacks %s:\n%s", loop, line, stdout)
			}
		}
	}
}

func TestImport(t *testing.T) {
	_, stdout, _ := benchReport(t, "import", "--rows", "20000")
	for _, want := range []string{"bytes resident during the import", "violations found by the server's own replay of its journals  0 in 20000 placements"} {
		if !strings.Contains(stdout, want) {
			t.Errorf("the output lacks %q", want)
		}
	}
}

// Without Cassandra, the baseline of --pairs is the echo server.
func TestStormPairsWithEcho(t *testing.T) {
	t.Parallel()
	report, _, _ := benchReport(t, "storm", "--pairs", "1", "--users", "10", "--warmup", "0s", "--duration", "1s")
	wantFigures(t, report, "echoRoundTripsPerSecond")
	if _, ok := report.Figures["echoOfSessionsPerSecond"]; !ok { // on a busy machine, so short a run may reach 0
		t.Error("the report lacks echoOfSessionsPerSecond")
	}
	wantChecks(t, report, "ratio of placements/s to echo/s of the same sessions, median of 1 pairs")
}

// TestReplayThroughRealSessions replays a small history and writes the HTML report.
func TestReplayThroughRealSessions(t *testing.T) {
	lines := []string{"1490918688000,ann,1,1,1", "1490918689000,ann,2,2,2"} // the second is too early
	for i := range 200 {
		lines = append(lines, fmt.Sprintf("%d,user%d,%d,%d,%d", 1490918688000+int64(i)*1000, i, i, i, i%16))
	}
	page := filepath.Join(t.TempDir(), "report.html")
	_, stdout, _ := benchReport(t, "replay", historyFile(t, lines...), "--speed", "100", "--sessions", "300", "--listeners", "2", "--report", page)
	for _, line := range []string{"extra tiles", "divergent boards", "own replay of its journals", "left out: no session was free", "refused: cooldown"} {
		if !strings.Contains(stdout, line) {
			t.Errorf("the output lacks %s:\n%s", line, stdout)
		}
	}
	b := testfile.Read(t, page)
	for _, part := range []string{"<svg", "Rate", "Acknowledgement", "Fan-out", "extra tiles", "PASS"} {
		if !strings.Contains(string(b), part) {
			t.Errorf("the page has no %q", part)
		}
	}
}

// TestReplayOfALargeBoard replays rows of 2023, whose board has 6,000,000 tiles: listeners mirror it in parts.
func TestReplayOfALargeBoard(t *testing.T) {
	lines := []string{"timestamp,user,coordinate,pixel_color"}
	for i := range 200 {
		lines = append(lines, fmt.Sprintf("2023-07-20 13:%02d:%02d.1 UTC,user%d,\"%d,%d\",#FF4500", i/60, i%60, i, 14*i-1400, 9*i-900))
	}
	path := testfile.Temp(t, "2023.csv", strings.Join(lines, "\n")+"\n")
	_, stdout, _ := benchReport(t, "replay", path, "--speed", "100", "--sessions", "300", "--listeners", "2")
	for _, line := range []string{`PASS.*extra tiles`, `PASS.*divergent boards`, `replayed +200`, `arrival at listeners.* [1-9][0-9]* `} {
		if !regexp.MustCompile(line).MatchString(stdout) {
			t.Errorf("the output lacks %s:\n%s", line, stdout)
		}
	}
}

// benchReport fails if a claim is refused, or if a restart loses a name.
func TestPeople(t *testing.T) {
	report, stdout, _ := benchReport(t, "people", "--names", "105", "--connections", "4",
		"--repeats", "1", "--idle", "0s", "--pairs", "1", "--warmup", "0s", "--duration", "300ms", "--claim-rate", "50")
	wantFigures(t, report, "lastClaimsRatio", "namesReadyRatio", "namesResidentRatio", "claimsStormRatio")
	if _, ok := report.Figures["claimsInStormPerSecond"]; !ok { // on a busy machine, so short a run may reach 0
		t.Error("the report lacks claimsInStormPerSecond")
	}
	if !strings.Contains(stdout, "claims during those storms, 50/s offered") {
		t.Error("the output lacks the rate of --claim-rate")
	}
	if got := report.Figures["names"]; got != 105 {
		t.Errorf("got %v names, want 105", got)
	}
}

// benchReport fails if a watcher ends with another board than the node.
func TestWatchers(t *testing.T) {
	for cache, want := range map[string]string{"nginx": `requests at the node: 20 watchers / 2 +[0.]*[1-9]`, "none": "p99 of a refusal"} {
		t.Run(cache, func(t *testing.T) {
			t.Parallel()
			_, stdout, _ := benchReport(t, "watchers", "--caches", cache, "--configs", "../docs/cache", "--watchers", "20", "--few", "2",
				"--arrival", "0s", "--duration", "500ms", "--rate", "100")
			if !regexp.MustCompile(want).MatchString(stdout) {
				t.Errorf("the output lacks %s", want)
			}
		})
	}
}

// benchReport fails if the journals and the answers disagree. The second run starts from the board that the first has kept.
func TestRehearsal(t *testing.T) {
	small := []string{"rehearsal", "--players", "1000", "--side", "200", "--rate", "40", "--newcomers", "5", "--viewers", "5", "--board", t.TempDir()}
	_, stdout, _ := benchReport(t, append(small, "--duration", "2s")...)
	for _, line := range []string{"lost tiles", "viewers' boards that differ", "rankings after kill -9", "to the viewers' screens", "This machine"} {
		if !strings.Contains(stdout, line) {
			t.Errorf("the output lacks %q", line)
		}
	}
	report, _, progress := benchReport(t, append(small, "--duration", "1s", "--parts", "none")...)
	if got := report.Figures["accepted"]; got != 40 || strings.Contains(progress, "painting") {
		t.Errorf("got %v accepted placements after %q, want 40 on the kept board", got, progress)
	}
}
