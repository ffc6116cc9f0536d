//go:build integration

package browser

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const (
	painterCount   = 200
	tilesPerSecond = 30
	// painterTimeout is how long a placement may take, and how long a mirror may lag at the end. After that the test fails.
	painterTimeout = time.Minute
)

// crowd paints in the background of a browser test. Everybody follows the whole board.
type crowd struct {
	t        *testing.T
	began    time.Time
	avoid    board.Rect // the script's part of the board
	sessions []*client.Session
	mirrors  []*client.Session // one for each node
	stop     func()            // returns when every placement has its answer

	mu       sync.Mutex // guards the fields below
	accepted map[board.Point]board.Colour
	waits    []time.Duration // of accepted placements
	paused   int             // placements refused during a pause
}

// startCrowd spreads the crowd over the nodes and lets it paint until finish. The test fails on any refusal but a pause.
func startCrowd(t *testing.T, avoid board.Rect, nodes ...*server) *crowd {
	t.Helper()
	c := &crowd{t: t, avoid: avoid, accepted: map[board.Point]board.Colour{}}
	for i := range painterCount {
		s, err := client.Dial(t.Context(), nodes[i%len(nodes)].url, client.Options{Name: fmt.Sprint("painter", i), Whole: true, Mirror: i < len(nodes)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { s.Close() })
		c.sessions = append(c.sessions, s)
	}
	c.mirrors, c.began = c.sessions[:len(nodes)], time.Now()

	ctx, cancel := context.WithCancel(t.Context())
	var painting sync.WaitGroup
	painting.Go(func() {
		tick := time.Tick(time.Second / tilesPerSecond)
		for i := 0; ctx.Err() == nil; i++ {
			<-tick
			painting.Go(func() { c.place(i) })
		}
	})
	c.stop = func() { cancel(); painting.Wait() }
	t.Cleanup(c.stop)
	return c
}

// place makes the i-th placement. The crowd stays in the board's top left corner, so it shares its blocks with the script.
func (c *crowd) place(i int) {
	const side, stride = 200, 7919 // a prime stride visits each tile once
	at, colour := board.Point{X: i * stride % side, Y: i * stride / side % side}, board.Colour(1+i%15)
	if c.avoid.Contains(at) {
		at.Y += side
	}
	ctx, cancel := context.WithTimeout(context.Background(), painterTimeout)
	defer cancel()
	began := time.Now()
	outcome, err := c.sessions[i%painterCount].Place(ctx, at, colour)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case err == nil && outcome.Verdict == board.VerdictAccepted:
		c.accepted[at] = colour
		c.waits = append(c.waits, time.Since(began))
	case err == nil && outcome.Code == board.CodeFrozen:
		c.paused++
	default:
		c.t.Errorf("tile %v: %+v, %v", at, outcome, err)
	}
}

// finish stops the crowd, checks the board on every node, and logs what the painters saw.
func (c *crowd) finish() {
	c.stop()
	rate := float64(len(c.waits)+c.paused) / time.Since(c.began).Seconds()
	deadline, tick := time.Now().Add(painterTimeout), time.Tick(100*time.Millisecond)
	for node, mirror := range c.mirrors {
		for err := c.compare(mirror); err != nil; err = c.compare(mirror) {
			if now := <-tick; now.After(deadline) {
				c.t.Fatalf("node %d: %v", node, err)
			}
		}
	}
	n := len(c.waits)
	if n == 0 {
		c.t.Fatal("the crowd placed no tile")
	}
	slices.Sort(c.waits)
	c.t.Logf("painters: %.1f tiles/s, %d accepted and shown by every node, %d refused during the pause", rate, n, c.paused)
	c.t.Logf("painters: acknowledged in %d ms (p50), %d ms (p99), %d ms (max)",
		c.waits[n/2].Milliseconds(), c.waits[n*99/100].Milliseconds(), c.waits[n-1].Milliseconds())
}

// compare returns an error unless a mirror shows exactly the accepted tiles. The script checks its own part on the first
// node, so there the mirror has to match that node.
func (c *crowd) compare(mirror *client.Session) error {
	settings := mirror.Settings()
	for i := range settings.Width * settings.Height {
		at := board.Point{X: i % settings.Width, Y: i / settings.Width}
		want := c.accepted[at]
		if c.avoid.Contains(at) {
			want, _ = c.mirrors[0].Tile(at)
		}
		if got, ok := mirror.Tile(at); !ok || got != want {
			return fmt.Errorf("tile %v has colour %d, want %d", at, got, want)
		}
	}
	return nil
}
