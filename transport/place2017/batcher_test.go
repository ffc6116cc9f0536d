package place2017

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
)

// points decodes a "batch-place".
func points(t *testing.T, frame string) (out []board.Point) {
	t.Helper()
	var m struct {
		Type    string
		Payload []struct {
			Author      string
			X, Y, Color int
		}
	}
	if err := json.Unmarshal([]byte(frame), &m); err != nil || m.Type != frameBatch {
		t.Fatalf("%s: %v", frame, err)
	}
	for _, p := range m.Payload {
		if p.Author != "" || p.Color != 0 {
			t.Errorf("got %+v", p)
		}
		out = append(out, board.Point{X: p.X, Y: p.Y})
	}
	return out
}

// Cleared tiles are sent in one batch after a pause, except those that a user has placed since.
func TestClearedTilesAreBatched(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(unlimitedRoom)
		for i := range 4 {
			r.enqueue([]board.PlacedTile{cleared(i, 0), cleared(i, 1)}, false)
			r.advance(batchQuiet / 2)
		}
		r.enqueue([]board.PlacedTile{at(2, 1, 7, "ann")}, false)
		r.advance(2 * batchQuiet)
		got := c.frames(t)
		if len(got) != 2 || !strings.Contains(got[0], "ann") {
			t.Fatalf("unexpected frames: %q", got)
		}
		tiles := points(t, got[1])
		slices.SortFunc(tiles, func(a, b board.Point) int { return 10*(a.Y-b.Y) + a.X - b.X })
		if want := "[(0,0) (1,0) (2,0) (3,0) (0,1) (1,1) (3,1)]"; fmt.Sprint(tiles) != want {
			t.Errorf("got %v, want %s", tiles, want)
		}
	})
}

// Continuous clearing is still broadcast, in messages of bounded size.
func TestBatchesAreBounded(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(unlimitedRoom)
		for i := range 30 {
			r.enqueue([]board.PlacedTile{cleared(i, 0)}, false)
			r.advance(batchDelayMax / 20)
		}
		if got := c.frames(t); len(got) != 1 {
			t.Errorf("%d messages", len(got))
		}
		r.settle()
		r.advance(batchDelayMax)
		c.frames(t)
		var many []board.PlacedTile
		for i := range 2*batchTilesMax + 1 {
			many = append(many, cleared(i%1000, i/1000))
		}
		r.enqueue(many, false)
		r.settle()
		sent := 0
		for _, frame := range c.frames(t) {
			sent += len(points(t, frame))
		}
		if sent != len(many) {
			t.Errorf("%d of %d tiles", sent, len(many))
		}
	})
}

// A drawrect rectangle is sent whole, except tiles that users have placed since.
func TestClearedRectIsOneBatch(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(unlimitedRoom)
		rect := board.Rect{X: 10, Y: 10, Width: 2, Height: 2}
		r.beginClear(rect)
		r.enqueue([]board.PlacedTile{at(10, 10, 5, "ann"), cleared(10, 10), at(11, 11, 5, "ann")}, false)
		r.settle()
		if got := c.frames(t); len(got) != 2 {
			t.Errorf("unexpected frames: %q", got)
		}
		r.endClear(rect, true)
		r.advance(2 * batchQuiet)
		got := c.frames(t)
		if len(got) != 1 || fmt.Sprint(points(t, got[0])) != "[(10,10) (10,11) (11,10)]" {
			t.Errorf("unexpected frames: %q", got)
		}
	})
}

// Clearing a rectangle drops an operator's earlier, unsent change within it.
func TestClearDropsUnsentChange(t *testing.T) {
	inBubble(t, func(r *fixture) {
		c := r.connect(unlimitedRoom)
		rect := board.Rect{X: 10, Y: 10, Width: 1, Height: 2}
		r.enqueue([]board.PlacedTile{{At: board.Point{X: 10, Y: 10}, Colour: 7, Kind: board.KindRollback, User: "admin"}}, false)
		r.beginClear(rect)
		r.enqueue([]board.PlacedTile{cleared(10, 10), cleared(10, 11)}, false)
		r.endClear(rect, true)
		r.advance(time.Minute)
		got := slices.DeleteFunc(c.frames(t), func(frame string) bool { return strings.Contains(frame, `"activity"`) })
		if len(got) != 1 || len(points(t, got[0])) != 2 || strings.Contains(got[0], `"color":7`) {
			t.Errorf("unexpected frames: %q", got)
		}
	})
}

