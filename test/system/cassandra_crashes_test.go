//go:build integration && campaign && unix

package system

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

const (
	cassandraCrashes = 20
	tilesPerCrash    = 100 // one row of the board
)

// crashingBoard is a board of one block, on a Cassandra of its own.
type crashingBoard struct {
	*testCluster
	cassandra *cassandratest.Node
}

func startCrashingBoard(t *testing.T, options cassandratest.Options, flags ...string) crashingBoard {
	options.Dir = t.TempDir()
	cassandra, err := cassandratest.Start(t.Context(), options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cassandra.Kill() })
	flags = append(flags, "--width", "100", "--height", "100", "--cooldown", "0s")
	return crashingBoard{startCluster(t, setup{nodes: 1, hosts: []string{cassandra.Addr()}, flags: flags}), cassandra}
}

// paintAndCrash paints a row, and kills Cassandra right after the last tile was accepted. It then restarts Cassandra.
func (b crashingBoard) paintAndCrash(y int, alsoKillNode bool) {
	session := b.nodes[0].connect(client.Options{Anonymous: true})
	defer session.Close()
	for x := range tilesPerCrash {
		placeUntil(b.t, session, board.Point{X: x, Y: y}, 5, board.CodeOK)
	}
	err := b.cassandra.Kill()
	if alsoKillNode {
		b.nodes[0].kill()
	}
	if err := errors.Join(err, b.cassandra.Restart(b.t.Context())); err != nil {
		b.t.Fatal(err)
	}
	if alsoKillNode {
		b.nodes[0].launch()
	}
	b.nodes[0].awaitReady()
}

// TestCassandraCrashesLoseNothing kills Cassandra 20 times on each setting with which a node starts (I2).
// Every other crash takes the node along.
func TestCassandraCrashesLoseNothing(t *testing.T) {
	for name, options := range map[string]cassandratest.Options{"batch": {}, "group": {GroupSync: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := startCrashingBoard(t, options)
			for y := range cassandraCrashes {
				b.paintAndCrash(y, y%2 == 1)
				accepted, stored := (y+1)*tilesPerCrash, len(b.journals().placements)
				t.Logf("after crash %d: %d tiles accepted, %d in the journal", y+1, accepted, stored)
				if stored != accepted {
					t.FailNow()
				}
			}
			b.nodes[0].verify()
			if b.nodes[0].warnsOf(lossWarning) {
				t.Error("the status warns of a loss")
			}
		})
	}
}

// TestCassandraCrashesAndRevival crashes a Cassandra with its default settings until it loses commits for real.
func TestCassandraCrashesAndRevival(t *testing.T) {
	b := startCrashingBoard(t, cassandratest.Options{PeriodicSync: true}, "--cassandra-accept-loss")
	n := b.nodes[0]
	viewer := n.connect(client.Options{Whole: true, Mirror: true})
	lost := 0
	for y := 0; lost == 0; y++ {
		if y == cassandraCrashes {
			t.Skip("no crash has lost a tile")
		}
		b.paintAndCrash(y, false)
		lost = (y+1)*tilesPerCrash - len(b.journals().placements)
	}
	t.Logf("the crash has lost %d tiles", lost)
	ann := n.connect(client.Options{Name: "ann"})
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	_, _ = ann.Place(ctx, board.Point{Y: 99}, 6) // it gets no final answer from the dead region
	cancel()
	eventually(t, waitTimeout, "the warning", func() bool { return n.warnsOf("region 0,0") })

	n.stop()
	t.Log(strings.TrimSpace(n.run(b.reviveArgs()...)))
	n.start()
	placeUntil(t, n.connect(client.Options{Name: "bob"}), board.Point{X: 1, Y: 99}, 7, board.CodeOK)
	wantMirror(t, viewer, n)
	n.verify()
}
