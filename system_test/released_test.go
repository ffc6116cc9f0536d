//go:build integration && unix

package system_test

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/store/cassandra/cassandratest"
	"github.com/placed-board/placed/wire"
)

// These folders hold boards that the released commits wrote, and what placed ctl printed about them. Their secrets are used nowhere else.
const (
	firstRelease  = "testdata/board-0.1.0/"
	secondRelease = "testdata/board-0.2.0/"
)

// recordedCommands names the command of placed ctl whose output each recorded JSON file holds.
var recordedCommands = map[string]string{
	"verify": "verify", "settings-history": "settings history", "settings": "settings get", "bans": "ban list --all",
	"invites": "invite list", "jobs": "jobs", "plan": "settings plan list", "moderators": "moderator list", "reports": "reports",
	"room": "room show",
}

// TestFirstReleaseOpens: whoever upgrades from 8b55da9 finds their board again, with its settings, bans, invites, jobs and history.
func TestFirstReleaseOpens(t *testing.T) {
	t.Parallel()
	check := func(n *node, recorded string, adjust adjustment) {
		n.start()
		n.checkAgainstRelease(firstRelease+recorded, adjust)
		n.stop()
	}
	t.Run("data directory of a stopped node", func(t *testing.T) {
		n := newNode(t, "--auth", "invite")
		unpack(t, firstRelease+"data-stopped.tar.gz", n.dir)
		check(n, "embedded", nil)
		n.run("export", "--data-dir", n.dir, "--names", "-o", filepath.Join(n.dir, "history.csv"))
		checkSameFile(t, filepath.Join(n.dir, "history.csv"), gunzipped(t, firstRelease+"history.csv.gz"))
	})
	t.Run("data directory of a killed node", func(t *testing.T) {
		n := newNode(t, "--auth", "invite")
		unpack(t, firstRelease+"data-killed.tar.gz", n.dir)
		check(n, "after-kill", nil)
	})
	restoreIntoEachStore(t, firstRelease, []string{"--auth", "invite"}, func(n *node) {
		check(n, "embedded", func(file string, want, got any) (any, any) {
			if file == "invites" { // backups omit the session key, so the links are new
				for _, invite := range want.([]any) {
					delete(invite.(map[string]any), "link")
				}
			}
			return afterRestore(file, want, got)
		})
	})
	t.Run("exported history", func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "data")
		n := newNode(t)
		n.run("import", gunzipped(t, firstRelease+"history.csv.gz"), "--width", "130", "--height", "80", "--data-dir", dir)
		n.run("export", "--data-dir", dir, "-o", filepath.Join(dir, "board.png"))
		checkSameFile(t, filepath.Join(dir, "board.png"), firstRelease+"board.png")
	})
}

// TestSecondReleaseOpens: whoever upgrades from ffb0388 also finds the names, passwords, roles, reports and room code again, on both stores.
func TestSecondReleaseOpens(t *testing.T) {
	t.Parallel()
	check := func(n *node, recorded string, adjust adjustment) {
		n.env = []string{sharedSessionKey} // that of the recorded boards
		n.start()
		n.checkAgainstRelease(secondRelease+recorded, adjust)
		n.checkNamesAreOwned(secondRelease + recorded + "/links.txt")
		n.stop()
	}
	for _, archive := range []string{"data-stopped.tar.gz", "data-killed.tar.gz"} {
		t.Run(archive, func(t *testing.T) {
			n := newNode(t)
			unpack(t, secondRelease+archive, n.dir)
			check(n, "embedded", nil)
		})
	}
	restoreIntoEachStore(t, secondRelease, nil, func(n *node) { check(n, "embedded", afterRestore) })
	t.Run("keyspace", func(t *testing.T) {
		keyspace := cassandratest.LoadKeyspace(t, "../store/cassandra/testdata/keyspace-0.2.0.cql.gz")
		check(newNode(t, "--store", "cassandra", "--cassandra-hosts", cassandratest.SharedAddr(t), "--cassandra-keyspace", keyspace), "cassandra", nil)
	})
}

