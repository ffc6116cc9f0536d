package ws

import (
	"net"
	"sync"
	"time"

	"github.com/placed-board/placed/transport/limit"
)

// queueMessages is how many messages a queueSender holds besides the one being written.
const queueMessages = 16

// queueSender passes messages to a goroutine that may block, and refuses more while queueMessages are waiting.
// It serves connections without a raw socket: TLS, pipes and Windows.
type queueSender struct {
	nc     net.Conn
	client *limit.Conn
	abort  func() // makes the write in progress fail
	linger time.Duration
	next   chan queuedMessage

	mu        sync.Mutex // guards the fields below
	err       error      // of the write that failed
	done      bool       // next is closed
	finishing bool       // finish was called: close the write side once next is empty
}

type queuedMessage struct {
	bytes    []byte
	download *limit.Download
}

func newQueueSender(nc net.Conn, client *limit.Conn, linger time.Duration) *queueSender {
	q := &queueSender{nc: nc, client: client, linger: linger, next: make(chan queuedMessage, queueMessages)}
	q.abort = func() { nc.SetWriteDeadline(longAgo) }
	go q.run()
	return q
}

func (q *queueSender) run() {
	for m := range q.next {
		_, err := q.nc.Write(m.bytes)
		m.download.End()
		if err != nil {
			q.fail(err)
			return
		}
	}
	q.mu.Lock()
	finishing := q.finishing
	q.mu.Unlock()
	if !finishing {
		return
	}
	if half, ok := q.nc.(interface{ CloseWrite() error }); ok { // *tls.Conn, *limit.Conn
		half.CloseWrite()
	}
}

// fail refuses further messages, wakes the reading goroutine, and drops the messages that wait.
func (q *queueSender) fail(err error) {
	q.mu.Lock()
	q.err = err
	q.mu.Unlock()
	q.nc.SetReadDeadline(longAgo)
	q.stop()
	for m := range q.next {
		m.download.End()
	}
}

func (q *queueSender) trySend(b []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.err != nil:
		return 0, q.err
	case q.done:
		return 0, net.ErrClosed
	case len(q.next) == cap(q.next):
		return 0, nil
	}
	// This cannot block, because only the holder of mu sends.
	q.next <- queuedMessage{bytes: b, download: q.client.StartDownload(b, q.abort)}
	return len(b), nil
}

func (q *queueSender) finish() {
	q.nc.SetWriteDeadline(time.Now().Add(q.linger))
	q.mu.Lock()
	q.finishing = true
	q.mu.Unlock()
	q.stop()
}

func (q *queueSender) stop() {
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.done {
		q.done = true
		close(q.next)
	}
}
