//go:build integration && unix

package system

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// streamListener collects the events that the Go client yields.
type streamListener struct {
	t *testing.T

	mu     sync.Mutex // guards the fields below
	first  string     // the position at which it started
	events []client.Event
	err    error
}

// listenTo returns when the stream is open. It listens until the test ends.
func listenTo(t *testing.T, api *client.API, o client.EventOptions) *streamListener {
	t.Helper()
	l, opened := &streamListener{t: t}, make(chan struct{})
	open := sync.OnceFunc(func() { close(opened) })
	o.Backoff, o.OnPosition = quickBackoff, func(id string) {
		if l.first == "" {
			l.first = id
		}
		open()
	}
	var listening sync.WaitGroup
	t.Cleanup(listening.Wait)
	listening.Go(func() {
		defer open()
		for event, err := range api.Events(t.Context(), o) {
			l.mu.Lock()
			if l.err = err; err == nil {
				l.events = append(l.events, event)
			}
			l.mu.Unlock()
		}
	})
	<-opened
	return l
}

// await waits for at least count events, and returns all so far.
func (l *streamListener) await(count int) (events []client.Event) {
	l.t.Helper()
	eventually(l.t, waitTimeout, fmt.Sprintf("%d events", count), func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.err != nil {
			l.t.Fatalf("after %d events: %v", len(l.events), l.err)
		}
		events = l.events
		return len(events) >= count
	})
	return events
}

// randomNodes sends each request to a random node, and cuts the answer off after a random number of bytes.
type randomNodes []*node

func (nodes randomNodes) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.Host = hostOf(nodes[rand.IntN(len(nodes))].url)
	res, err := http.DefaultTransport.RoundTrip(r)
	if err == nil {
		res.Body = struct {
			io.Reader
			io.Closer
		}{io.LimitReader(res.Body, 200+rand.Int64N(20_000)), res.Body}
	}
	return res, err
}

// checkStreamThroughKills kills the nodes in turn and changes the region size, while a listener resumes on random nodes.
// It must hear each placement of the journals once, in the order of its block.
func checkStreamThroughKills(t *testing.T, c *testCluster, kills int) {
	api := &client.API{URL: c.nodes[0].url, HTTPClient: &http.Client{Transport: randomNodes(c.nodes)}}
	l := listenTo(t, api, client.EventOptions{})
	s := startStormOn(t, c.nodes, workload{users: 12, mirrors: 1, area: board.Rect{Width: 300, Height: 250}, colours: 16})
	for i := range kills {
		s.awaitAccepted(1 + rand.IntN(60))
		if i == kills/2 {
			c.nodes[0].set("--region-size", "200")
		}
		n := c.nodes[i%len(c.nodes)]
		n.kill()
		if c.hosts != nil && i%2 == 0 {
			s.awaitUsersNotOn(n) // the others take over, with the follower if n had it
		}
		n.start()
		s.awaitEveryone()
	}
	s.stop()
	l.await(int(s.verify(c.nodes[0]).Placements))
	journals := s.finishOn(c)

	got, want := map[board.BlockID][]board.HistoryItem{}, map[board.BlockID][]board.HistoryItem{}
	for _, event := range l.await(0) {
		block := board.Point{X: event.X, Y: event.Y}.Block()
		got[block] = append(got[block], event.HistoryItem)
	}
	for _, p := range journals.placements {
		want[p.Chunk.Block()] = append(want[p.Chunk.Block()], p.HistoryItem())
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("the listener has heard %d events, which differ from the %d placements of the journals", len(l.await(0)), len(journals.placements))
	}
}

// startOwnerWithEdges returns a board on the embedded store. Its first node is the owner.
func startOwnerWithEdges(t *testing.T, edges int) *testCluster {
	o := startOwner(t)
	c := &testCluster{t: t, nodes: []*node{o.node}}
	for range edges {
		c.nodes = append(c.nodes, o.startEdge())
	}
	return c
}

// TestStreamThroughAKill is the short form of TestStreamThroughTenKills.
func TestStreamThroughAKill(t *testing.T) {
	t.Parallel()
	checkStreamThroughKills(t, startOwnerWithEdges(t, 1), 1)
}

// TestStreamAfterModeration: a live listener hears a rollback, and a later one hears neither the troll nor a former name.
// After a restore, IDs of the old board are refused, and the stream continues.
func TestStreamAfterModeration(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "200", "--height", "200", "--cooldown", "0s")
	live := listenTo(t, n.api(), client.EventOptions{})
	placeAs(t, n, "ann", 2)
	placeAs(t, n, "troll", 5)
	live.await(2)
	n.ctl(nil, "people", "rename", "ann", "Anna")
	n.ctl(nil, "rollback", "--user", "troll", "--since", "1h", "--yes")
	wantEvents(t, live.await(3), "user ann 2", "user troll 5", "rollback moderator 2")
	n.stop() // a node may reuse encoded events for a second
	n.start()
	wantEvents(t, listenTo(t, n.api(), client.EventOptions{After: live.first}).await(2), "user Anna 2", "rollback moderator 2")

	archive := filepath.Join(t.TempDir(), "board.tar")
	n.run("backup", archive, "--admin", n.adminURL, "--data-dir", n.dir)
	n.stop()
	n.run("restore", archive, "--data-dir", n.dir, "--yes")
	n.start()
	for _, err := range n.api().Events(t.Context(), client.EventOptions{After: live.first}) {
		if p, ok := errors.AsType[*client.Problem](err); !ok || p.Code != "other_board" {
			t.Fatalf("an ID from before the restore: %v", err)
		}
	}
	checkStreamThrough(t, n, n.url, http.DefaultClient)
}

// placeAs lets a new user colour a tile that is always the same.
func placeAs(t *testing.T, n *node, name string, colour board.Colour) {
	t.Helper()
	session := n.connect(client.Options{Name: name})
	defer session.Close()
	placeUntil(t, session, board.Point{X: 77, Y: 78}, colour, board.CodeOK)
}

// wantEvents compares events with texts of the form "kind user colour".
func wantEvents(t *testing.T, events []client.Event, want ...string) {
	t.Helper()
	var got []string
	for _, e := range events {
		got = append(got, fmt.Sprint(e.Kind, " ", e.User, " ", e.Colour))
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the events %q, want %q", got, want)
	}
}

// checkStreamThrough checks that a single event of a node reaches a listener at url, where a proxy must not hold it back.
func checkStreamThrough(t *testing.T, n *node, url string, hc *http.Client) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	place := sync.OnceFunc(func() { placeAs(t, n, "heard", 4) })
	for event, err := range (&client.API{URL: url, HTTPClient: hc}).Events(ctx, client.EventOptions{User: "heard", OnPosition: func(string) { place() }}) {
		if err != nil {
			t.Fatal(err)
		}
		wantEvents(t, []client.Event{event}, "user heard 4")
		return
	}
}
