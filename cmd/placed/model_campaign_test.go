//go:build integration && campaign

package main

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/test/model"
)

// playInRealTime plays each scene of the model test on another set-up. The seeds mostly wait, so several run at once.
func playInRealTime(t *testing.T, atOnce int, pause time.Duration, setUp func(*modelNode), without ...string) {
	captcha := startModelCaptcha(t)
	var games errgroup.Group
	games.SetLimit(atOnce)
	for seed := 1; seed <= model.SeedsForAllScenes(); seed++ {
		games.Go(func() error {
			t.Run(strconv.Itoa(seed), func(t *testing.T) {
				node := newModelNode(t, captcha)
				steps := model.Steps(seed, without...)
				setUp(node)
				if node.emptyStore == nil { // only the embedded store has a continuous backup
					node.prepareFor(seed, steps)
				}
				if err := model.Play(t.Context(), node, steps, pause); err != nil {
					t.Fatalf("\n%v", err)
				}
			})
			return nil
		})
	}
	_ = games.Wait()
}

// Cassandra has no reset and no folder to copy, and takes a backup only into an empty keyspace.
func TestModelOnCassandra(t *testing.T) {
	playInRealTime(t, 4, 20*time.Millisecond, func(m *modelNode) {
		m.emptyStore = func() []string {
			if m.storeFlags != nil { // otherwise a restore would keep the protections of the old keyspace
				runCQL(m.t, "DELETE FROM "+keyspaceIn(m.storeFlags)+".board WHERE id = 'board'")
			}
			return append(newKeyspace(m.t), "--create-schema")
		}
		m.storeFlags = m.emptyStore()
	}, "restore", "restore twice", "restore --exact", "back up with a plan", "back up before a plan runs",
		"reset", "copy the disk")
}

// An edge polls for some changes once a second.
func TestModelThroughAnEdge(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	playInRealTime(t, 8, 1500*time.Millisecond, func(m *modelNode) { m.withEdge = true })
}
