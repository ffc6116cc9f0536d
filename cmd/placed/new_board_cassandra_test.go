//go:build integration

package main

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/placed-board/placed/client"
)

// The files for compose and Kubernetes always pass --create-schema. A lost keyspace must not become an empty board.
func TestNoNewBoardInALostKeyspace(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", t.TempDir())
	flags := []string{"--create-schema", "--backup-to", t.TempDir(), "--width=20", "--height=20"}
	first := startServe(t, slices.Concat(flags, newKeyspace(t))...)
	ann := first.login("Ann")
	place(t, ann, client.PostRequest{X: 1, Y: 1, Colour: 5})
	archive := filepath.Join(t.TempDir(), "board.tar")
	mustRun(t, "backup", archive, "--admin", first.admin)
	first.stop()

	lost := slices.Concat(flags, newKeyspace(t))
	r := tryToServe(t, lost...)
	if r.code != 2 {
		t.Errorf("got %+v, want the exit code 2", r)
	}
	wantContains(t, r.stderr, "placed restore", "--cassandra-keyspace")
	mustRun(t, suggestedRestore(t, r.stderr)...)
	restored := startServe(t, lost...)
	wantSignedIn(t, restored, ann)
	restored.stop()

	t.Setenv("PLACED_DATA_DIR", t.TempDir())
	other := append(newKeyspace(t), "--create-schema")
	mustRun(t, append([]string{"restore", archive}, other...)...)
	wantSignedIn(t, startServe(t, other...), ann)
}
