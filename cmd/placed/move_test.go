//go:build integration

package main

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

// newKeyspace returns the flags for a keyspace that does not exist yet.
func newKeyspace(t *testing.T) []string {
	return []string{"--store", "cassandra", "--cassandra-hosts", cassandratest.SharedAddr(t), "--cassandra-keyspace", cassandratest.NewKeyspace(), "--cassandra-timeout", "1m"}
}

// keyspaceIn returns the keyspace that the flags of newKeyspace name.
func keyspaceIn(flags []string) string { return flags[slices.Index(flags, "--cassandra-keyspace")+1] }

// runCQL runs a statement. If it returns a row, columns get its values.
func runCQL(t testing.TB, statement string, columns ...any) {
	t.Helper()
	cluster := gocql.NewCluster(cassandratest.SharedAddr(t))
	cluster.Timeout = time.Minute
	session, err := cluster.CreateSession()
	if err != nil {
		t.Fatal(err)
	}
	defer session.Close()
	if len(columns) > 0 {
		err = session.Query(statement).Scan(columns...)
	} else {
		err = session.Query(statement).Exec()
	}
	if err != nil {
		t.Fatal(err)
	}
}

// formatOf returns the format number in the keyspace that the flags of newKeyspace name.
func formatOf(t *testing.T, flags []string) (format int) {
	t.Helper()
	runCQL(t, "SELECT format FROM "+keyspaceIn(flags)+".board", &format)
	return format
}

func wantBoardExists(t *testing.T, command []string) {
	t.Helper()
	if r := runPlaced(t.Context(), command...); r.code != 1 || !strings.Contains(r.stderr, "has a board already") {
		t.Errorf("%s into a keyspace with a board: got %+v", command[0], r)
	}
}

// describe returns what operators and players see of a board.
func (s *testNode) describe() string {
	s.t.Helper()
	var text strings.Builder
	for _, command := range []string{"people list", "moderator list", "ban list --all", "jobs", "groups list", "painters 0,0,200,200"} {
		text.WriteString(s.mustCtl(strings.Fields("-o json " + command)...).stdout)
	}
	settings := s.settings("get")
	logo, picture := s.publicBody("/api/v1/attachments/logo/"+settings.LogoID), s.export("png")
	fmt.Fprintf(&text, "%s %d %x\n", settings.Title, settings.CooldownMs, sha256.Sum256([]byte(logo+picture)))
	text.WriteString(s.publicBody("/api/v1/users/Ann/history") + s.publicBody("/api/v1/tiles/20/20") + s.export("csv", "--names"))
	return regexp.MustCompile(`localhost:\d+`).ReplaceAllString(text.String(), "") // links have the node's address
}

func (s *testNode) publicBody(path string) string {
	s.t.Helper()
	return string(visitor{t: s.t, url: s.board}.send("GET", path, "").want(200).body)
}

func (s *testNode) export(format string, flags ...string) string {
	s.t.Helper()
	path := filepath.Join(s.t.TempDir(), "export."+format)
	mustRun(s.t, append([]string{"export", "--admin", s.admin, "--data-dir", s.dir, "-o", path}, flags...)...)
	return readText(s.t, path)
}

// TestMoveBetweenStores takes a board from the embedded store to Cassandra and back. Then it backs Cassandra up during a storm.
func TestMoveBetweenStores(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	dir, keyspace := t.TempDir(), newKeyspace(t)
	first, second := filepath.Join(dir, "first.tar"), filepath.Join(dir, "second.tar")
	s := startServe(t, "--width", "200", "--height", "200", "--cooldown", "0s", "--title", "Club")
	ann, troll := s.login("Ann"), s.login("troll")
	place(t, troll, client.PostRequest{X: 1, Y: 1, Colour: 9})
	s.mustCtl("moderator", "add", "Hal", "--role", "host")
	_, group := s.foundGroup()
	s.mustCtl("ban", "troll", "--why", "spam")
	s.mustCtl("rollback", "--user", "troll", "--since", "1h", "--yes", "--wait")
	s.mustCtl("stamp", writePicture(t, "rb", ".n"), "--at", "20,20", "--yes", "--wait")
	s.settings("set", "--cooldown", "1h", "--logo", noisyPNG(t, 1))
	eventually(t, "the cooldown", func() bool { return s.settings("get").CooldownMs > 0 })
	place(t, ann, client.PostRequest{X: 150, Y: 150, Colour: 5})
	eventually(t, "Ann's history and network, which are written in the background", func() bool {
		return strings.Contains(s.publicBody("/api/v1/users/Ann/history"), `"x"`) &&
			strings.Contains(s.mustCtl("-o", "json", "painters", "100,100,100,100").stdout, `"arrived_ms"`)
	})
	want := s.describe()
	wantSame := func(s *testNode) {
		t.Helper()
		if got := s.describe(); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
		s.publicBody(fmt.Sprintf("/api/v1/groups/%s/pictures/%s", group.ID, group.Templates[0].Picture))
		_, err := s.as(ann).PostPlacement(t.Context(), rand.Text(), client.PostRequest{X: 2, Y: 2, Colour: 5})
		if problem, ok := errors.AsType[*client.Problem](err); !ok || problem.Code != "cooldown" {
			t.Errorf("Ann's placement: got %v, want her cooldown to run on", err)
		}
		s.verify()
	}
	mustRun(t, "backup", first, "--admin", s.admin, "--data-dir", s.dir)
	s.stop()

	restore := slices.Concat([]string{"restore", first, "--data-dir", s.dir}, keyspace)
	mustRun(t, append(restore, "--create-schema")...)
	wantOldBoardRefused(t, s.dir)
	wantBoardExists(t, restore)
	if format := formatOf(t, keyspace); format == store.FormatVersion {
		t.Errorf("the keyspace has format %d, so 0.2.0 would serve it and misread the stamp", format)
	}
	startServe(t, "--data-dir", s.dir).stop() // the move is not final yet
	onCassandra := startServe(t, append(keyspace, "--data-dir", s.dir)...)
	wantOldBoardRefused(t, s.dir)
	wantSame(onCassandra)
	mustRun(t, slices.Concat([]string{"backup", second, "--data-dir", dir}, keyspace)...)
	wantSame(serveBackup(t, second))

	backUpDuringAStorm(t, onCassandra)
}

