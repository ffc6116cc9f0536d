package load

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// These values are those of the page: see client/web/src/engine/polling.
const (
	watcherDelayMax    = 500 * time.Millisecond // after the end of a second
	watcherLateMin     = 150 * time.Millisecond // a watcher that is later asks for the next second at once
	watcherEarlyEvery  = 30                     // one request in this many is sent early
	watcherRetry       = time.Second
	watcherPauseMax    = 16 * time.Second // between two attempts to heal
	watcherSecondsKept = 45
	watcherChunksMax   = 20 // if more are behind, it fetches the board
	watcherReportEvery = time.Minute
)

// watcher sends the requests of a page that polls. Unlike the page, it sends one at a time, and never tries a websocket.
type watcher struct {
	group   *Watchers
	number  int
	conn    net.Conn      // nil while it has none
	in      *bufio.Reader // reads conn
	release func() bool   // stops watching the context for conn
	board   watcherBoard

	bytes, loadBytes atomic.Int64 // received: all, and until the board was loaded
	refused          atomic.Bool  // the last request for a second failed with 429 or 503

	epoch       string
	offset      time.Duration // at most the node's clock minus this one
	seconds     map[int64]*wire.Second
	from        int64 // the board needs this second and all later ones
	healAt      time.Time
	healedInRow int // attempts that left something to heal
}

func newWatcher(group *Watchers, number int, keepsTiles bool) *watcher {
	w := &watcher{group: group, number: number, seconds: map[int64]*wire.Second{}}
	w.board.keepsTiles = keepsTiles
	return w
}

type countedConn struct {
	net.Conn
	read *atomic.Int64
}

func (c countedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.read.Add(int64(n))
	return n, err
}

// run opens the page, and polls until ctx ends. After a failure in the page load, the person reloads the page.
func (w *watcher) run(ctx context.Context) {
	defer w.disconnect()
	for w.open(ctx) != nil {
		if Sleep(ctx, watcherRetry) != nil {
			return
		}
	}
	delay, reportAt := rand.N(watcherDelayMax), time.Now().Add(rand.N(watcherReportEvery))
	for next, count := int64(0), 0; ; {
		n := max(next, time.Now().Add(w.offset).Unix()-1)
		second, a, err := w.second(ctx, n)
		w.refused.Store(errors.Is(err, errRefused))
		askAt := time.Now().Add(watcherRetry + delay)
		switch {
		case errors.Is(err, errRefused):
			askAt = time.Now().Add(max(watcherRetry, time.Duration(a.number("Retry-After"))*time.Second) + delay)
		case err != nil:
		case second == nil:
			w.offset, next, count = time.Until(time.Unix(a.number("Placed-Second")+1, 0)), 0, 0
		default:
			late := time.Until(time.Unix(n+1, 0)) - w.offset
			w.offset, next = w.offset+max(0, late), n+1
			askAt = time.Unix(next+1, 0).Add(delay - w.offset)
			if count%watcherEarlyEvery == 0 || late > watcherLateMin {
				askAt = time.Now()
			}
			count++
			w.receive(ctx, second)
			if time.Now().After(reportAt) {
				reportAt = reportAt.Add(watcherReportEvery)
				w.report(ctx, second.Report)
			}
		}
		if Sleep(ctx, time.Until(askAt)) != nil || ctx.Err() != nil {
			return
		}
	}
}

// open requests the page, its files and the config.
func (w *watcher) open(ctx context.Context) error {
	for _, path := range w.group.paths {
		if _, err := w.send(ctx, http.MethodGet, path); err != nil {
			return err
		}
	}
	a, err := w.send(ctx, http.MethodGet, "/api/v1/config")
	if err != nil {
		return err
	}
	body, err := a.plain()
	if err != nil {
		return err
	}
	var config client.Config
	if err := json.Unmarshal(body, &config); err != nil {
		return err
	}
	w.epoch, w.offset = config.Epoch, time.Until(time.UnixMilli(config.ServerTimeMs))
	epoch, err := strconv.ParseUint(config.Epoch, 16, 64)
	w.board.reset(epoch, &config.Settings)
	return err
}

func (w *watcher) report(ctx context.Context, n uint64) {
	if rand.N(n) == 0 {
		_, _ = w.send(ctx, http.MethodPost, fmt.Sprint("/api/v1/watchers?report=", n)) // send counts a failure
	}
}

// receive applies the newest second, and heals the board if it is behind. The first healing loads the board.
func (w *watcher) receive(ctx context.Context, s *wire.Second) {
	if len(w.seconds) == 0 {
		w.from = s.Second
	}
	w.from = max(w.from, s.Second-watcherSecondsKept)
	for n := range w.seconds {
		if n < s.Second-watcherSecondsKept {
			delete(w.seconds, n)
		}
	}
	w.seconds[s.Second] = s
	w.board.apply(s)
	if time.Now().Before(w.healAt) {
		return
	}
	if w.heal(ctx, s.Second) {
		w.healedInRow = 0
		return
	}
	pause := min(watcherPauseMax, watcherRetry<<min(w.healedInRow, 8))
	w.healAt, w.healedInRow = time.Now().Add(pause/2+rand.N(pause/2)), w.healedInRow+1
}

