package load

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/wire"
)

// WatchersWithTiles is how many watchers keep the tiles, and note when they saw each placement. The others keep only the chunks' sequences.
// All send the same requests.
const WatchersWithTiles = 50

// Watchers are people who open the page while it polls, and only look. watcher.go has the requests of one, and watcher_board.go its board.
type Watchers struct {
	url     string
	paths   []string // of the page and its files
	all     []*watcher
	stop    context.CancelFunc
	running sync.WaitGroup

	seconds  decodeOnce[*wire.Second]
	boards   decodeOnce[*wire.BoardBody]
	refusals *measure.Recorder // how long each 429 and 503 took
	requests atomic.Int64
	failures atomic.Int64 // requests without an answer, or with an unexpected status
}

// pageFile finds the files that the index names.
var pageFile = regexp.MustCompile(`"(assets/[^"]+)"`)

// Watch starts watchers, which arrive evenly within the given time. Each has an empty browser cache.
func Watch(ctx context.Context, url string, count int, within time.Duration) (*Watchers, error) {
	var index strings.Builder
	if _, err := download(ctx, http.DefaultTransport, url+"/", "identity", &index); err != nil {
		return nil, err
	}
	if !strings.Contains(index.String(), `name="placed-poll"`) {
		return nil, fmt.Errorf("the page at %s does not poll", url)
	}
	ws := &Watchers{url: url, paths: []string{"/"}, refusals: measure.NewRecorder()}
	for _, match := range pageFile.FindAllStringSubmatch(index.String(), -1) {
		ws.paths = append(ws.paths, "/"+match[1])
		if folder, ok := strings.CutSuffix(match[1], "app.js"); ok {
			ws.paths = append(ws.paths, "/"+folder+"polling/index.js") // the script imports it
		}
	}
	ws.paths = append(ws.paths, "/worker.js", "/") // the service worker asks for the index again
	ctx, ws.stop = context.WithCancel(ctx)
	for i := range count {
		w := newWatcher(ws, i, i*WatchersWithTiles%count < WatchersWithTiles)
		ws.all = append(ws.all, w)
		ws.running.Go(func() {
			if Sleep(ctx, within*time.Duration(i)/time.Duration(count)) == nil {
				w.run(ctx)
			}
		})
	}
	return ws, nil
}

// Close ends all watchers.
func (ws *Watchers) Close() {
	ws.stop()
	ws.running.Wait()
}

// WatcherStats are sums and means over all watchers.
type WatcherStats struct {
	Requests, Failures int64
	Refusals           measure.Summary
	LoadBytes          float64 // received until the board was loaded, with headers
	BytesPerSecond     float64 // received since then
}

// Stats returns the figures so far.
func (ws *Watchers) Stats() WatcherStats {
	var loaded, loadBytes, laterBytes, seconds float64
	for _, w := range ws.all {
		w.board.mu.Lock()
		if since := w.board.loadedAt; !since.IsZero() {
			loaded++
			loadBytes += float64(w.loadBytes.Load())
			laterBytes += float64(w.bytes.Load() - w.loadBytes.Load())
			seconds += time.Since(since).Seconds()
		}
		w.board.mu.Unlock()
	}
	return WatcherStats{
		Requests: ws.requests.Load(), Failures: ws.failures.Load(), Refusals: ws.refusals.Summary(),
		LoadBytes: loadBytes / max(loaded, 1), BytesPerSecond: laterBytes / max(seconds, 1),
	}
}

// Settle waits up to timeout until all watchers have the given board. It describes those that do not.
// With skipRefused, it leaves out the watchers that the node is turning away.
func (ws *Watchers) Settle(ctx context.Context, want *wire.BoardBody, skipRefused bool, timeout time.Duration) (divergent []string, err error) {
	for deadline := time.Now().Add(timeout); ; {
		divergent = nil
		for i, w := range ws.all {
			if diff := w.board.diff(want); diff != "" && (!skipRefused || !w.refused.Load()) {
				divergent = append(divergent, fmt.Sprintf("watcher %d: %s", i, diff))
			}
		}
		if len(divergent) == 0 || time.Now().After(deadline) {
			return divergent, nil
		}
		if err := Sleep(ctx, settlePollEvery); err != nil {
			return nil, err
		}
	}
}

// Latency returns the time from sending a placement to its arrival at the watchers with tiles. It counts the placements that were sent
// after a watcher had loaded the board. start is the zero of the ledger's times.
func (ws *Watchers) Latency(answers *ledger.Ledger, start time.Time) measure.Summary {
	recorder := measure.NewRecorder()
	for i, w := range ws.all {
		if !w.board.keepsTiles {
			continue
		}
		for _, p := range answers.All {
			if took, ok := w.board.latency(p.At.Chunk(), p.Sequence, start.Add(p.Sent)); ok && p.Accepted() {
				recorder.Record(i, took)
			}
		}
	}
	return recorder.Summary()
}

// decodeOnce lets watchers share the result for equal bodies. Real ones would each have a processor of their own.
type decodeOnce[T any] struct {
	mu     sync.Mutex
	byBody map[string]func() (T, error) // guarded by mu
}

func (d *decodeOnce[T]) get(a *answer, decode func([]byte) (T, error)) (T, error) {
	d.mu.Lock()
	result, ok := d.byBody[string(a.body)]
	if !ok {
		if d.byBody == nil {
			d.byBody = map[string]func() (T, error){}
		}
		result = sync.OnceValues(func() (none T, _ error) {
			body, err := a.plain()
			if err != nil {
				return none, err
			}
			return decode(body)
		})
		d.byBody[string(a.body)] = result
	}
	d.mu.Unlock()
	return result()
}

// answer is a complete HTTP response.
type answer struct {
	status int
	header http.Header
	body   []byte // as it was sent
}

func (a *answer) plain() ([]byte, error) {
	if a.header.Get("Content-Encoding") != "gzip" {
		return a.body, nil
	}
	r, err := gzip.NewReader(bytes.NewReader(a.body))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}
