//go:build unix

package system_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/wire"
)

// releasedBoard holds a board written by commit 8b55da9: data directories, backup, exports and placed ctl output. Its secrets are used
// nowhere else.
const releasedBoard = "testdata/board-8b55da9"

// TestReleasedBoardsOpen: whoever upgrades finds their board again, with its settings, bans, invites, jobs and history.
func TestReleasedBoardsOpen(t *testing.T) {
	t.Parallel()
	t.Run("data directory of a stopped node", func(t *testing.T) {
		n := newNode(t, "--auth", "invite")
		unpack(t, "data-stopped.tar.gz", n.dir)
		n.checkAgainstRelease("running", false)
		n.run("export", "--data-dir", n.dir, "--names", "-o", filepath.Join(n.dir, "history.csv"))
		checkSameFile(t, filepath.Join(n.dir, "history.csv"), gunzipped(t, "history.csv.gz"))
	})
	t.Run("data directory of a killed node", func(t *testing.T) {
		n := newNode(t, "--auth", "invite")
		unpack(t, "data-killed.tar.gz", n.dir)
		n.checkAgainstRelease("after-kill", false)
	})
	t.Run("backup", func(t *testing.T) {
		n := newNode(t, "--auth", "invite")
		n.run("restore", gunzipped(t, "backup.tar.gz"), "--data-dir", n.dir)
		n.checkAgainstRelease("running", true)
	})
	t.Run("exported history", func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "data")
		n := newNode(t)
		n.run("import", gunzipped(t, "history.csv.gz"), "--width", "130", "--height", "80", "--data-dir", dir)
		n.run("export", "--data-dir", dir, "-o", filepath.Join(dir, "board.png"))
		checkSameFile(t, filepath.Join(dir, "board.png"), filepath.Join(releasedBoard, "board.png"))
	})
}

// checkAgainstRelease starts the node and compares its output with the recorded output, allowing new fields. A restored board has one more
// settings version, and new links because backups omit secrets.
func (n *node) checkAgainstRelease(goldenDir string, restored bool) {
	n.t.Helper()
	n.start()
	defer n.stop()
	for file, command := range map[string]string{
		"verify": "verify", "settings-history": "settings history", "settings": "settings get", "bans": "ban list --all",
		"invites": "invite list", "jobs": "jobs", "plan": "settings plan list",
	} {
		var want, got any
		text := readFile(n.t, filepath.Join(releasedBoard, goldenDir, file+".json"))
		if err := json.Unmarshal([]byte(text), &want); err != nil {
			n.t.Fatal(err)
		}
		n.ctl(&got, strings.Fields(command)...)
		if restored {
			switch file {
			case "settings":
				continue
			case "settings-history":
				got = got.([]any)[:len(want.([]any))]
			case "invites":
				for _, invite := range want.([]any) {
					delete(invite.(map[string]any), "link")
				}
			}
		}
		if why := jsonDiff(want, got); why != "" {
			n.t.Errorf("placed ctl %s%s", command, why)
		}
	}
	n.checkTiles(filepath.Join(releasedBoard, goldenDir, "board.bin"))
}

// jsonDiff describes a value of the old output that the new output lacks, or returns "".
func jsonDiff(want, got any) string {
	switch want := want.(type) {
	case map[string]any:
		got, _ := got.(map[string]any)
		for name, value := range want {
			if name == "elapsed_ms" {
				continue
			}
			if _, ok := got[name]; !ok {
				return fmt.Sprintf(".%s is gone", name)
			}
			if why := jsonDiff(value, got[name]); why != "" {
				return "." + name + why
			}
		}
		return ""
	case []any:
		got, _ := got.([]any)
		if len(got) != len(want) {
			return fmt.Sprintf(" has %d entries, it had %d", len(got), len(want))
		}
		for i := range want {
			if why := jsonDiff(want[i], got[i]); why != "" {
				return fmt.Sprintf("[%d]%s", i, why)
			}
		}
		return ""
	}
	if stripInviteHost(want) != stripInviteHost(got) {
		return fmt.Sprintf(" is %v, it was %v", got, want)
	}
	return ""
}

// stripInviteHost returns the secret part of an invite's link, which is the same on every address, and any other value as it is.
func stripInviteHost(value any) any {
	if text, ok := value.(string); ok {
		return text[strings.Index(text, "#invite=")+1:]
	}
	return value
}

// checkTiles compares the board with a recorded body, skipping the first 32 bytes, which change with each start.
func (n *node) checkTiles(path string) {
	n.t.Helper()
	want := readFile(n.t, path)
	body := n.board()
	if string(wire.AppendBoard(nil, body)[32:]) != want {
		n.t.Error("the board differs from the recorded one")
	}
}

// unpack unpacks a data directory.
func unpack(t *testing.T, archive, dir string) {
	t.Helper()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	out, err := exec.CommandContext(t.Context(), "tar", "-C", dir, "--strip-components=1", "-xzf", filepath.Join(releasedBoard, archive)).CombinedOutput()
	if err != nil {
		t.Fatalf("tar: %v\n%s", err, out)
	}
}

// gunzipped returns the path of an unpacked copy.
func gunzipped(t *testing.T, name string) string {
	t.Helper()
	packed := readFile(t, filepath.Join(releasedBoard, name))
	r, err := gzip.NewReader(strings.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), strings.TrimSuffix(name, ".gz"))
	writeFile(t, path, string(content))
	return path
}

func checkSameFile(t *testing.T, got, want string) {
	t.Helper()
	if readFile(t, got) != readFile(t, want) {
		t.Errorf("%s differs from %s", got, want)
	}
}
