package transport

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
)

// fakeJournal is an event journal in memory. It starts with one empty row.
type fakeJournal struct {
	mu        sync.Mutex
	rows      [][]board.HistoryItem // from row 2 on
	err       error
	unstarted bool
	reads     int
}

func (j *fakeJournal) EventsEnd(context.Context) (uint64, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.unstarted {
		return 0, nil
	}
	return uint64(len(j.rows) + 2), j.err
}

func (j *fakeJournal) EventRows(_ context.Context, from uint64) ([][]board.HistoryItem, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.reads++
	return append([][]board.HistoryItem{nil}, j.rows...)[from-1:], j.err
}

// journal calls change with the server's journal locked.
func (h *harness) journal(change func(*fakeJournal)) {
	j := h.deps.Events.(*fakeJournal)
	j.mu.Lock()
	defer j.mu.Unlock()
	change(j)
}

func (h *harness) addRow(items ...board.HistoryItem) {
	h.journal(func(j *fakeJournal) { j.rows = append(j.rows, items) })
}

func placedBy(user board.UserID, x int) board.HistoryItem {
	return board.HistoryItem{X: x, Y: 2, Colour: 3, User: user, AtMs: 4, Kind: "user", Sequence: 5}
}

func eventID(position string) string { return fmt.Sprintf("%016x-%s", uint64(testEpoch), position) }

// rawStream is an event stream as it arrives.
type rawStream struct {
	t *testing.T
	*http.Response
	text *bufio.Reader
}

func (b *bubbleServer) openStream(t *testing.T, addr, query string, header ...string) *rawStream {
	t.Helper()
	nc := b.connect(t, addr)
	res := roundTrip(t, nc, bufio.NewReader(nc), "GET /api/v1/events"+query+" HTTP/1.1\r\nHost: x\r\n"+strings.Join(append(header, "\r\n"), "\r\n"))
	return &rawStream{t, res, bufio.NewReader(res.Body)}
}

// want reads the next message. With an item it must be that event, and otherwise only a position.
func (s *rawStream) want(position string, item ...board.HistoryItem) {
	s.t.Helper()
	var want strings.Builder
	want.WriteString("id: " + eventID(position) + "\n")
	for _, i := range item {
		want.WriteString(fmt.Sprintf(`data: {"x":%d,"y":2,"colour":3,"user":%q,"at_ms":4,"kind":%q,"sequence":5}`+"\n", i.X, i.User, i.Kind))
	}
	got := make([]byte, len(want.String())+1)
	if _, err := io.ReadFull(s.text, got); err != nil || string(got) != want.String()+"\n" {
		s.t.Fatalf("got %q, %v, want %q", got, err, want.String())
	}
}

func TestStreamFiltersAndResumes(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		b.addRow(placedBy("old", 0))
		all := b.openStream(t, "192.0.2.1", "")
		if got := all.Header.Get("Content-Type"); got != "text/event-stream" {
			t.Errorf("Content-Type is %q", got)
		}
		all.want("3-0")
		ann, bob, cleared := placedBy("ann", 1), placedBy("bob", 50), placedBy("boss", 51)
		cleared.Kind = "clear"
		b.addRow(ann, board.HistoryItem{Hidden: true}, bob)
		b.addRow(cleared)
		cleared.User = board.ModeratorName
		all.want("3-1", ann)
		all.want("3-3", bob)
		all.want("4-1", cleared)

		resumed := b.openStream(t, "192.0.2.1", "?after="+eventID("2-0"), "Last-Event-ID: "+eventID("3-1"))
		resumed.want("3-1")
		resumed.want("3-3", bob)
		resumed.want("4-1", cleared)
		for query, want := range map[string]board.HistoryItem{"user=bob": bob, "rect=2,0,49,3": bob, "user=boss": {}, "user=bob&rect=0,0,9,9": {}} {
			filtered := b.openStream(t, "192.0.2.1", "?after="+eventID("2-0")+"&"+query)
			if filtered.want("2-0"); want.User != "" {
				filtered.want("3-3", want)
			}
			filtered.want("5-0") // a listener that hears nothing still moves on
		}
	})
}

func TestStreamRefusesBadRequests(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		h.addRow(placedBy("ann", 1))
		for _, id := range []string{"7", eventID("2"), eventID("0-0"), eventID("02-0"), eventID("2--1"), eventID("2-0x"), eventID("2-2"), eventID("3-1"), eventID("4-0")} {
			wantProblem(t, id, h.do("GET", "/api/v1/events", "", "Last-Event-ID: "+id), 400, "event_id")
		}
		wantProblem(t, "another epoch", h.do("GET", "/api/v1/events?after=00000000000000ff-2-0", ""), 410, "other_board")
		wantProblem(t, "a bad area", h.do("GET", "/api/v1/events?rect=1,2,3", ""), 400, "bad_request")
		wantProblem(t, "an empty name", h.do("GET", "/api/v1/events?user=", ""), 422, "user_name")
		wantStatus(t, "HEAD", h.do("HEAD", "/api/v1/events", ""), 200)
		h.journal(func(j *fakeJournal) { j.err = errors.New("no answer") })
		wantProblem(t, "a store that fails", h.do("GET", "/api/v1/events", ""), 503, "store")
		h.journal(func(j *fakeJournal) { j.unstarted = true })
		wantProblem(t, "a journal that has not started", h.do("GET", "/api/v1/events", ""), 503, "busy")
		h.wantCount(0, "placed_event_streams")
	})
}