// operatorOnly lets everybody be an operator.
type operatorOnly struct{ Host }

func (operatorOnly) Operator(*http.Request) (string, bool, time.Duration) { return "admin", true, 0 }

// fakeClearer has one job, or none.
type fakeClearer struct {
	err  error
	done atomic.Bool
}

func (c *fakeClearer) Clear(context.Context, board.Rect, string, string) (board.Job, error) {
	return board.Job{ID: "1"}, c.err
}

func (c *fakeClearer) Jobs(context.Context) ([]board.Job, error) {
	return []board.Job{{ID: "1", Done: c.done.Load()}}, nil
}

// If a clear fails or times out, only the tiles that were really cleared are broadcast.
func TestDrawRectThatIsNotDone(t *testing.T) {
	for name, c := range map[string]struct {
		err    error
		status int
		body   string
	}{
		"refused": {errors.New("too many jobs"), http.StatusServiceUnavailable, "was not cleared: too many jobs"},
		"unknown": {fmt.Errorf("store: %w", board.ErrUnknown), http.StatusServiceUnavailable, "Nobody knows yet"},
		"slow":    {nil, http.StatusAccepted, `{"json":{"errors":[]}}`},
	} {
		t.Run(name, func(t *testing.T) {
			inBubble(t, func(r *fixture) {
				session := r.connect(unlimitedRoom)
				api := &API{cfg: DefaultConfig(), hub: r.hub, metrics: r.metrics, deps: Deps{Board: r.b, Host: operatorOnly{}, Clearer: &fakeClearer{err: c.err}}}
				answered := make(chan *httptest.ResponseRecorder)
				go func() {
					w := httptest.NewRecorder()
					api.postDrawRect(w, httptest.NewRequest("POST", "/api/place/drawrect.json?x=10&y=10&width=3&height=2", nil))
					answered <- w
				}()
				synctest.Wait()
				if c.err == nil { // some tiles are cleared meanwhile, and some of those are repainted
					r.enqueue([]board.PlacedTile{cleared(10, 10), cleared(11, 10), cleared(12, 10)}, false)
					r.settle()
					r.enqueue([]board.PlacedTile{at(12, 10, 5, "ann"), {At: board.Point{X: 11, Y: 10}, Colour: 7, Kind: board.KindRollback, User: "admin"}}, false)
				}
				w := <-answered
				if w.Code != c.status || !strings.Contains(w.Body.String(), c.body) {
					t.Errorf("unexpected response: %d %s", w.Code, w.Body)
				}
				r.advance(time.Minute)
				var want []string
				if c.err == nil {
					want = []string{
						`{"type":"place","payload":{"author":"ann","x":12,"y":10,"color":5}}`,
						`{"type":"batch-place","payload":[{"author":"","x":11,"y":10,"color":7}]}`,
						`{"type":"batch-place","payload":[{"author":"","x":10,"y":10,"color":0}]}`,
					}
				}
				got := slices.DeleteFunc(session.frames(t), func(frame string) bool { return strings.Contains(frame, `"activity"`) })
				if !slices.Equal(got, want) {
					t.Errorf("got %q, want %q", got, want)
				}
				r.enqueue([]board.PlacedTile{cleared(10, 11), cleared(11, 11)}, false) // the rest of a slow one
				r.advance(2 * batchQuiet)
				if got := session.frames(t); len(got) != 1 || len(points(t, got[0])) != 2 {
					t.Errorf("got %q, want one batch with the other two tiles", got)
				}
			})
		})
	}
}
