// Package eventstream sends the event journal to listeners as server-sent events (docs/events.md).
// Begin with Server.Serve.
//
// Each listener has its own goroutine and its own position, and nothing is queued for it.
// So a slow listener delays nobody (I7).
package eventstream

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Journal reads the event journal, whose rows are numbered from 1.
type Journal interface {
	// EventsEnd returns the number of the row that the journal gets next, or 0 if the journal has not started yet.
	EventsEnd(ctx context.Context) (uint64, error)
	// EventRows returns some rows from a row on, or none if that row does not exist yet.
	// Items with Hidden set must not be sent.
	EventRows(ctx context.Context, from uint64) ([][]board.HistoryItem, error)
}

// Names translates between the IDs of users and their names (package people).
type Names interface {
	naming.Directory
	// UserCalled returns the user who has a name, or "" if nobody has it.
	UserCalled(ctx context.Context, name board.Name) (board.UserID, error)
}

// Config holds the limits of a node. transport.Config describes and validates them.
type Config struct {
	StreamsMax, StreamsPerAddress int
}

// Deps are the dependencies of a Server.
type Deps struct {
	Journal Journal
	Epoch   func() uint64
	Names   Names
	Clients *limit.Clients
	Meter   *limit.Meter
	Metrics *counters.Set
}

// Request says what a listener wants to hear. The zero value asks for everything from now on.
type Request struct {
	After string     // an event ID
	Rect  board.Rect // only placements in this area
	User  board.Name // only placements of the user who has this name
	// Refused is asked before each write, and ends the stream if it returns true. It is optional.
	Refused func() bool
}

// Server serves the event streams of a node. It is safe for concurrent use.
type Server struct {
	cfg     Config
	deps    Deps
	batches batches
	close   context.CancelFunc
	ended   map[string]prometheus.Counter // by reason

	mu        sync.Mutex // guards the fields below
	open      int
	byAddress map[netip.Prefix]int
}

// Why a stream has ended, as the label of placed_event_streams_ended_total.
const (
	endedLeft     = "left"
	endedSlow     = "slow"
	endedStore    = "store"
	endedStopping = "stopping"
)

// New returns a Server and adds its metrics. It does no work while nobody listens.
func New(cfg Config, deps Deps) *Server {
	ctx, cancel := context.WithCancel(context.Background())
	s := &Server{
		cfg:       cfg,
		deps:      deps,
		close:     cancel,
		byAddress: map[netip.Prefix]int{},
		batches:   batches{deps: deps, ctx: ctx, past: make(chan struct{}, 1), byKey: map[batchKey]*batch{}},
		ended: deps.Metrics.Vec("placed_event_streams_ended_total", "Event streams that have ended, by reason.",
			"reason", endedLeft, endedSlow, endedStore, endedStopping),
	}
	gauge := prometheus.GaugeOpts{Name: "placed_event_streams", Help: "Open event streams."}
	deps.Metrics.Add(prometheus.NewGaugeFunc(gauge, func() float64 {
		s.mu.Lock()
		defer s.mu.Unlock()
		return float64(s.open)
	}))
	return s
}

// Close ends all streams. It does not wait for them.
func (s *Server) Close() { s.close() }

