package load

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

const (
	// visitsAtOnce limits the page loads in progress, since each needs a second socket. Later visitors wait, and the wait counts.
	visitsAtOnce = 4000
	// visitTimeout is how long one page load may take before it counts as failed.
	visitTimeout = time.Minute
)

// Rush is many people who open the page at an even rate, each with an empty cache.
type Rush struct {
	URL      string
	Visitors int
	Within   time.Duration
}

// RushResult is the result of a Rush.
type RushResult struct {
	Waits      measure.Summary // from the planned start of a visit to the last byte of the board
	Bytes      int64           // of all response bodies, compressed
	Resends    int             // requests that a visitor was too slow to send on its first connection
	Failed     int
	FirstError string
}

// pageAsset finds the scripts, styles and icon that the page names.
var pageAsset = regexp.MustCompile(`"(assets/[^"]+\.(?:js|css|svg))"`)

// Run plays the rush. Visitors keep their sessions until the last one has the board.
func (r Rush) Run(ctx context.Context) (RushResult, error) {
	paths, err := r.pagePaths(ctx)
	if err != nil {
		return RushResult{}, err
	}
	var result RushResult
	var visits sync.WaitGroup
	visitors, waits, slots := make([]visitor, r.Visitors), measure.NewRecorder(), make(chan struct{}, visitsAtOnce)
	start := time.Now()
	for i := range visitors {
		due := start.Add(r.Within * time.Duration(i) / time.Duration(r.Visitors))
		if err = Sleep(ctx, time.Until(due)); err != nil {
			break
		}
		slots <- struct{}{}
		visits.Go(func() {
			v := &visitors[i]
			v.dialer.open = new(net.Dialer).DialContext
			v.err = v.visit(ctx, r.URL, paths)
			if v.err == nil {
				waits.Record(i, time.Since(due))
			}
			<-slots
		})
	}
	visits.Wait()
	for i := range visitors {
		v := &visitors[i]
		result.Bytes += v.bytes
		result.Resends += v.dialer.resends
		if v.session != nil {
			_ = v.session.Close()
		}
		if v.err != nil {
			if result.Failed++; result.Failed == 1 {
				result.FirstError = v.err.Error()
			}
		}
	}
	result.Waits = waits.Summary()
	return result, err
}

// pagePaths returns what a browser requests before it opens its session.
func (r Rush) pagePaths(ctx context.Context) ([]string, error) {
	var page bytes.Buffer
	if _, err := download(ctx, http.DefaultTransport, r.URL+"/", "identity", &page); err != nil {
		return nil, err
	}
	paths := []string{"/"}
	for _, match := range pageAsset.FindAllStringSubmatch(page.String(), -1) {
		paths = append(paths, "/"+match[1])
	}
	if len(paths) == 1 {
		return nil, fmt.Errorf("the page at %s names no script or style", r.URL)
	}
	return append(paths, "/api/v1/config"), nil
}

// visitor is one page load.
type visitor struct {
	dialer  visitorDialer
	session *client.Session
	bytes   int64
	err     error
}

// visit requests the paths, subscribes, and fetches the board. It decompresses nothing: that is work for the visitor's own machine.
func (v *visitor) visit(ctx context.Context, url string, paths []string) error {
	ctx, cancel := context.WithTimeout(ctx, visitTimeout)
	defer cancel()
	browser := &http.Transport{DialContext: v.dialer.dial}
	defer browser.CloseIdleConnections()
	get := func(path string) error {
		return v.dialer.do(ctx, func() error {
			n, err := download(ctx, browser, url+path, "gzip", io.Discard)
			v.bytes += n
			return err
		})
	}
	for _, path := range paths {
		if err := get(path); err != nil {
			return err
		}
	}
	err := v.dialer.do(ctx, func() (err error) {
		v.session, err = client.Dial(ctx, url, client.Options{Whole: true, Dial: v.dialer.dial})
		return err
	})
	if err != nil {
		return err
	}
	if err := v.session.Live(ctx); err != nil {
		return fmt.Errorf("subscribe: %w", err)
	}
	return get("/api/v1/board")
}

func download(ctx context.Context, via http.RoundTripper, url, encoding string, to io.Writer) (int64, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, err
	}
	request.Header.Set("Accept-Encoding", encoding)
	response, err := via.RoundTrip(request)
	if err != nil {
		return 0, fmt.Errorf("GET %s: %w", url, err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return 0, fmt.Errorf("GET %s: %s", url, response.Status)
	}
	return io.Copy(to, response.Body)
}