// as returns a client of this node with the token that a player got from another one.
func (s *testNode) as(player *client.API) *client.API {
	api := &client.API{URL: s.board}
	api.SetToken(player.Token())
	return api
}

// serveBackup restores an archive into a new data directory, and serves it.
func serveBackup(t *testing.T, archive string) *testNode {
	t.Helper()
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	mustRun(t, "restore", archive)
	return startServe(t)
}

// backUpDuringAStorm downloads a backup while players place and a rollback runs. TestCopyDuringAStorm tries many more moments.
func backUpDuringAStorm(t *testing.T, s *testNode) {
	s.settings("set", "--cooldown", "0s")
	ctx, endStorm := context.WithCancel(t.Context())
	var storm sync.WaitGroup
	defer storm.Wait()
	defer endStorm()
	players, accepted := make([]*client.API, 4), make([]atomic.Int64, 4)
	for i := range players {
		players[i] = s.login(fmt.Sprint("player", i+2))
		storm.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				outcome, err := players[i].PostPlacement(ctx, rand.Text(), client.PostRequest{X: n * 37 % 200, Y: 40 * (i + 1), Colour: 3})
				if err == nil && outcome.Verdict == "accepted" {
					accepted[i].Add(1)
				}
			}
		})
	}
	eventually(t, "the storm", func() bool { return accepted[0].Load() > 5 })
	s.mustCtl("stamp", writePicture(t, slices.Repeat([]string{strings.Repeat("r", 100)}, 30)...), "--at", "0,0", "--yes")
	s.mustCtl("rollback", "--rect", "0,0,200,30", "--since", "1h", "--yes")
	before := make([]int64, len(players))
	for i := range before {
		before[i] = accepted[i].Load()
	}
	archive := filepath.Join(t.TempDir(), "storm.tar")
	mustRun(t, "backup", archive, "--admin", s.admin, "--data-dir", s.dir)
	endStorm()

	restored := serveBackup(t, archive)
	for i, player := range players {
		place(t, restored.as(player), client.PostRequest{X: 199, Y: 40 * (i + 1), Colour: 4})
	}
	history := restored.export("csv", "--names")
	for i, want := range before {
		if got := int64(strings.Count(history, fmt.Sprint("player", i+2))); got <= want {
			t.Errorf("player %d has %d placements, want the %d before the backup and a new one", i, got, want)
		}
	}
	restored.verify()
}

func TestImportIntoCassandra(t *testing.T) {
	keyspace := newKeyspace(t)
	command := slices.Concat([]string{"import", writePicture(t, "rb", "nr"), "--create-schema"}, keyspace)
	mustRun(t, command...)
	wantBoardExists(t, command)
	var report board.VerifyReport
	if startServe(t, keyspace...).ctlJSON(&report, "verify"); report.Placements != 4 || report.Count != 0 {
		t.Errorf("got %+v, want 4 placements and no violation", report)
	}
}

// TestContinuousBackupIntoCassandra also checks that a node on Cassandra notices another session key.
func TestContinuousBackupIntoCassandra(t *testing.T) {
	folder, keyspace := t.TempDir(), newKeyspace(t)
	s := startServe(t, "--width=20", "--height=20", "--cooldown=0s", "--backup-to", folder)
	ann := s.login("Ann")
	place(t, ann, client.PostRequest{X: 0, Y: 0, Colour: 5})
	s.stop()

	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	mustRun(t, append([]string{"restore", folder, "--create-schema"}, keyspace...)...)
	s = startServe(t, append(keyspace, "--backup-to", folder)...)
	ann.URL = s.board
	place(t, ann, client.PostRequest{X: 1, Y: 0, Colour: 6}) // a restored board sends nothing before its first change
	s.deleteOldBoard(folder)
	s.stop() // a start lists the bucket at once
	s = startServe(t, append(keyspace, "--backup-to", folder)...)
	s.awaitCopyWithoutWarnings()
	wantContains(t, s.publicBody("/api/v1/tiles/0/0"), "Ann")
	if status := s.mustCtl("status").stdout; strings.Contains(status, "session key") {
		t.Errorf("got %s, want no warning about the restored key", status)
	}
	s.stop()

	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	wantContains(t, startServe(t, keyspace...).mustCtl("status").stdout, "the session key is not this board's")
}
