package baseline

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// sinkSocketsMax is the number of sockets per sink process, well below a limit of 20,000 open files.
const sinkSocketsMax = 5000

// sinkPagesMax replaces it for pages, if the limit of open files leaves a tenth to spare. Fewer processes wake up less.
const sinkPagesMax = 8500

// SinkConfig is what a sink process connects to: its first line of standard input.
type SinkConfig struct {
	Addresses   []string `json:"addresses"`   // host:port on loopback, used round-robin
	Connections int      `json:"connections"` // sockets to open
	First       int      `json:"first"`       // index of this process's first socket among all sinks
	Path        string   `json:"path"`        // of the websocket; empty: a bare TCP connection without any handshake
	Protocol    string   `json:"protocol"`    // subprotocol asked for; empty for none
	Tokens      []string `json:"tokens"`      // a bearer token for each connection; none: no identity
	Hello       []byte   `json:"hello"`       // bytes to send after the handshake, already framed and masked
	// Backoff is the longest wait before the first attempt to reopen a lost socket; 0 leaves it closed.
	Backoff time.Duration `json:"backoff"`
	// Pages makes the sockets join, time out and catch up as the page does (sink_page_linux.go). It needs a Backoff.
	// Pages begin to connect at the first UpdatePages, and retry every failure.
	Pages bool `json:"pages"`
}

// sinkCommand is each later line of standard input; every one is answered with a line of SinkStats.
type sinkCommand struct {
	Do    string `json:"do"`    // "stats"; "pages"; "cut"; "stop" reading on the first Count sockets
	Count int    `json:"count"` // sockets concerned, from the first
	// Shown has the sequences that pages show now, with the command "pages".
	Shown map[board.ChunkID]uint64 `json:"shown,omitempty"`
}

// SinkStats counts what the sockets of a sink, or of several, received so far.
type SinkStats struct {
	Connected  int    `json:"connected"`  // sockets open now
	Closed     int    `json:"closed"`     // sockets that the other side ended
	Bytes      int64  `json:"bytes"`      // everything after the handshake, framing included
	Deliveries int64  `json:"deliveries"` // reads with at least one data frame; one write of the server may hold several
	Error      string `json:"error"`      // a fatal error; empty if there is none

	// Only pages fill the fields below.

	ClosedAt  measure.Counts `json:"closedAt,omitempty"`  // Closed, by the node's address
	ClosedFor measure.Counts `json:"closedFor,omitempty"` // Closed, by the reason
	Failures  measure.Counts `json:"failures,omitempty"`  // failed attempts to join, by the reason
	Repaired  int            `json:"repaired,omitempty"`  // chunks that returning pages have received
	Repeated  int            `json:"repeated,omitempty"`  // frames that they had missed, and have received
}

func (s *SinkStats) add(other SinkStats) {
	s.Connected += other.Connected
	s.Closed += other.Closed
	s.Bytes += other.Bytes
	s.Deliveries += other.Deliveries
	s.ClosedAt = s.ClosedAt.Plus(other.ClosedAt)
	s.ClosedFor = s.ClosedFor.Plus(other.ClosedFor)
	s.Failures = s.Failures.Plus(other.Failures)
	s.Repaired += other.Repaired
	s.Repeated += other.Repeated
	s.Error = cmp.Or(s.Error, other.Error)
}

// Sinks are processes that open many sockets to a server and read them as cheaply as the kernel allows, so that the
// machine's other core is left to the server.
type Sinks struct{ children []*measure.Child }

// OpenSinks starts as many sink processes (this binary with sinkArgs) as the connections need and waits until all are
// connected.
func OpenSinks(ctx context.Context, config SinkConfig, sinkArgs ...string) (*Sinks, error) {
	s := &Sinks{}
	each := sinkSocketsMax
	if config.Pages {
		each = max(each, min(sinkPagesMax, measure.FilesMax()/10*9))
	}
	for first := 0; first < config.Connections; first += each {
		child, err := measure.StartSelf(sinkArgs...)
		if err != nil {
			_ = s.Close()
			return nil, fmt.Errorf("start sink: %w", err)
		}
		s.children = append(s.children, child)
		part := config
		part.First, part.Connections = first, min(config.Connections-first, each)
		if len(config.Tokens) > 0 {
			part.Tokens = config.Tokens[first:][:part.Connections]
		}
		if err := child.Call(ctx, part, nil); err != nil {
			_ = s.Close()
			return nil, fmt.Errorf("start sink: %w", err)
		}
	}
	stats, err := s.call(ctx, nil)
	if err == nil && !config.Pages && stats.Connected != config.Connections {
		err = fmt.Errorf("%d of %d sockets connected", stats.Connected, config.Connections)
	}
	if err != nil {
		_ = s.Close()
		return nil, fmt.Errorf("open sinks: %w", err)
	}
	return s, nil
}

// Stats returns the sum over all sinks.
func (s *Sinks) Stats(ctx context.Context) (SinkStats, error) {
	return s.call(ctx, sinkCommand{Do: "stats"})
}

// UpdatePages is like Stats, but first lets pages drop silent connections. Call it about once a second.
// Pages decode no ordinary frames, so the caller passes the sequences that a real mirror of the board shows.
func (s *Sinks) UpdatePages(ctx context.Context, shown map[board.ChunkID]uint64) (SinkStats, error) {
	return s.call(ctx, sinkCommand{Do: "pages", Shown: shown})
}

// Cut closes all sockets at once. They count as lost, and are opened again if the sinks have a Backoff.
func (s *Sinks) Cut(ctx context.Context) error {
	_, err := s.call(ctx, sinkCommand{Do: "cut"})
	return err
}

// PIDs returns the IDs of the sink processes.
func (s *Sinks) PIDs() (pids []int) {
	for _, child := range s.children {
		pids = append(pids, child.PID())
	}
	return pids
}

// StopReading stops reading the first count sockets of each process, so that their receive buffers fill up.
func (s *Sinks) StopReading(ctx context.Context, count int) error {
	_, err := s.call(ctx, sinkCommand{Do: "stop", Count: count})
	return err
}

func (s *Sinks) call(ctx context.Context, request any) (SinkStats, error) {
	parts := make([]SinkStats, len(s.children))
	errs := make([]error, len(s.children))
	var waits sync.WaitGroup
	for i, child := range s.children {
		waits.Go(func() { errs[i] = child.Call(ctx, request, &parts[i]) })
	}
	waits.Wait()
	var all SinkStats
	for i, part := range parts {
		if errs[i] != nil {
			return all, errs[i]
		}
		all.add(part)
	}
	if all.Error != "" {
		return all, fmt.Errorf("sink: %s", all.Error)
	}
	return all, nil
}

// awaitBytes waits until the sinks have received at least want bytes in total.
func (s *Sinks) awaitBytes(ctx context.Context, want int64) error {
	for {
		stats, err := s.Stats(ctx)
		if err != nil || stats.Bytes >= want {
			return err
		}
		if err := measure.TimerWait(ctx, time.Now().Add(sinkPollEvery)); err != nil {
			return fmt.Errorf("%d of %d bytes arrived: %w", stats.Bytes, want, err)
		}
	}
}

const sinkPollEvery = 10 * time.Millisecond

// Close ends the processes and with them their sockets.
func (s *Sinks) Close() error {
	errs := make([]error, len(s.children))
	var waits sync.WaitGroup
	for i, child := range s.children {
		waits.Go(func() { errs[i] = child.Close() })
	}
	waits.Wait()
	return cmp.Or(errs...)
}