// restoreIntoEachStore restores the backup of a release into each store, and calls check with a node that has not started yet.
func restoreIntoEachStore(t *testing.T, release string, flags []string, check func(*node)) {
	restore := func(t *testing.T, storeFlags ...string) {
		n := newNode(t, slices.Concat(flags, storeFlags)...)
		n.run(append([]string{"restore", gunzipped(t, release+"backup.tar.gz"), "--data-dir", n.dir}, storeFlags...)...)
		check(n)
	}
	t.Run("backup", func(t *testing.T) { restore(t) })
	t.Run("backup into Cassandra", func(t *testing.T) {
		restore(t, "--store", "cassandra", "--cassandra-hosts", cassandratest.SharedAddr(t), "--cassandra-keyspace", cassandratest.NewKeyspace(), "--create-schema")
	})
}

// adjustment removes the expected differences from a recorded output and today's. file is a key of recordedCommands.
type adjustment func(file string, want, got any) (any, any)

// afterRestore allows for the version of the settings that a restore adds. Reports belong to an epoch, and a restore starts a new one.
func afterRestore(file string, want, got any) (any, any) {
	switch file {
	case "settings", "reports":
		return nil, nil
	case "settings-history":
		return want, got.([]any)[:len(want.([]any))]
	}
	return want, got
}

// checkAgainstRelease compares the node's output with that recorded in dir, allowing new fields. adjust may be nil.
func (n *node) checkAgainstRelease(dir string, adjust adjustment) {
	n.t.Helper()
	paths, _ := filepath.Glob(filepath.Join(dir, "*.json")) // Glob fails only for a malformed pattern
	if len(paths) < 7 {
		n.t.Fatalf("%s holds only %v", dir, paths)
	}
	for _, path := range paths {
		file := strings.TrimSuffix(filepath.Base(path), ".json")
		var want, got any
		if err := json.Unmarshal([]byte(readFile(n.t, path)), &want); err != nil {
			n.t.Fatal(err)
		}
		n.ctl(&got, strings.Fields(recordedCommands[file])...)
		if adjust != nil {
			want, got = adjust(file, want, got)
		}
		if why := jsonDiff(want, got); why != "" {
			n.t.Errorf("placed ctl %s%s", recordedCommands[file], why)
		}
	}
	n.checkTiles(filepath.Join(dir, "board.bin"))
}

// checkNamesAreOwned checks that each personal link still signs its player in, that strangers cannot take their names, and that the
// password of old-bot still decides. The file has a link's secret and a name on each line.
func (n *node) checkNamesAreOwned(path string) {
	n.t.Helper()
	const asPage = "Origin: " // a program on loopback may use any name, but a page may not
	for line := range strings.Lines(readFile(n.t, path)) {
		secret, name, _ := strings.Cut(strings.TrimSpace(line), " ")
		if who, err := n.api().UseInvite(n.t.Context(), secret, ""); err != nil || string(who.User) != name {
			n.t.Errorf("the link of %s signs in %q, %v", name, who.User, err)
		}
		if a := mustRequest(n.t, http.DefaultClient, http.MethodPost, n.url+"/api/login/"+url.PathEscape(name), "", asPage+n.url); a.status != http.StatusConflict {
			n.t.Errorf("a stranger who asks for the name %s gets %d %s", name, a.status, a.body)
		}
	}
	for password, accepted := range map[string]bool{"secret": true, "wrong": false} {
		a := mustRequest(n.t, http.DefaultClient, http.MethodPost, n.url+"/api/login/old-bot", "user=old-bot&api_type=json&passwd="+password,
			"Content-Type: application/x-www-form-urlencoded", asPage+n.url)
		if strings.Contains(string(a.body), `"errors":[]`) != accepted {
			n.t.Errorf("the password %q of old-bot gets %d %s", password, a.status, a.body)
		}
	}
	n.ctl(nil, "people", "rename", "old-bot", "new-bot")
	if a := mustRequest(n.t, http.DefaultClient, http.MethodPost, n.url+"/api/login/new-bot?passwd=secret", ""); !strings.Contains(string(a.body), `"user":"new-bot"`) {
		n.t.Errorf("after a rename, the password gets %d %s", a.status, a.body)
	}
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
