package baseline

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

const (
	sinkReadBytes = 64 << 10
	sinkEvents    = 512
	// sinkReadEvery lets messages collect. Waking up for each one would take as much CPU time from the server as sending it.
	sinkReadEvery = 50 * time.Millisecond
)

// pongFrame answers a ping: final, masked with a mask of zeros, no payload.
var pongFrame = []byte{0x8a, 0x80, 0, 0, 0, 0}

// sink reads all sockets of a process on one thread, with epoll.
type sink struct {
	config SinkConfig
	epoll  int
	// reading is locked while the loop has sockets to read. Joining pages wait for it, because they would otherwise
	// take the thread. The other pages would then stop reading, which real browsers on their own machines do not.
	reading sync.RWMutex

	mu         sync.Mutex        // guards the fields below, since reconnects add sockets
	sockets    map[int32]*socket // by descriptor
	bytes      int64
	deliveries int64
	closed     int
	pages      pages
}

type socket struct {
	number int // within this process
	fd     int
	frames frameCounter
	page   *page // nil without SinkConfig.Pages
}

// RunSink implements the hidden command `bench sink`. It reads a SinkConfig from in and connects. Then it answers each command with
// SinkStats, until in is closed.
func RunSink(in *os.File, out io.Writer) error {
	lines := bufio.NewReader(in)
	first, err := lines.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("sink: read its configuration: %w", err)
	}
	s := &sink{sockets: map[int32]*socket{}, pages: newPages()}
	if err := json.Unmarshal(first, &s.config); err != nil {
		return fmt.Errorf("sink: %w", err)
	}
	if s.epoll, err = unix.EpollCreate1(0); err != nil {
		return fmt.Errorf("sink: epoll: %w", err)
	}
	input := int32(in.Fd())
	if err := unix.EpollCtl(s.epoll, unix.EPOLL_CTL_ADD, int(input), &unix.EpollEvent{Events: unix.EPOLLIN, Fd: input}); err != nil {
		return fmt.Errorf("sink: watch its input: %w", err)
	}
	// A crowd may take longer to connect than a node waits for a pong, so the sink reads its first sockets while it opens the others.
	ended := make(chan error, 2)
	go func() { ended <- s.loop(lines, input, out) }()
	go func() {
		if err := s.connectAndReport(out); err != nil {
			ended <- err
		}
	}()
	return <-ended
}

func (s *sink) connectAndReport(out io.Writer) error {
	if s.config.Pages {
		runtime.GOMAXPROCS(1) // a second thread would mostly look for work
	} else if err := s.connectAll(); err != nil {
		return errors.Join(err, json.NewEncoder(out).Encode(SinkStats{Error: err.Error()}))
	}
	return s.handle(sinkCommand{Do: "stats"}, out)
}

func (s *sink) loop(lines *bufio.Reader, input int32, out io.Writer) error {
	events := make([]unix.EpollEvent, sinkEvents)
	buffer := make([]byte, sinkReadBytes)
	timeoutMs := -1
	if s.config.Pages {
		timeoutMs = 0 // joining pages need the thread
	}
	s.reading.Lock()
	defer s.reading.Unlock()
	for {
		n, err := unix.EpollWait(s.epoll, events, timeoutMs)
		if err != nil && err != unix.EINTR {
			return fmt.Errorf("sink: wait: %w", err)
		}
		for _, event := range events[:max(n, 0)] {
			if event.Fd != input {
				s.read(event.Fd, buffer)
				continue
			}
			line, err := lines.ReadBytes('\n')
			if errors.Is(err, io.EOF) {
				return nil
			}
			if err != nil {
				return fmt.Errorf("sink: read command: %w", err)
			}
			var command sinkCommand
			if err := json.Unmarshal(line, &command); err != nil {
				return fmt.Errorf("sink: command %q: %w", line, err)
			}
			if err := s.handle(command, out); err != nil {
				return err
			}
		}
		if n < len(events) {
			s.reading.Unlock()
			time.Sleep(sinkReadEvery)
			s.reading.Lock()
		}
	}
}

