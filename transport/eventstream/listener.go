package eventstream

import (
	"context"
	"errors"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/limit"
)

// Bounds of one stream.
const (
	// heartbeatEvery is how often a listener gets its position, with or without events. Proxies close silent streams.
	heartbeatEvery = 5 * time.Second
	// writeTimeout is how long a listener may take to accept a batch. Then its stream ends, and it can resume.
	writeTimeout = 30 * time.Second
	// closeTimeout replaces writeTimeout when the stream has to end.
	closeTimeout = time.Second
	// storeTimeout is how long a stream stays open while the journal cannot be read.
	// Then it ends, so that the listener can try another node.
	storeTimeout = 30 * time.Second
	// sendBufferBytes is the kernel's send buffer of a stream; Linux doubles it.
	// When it is full, only that stream waits.
	sendBufferBytes = 64 << 10
)

// listener is one open stream.
type listener struct {
	Request
	w       http.ResponseWriter
	control *http.ResponseController
	epoch   uint64
	payer   limit.Payer // pays for reading the past
	at      position    // everything before it was sent, or did not match
	firefox bool        // the listener is Firefox's EventSource
}

// run sends events until the stream ends, and returns why it has ended.
func (l *listener) run(ctx context.Context, journal *batches) (reason string) {
	interrupted := make(chan struct{})
	stop := context.AfterFunc(ctx, func() {
		defer close(interrupted)
		_ = l.control.SetWriteDeadline(time.Now().Add(closeTimeout)) // ends a write that is blocked
	})
	defer func() {
		if !stop() {
			<-interrupted // the response must not be used after the handler has returned
		}
	}()
	heartbeat := time.NewTicker(heartbeatEvery)
	defer heartbeat.Stop()
	var failingSince time.Time
	err := l.sendPosition(ctx)
	var b *batch
	var done <-chan struct{} // of b; nil during a pause
	pause := time.NewTimer(0)
	defer pause.Stop()
	for err == nil {
		select {
		case <-ctx.Done():
			return endedLeft
		case <-heartbeat.C:
			err = l.sendPosition(ctx)
		case <-pause.C:
			b = journal.from(l.at.row, l.filter(), l.payer)
			done = b.done
		case <-done:
			switch {
			case b.err == nil:
				failingSince = time.Time{}
				err = l.sendBatch(ctx, b)
			case failingSince.IsZero():
				failingSince = time.Now()
			case time.Since(failingSince) >= storeTimeout:
				const comment = ": This node cannot read the events at the moment. Connect again with your last ID.\n\n"
				_ = l.send(ctx, []byte(comment))
				return endedStore
			}
			done = nil
			pause.Reset(l.pauseBeforeBatch(journal))
		}
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return endedSlow
	}
	return endedLeft
}

// pauseBeforeBatch slows down a listener in the past whose address has used much of its budget.
// The live batches are free, because all listeners share them.
func (l *listener) pauseBeforeBatch(journal *batches) time.Duration {
	if !journal.inPast(l.at.row) {
		return 0
	}
	return l.payer.Pause()
}

// sendPosition sends an ID without data. EventSource remembers it, and reports no event.
// Firefox discards such an ID, so it gets a named event with empty data.
// Other listeners would take that for a placement.
func (l *listener) sendPosition(ctx context.Context) error {
	text := l.at.appendID(nil, l.epoch)
	if l.firefox {
		text = append(text, "event: position\ndata:\n"...)
	}
	return l.send(ctx, append(text, '\n'))
}

// isFirefoxEventSource reports whether the request is from an EventSource in Firefox.
// A plain fetch sends another Accept header.
func isFirefoxEventSource(r *http.Request) bool {
	return r.Header.Get("Accept") == "text/event-stream" && strings.Contains(r.UserAgent(), "Gecko/")
}

// sendBatch sends the events that the listener wants, and moves its position past the batch.
func (l *listener) sendBatch(ctx context.Context, b *batch) error {
	if b.next == l.at.row {
		return nil
	}
	if !worker.Sleep(ctx, b.writeDelay()) {
		return ctx.Err()
	}
	text := buffers.Get().(*[]byte)
	defer buffers.Put(text)
	*text = (*text)[:0]
	wanted := l.filter()
	for i := range b.events {
		if e := &b.events[i]; (e.after.row > l.at.row || e.after.index > l.at.index) && wanted.matches(&e.item) {
			*text = append(*text, e.text...)
		}
	}
	l.at = position{row: b.next}
	if len(*text) == 0 {
		return nil
	}
	return l.send(ctx, *text)
}

// buffers holds *[]byte, in which a listener collects a batch for a single write.
var buffers = sync.Pool{New: func() any { return new([]byte) }}

// filter selects placements, as the fields of Request describe. The zero filter selects all.
type filter struct {
	rect board.Rect
	user board.Name
}

func (r *Request) filter() filter { return filter{rect: r.Rect, user: r.User} }

// covers reports whether a placement lies in the filter's area.
func (f filter) covers(item *board.HistoryItem) bool {
	return f.rect == board.Rect{} || f.rect.Contains(board.Point{X: item.X, Y: item.Y})
}

// mayMatch reports whether the filter may select a placement, which has its painter's ID and no name yet.
// painter is the user who has the filter's name. Most of a search's time would otherwise go into looking up names.
func (f filter) mayMatch(item *board.HistoryItem, painter board.UserID) bool {
	switch {
	case !f.covers(item):
		return false
	case f.user == "":
		return true
	case !naming.ByPlayer(item.Kind):
		return f.user == board.ModeratorName
	}
	return item.User == painter || board.Name(item.User) == f.user // an ID may be its user's name
}

// matches reports whether the filter selects a placement, which has its painter's name already.
func (f filter) matches(item *board.HistoryItem) bool {
	return f.covers(item) && (f.user == "" || f.user == board.Name(item.User) || f.user == item.DisplayName)
}

// send writes with a new deadline, which replaces the server's limit for a whole response.
func (l *listener) send(ctx context.Context, text []byte) error {
	if l.Refused != nil && l.Refused() {
		return os.ErrPermission
	}
	if err := l.control.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil { // checked after setting the deadline, which may have replaced closeTimeout
		return err
	}
	if _, err := l.w.Write(text); err != nil {
		return err
	}
	return l.control.Flush()
}
