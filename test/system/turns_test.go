//go:build integration && unix

package system

import (
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// savingFlags make a board on which a user has all six turns right after their first tile.
var savingFlags = []string{"--width", "100", "--height", "100", "--saved-turns", "6", "--cooldown", "0s"}

// newSaver returns the token of a user who has placed one tile, and holds six turns under a cooldown of an hour.
func (n *node) newSaver() string {
	n.t.Helper()
	session := n.connect(client.Options{Name: "ada"})
	if o, err := session.Place(n.t.Context(), board.Point{}, 1); err != nil || o.Verdict != board.VerdictAccepted {
		n.t.Fatalf("the first placement got %+v, %v", o, err)
	}
	n.set("--cooldown", "1h")
	eventually(n.t, readyTimeout, "the cooldown to be active on every shard", func() bool { return n.status().InForce })
	return session.Token()
}

func (n *node) wantTurns(token string, count int) {
	n.t.Helper()
	api := n.api()
	api.SetToken(token)
	if me, err := api.Me(n.t.Context()); err != nil || me.Turns.Count != count {
		n.t.Errorf("the user is %+v, want %d turns: %v", me, count, err)
	}
}

// TestSavedTurnsAreExact lets 100 connections of one user keep trying on three nodes. After the first tile, the node that owns the user's shard
// is killed, and the cooldown is halved. The user must get exactly the six tiles that they have saved.
func TestSavedTurnsAreExact(t *testing.T) {
	t.Parallel()
	c := startCluster(t, setup{flags: savingFlags})
	token := c.nodes[0].newSaver()
	c.nodes[1].wantTurns(token, 6)
	owner := c.nodes[slices.IndexFunc(c.nodes, func(n *node) bool { return n.metrics()[`placed_placements_total{result="accepted"}`] > 0 })]

	var sessions []*client.Session
	for i := range 100 {
		sessions = append(sessions, c.nodes[i%len(c.nodes)].connect(client.Options{Token: token}))
	}
	var trying sync.WaitGroup
	var kill sync.Once
	killNow := make(chan struct{})
	for i, session := range sessions {
		trying.Go(func() {
			for {
				o, err := session.Place(t.Context(), board.Point{X: i, Y: 1}, 2)
				if err != nil || o.Code == board.CodeCooldown && o.WaitMs > time.Minute.Milliseconds() {
					return
				}
				if o.Verdict == board.VerdictAccepted {
					kill.Do(func() { close(killNow) })
				}
				load.Sleep(t.Context(), 250*time.Millisecond) // to stay within the rate limit of a connection
			}
		})
	}
	select {
	case <-killNow:
	case <-time.After(waitTimeout):
		t.Fatal("no saved turn was accepted")
	}
	owner.kill()
	c.running()[0].set("--cooldown", "30m")
	owner.start()
	done := make(chan struct{})
	go func() { trying.Wait(); close(done) }()
	select {
	case <-done:
	case <-time.After(takeOverTimeout):
		t.Fatal("some connections were never told to wait for the cooldown")
	}

	for _, n := range c.nodes {
		n.wantTurns(token, 0)
	}
	eventually(t, waitTimeout, "the first tile and exactly six more", func() bool { return c.nodes[0].verify().Placements == 1+6 })
}

// A restore brings back the turns of the backup. After a reset, everybody is a newcomer. Older releases stay locked out.
func TestSavedTurnsAfterRestoreAndReset(t *testing.T) {
	t.Parallel()
	n := startNode(t, savingFlags...)
	token := n.newSaver()
	place := func() {
		t.Helper()
		api := n.api()
		api.SetToken(token)
		if _, err := api.PostPlacement(t.Context(), time.Now().String(), client.PostRequest{X: 1, Colour: 2}); err != nil {
			t.Fatal(err)
		}
	}
	place()
	archive := filepath.Join(t.TempDir(), "board.tar")
	n.run("backup", archive, "--admin", n.adminURL, "--data-dir", n.dir)
	place()
	n.wantTurns(token, 4)
	n.kill()
	n.run("restore", archive, "--data-dir", n.dir, "--yes")
	n.start()
	n.wantTurns(token, 5)
	n.verify()

	n.ctl(nil, "board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "second.tar"))
	eventually(t, readyTimeout, "the new board", func() bool {
		config, err := n.api().Config(t.Context())
		return err == nil && config.Settings.Version == 1 && n.isReady()
	})
	n.wantTurns(token, 1)
	var report board.ClusterReport
	if n.ctl(&report, "cluster", "status"); report.Upgrade.Level == 0 || n.settings().SavedTurns != 6 {
		t.Errorf("after the reset, the board has format %d and the settings %+v", report.Upgrade.Level, n.settings())
	}
}
