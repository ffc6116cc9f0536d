//go:build integration && unix

package system_test

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/store/cassandra/cassandratest"
	"github.com/placed-board/placed/wire"
)

// release describes the boards that a release wrote, and what it answered about them. See testdata/README.md.
type release struct {
	version     string
	flags       []string // of placed serve
	env         []string
	afterKill   string // the folder of answers about the killed node, if they differ from those in "embedded"
	hasKeyspace bool
	// restoreChangesLinks is set if the board's session key is only in its data directory. Backups omit that key.
	restoreChangesLinks bool
	// checkPlayers checks what players see. It gets the folder of answers, and may be nil.
	checkPlayers func(n *node, dir string, restored bool)
}

var releases = []release{
	{version: "0.1.0", flags: []string{"--auth", "invite"}, afterKill: "after-kill", restoreChangesLinks: true},
	{version: "0.2.0", env: []string{sharedSessionKey}, hasKeyspace: true, checkPlayers: checkNamesAreOwned},
	{version: "0.3.0", env: []string{sharedSessionKey}, hasKeyspace: true, checkPlayers: checkPublicAnswers},
}

// path returns the path of a file or folder of the release.
func (r release) path(name string) string { return filepath.Join("testdata", "board-"+r.version, name) }

// recordedCommands names the command of placed ctl whose output each recorded JSON file holds.
var recordedCommands = map[string]string{
	"bans":             "ban list --all",
	"events":           "event list",
	"groups":           "groups list",
	"invites":          "invite list",
	"jobs":             "jobs",
	"moderators":       "moderator list",
	"people":           "people list",
	"plan":             "settings plan list",
	"reports":          "reports",
	"room":             "room show",
	"settings":         "settings get",
	"settings-history": "settings history",
	"verify":           "verify",
}

// TestReleasedBoardsOpen: whoever upgrades from any release finds their whole board again, on both stores.
func TestReleasedBoardsOpen(t *testing.T) {
	t.Parallel()
	for _, r := range releases {
		t.Run(r.version, func(t *testing.T) {
			t.Parallel()
			t.Run("stopped node", func(t *testing.T) { r.openDataDir(t, "data-stopped.tar.gz", "embedded") })
			t.Run("killed node", func(t *testing.T) {
				r.openDataDir(t, "data-killed.tar.gz", cmp.Or(r.afterKill, "embedded"))
			})
			t.Run("backup", func(t *testing.T) { r.restore(t) })
			t.Run("backup into Cassandra", func(t *testing.T) {
				r.restore(t, append(keyspaceFlags(t, cassandratest.NewKeyspace()), "--create-schema")...)
			})
			if r.hasKeyspace {
				t.Run("keyspace", r.openKeyspace)
			}
		})
	}
}

// TestReleasedHistory: a board of 0.1.0 exports the same history as it did then, and that history imports.
func TestReleasedHistory(t *testing.T) {
	t.Parallel()
	r, n := releases[0], newNode(t)
	history := gunzipped(t, r.path("history.csv.gz"))
	unpack(t, r.path("data-stopped.tar.gz"), n.dir)
	n.run("export", "--data-dir", n.dir, "--names", "-o", filepath.Join(n.dir, "history.csv"))
	checkSameFile(t, filepath.Join(n.dir, "history.csv"), history)

	dir := filepath.Join(t.TempDir(), "data")
	n.run("import", history, "--width", "130", "--height", "80", "--data-dir", dir)
	n.run("export", "--data-dir", dir, "-o", filepath.Join(dir, "board.png"))
	checkSameFile(t, filepath.Join(dir, "board.png"), r.path("board.png"))
}

// keyspaceFlags returns the flags that select a keyspace of the shared Cassandra.
func keyspaceFlags(t *testing.T, keyspace string) []string {
	return []string{
		"--store", "cassandra", "--cassandra-hosts", cassandratest.SharedAddr(t), "--cassandra-keyspace", keyspace,
	}
}

