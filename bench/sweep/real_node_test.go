//go:build integration && linux

package sweep

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/bench/internal/target"
)

// excusedCommands has the commands that the sweep does not time, each with its reason.
var excusedCommands = map[string]string{
	"placed party":                    "it is placed serve with other defaults, and listens beyond loopback",
	"placed demo":                     "it plays on a board of its own, until it is stopped",
	"placed delete-backup":            "it needs a continuous backup, and its work depends on the bucket",
	"placed revive":                   "it only takes back the mark of a board that has moved to another store",
	"placed test-webhooks":            "it sends one message to each webhook, and reads no board",
	"placed ctl region split":         "it cannot be repeated, and stores the settings as placed ctl region size does",
	"placed ctl region merge":         "it cannot be repeated, and stores the settings as placed ctl region size does",
	"placed ctl cluster join-command": "it needs a cluster, and reads no board",
}

func placedBinary(t *testing.T) string {
	t.Helper()
	binary, err := target.Binary(t.Context(), os.Getenv("BENCH_PLACED"), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// TestEveryEntryGetsItsAnswer sweeps a tiny board. If it fails, bench sweep no longer times that entry.
func TestEveryEntryGetsItsAnswer(t *testing.T) {
	config := Config{Binary: placedBinary(t), Side: sideMin, Logf: func(string, ...any) {}}
	results, err := sweepBoard(t.Context(), config, sizeAt(0.001), filepath.Join(t.TempDir(), "tiny"))
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range results {
		if r.err != nil {
			t.Errorf("%s: %v", r.name, r.err)
		}
	}
}

// TestEveryCommandIsTimedOrExcused: a command that nobody times can be slow on a large board, unnoticed.
func TestEveryCommandIsTimedOrExcused(t *testing.T) {
	commands := listCommands(t, placedBinary(t))
	var timed []string
	for _, e := range entries {
		if !e.isCommand() {
			continue
		}
		i := slices.IndexFunc(commands, func(command string) bool { return strings.HasPrefix(e.call+" ", command+" ") })
		if i < 0 {
			timed = append(timed, e.call)
		} else {
			timed = append(timed, commands[i])
		}
	}
	checkCoverage(t, commands, timed, excusedCommands)
}

// listCommands returns the commands that the program's help shows, such as "placed ctl ban add".
func listCommands(t *testing.T, binary string) (commands []string) {
	t.Helper()
	find := func(pattern string, args ...string) [][]string {
		help, err := exec.CommandContext(t.Context(), binary, args...).Output()
		matches := regexp.MustCompile(pattern).FindAllStringSubmatch(string(help), -1)
		if err != nil || len(matches) == 0 {
			t.Fatalf("placed %s: got the error %v, and no match of %s in:\n%s", args, err, pattern, help)
		}
		return matches
	}
	names := strings.Fields(find(`(?s)More commands:(.*?)\n\n`, "--help")[0][1])
	ofPlaced := find(`(?m)^  ([a-z][a-z-]*)  `, "--help")
	ofCtl := find(`(?m)^  (ctl( [a-z][a-z-]*)+)`, "ctl", "--help")
	for _, match := range slices.Concat(ofPlaced, ofCtl) {
		names = append(names, match[1])
	}
	for _, name := range names {
		if name != "ctl" {
			commands = append(commands, "placed "+name)
		}
	}
	return commands
}
