package main

import (
	"archive/zip"
	"os"
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// TestPartyOfReleaseContinues: after an upgrade, a party keeps its ports, title and tiles.
// It opens the link of Ada, the first of its two hosts.
func TestPartyOfReleaseContinues(t *testing.T) {
	for _, release := range []string{"0.6.0", "0.7.0"} {
		t.Run(release, func(t *testing.T) { checkPartyContinues(t, "testdata/party-"+release+".zip") })
	}
}

// checkPartyContinues starts the party whose folder is in a zip file, and checks its ports, host and board.
func checkPartyContinues(t *testing.T, zipFile string) {
	p := newParty(t)
	unzipDataDir(t, zipFile, p.dir)
	wantPorts := partyPorts{Players: 8082, Operators: 8081}
	if ports, err := p.savedPorts(); err != nil || ports != wantPorts {
		t.Errorf("the saved ports are %+v, %v, want %+v", ports, err, wantPorts)
	}
	if err := os.Remove(p.portsPath()); err != nil { // the test must not take the ports of a real board
		t.Fatal(err)
	}

	s, link := startParty(t, p)
	host := &client.API{URL: s.board}
	if _, err := host.UseInvite(t.Context(), link, ""); err != nil {
		t.Fatal(err)
	}
	if me, err := host.Me(t.Context()); err != nil || me.Role != board.RoleHost || me.User != "Ada" {
		t.Errorf("the link signs in as %+v, %v, want the host Ada", me, err)
	}
	if tile, err := host.Tile(t.Context(), 0, 1); err != nil || tile.Colour != 6 || tile.User != "René" {
		t.Errorf("the tile is %+v, %v, want colour 6 by René", tile, err)
	}
	if title := s.settings("get").Title; title != "Geburtstag" {
		t.Errorf("the title is %q, want Geburtstag", title)
	}
}

// unzipDataDir unpacks a data directory, and gives each file its original permissions.
func unzipDataDir(t *testing.T, path, dir string) {
	t.Helper()
	archive, err := zip.OpenReader(path)
	if err != nil {
		t.Fatal(err)
	}
	defer archive.Close()
	if err := os.CopyFS(dir, archive); err != nil {
		t.Fatal(err)
	}
	for _, file := range archive.File {
		if err := os.Chmod(filepath.Join(dir, file.Name), file.Mode()); err != nil {
			t.Fatal(err)
		}
	}
}