// Serve sends events until the listener leaves or the stream has to end. If it returns an error, it has sent nothing.
func (s *Server) Serve(w http.ResponseWriter, r *http.Request, request Request) error {
	client := s.deps.Clients.Of(r)
	if err := s.admit(client); err != nil {
		return err
	}
	defer s.release(client)
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(s.batches.ctx, cancel)()
	payer := s.deps.Meter.PayerOf(r)
	at, err := s.start(ctx, request.After, payer)
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "text/event-stream")
	h.Set("Cache-Control", "private, no-store")
	h.Set("X-Accel-Buffering", "no") // for nginx
	// With HTTP/2, other requests share the socket, and flow control bounds each stream.
	ownsSocket := r.ProtoMajor == 1
	if ownsSocket {
		h.Set("Connection", "close") // the stream changes the socket's buffer and deadline
	}
	if r.Method == http.MethodHead {
		return nil
	}
	if socket, ok := client.Conn.(interface{ SetWriteBuffer(int) error }); ok && ownsSocket {
		_ = socket.SetWriteBuffer(sendBufferBytes) // the stream also works with the kernel's default
	}
	if !ownsSocket && client.Conn != nil {
		ended := make(chan struct{})
		defer close(ended)
		defer context.AfterFunc(s.batches.ctx, func() { closeIfStalled(client.Conn, ended) })()
	}
	l := listener{Request: request, w: w, control: http.NewResponseController(w), epoch: s.deps.Epoch(), at: at}
	l.payer = payer
	l.firefox = isFirefoxEventSource(r)
	reason := l.run(ctx, &s.batches)
	if s.batches.ctx.Err() != nil {
		reason = endedStopping
	}
	s.ended[reason].Inc()
	return nil
}

// closeIfStalled closes an HTTP/2 connection unless its stream ends soon.
// A stream's deadline cannot end a write to a full socket.
func closeIfStalled(socket net.Conn, ended <-chan struct{}) {
	select {
	case <-ended:
	case <-time.After(2 * closeTimeout):
		socket.Close()
	}
}

// admit counts a new stream, or refuses it.
func (s *Server) admit(client *limit.Conn) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.open >= s.cfg.StreamsMax:
		s.deps.Clients.RecordRefusal(limit.Streams, s.cfg.StreamsMax, nil)
		return problem.New(problem.Streams, fmt.Sprintf("this node allows %d", s.cfg.StreamsMax))
	case s.byAddress[client.Prefix()] >= s.cfg.StreamsPerAddress && !client.Unlimited:
		s.deps.Clients.RecordRefusal(limit.AddressStreams, s.cfg.StreamsPerAddress, client.Addr)
		return problem.New(problem.Streams, fmt.Sprintf("one address may have %d", s.cfg.StreamsPerAddress))
	}
	s.open++
	s.byAddress[client.Prefix()]++
	return nil
}

func (s *Server) release(client *limit.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open--
	address := client.Prefix()
	s.byAddress[address]--
	if s.byAddress[address] == 0 {
		delete(s.byAddress, address)
	}
}

// start returns the position in an event ID, or the end of the journal for "". The error is a problem.
func (s *Server) start(ctx context.Context, id string, payer limit.Payer) (at position, err error) {
	if id != "" {
		at, err = parseID(id, s.deps.Epoch())
		if err != nil {
			return at, err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	end, err := s.end(ctx)
	if err != nil || id == "" {
		return position{row: end}, err
	}
	if s.batches.inPast(at.row) {
		if err := payer.Admit(); err != nil {
			return at, err
		}
	}
	placements := 0
	if at.row < end && at.index > 0 {
		b := s.batches.from(at.row, filter{}, payer)
		select {
		case <-b.done:
			placements, err = b.firstRow, b.err
		case <-ctx.Done():
			err = ctx.Err()
		}
	}
	switch {
	case err != nil:
		return at, problem.Store(err)
	case at.row > end || at.index > placements:
		return at, problem.New(problem.EventID, "it lies in the future")
	}
	return at, nil
}

// end returns the end of the journal. On a new board, it waits for the journal to start. The error is a problem.
func (s *Server) end(ctx context.Context) (uint64, error) {
	for {
		end, err := s.deps.Journal.EventsEnd(ctx)
		switch {
		case err != nil:
			return 0, problem.Store(err)
		case end > 0:
			s.batches.reached(end)
			return end, nil
		case !worker.Sleep(ctx, pollEvery):
			p := problem.Refusal(board.CodeBusy, 0)
			p.Detail = "the event stream has not started yet"
			return 0, p
		}
	}
}
