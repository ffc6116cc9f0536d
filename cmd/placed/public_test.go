package main

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/color"
	"image/gif"
	"image/png"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// ownerWithEdge is an owner that can restart, and an edge that keeps running meanwhile.
type ownerWithEdge struct {
	t           *testing.T
	dir, remote string
	owner, edge *testNode
}

func startOwnerWithEdge(t *testing.T) *ownerWithEdge {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	b := &ownerWithEdge{t: t, dir: filepath.Join(t.TempDir(), "data"), remote: testport.Command.Free(t)}
	b.startOwner("--width", "20", "--height", "20", "--cooldown", "0s")
	b.edge = startServe(t, "--edge-of", b.remote)
	return b
}

func (b *ownerWithEdge) startOwner(flags ...string) {
	b.t.Setenv("PLACED_DATA_DIR", b.dir)
	defer os.Unsetenv("PLACED_DATA_DIR") // the edge has a directory of its own
	b.owner = startServe(b.t, append(flags, "--gossip-listen", "127.0.0.1:0", "--remote-listen", b.remote)...)
}

func (b *ownerWithEdge) paint(name string, x, y, colour int) {
	place(b.t, b.owner.login(name), client.PostRequest{X: x, Y: y, Colour: colour})
}

// change runs a command in a millisecond of its own.
func (b *ownerWithEdge) change(args ...string) {
	awaitClock(b.t, time.Now().UnixMilli())
	b.owner.mustCtl(args...)
	awaitClock(b.t, time.Now().UnixMilli())
}

// pastBoardPath waits for the next whole second, and returns the path of that second's picture.
func (b *ownerWithEdge) pastBoardPath() string {
	atMs := (time.Now().UnixMilli()/1000 + 1) * 1000
	awaitClock(b.t, atMs)
	var status struct{ Epoch string }
	b.owner.ctlJSON(&status, "status")
	return fmt.Sprintf("/api/v1/past/%s/board.png?at_ms=%d", status.Epoch, atMs)
}

// download asks until a node answers with a file.
func (s *testNode) download(path string) (file []byte, etag string) {
	s.t.Helper()
	eventually(s.t, path, func() bool {
		response, body, err := testrequest.Try(s.t.Context(), http.DefaultClient, http.MethodGet, s.board+path, "")
		if err != nil || response.StatusCode != http.StatusOK {
			return false
		}
		file, etag = []byte(body), response.Header.Get("ETag")
		return true
	})
	return file, etag
}

// coloursIn returns the colours other than 0 in a PNG, GIF or CSV file, ascending.
func coloursIn(t *testing.T, file []byte) []uint8 {
	t.Helper()
	var all []uint8
	if picture, err := png.Decode(bytes.NewReader(file)); err == nil {
		all = picture.(*image.Paletted).Pix
	} else if film, err := gif.DecodeAll(bytes.NewReader(file)); err == nil {
		for _, frame := range film.Image {
			transparent := func(index uint8) bool { return frame.Palette[index] == color.RGBA{} }
			all = append(all, slices.DeleteFunc(frame.Pix, transparent)...)
		}
	} else {
		for _, row := range strings.Fields(string(file))[1:] {
			all = append(all, row[len(row)-1]-'0')
		}
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(colour uint8) bool { return colour == 0 })
}

