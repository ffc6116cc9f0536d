package transport

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"net/http"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/limit"
)

// With the least memory, downloads may hold 12 MiB.
func leastMemory(cfg *Config) { cfg.Memory = memlimit.Min }

// publishBytes makes a new body of the given size, which only the route of the plain board can serve.
func (f *fakeSystem) publishBytes(size int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.tick++
	f.body = make([]byte, size)
}

// beginDownload requests a path, and reads only the header of the response.
func (b *bubbleServer) beginDownload(t *testing.T, addr, path string) *http.Response {
	t.Helper()
	nc := b.connect(t, addr)
	res := roundTrip(t, nc, bufio.NewReader(nc), "GET "+path+" HTTP/1.1\r\nHost: x\r\n\r\n")
	if res.StatusCode != http.StatusOK {
		t.Fatalf("%s: status %d, want 200", path, res.StatusCode)
	}
	synctest.Wait()
	return res
}

// completes reads the rest of a response, and reports whether all of it came.
func completes(res *http.Response) bool {
	_, err := io.Copy(io.Discard, res.Body)
	return err == nil
}

// One address that reads slowly must neither exhaust the node's memory, nor cut off other people's downloads.
func TestSlowDownloadsHoldLimitedMemory(t *testing.T) {
	for _, c := range []struct {
		name, path string
		publish    func(f *fakeSystem, sequence uint64)
		every      time.Duration
		begun, fit int // bodies
	}{
		{"board", boardPath, func(f *fakeSystem, _ uint64) { f.publishBytes(2 << 20) }, 6 * time.Second, 10, 6},
		{"bitmap of 2017", "/api/place/board-bitmap", (*fakeSystem).publish, time.Second, 40, 25},
	} {
		t.Run(c.name, func(t *testing.T) {
			bubble(t, leastMemory, func(t *testing.T, b *bubbleServer) {
				c.publish(b.fake, 1)
				visitor := b.beginDownload(t, "192.0.2.1", c.path)
				var hoarded []*http.Response
				for i := range c.begun - 1 {
					time.Sleep(c.every)
					c.publish(b.fake, uint64(2+i))
					hoarded = append(hoarded, b.beginDownload(t, "192.0.2.9", c.path))
				}
				held := map[string]bool{} // the bitmap has no ETag, and is new each time
				aborted := 0
				for i, res := range hoarded {
					if completes(res) {
						held[cmp.Or(res.Header.Get("ETag"), fmt.Sprint(i))] = true
					} else {
						aborted++
					}
				}
				if len(held) != c.fit-1 || aborted == 0 {
					t.Errorf("the address held %d bodies and lost %d, want %d held", len(held), aborted, c.fit-1)
				}
				if !completes(visitor) {
					t.Error("the visitor's download was cut off")
				}
				b.wantCount(float64(aborted), "placed_turned_away_total", limit.Downloads)
			})
		})
	}
}

// A crowd on slow lines gets a busy board, although a body for each frame would take 30 times the allowance.
func TestSlowCrowdIsNotCutOff(t *testing.T) {
	bubble(t, leastMemory, func(t *testing.T, b *bubbleServer) {
		var crowd sync.WaitGroup
		for i := range 800 {
			if i >= 400 { // the first half arrives at once
				time.Sleep(100 * time.Millisecond)
			}
			if i == 0 || i >= 400 {
				b.fake.publishBytes(1 << 20)
			}
			res := b.beginDownload(t, fmt.Sprintf("10.0.%d.%d", i/200, i%200), boardPath)
			crowd.Go(func() {
				time.Sleep(25 * time.Second)
				if !completes(res) {
					t.Errorf("visitor %d was cut off", i)
				}
			})
		}
		crowd.Wait()
		synctest.Wait()
		b.wantCount(0, "placed_turned_away_total", limit.Downloads)
		for _, size := range []int{1 << 20, 1000} {
			b.fake.publishBytes(size)
			if res := b.beginDownload(t, "192.0.2.1", boardPath); res.ContentLength != int64(size) || !completes(res) {
				t.Errorf("after the crowd: got %d bytes, want the newest board, of %d", res.ContentLength, size)
			}
		}
	})
}

// Over HTTP/2, a client can stop reading its socket. No reset of a stream reaches it then.
func TestStalledHTTP2DownloadIsAborted(t *testing.T) {
	bubbleHTTP2(t, leastMemory, func(t *testing.T, h *harness, stalled *http2Conn) {
		begin := func(bodyBytes int) {
			h.fake.publishBytes(bodyBytes)
			request, _ := http.NewRequestWithContext(t.Context(), "GET", h.url+boardPath, nil)
			request.Header.Set("Accept-Encoding", "identity")
			if _, err := h.client.Transport.RoundTrip(request); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
		isOpen := func(c *http2Conn) bool { return c.SetDeadline(time.Time{}) == nil } // a closed pipe refuses it
		begin(6 << 20)
		stalled.stalled.Store(true)
		second := h.connectHTTP2()
		begin(7 << 20)
		h.wantCount(1, "placed_turned_away_total", limit.Downloads)
		if isOpen(stalled) || !isOpen(second) {
			t.Errorf("open connections: stalled %v, second %v; want only the second", isOpen(stalled), isOpen(second))
		}
	})
}
