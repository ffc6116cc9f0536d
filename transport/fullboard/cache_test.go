package fullboard

import (
	"bytes"
	"log/slog"
	"net/http/httptest"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

func newAPI(deps Deps) *API {
	deps.Metrics = &counters.Set{Registry: prometheus.NewRegistry()}
	deps.Clients = limit.NewClients(limit.Config{}, nil, nil, slog.New(slog.DiscardHandler), deps.Metrics)
	return New(deps)
}

// fakeFeed counts the seconds, and has one body.
type fakeFeed struct {
	Feed
	body []byte
}

func (f *fakeFeed) BoardBody() ([]byte, uint64) { return f.body, 0 }

func (*fakeFeed) Seconds() (oldest, open int64) { return 0, time.Now().Unix() }

func TestBusyFeedStillGivesVisitorsABoard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		feed := &fakeFeed{body: []byte("a board")}
		a := newAPI(Deps{Feed: feed, RenderEvery: time.Second})
		get := func() (*httptest.ResponseRecorder, error) {
			w := httptest.NewRecorder()
			return w, a.GetBoard(w, httptest.NewRequest("GET", "/api/v1/board", nil))
		}
		first, _ := get()
		feed.body = nil // too busy to encode the board
		time.Sleep(boardAgeMax)
		if w, err := get(); err != nil || !bytes.Equal(w.Body.Bytes(), first.Body.Bytes()) || !reflect.DeepEqual(w.Header(), first.Header()) {
			t.Errorf("got %v with %v, want the last board with its own second: %v", err, w.Header(), first.Header())
		}
		time.Sleep(time.Second)
		if _, err := get(); !problem.Is(err, board.CodeLoading.String()) {
			t.Errorf("after %v: got %v, want loading", boardAgeMax, err)
		}
	})
}

// A starved node takes seconds to respond.Compress the board. Twenty times that would be long enough for tiles to look lost.
func TestSlowlyCompressedBoardIsSoonReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		feed := &fakeFeed{body: []byte("a board")}
		a := newAPI(Deps{Feed: feed, RenderEvery: time.Second})
		isCached := func(generation uint64) bool {
			_, result, _ := a.gzip.get(version{tiles: generation}, func(etag string) (*rendition, error) {
				time.Sleep(2 * time.Second)
				return newRendition(nil, etag, wire.BoardType), nil
			})
			return result == resultHit
		}
		isCached(1)
		time.Sleep(gzipKeepMax - time.Millisecond)
		early := isCached(2)
		time.Sleep(time.Millisecond)
		if late := isCached(2); !early || late {
			t.Errorf("cached just before %v: %v; then: %v", gzipKeepMax, early, late)
		}
	})
}