// heal fetches the missed seconds, and then the images of chunks that are still behind. It reports whether the board is complete.
func (w *watcher) heal(ctx context.Context, newest int64) bool {
	if w.fetchSeconds(ctx, newest) != nil {
		return false
	}
	behind, loaded := w.board.behind()
	var err error
	switch {
	case !loaded || len(behind) > watcherChunksMax:
		err = w.fetchImages(ctx, "/api/v1/board", newest, func(a *answer) (*wire.BoardBody, error) { return w.group.boards.get(a, wire.DecodeBoard) })
	case len(behind) == 0:
		return true
	default:
		for _, id := range behind {
			path := fmt.Sprintf("/api/v1/chunks/%d/%d", id.Col(), id.Row())
			err = errors.Join(err, w.fetchImages(ctx, path, newest, func(a *answer) (*wire.BoardBody, error) { return decodeChunk(a, id) }))
		}
	}
	if !loaded {
		w.loadBytes.Store(w.bytes.Load())
	}
	if err != nil || w.fetchSeconds(ctx, newest) != nil {
		return false
	}
	behind, _ = w.board.behind()
	return len(behind) == 0
}

// fetchSeconds fetches the missing seconds, newest first, and stops at one that the node does not have.
func (w *watcher) fetchSeconds(ctx context.Context, newest int64) error {
	had := len(w.seconds)
	for n := newest; n >= w.from; n-- {
		if w.seconds[n] != nil {
			continue
		}
		second, _, err := w.second(ctx, n)
		if err != nil {
			return err
		}
		if second == nil {
			w.from = n + 1
			break
		}
		w.seconds[n] = second
	}
	if len(w.seconds) > had {
		w.reapply(newest)
	}
	return nil
}

func (w *watcher) fetchImages(ctx context.Context, path string, newest int64, decode func(*answer) (*wire.BoardBody, error)) error {
	a, err := w.send(ctx, http.MethodGet, path)
	if err != nil {
		return err
	}
	body, err := decode(a)
	if err != nil {
		return err
	}
	if second := a.number("Placed-Second"); second >= newest-watcherSecondsKept {
		w.from = min(w.from, second)
	}
	defer w.reapply(newest) // a cached image may be older than the seconds
	return w.board.load(body)
}

func (w *watcher) reapply(newest int64) {
	for n := newest - watcherSecondsKept; n <= newest; n++ {
		if s := w.seconds[n]; s != nil {
			w.board.apply(s)
		}
	}
}

// decodeChunk returns the answer for a chunk as a board that has only this chunk.
func decodeChunk(a *answer, id board.ChunkID) (*wire.BoardBody, error) {
	image, err := a.plain()
	if err != nil {
		return nil, err
	}
	epoch, err := strconv.ParseUint(a.header.Get("Placed-Epoch"), 16, 64)
	chunk := wire.BodyChunk{Chunk: id, Sequence: uint64(a.number("Placed-Sequence")), Image: image}
	return &wire.BoardBody{Epoch: epoch, ColourWidth: board.Width(a.number("Placed-Width")), Chunks: []wire.BodyChunk{chunk}}, err
}

// second requests one second. It returns nil without an error if the node does not have it.
func (w *watcher) second(ctx context.Context, n int64) (*wire.Second, *answer, error) {
	a, err := w.send(ctx, http.MethodGet, fmt.Sprintf("/api/v1/live/%s/%d", w.epoch, n))
	if err != nil || a.status == http.StatusNotFound {
		return nil, a, err
	}
	second, err := w.group.seconds.get(a, wire.DecodeSecond)
	return second, a, err
}

var errRefused = errors.New("refused")

// send makes a request and counts it. The answer to a missing second is no error. With errRefused, it also returns the answer.
func (w *watcher) send(ctx context.Context, method, path string) (*answer, error) {
	began := time.Now()
	w.group.requests.Add(1)
	a, err := w.roundTrip(ctx, method, path)
	switch {
	case err != nil:
	case a.status < http.StatusMultipleChoices, a.status == http.StatusNotFound && a.number("Placed-Second") > 0:
		return a, nil
	case a.status == http.StatusTooManyRequests, a.status == http.StatusServiceUnavailable:
		w.group.refusals.Record(w.number, time.Since(began))
		return a, errRefused
	default:
		err = fmt.Errorf("%s %s: status %d", method, path, a.status)
	}
	w.group.failures.Add(1)
	return nil, err
}

// roundTrip uses a bare connection, because http.Transport would cost more processor time than the cache does.
// Like a browser, it tries a new connection if the server has closed the old one.
func (w *watcher) roundTrip(ctx context.Context, method, path string) (*answer, error) {
	if w.conn != nil {
		if a, err := w.exchange(method, path); err == nil {
			return a, nil
		}
	}
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", strings.TrimPrefix(w.group.url, "http://"))
	if err != nil {
		return nil, err
	}
	w.conn, w.in = conn, bufio.NewReader(countedConn{conn, &w.bytes})
	w.release = context.AfterFunc(ctx, func() { _ = conn.Close() })
	return w.exchange(method, path)
}

// exchange sends one request over w.conn. It disconnects after an error, or if the server says so.
func (w *watcher) exchange(method, path string) (_ *answer, err error) {
	var response *http.Response
	defer func() {
		if err != nil || response.Close {
			w.disconnect()
		}
	}()
	if _, err := fmt.Fprintf(w.conn, "%s %s HTTP/1.1\r\nHost: %s\r\nAccept-Encoding: gzip\r\n\r\n", method, path, w.conn.RemoteAddr()); err != nil {
		return nil, err
	}
	if response, err = http.ReadResponse(w.in, nil); err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body := bytes.NewBuffer(make([]byte, 0, max(0, response.ContentLength)+bytes.MinRead))
	_, err = body.ReadFrom(response.Body)
	return &answer{response.StatusCode, response.Header, body.Bytes()}, err
}

func (w *watcher) disconnect() {
	if w.conn != nil {
		w.release()
		_ = w.conn.Close()
		w.conn = nil
	}
}

// number returns the value of a header, or 0.
func (a *answer) number(name string) int64 {
	n, _ := strconv.ParseInt(a.header.Get(name), 10, 64)
	return n
}