func TestStreamLimits(t *testing.T) {
	bubble(t, func(cfg *Config) { cfg.EventStreamsMax, cfg.EventStreamsPerAddress = 3, 1 }, func(t *testing.T, b *bubbleServer) {
		for i, step := range []struct {
			addr   string
			status int
		}{{"192.0.2.1", 200}, {"192.0.2.1", 429}, {"127.0.0.1", 200}, {"127.0.0.1", 200}, {"192.0.2.2", 429}} {
			if got := b.openStream(t, step.addr, "").StatusCode; got != step.status {
				t.Errorf("stream %d: status %d, want %d", i, got, step.status)
			}
		}
		b.wantCount(3, "placed_event_streams")
		b.wantCount(1, "placed_turned_away_total", "event_streams_per_address")
		b.wantCount(1, "placed_turned_away_total", "event_streams_max")
		time.Sleep(time.Minute) // nobody reads, so the streams end
		if got := b.openStream(t, "192.0.2.1", "").StatusCode; got != 200 {
			t.Errorf("after the streams have ended: status %d", got)
		}
	})
}

// One listener never reads. The other gets every event, for longer than any other response may take.
func TestSlowListenerDelaysNobody(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		b.openStream(t, "192.0.2.1", "").want("2-0")
		healthy := b.openStream(t, "192.0.2.2", "")
		row := 2
		for start := time.Now(); time.Since(start) < 2*responseTimeout; row++ {
			healthy.want(fmt.Sprintf("%d-0", row))
			b.addRow(placedBy("ann", row))
			healthy.want(fmt.Sprintf("%d-1", row), placedBy("ann", row))
		}
		b.wantCount(1, "placed_event_streams")
		b.wantCount(1, "placed_event_streams_ended_total", "slow")
		resumed := b.openStream(t, "192.0.2.1", "?after="+eventID("2-0"))
		resumed.want("2-0")
		for n := 2; n < row; n++ {
			resumed.want(fmt.Sprintf("%d-1", n), placedBy("ann", n))
		}
	})
}

// A node reads the journal once for all its listeners, and not at all without them.
func TestListenersShareReads(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		readsIn := func(d time.Duration) (reads int) {
			b.journal(func(j *fakeJournal) { j.reads = 0 })
			time.Sleep(d)
			b.journal(func(j *fakeJournal) { reads = j.reads })
			return reads
		}
		for range 20 {
			b.openStream(t, "127.0.0.1", "").want("2-0")
		}
		if reads := readsIn(2 * time.Second); reads > 10 {
			t.Errorf("%d reads for 20 listeners", reads)
		}
		time.Sleep(time.Minute) // nobody reads, so the streams end
		if reads := readsIn(time.Minute); reads > 0 {
			t.Errorf("%d reads without listeners", reads)
		}
	})
}

// Writes to all listeners at the same moment would take the processors from placements.
func TestListenersTakeTurns(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		var arrivals [2]time.Time
		var listeners sync.WaitGroup
		for i := range arrivals {
			s := b.openStream(t, "127.0.0.1", "")
			s.want("2-0")
			listeners.Go(func() {
				_, _ = s.text.ReadByte()
				arrivals[i] = time.Now()
			})
		}
		b.addRow(placedBy("ann", 1))
		if listeners.Wait(); arrivals[0].Equal(arrivals[1]) {
			t.Error("both listeners got the event at once")
		}
	})
}

// A stream outlasts a short failure of the store. After a long one it ends, so that its listener can try another node.
func TestStreamWhileTheStoreFails(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		s := b.openStream(t, "192.0.2.1", "")
		s.want("2-0")
		b.journal(func(j *fakeJournal) { j.err = errors.New("no answer") })
		b.addRow(placedBy("ann", 1))
		s.want("2-0")
		b.journal(func(j *fakeJournal) { j.err = nil })
		s.want("2-1", placedBy("ann", 1))
		b.journal(func(j *fakeJournal) { j.err = errors.New("no answer") })
		if rest, err := io.ReadAll(s.text); err != nil || !strings.Contains(string(rest), ": This node cannot read the events") {
			t.Errorf("the stream ends with %q, %v", rest, err)
		}
		b.wantCount(1, "placed_event_streams_ended_total", "store")
	})
}

// A drain does not wait for listeners, even if one has stopped reading.
func TestDrainEndsStreams(t *testing.T) {
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		b.openStream(t, "192.0.2.1", "").want("2-0")
		reading := b.openStream(t, "192.0.2.2", "")
		reading.want("2-0")
		b.addRow(placedBy("ann", 1))
		reading.want("2-1", placedBy("ann", 1))
		synctest.Wait()
		var rest sync.WaitGroup
		rest.Go(func() {
			if _, err := io.ReadAll(reading.text); err != nil {
				t.Errorf("the stream was cut off: %v", err)
			}
		})
		ctx, cancel := context.WithTimeout(t.Context(), 4*time.Second)
		defer cancel()
		if err := b.Drain(ctx); err != nil {
			t.Error(err)
		}
		rest.Wait()
		b.wantCount(2, "placed_event_streams_ended_total", "stopping")
	})
}
