package transport

import (
	"bytes"
	"context"
	"fmt"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/pastboard"
	"github.com/placed-board/placed/transport/placementlog"
	"github.com/placed-board/placed/wire"
)

// visible says for each public reader whether it shows the tile (1, 2) as the troll has painted it.
func (h *harness) visible(atMs int64) map[string]bool {
	h.t.Helper()
	seen := map[string]bool{}
	for _, path := range []string{"/api/v1/tiles/1/2", "/api/v1/tiles/1/2/history", "/api/v1/users/troll/history", "/api/place/pixel.json?x=1&y=2"} {
		res := h.do("GET", path, "", h.bearer("reader"))
		wantStatus(h.t.(*testing.T), path, res, 200)
		seen[path] = bytes.Contains(res.body, []byte(`"troll"`))
	}
	for _, path := range []string{fmt.Sprintf("/api/v1/past/%016x/board.png?at_ms=%d", h.deps.Board.Epoch(), atMs), "/api/v1/heat.png"} {
		seen[path] = h.differsAt(h.do("GET", path, ""), 1, 2)
	}
	return seen
}

// differsAt reports whether a pixel of a picture differs from its first one.
func (h *harness) differsAt(res response, x, y int) bool {
	h.t.Helper()
	img, err := png.Decode(bytes.NewReader(res.body))
	if err != nil {
		h.t.Fatalf("status %d: %v: %.200s", res.StatusCode, err, res.body)
	}
	return img.At(x, y) != img.At(0, 0)
}

// A rollback takes a drawing and its painter's name out of every public answer, and an undo brings both back. The staff sees them all along.
func TestRollbackHidesFromThePublic(t *testing.T) {
	h := startReal(t, nil, nil)
	h.paint("troll", 1, 2)
	atMs := (time.Now().UnixMilli()/pastboard.StepMs + 1) * pastboard.StepMs
	eventually(t, "the next second", func() bool { return time.Now().UnixMilli() > atMs })
	await := func(want bool) {
		t.Helper()
		for path := range h.visible(atMs) {
			eventually(t, fmt.Sprintf("%s to show the troll: %v", path, want), func() bool { return h.visible(atMs)[path] == want })
		}
	}
	await(true)

	var job board.Job
	testjson.Decode(t, h.admin("POST", "/admin/v1/rollback", `{"user":"troll","since_ms":1,"dry_run":false}`).body, &job)
	await(false)
	for _, path := range []string{"/admin/v1/tiles/1/2/history", "/admin/v1/users/troll/history"} {
		items := adminGet[placementlog.Page](h, path).Items
		if first := items[len(items)-1]; first.User != "troll" || !first.Hidden {
			t.Errorf("%s: the staff sees %+v", path, items)
		}
	}
	if res := h.admin("GET", fmt.Sprintf("/admin/v1/past/board.png?at_ms=%d&rect=0,1,3,3", atMs), ""); !h.differsAt(res, 1, 1) ||
		!strings.Contains(res.Header.Get("Cache-Control"), "no-store") {
		t.Errorf("the staff's picture lacks the tile, or caches may keep it: %v", res.Header)
	}

	wantStatus(t, "undo", h.admin("POST", "/admin/v1/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job.ID)), 202)
	await(true)
}

// changingRule is a past whose rule has the version that the test gives it, or cannot be read.
type changingRule struct {
	*fakeSystem
	version *atomic.Int64 // a negative one is a failure
}

func (c changingRule) RuleVersion(context.Context) (int, error) {
	if version := c.version.Load(); version >= 0 {
		return int(version), nil
	}
	return 0, board.ErrRollbacksUnknown
}

// Neither the node's caches nor a visitor's may serve a past board that a rollback has changed. They keep all others.
func TestCachedPastEndsWithItsPicture(t *testing.T) {
	for _, encoding := range []string{"Accept-Encoding: gzip", "Accept-Encoding: identity"} {
		var version atomic.Int64
		h := startWith(t, nil, func(d *Deps) {
			fake := d.Past.(*fakeSystem)
			fake.boardsDir, d.Past = t.TempDir(), changingRule{fake, &version}
		})
		get := func(rule int64, etag string) response {
			version.Store(rule)
			return h.do("GET", pastPath+"?at_ms=5000", "", encoding, "If-None-Match: "+etag)
		}
		first := get(0, `"none"`)
		etag := first.Header.Get("ETag")
		if again := get(0, `"none"`); !bytes.Equal(again.body, first.body) || again.Header.Get("ETag") != etag {
			t.Errorf("%s: the stored board differs: %v", encoding, again.Header)
		}
		wantStatus(t, "the same rule", get(0, etag), 304)
		wantProblem(t, "an unknown rule", get(-1, etag), 503, "busy")
		wantStatus(t, "a rollback elsewhere", get(1, etag), 304)
		h.fake.mu.Lock()
		h.fake.pastChanges++
		h.fake.mu.Unlock()
		if res := get(2, etag); res.StatusCode != 200 || bytes.Equal(res.body, first.body) || h.fake.pastReads != 2 {
			t.Errorf("%s: after a rollback: status %d, and %d boards were made", encoding, res.StatusCode, h.fake.pastReads)
		}
	}
}

// The slider has many more stops than the node keeps in memory.
func TestPastBoardsAreDrawnOnce(t *testing.T) {
	dir := t.TempDir()
	h := startWith(t, nil, func(d *Deps) { d.Past.(*fakeSystem).boardsDir = dir })
	const stops = 2 * slowcache.EntriesMax
	play := func(wantReads int) {
		t.Helper()
		for stop := 1; stop <= stops; stop++ {
			res := h.do("GET", fmt.Sprintf("%s?at_ms=%d000", pastPath, stop), "", "Accept-Encoding: gzip")
			body, err := wire.DecodeBoard(gunzip(t, res.body))
			if err != nil || int(body.Chunks[0].Image[1]) != stop%16 {
				t.Fatalf("stop %d is wrong: %v", stop, err)
			}
		}
		if h.fake.pastReads != wantReads {
			t.Errorf("%d boards were made, want %d", h.fake.pastReads, wantReads)
		}
	}
	play(stops)
	play(stops)
	damaged, _ := filepath.Glob(dir + "/1000-*")
	if err := os.Truncate(damaged[0], 20); err != nil {
		t.Fatal(err)
	}
	play(stops + 1)
}

func TestInvalidUnfilteredQueries(t *testing.T) {
	h := start(t, nil)
	for query, want := range map[string]int{"": 400, "at_ms=-1": 400, "at_ms=5&rect=1,2": 400, "at_ms=5&rect=1000,0,5,5": 422, "at_ms=5&rect=998,0,5,5": 200} {
		wantStatus(t, query, h.admin("GET", "/admin/v1/past/board.png?"+query, ""), want)
	}
	h.fake.changeSettings(func(s *board.Settings) { s.Width, s.Height = 10_000, 10_000 })
	wantStatus(t, "all of a large board", h.admin("GET", "/admin/v1/past/board?at_ms=5", ""), 422)
	wantStatus(t, "a spot of a large board", h.admin("GET", "/admin/v1/past/board.png?at_ms=5&rect=9000,9000,40,40", ""), 200)
}
