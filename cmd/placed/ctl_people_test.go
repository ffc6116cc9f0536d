package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/client"
)

// A backup from before an erasure has the name. Restoring it over the board must not bring that back, nor lose players who came later.
func TestErasureAndRenameOutliveARestore(t *testing.T) {
	dir, archive := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "board.tar")
	s := serveOpen(t, dir)
	join := func(name string) *client.API { // a program behind a proxy gets a generated ID, as a browser does
		api := &client.API{URL: s.board, HTTPClient: elsewhere}
		if _, err := api.Login(t.Context(), name); err != nil {
			t.Fatal(err)
		}
		return api
	}
	place(t, join("Erika"), client.PostRequest{X: 1, Y: 1, Colour: 3})
	place(t, join("Rude"), client.PostRequest{X: 2, Y: 1, Colour: 3})
	s.verify()
	mustRun(t, "backup", "--admin", s.admin, archive)
	failsWith(t, s.ctl("people", "rename", "Rude", "erika"), "looks like")
	wantContains(t, s.mustCtl("people", "rename", "Rude", "Robin").stdout, "Rude is now called Robin")
	wantContains(t, s.mustCtl("people", "erase", "Erika", "--yes").stdout, `now show "former player`)
	late := join("Late")
	s.stop()

	mustRun(t, "restore", "--yes", archive)
	history := runPlaced(t.Context(), "export", "--names", "--quiet", "-o", "-").stdout
	s = serveOpen(t, dir)
	list := s.mustCtl("people", "list").stdout
	for _, text := range []string{history, list} {
		if wantContains(t, text, "Robin", "former player"); strings.Contains(text, "Erika") || strings.Contains(text, "Rude") {
			t.Errorf("a former name is back in:\n%s", text)
		}
	}
	late.URL = s.board
	if me, err := late.Me(t.Context()); me.User != "Late" || err != nil {
		t.Errorf("the player who came after the backup is %+v, %v", me, err)
	}
}
