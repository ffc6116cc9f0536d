//go:build integration

package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store/cassandra"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/smalldisk"
)

// importedFromMs is the time of the first placement of importBoard. The others follow, one a second.
const importedFromMs = 1490991480000

// importBoard fills a new keyspace, and closes its event. The board has enough placements for a checkpoint.
// It returns a data directory that has every kind of derived file.
func importBoard(t *testing.T, colour int) (keyspace []string, dir string) {
	var rows []string
	for i := range 2500 {
		rows = append(rows, fmt.Sprintf("%d,player%d,%d,%d,%d", importedFromMs+1000*i, i%7, i%50, i/50, colour+i%3))
	}
	keyspace, dir = newKeyspace(t), t.TempDir()
	mustRun(t, slices.Concat([]string{"import", writeHistory(t, rows...), "--create-schema"}, keyspace)...)

	config := cassandra.DefaultConfig()
	config.Hosts, config.Keyspace = []string{cassandratest.SharedAddr(t)}, keyspaceIn(keyspace)
	st, err := cassandra.Open(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	if err := replay.WriteCheckpoints(t.Context(), st, filepath.Join(dir, "cache")); err != nil {
		t.Fatal(err)
	}

	s := serveFirstNode(t, keyspace, "--data-dir", dir)
	defer s.stop()
	s.mustCtl("settings", "set", "--frozen", "--yes")
	s.rankings()
	s.pastBoard()
	s.atlas()
	s.awaitSavedRankings()
	return keyspace, dir
}

// rankings waits for the rankings of the whole event.
func (s *testNode) rankings() string {
	var top board.Rankings
	eventually(s.t, "rankings", func() bool {
		var err error
		top, err = (&client.API{URL: s.board}).Rankings(s.t.Context())
		return err == nil && !top.Loading
	})
	return fmt.Sprint(top.Event)
}

// pastBoard waits for a picture of the board before its first checkpoint.
func (s *testNode) pastBoard() (picture []byte) {
	api := &client.API{URL: s.board}
	eventually(s.t, "a past board", func() bool {
		config, err := api.Config(s.t.Context())
		if err == nil {
			picture, err = api.BoardPNGAt(s.t.Context(), config.Epoch, importedFromMs+1_000_000)
		}
		return err == nil
	})
	return picture
}

func (s *testNode) atlas() []byte {
	return visitor{t: s.t, url: s.board}.archived(1, "board.png").body
}

func (s *testNode) awaitSavedRankings() (file []byte) {
	eventually(s.t, "the file of the rankings", func() bool {
		file, _ = os.ReadFile(filepath.Join(s.dir, "cache", "rankings"))
		return file != nil
	})
	return file
}

// fileWarnings returns the warnings that name a file in the node's data directory.
func (s *testNode) fileWarnings() string {
	var status board.Status
	s.ctlJSON(&status, "status")
	ofOtherThings := func(warning string) bool { return !strings.Contains(warning, s.dir+"/") }
	return strings.Join(slices.DeleteFunc(status.Warnings, ofOtherThings), "\n")
}

// copyDerivedFiles copies the derived files of a data directory into another, through change.
func copyDerivedFiles(t *testing.T, from, to string, change func([]byte) []byte) {
	for _, folder := range []string{"cache", "archive"} {
		err := fs.WalkDir(os.DirFS(from), folder, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return errors.Join(err, os.MkdirAll(filepath.Join(to, name), 0o700))
			}
			writeText(t, filepath.Join(to, name), string(change([]byte(readText(t, filepath.Join(from, name))))))
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// fillDerivedFolders puts the folders for derived files on a full disk.
func fillDerivedFolders(t *testing.T, dir string) {
	const diskBytes = 4096
	disk, ok := smalldisk.Mount(t, diskBytes)
	if !ok {
		t.Skip("no permission to mount a small disk: run the test as root")
	}
	writeText(t, filepath.Join(disk, "filler"), strings.Repeat("x", diskBytes))
	for _, folder := range []string{"cache", "archive"} {
		if err := os.Symlink(disk, filepath.Join(dir, folder)); err != nil {
			t.Fatal(err)
		}
	}
}

// Whatever is wrong with its derived files, a node shows nothing wrong, and tells the operator.
func TestBadCacheFolder(t *testing.T) {
	keyspace, goodDir := importBoard(t, 1)
	_, otherDir := importBoard(t, 5)
	first := serveFirstNode(t, keyspace)
	rankings, pastBoard, atlas := first.rankings(), first.pastBoard(), first.atlas()
	if warnings := first.fileWarnings(); warnings != "" {
		t.Errorf("a first start warns: %s", warnings)
	}
	first.stop()

	flipBit := func(b []byte) []byte {
		b[len(b)/2] ^= 1
		return b
	}
	for name, test := range map[string]struct {
		prepare  func(t *testing.T, dir string)
		warnings []string
		noAtlas  bool // the node serves an atlas only from a file
	}{
		"intact": {prepare: func(t *testing.T, dir string) { copyDerivedFiles(t, goodDir, dir, bytes.Clone) }},
		"damaged": {
			prepare:  func(t *testing.T, dir string) { copyDerivedFiles(t, goodDir, dir, flipBit) },
			warnings: []string{"rankings: the file is damaged", ".zip: the file is damaged", "/cache/past/"},
		},
		"of another board": {
			prepare:  func(t *testing.T, dir string) { copyDerivedFiles(t, otherDir, dir, bytes.Clone) },
			warnings: []string{"rankings: the file belongs to another board"},
		},
		"full": {
			prepare: fillDerivedFolders,
			warnings: []string{
				"cannot save the rankings", "cannot write the files of an atlas", "no space left",
				"cannot save the files from which past boards are drawn", "cannot save past boards",
			},
			noAtlas: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			test.prepare(t, dir)
			s := serveFirstNode(t, keyspace, "--data-dir", dir)
			if got := s.rankings(); got != rankings {
				t.Errorf("got the rankings %s, want %s", got, rankings)
			}
			if !bytes.Equal(s.pastBoard(), pastBoard) {
				t.Error("the past board differs")
			}
			if test.noAtlas {
				reply := visitor{t: t, url: s.board}.send("GET", "/archive/1/event.zip", "")
				wantContains(t, string(reply.want(http.StatusServiceUnavailable).body), "cannot use its disk")
			} else if !bytes.Equal(s.atlas(), atlas) {
				t.Error("the atlas differs")
			}
			for _, words := range test.warnings {
				eventually(t, "the warning "+words, func() bool { return strings.Contains(s.fileWarnings(), words) })
			}
			if got := s.fileWarnings(); len(test.warnings) == 0 && got != "" {
				t.Errorf("got the warnings %s", got)
			}
		})
	}
}

// The saved rankings must reach each node that joins, so that they outlive the node that has counted them.
// Package ranking tests how little the next jobs node reads.
func TestSavedRankingsOutliveTheirNode(t *testing.T) {
	keyspace, dir := importBoard(t, 1)
	node := serveFirstNode(t, keyspace, "--data-dir", dir)
	rankings, file := node.rankings(), node.awaitSavedRankings()
	for range 2 {
		next := node.serveNextNode()
		if !bytes.Equal(next.awaitSavedRankings(), file) { // nobody has asked that node to count
			t.Error("the new node has another file")
		}
		node.stop()
		node = next
		if got := node.rankings(); got != rankings {
			t.Errorf("got the rankings %s, want %s", got, rankings)
		}
		if warnings := node.fileWarnings(); warnings != "" {
			t.Errorf("got the warnings %s", warnings)
		}
	}
}