func (r release) openDataDir(t *testing.T, archive, answers string) {
	n := newNode(t, r.flags...)
	unpack(t, r.path(archive), n.dir)
	r.check(n, answers, false)
}

func (r release) openKeyspace(t *testing.T) {
	keyspace := cassandratest.LoadKeyspace(t, "../store/cassandra/testdata/keyspace-"+r.version+".cql.gz")
	r.check(newNode(t, slices.Concat(r.flags, keyspaceFlags(t, keyspace))...), "cassandra", false)
}

// restore restores the release's backup into the store that the flags select, and checks the board.
func (r release) restore(t *testing.T, storeFlags ...string) {
	n := newNode(t, slices.Concat(r.flags, storeFlags)...)
	n.run(append([]string{"restore", gunzipped(t, r.path("backup.tar.gz")), "--data-dir", n.dir}, storeFlags...)...)
	r.check(n, "embedded", true)
}

// check starts a node, and compares its answers with those in a folder of the release. New fields are allowed.
func (r release) check(n *node, answers string, restored bool) {
	n.t.Helper()
	dir := r.path(answers)
	paths, _ := filepath.Glob(filepath.Join(dir, "*.json")) // Glob fails only for a malformed pattern
	if len(paths) < 7 {
		n.t.Fatalf("%s holds only %v", dir, paths)
	}
	n.env = r.env
	n.start()
	for _, path := range paths {
		file := strings.TrimSuffix(filepath.Base(path), ".json")
		want := readJSON[any](n.t, path)
		var got any
		n.ctl(&got, strings.Fields(recordedCommands[file])...)
		if restored {
			want, got = r.allowForRestore(file, want, got)
		}
		if why := jsonDiff(want, got); why != "" {
			n.t.Errorf("placed ctl %s%s", recordedCommands[file], why)
		}
	}
	n.checkTiles(filepath.Join(dir, "board.bin"))
	if r.checkPlayers != nil {
		r.checkPlayers(n, dir, restored)
	}
	n.stop()
}

// allowForRestore removes what a restore changes from a recorded output and today's. file is a key of recordedCommands.
// A restore adds a version of the settings.
func (r release) allowForRestore(file string, want, got any) (any, any) {
	switch {
	case file == "settings":
		return nil, nil
	case file == "settings-history":
		return want, got.([]any)[:len(want.([]any))]
	case file == "invites" && r.restoreChangesLinks:
		for _, invite := range want.([]any) {
			delete(invite.(map[string]any), "link")
		}
	}
	return want, got
}

// readJSON decodes a file.
func readJSON[T any](t testing.TB, path string) (value T) {
	t.Helper()
	if err := json.Unmarshal([]byte(readFile(t, path)), &value); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return value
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
	if stripLinkHost(want) != stripLinkHost(got) {
		return fmt.Sprintf(" is %v, it was %v", got, want)
	}
	return ""
}

// stripLinkHost returns the secret part of a link, which is the same on every address, and any other value as it is.
func stripLinkHost(value any) any {
	if text, ok := value.(string); ok {
		return text[strings.Index(text, "/#")+1:]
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
	out, err := exec.CommandContext(t.Context(), "tar", "-C", dir, "--strip-components=1", "-xzf", archive).CombinedOutput()
	if err != nil {
		t.Fatalf("tar: %v\n%s", err, out)
	}
}

// gunzipped returns the path of an unpacked copy.
func gunzipped(t *testing.T, archive string) string {
	t.Helper()
	packed := readFile(t, archive)
	r, err := gzip.NewReader(strings.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	content, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), strings.TrimSuffix(filepath.Base(archive), ".gz"))
	writeFile(t, path, string(content))
	return path
}

func checkSameFile(t *testing.T, got, want string) {
	t.Helper()
	if readFile(t, got) != readFile(t, want) {
		t.Errorf("%s differs from %s", got, want)
	}
}