// yieldToLoop waits until the loop has read all sockets.
func (s *sink) yieldToLoop() {
	s.reading.RLock()
	defer s.reading.RUnlock()
}

func (s *sink) handle(command sinkCommand, out io.Writer) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch command.Do {
	case "stats":
		return s.writeStats(out)
	case "pages":
		s.updatePages(command.Shown)
		return s.writeStats(out)
	case "cut":
		for _, socket := range s.sockets {
			s.drop(socket)
		}
		return s.writeStats(out)
	case "stop":
		// The loop below unsubscribes the sockets from all events.
	default:
		return fmt.Errorf("sink: unknown command %q", command.Do)
	}
	for fd, socket := range s.sockets {
		if socket.number < command.Count {
			if err := unix.EpollCtl(s.epoll, unix.EPOLL_CTL_MOD, socket.fd, &unix.EpollEvent{Fd: fd}); err != nil {
				return fmt.Errorf("sink: %s: %w", command.Do, err)
			}
		}
	}
	return s.writeStats(out)
}

func (s *sink) writeStats(out io.Writer) error {
	return json.NewEncoder(out).Encode(SinkStats{
		Connected: len(s.sockets), Closed: s.closed, Bytes: s.bytes, Deliveries: s.deliveries,
		ClosedAt: s.pages.closedAt, ClosedFor: s.pages.closedFor, Failures: s.pages.failures, Repaired: s.pages.repaired,
		Repeated: s.pages.repeated,
	})
}

func (s *sink) read(fd int32, buffer []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	socket := s.sockets[fd]
	if socket == nil {
		return
	}
	switch n, err := transfer(unix.SYS_RECVFROM, socket.fd, buffer); {
	case err == unix.EAGAIN || err == unix.EINTR:
	case err != nil || n == 0:
		s.drop(socket)
	default:
		s.received(socket, buffer[:n])
	}
}

// transfer receives or sends without blocking. It bypasses Go's scheduler, which on full cores takes a short call for
// a blocking one, and then spends more time on switching threads than the call takes.
func transfer(call uintptr, fd int, b []byte) (int, error) {
	const flags = unix.MSG_DONTWAIT | unix.MSG_NOSIGNAL
	n, _, errno := unix.RawSyscall6(call, uintptr(fd), uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), flags, 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

func (s *sink) received(socket *socket, p []byte) {
	s.bytes += int64(len(p))
	if s.config.Path == "" {
		return
	}
	delivered := false
	closed := socket.frames.feed(p,
		func(byte) { delivered = true },
		func() { _, _ = transfer(unix.SYS_SENDTO, socket.fd, pongFrame) }) // if the send buffer is full, the next ping will do
	if delivered {
		s.deliveries++
		if socket.page != nil {
			now := time.Now()
			socket.page.heard, socket.page.heldAt, socket.page.held = now, now, s.pages.shown
		}
	}
	if closed {
		s.drop(socket)
	}
}

// add starts reading a connected socket. rest is what has been read from it already.
func (s *sink) add(socket *socket, rest []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := unix.EpollCtl(s.epoll, unix.EPOLL_CTL_ADD, socket.fd, &unix.EpollEvent{Events: unix.EPOLLIN, Fd: int32(socket.fd)}); err != nil {
		return errors.Join(err, unix.Close(socket.fd))
	}
	s.sockets[int32(socket.fd)] = socket
	s.received(socket, rest)
	return nil
}

func (s *sink) drop(socket *socket) {
	delete(s.sockets, int32(socket.fd))
	s.closed++
	_ = unix.Close(socket.fd)
	if socket.page != nil {
		s.pageDropped(socket)
	} else if s.config.Backoff > 0 {
		go s.reconnect(socket.number)
	}
}

func (s *sink) connectAll() error {
	for i := range s.config.Connections {
		address := s.config.Addresses[(s.config.First+i)%len(s.config.Addresses)]
		if err := s.connect(i, address); err != nil {
			return fmt.Errorf("connection %d to %s: %w", i, address, err)
		}
	}
	return nil
}