// What a host publishes has neither a hidden event nor a surprise that never opened, whichever process makes it.
func TestOneRuleSaysWhatIsPublic(t *testing.T) {
	const testTile, painted, hidden, surprise = 2, 3, 5, 9
	b := startOwnerWithEdge(t)
	b.paint("ann", 1, 1, hidden)
	b.change("event", "next", "--yes", "--wait")
	b.change("settings", "set", "--yes", "--no-frozen")
	b.paint("ann", 15, 15, testTile)
	b.change("settings", "set", "--yes", "--open-area", "0,0,10,10")
	picture := image.NewPaletted(image.Rect(0, 0, 2, 2), archive.Palette(board.DefaultPalette()[surprise:][:1]))
	var encoded strings.Builder
	if err := png.Encode(&encoded, picture); err != nil {
		t.Fatal(err)
	}
	b.change("stamp", tempFile(t, "surprise.png", encoded.String()), "--at", "15,15", "--yes", "--wait")
	b.paint("bob", 2, 2, painted)
	pastBoard, paintedMs := b.pastBoardPath(), fmt.Sprint(time.Now().UnixMilli())
	b.change("event", "next", "--yes", "--wait")
	b.change("event", "hide", "1")

	public := []uint8{testTile, painted}
	checkExports := func(source ...string) {
		for format, complete := range map[string][]uint8{
			"csv": {testTile, painted, hidden},
			"gif": {testTile, painted, hidden},
			"png": {testTile, painted},
		} {
			byDefault := public
			if format == "csv" {
				byDefault = complete
			}
			for flag, want := range map[string][]uint8{"--public": public, "--public=false": complete, "": byDefault} {
				args := []string{"export", "--format", format, "--rect", "0,0,20,20", "--to", paintedMs}
				args = slices.Concat(args, strings.Fields(flag), source)
				r := runPlaced(t.Context(), args...)
				if r.code != 0 {
					t.Fatalf("%v: %s", args, r.stderr)
				}
				if got := coloursIn(t, []byte(r.stdout)); !slices.Equal(got, want) {
					t.Errorf("%v has the colours %v, want %v", args, got, want)
				}
			}
		}
	}
	for _, node := range []*testNode{b.edge, b.owner} {
		checkExports("--admin", node.admin, "--data-dir", node.dir)
		for _, path := range []string{"/archive/2/board.png", "/archive/2/film.gif", pastBoard} {
			file, _ := node.download(path)
			if got := coloursIn(t, file); !slices.Equal(got, public) {
				t.Errorf("%s has the colours %v, want %v", path, got, public)
			}
		}
	}
	b.edge.stop()
	b.owner.stop()
	checkExports("--data-dir", b.dir)
}

// derivedFiles returns when each file that a node has derived was written.
func derivedFiles(dir string) map[string]time.Time {
	files := map[string]time.Time{}
	for _, folder := range []string{"archive", "cache/past"} {
		_ = filepath.Walk(filepath.Join(dir, folder), func(path string, info fs.FileInfo, err error) error {
			if err == nil && !info.IsDir() {
				files[path] = info.ModTime()
			}
			return nil
		})
	}
	return files
}

// An operator puts back an older copy of the store, and the event ends a second time. The edge keeps running.
func TestNoNodeServesAnotherHistory(t *testing.T) {
	const early, lost, instead = 3, 5, 7
	const edgeRestarts = "this edge restarts"
	b := startOwnerWithEdge(t)
	b.change("event", "next", "--yes", "--wait") // after a restart, the first use of this feature would wait
	b.change("settings", "set", "--yes", "--no-frozen")
	b.paint("ann", 1, 1, early)
	b.owner.stop()
	stored, older := filepath.Join(b.dir, "board"), t.TempDir()
	if err := os.CopyFS(older, os.DirFS(stored)); err != nil {
		t.Fatal(err)
	}

	b.startOwner()
	b.paint("troll", 5, 5, lost)
	pastBoard := b.pastBoardPath()
	b.change("event", "next", "--yes", "--wait")
	want := func(path string, colours ...uint8) (etag string) {
		t.Helper()
		for _, node := range []*testNode{b.edge, b.owner} {
			var file []byte
			file, etag = node.download(path)
			if got := coloursIn(t, file); !slices.Equal(got, colours) {
				t.Errorf("%s%s has the colours %v, want %v", node.board, path, got, colours)
			}
		}
		return etag
	}
	etag := want("/archive/2/board.png", early, lost)
	want(pastBoard, early, lost)

	b.owner.stop()
	files := derivedFiles(b.dir)
	b.startOwner()
	want(pastBoard, early, lost)
	if want("/archive/2/board.png", early, lost) != etag || len(files) < 3 || !maps.Equal(files, derivedFiles(b.dir)) {
		t.Errorf("a normal restart has changed the files from %v to %v", files, derivedFiles(b.dir))
	}
	b.edge.download("/archive/") // it needs the owner's store
	if log := b.edge.stderr.String(); strings.Contains(log, edgeRestarts) {
		t.Errorf("a normal restart has ended the edge's sessions: %s", log)
	}

	b.owner.stop()
	if err := errors.Join(os.RemoveAll(stored), os.CopyFS(stored, os.DirFS(older))); err != nil {
		t.Fatal(err)
	}
	b.startOwner()
	b.paint("bob", 5, 5, instead)
	b.change("event", "next", "--yes", "--wait")
	if want("/archive/2/board.png", early, instead) == etag {
		t.Error("caches keep the atlas of the lost history")
	}
	want(pastBoard, early)
	wantContains(t, b.edge.stderr.String(), edgeRestarts)
}
