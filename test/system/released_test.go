//go:build integration && unix

package system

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

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// release describes a board that a release wrote, and what it answered about it. See testdata/README.md.
type release struct {
	name      string   // the version, with a suffix for its further boards
	sources   []source // the forms in which the board is stored
	flags     []string // of placed serve
	env       []string
	afterKill string // the folder of answers about the killed node, if they differ from those in "embedded"
	// restoreChangesLinks is set if the board's session key is only in its data directory. Backups omit that key.
	restoreChangesLinks bool
	passphrase          string // of the continuous backup; empty if that is not encrypted
	private             bool   // the board is read with the token in member-token.txt
	// checkPlayers checks what players see. It gets the folder of answers, and may be nil.
	checkPlayers func(n *node, dir string, restored bool)
}

// source is one form of a stored board. open serves the board from it, and checks the answers.
type source struct {
	name string
	open func(release, *testing.T)
}

var (
	fromStopped     = source{"stopped node", release.openStopped}
	fromKilled      = source{"killed node", release.openKilled}
	fromBackup      = source{"backup", release.openBackup}
	intoCassandra   = source{"backup into Cassandra", release.openBackupInCassandra}
	fromKeyspace    = source{"keyspace", release.openKeyspace}
	fromCopy        = source{"continuous backup", release.openCopy}
	fromEarlierCopy = source{"continuous backup at an earlier time", release.openEarlierCopy}

	overDataDir        = source{"backup over the board", release.openBackupOverDataDir}
	exactlyOverDataDir = source{"backup over the board with --exact", release.openExactBackupOverDataDir}
)

var releases = []release{
	{
		name:                "0.1.0",
		sources:             []source{fromStopped, fromKilled, fromBackup, intoCassandra, fromKeyspace},
		flags:               []string{"--auth", "invite"},
		afterKill:           "after-kill",
		restoreChangesLinks: true,
	},
	{
		name:         "0.2.0",
		sources:      []source{fromStopped, fromKilled, fromBackup, intoCassandra, fromKeyspace},
		env:          []string{sharedSessionKey},
		checkPlayers: checkNamesAreOwned,
	},
	{
		name:         "0.3.0",
		sources:      []source{fromStopped, fromKilled, fromBackup, intoCassandra, fromKeyspace},
		env:          []string{sharedSessionKey},
		checkPlayers: checkPublicAnswers,
	},
	{
		name: "0.4.0",
		sources: []source{
			fromStopped, fromKilled, fromBackup, intoCassandra, fromKeyspace, fromCopy, fromEarlierCopy,
		},
		env:          []string{sharedSessionKey},
		checkPlayers: checkPublicAnswers,
	},
	{
		name:         "0.4.0-private",
		sources:      []source{fromStopped, fromCopy},
		passphrase:   "Schl\u00fcssel zum Brett",
		private:      true,
		checkPlayers: checkRequests,
	},
	{
		name:    "0.4.0-growing",
		sources: []source{fromStopped, fromCopy},
		// The letters are decomposed (NFD). A release that normalises passphrases must still accept these bytes.
		passphrase:   "Schlu\u0308ssel zum Cafe\u0301",
		checkPlayers: checkRequests,
	},
	{
		name: "0.5.0",
		sources: []source{
			fromStopped, fromKilled, fromBackup, intoCassandra, fromKeyspace, fromCopy, fromEarlierCopy,
		},
		env:          []string{sharedSessionKey},
		checkPlayers: checkPublicAnswers,
	},
	{
		name:         "0.5.0-private",
		sources:      []source{fromStopped, fromCopy},
		passphrase:   "Schl\u00fcssel zum Brett",
		private:      true,
		checkPlayers: checkRequests,
	},
	{
		name:         "0.5.0-growing",
		sources:      []source{fromStopped, fromCopy},
		passphrase:   "Schlu\u0308ssel zum Cafe\u0301", // decomposed letters (NFD)
		checkPlayers: checkRequests,
	},
	{
		name:         "0.5.0-held",
		sources:      []source{fromStopped, fromBackup},
		env:          []string{sharedSessionKey},
		checkPlayers: checkRequests,
	},
	{
		name:         "0.5.0-proxy",
		sources:      []source{fromStopped, fromBackup},
		flags:        []string{"--trusted-proxies", "127.0.0.1", "--sign-in-url", "https://board.example.org/in"},
		env:          []string{sharedSessionKey},
		checkPlayers: checkRequests,
	},
	{
		name:         "0.6.0",
		sources:      []source{fromKilled, fromBackup, fromKeyspace, fromCopy},
		env:          []string{sharedSessionKey},
		checkPlayers: checkWithAndWithoutGuestList,
	},
	{
		name:         "0.6.0-cluster",
		sources:      []source{fromCopy, fromEarlierCopy},
		passphrase:   "only for this test board",
		checkPlayers: checkWithAndWithoutGuestList,
	},
	{
		name:         "0.6.0-restored",
		sources:      []source{fromStopped, overDataDir, exactlyOverDataDir},
		checkPlayers: checkDefences,
	},
	{
		name:         "0.6.0-held",
		sources:      []source{fromStopped},
		checkPlayers: checkRequests,
	},
	{
		name:         "0.7.0",
		sources:      []source{fromKilled, fromBackup, intoCassandra, fromKeyspace, fromCopy},
		env:          []string{sharedSessionKey},
		checkPlayers: checkWithAndWithoutGuestList,
	},
	{
		name:         "0.7.0-cluster",
		sources:      []source{fromCopy, fromEarlierCopy},
		passphrase:   "only for this test board",
		checkPlayers: checkWithAndWithoutGuestList,
	},
	{
		name:         "0.7.0-restored",
		sources:      []source{fromStopped, overDataDir, exactlyOverDataDir},
		checkPlayers: checkDefences,
	},
	{
		name:         "0.7.0-held",
		sources:      []source{fromStopped},
		checkPlayers: checkRequests,
	},
}

// path returns the path of a file or folder of the release.
func (r release) path(name string) string { return filepath.Join("testdata", "board-"+r.name, name) }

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
		t.Run(r.name, func(t *testing.T) {
			t.Parallel()
			for _, from := range r.sources {
				t.Run(from.name, func(t *testing.T) {
					t.Parallel()
					from.open(r, t)
				})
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

// check starts a node, and compares its answers with those in a folder of the release. New fields are allowed.
func (r release) check(n *node, answers string, restored bool) {
	n.t.Helper()
	dir := r.path(answers)
	paths, _ := filepath.Glob(filepath.Join(dir, "*.json")) // Glob fails only for a malformed pattern
	if len(paths) < 6 {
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
	api := n.api()
	if r.private {
		api.SetToken(strings.TrimSpace(readFile(n.t, r.path("member-token.txt"))))
	}
	checkTiles(n.t, api, filepath.Join(dir, "board.bin"))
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
func checkTiles(t testing.TB, api *client.API, path string) {
	t.Helper()
	body, err := api.Board(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if string(wire.AppendBoard(nil, body)[32:]) != readFile(t, path) {
		t.Error("the board differs from the recorded one")
	}
}

// unpack unpacks a data directory, or the folder of a continuous backup.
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
