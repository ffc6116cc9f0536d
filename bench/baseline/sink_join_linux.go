package baseline

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// The page's timing, from client/web/src/engine/socket-sync.ts.
const (
	pageRepairPause   = 100 * time.Millisecond // between two requests
	pageRepairTimeout = 5 * time.Second        // then the page asks for a chunk again
	pageRetryMin      = 500 * time.Millisecond // after a Notice
)

// helloType is the first byte of a Hello (docs/protocol.md, section 5).
const helloType = 0x80

// closeError is the close code of a websocket; 0 for none.
type closeError int

func (c closeError) Error() string {
	if c == 0 {
		return "closed without a code"
	}
	return fmt.Sprintf("closed with %d", int(c))
}

// joining is a page's connection until the page has caught up.
type joining struct {
	*page
	conn       net.Conn
	reader     *bufio.Reader
	silenceMax time.Duration
	subscribe  []byte // the framed message
	hasBase    bool
	tick       uint64       // of the newest base or frame
	helloTick  uint64       // the page is not up to date before this tick
	behind     []staleChunk // sorted by ID, as in Base
	sendAt     time.Time    // when the next request is due; zero for never
	repaired   int          // chunks
	repeated   int          // frames from before Hello
}

// staleChunk is a chunk that needs a repair.
type staleChunk struct {
	wire.ChunkAt
	requestedMs int64 // Unix time of the last request; 0 for none
}

// join connects a page, and subscribes. It waits for the frames that the page has missed, and repairs the chunks that
// are still behind. The sink's loop does the rest.
func (s *sink) join(p *page) error {
	conn, err := s.dialPage(p)
	if err != nil {
		return err
	}
	defer conn.Close()
	j := &joining{page: p, conn: conn, reader: bufio.NewReader(conn), subscribe: s.config.Hello}
	if err := awaitUpgrade(j.reader); err != nil {
		return err
	}
	var hello []byte
	for len(hello) == 0 || hello[0] != helloType { // a page ignores what comes before Hello
		if hello, err = j.read(); err != nil {
			return err
		}
	}
	p.greeted = time.Now()
	if j.silenceMax, err = s.silenceMax(hello); err != nil {
		return err
	}
	epoch, tick := helloPosition(hello)
	j.helloTick = tick
	if !p.heldAt.IsZero() {
		resume := wire.ResumeAfter(epoch, uint64(time.Since(p.heldAt).Milliseconds()))
		j.subscribe = ClientFrame(wire.AppendClient(nil, &wire.Subscribe{Whole: true, Resume: resume}))
	}
	if err := j.catchUp(s.yieldToLoop); err != nil {
		return err
	}
	s.mu.Lock()
	s.pages.repaired += j.repaired
	s.pages.repeated += j.repeated
	p.held, p.heldAt = s.pages.shown, time.Now()
	s.mu.Unlock()
	rest, _ := j.reader.Peek(j.reader.Buffered())
	return s.adopt(conn, &socket{number: p.number, page: p}, rest)
}

// dialPage connects a page, and sends its request. Only a few pages do so at once. Thousands would wait for the sink's
// thread between the two steps, and a node closes a connection whose request takes seconds.
func (s *sink) dialPage(p *page) (net.Conn, error) {
	s.pages.dialing <- struct{}{}
	defer func() { <-s.pages.dialing }()
	s.yieldToLoop()
	p.heard = time.Now()
	conn, err := s.dialer().Dial("tcp4", p.address)
	if err != nil {
		return nil, err
	}
	if err := s.requestUpgrade(conn, p.number, pageHelloTimeout); err != nil {
		return nil, errors.Join(err, conn.Close())
	}
	return conn, nil
}

// helloPosition returns the epoch and the tick of a Hello. wire.DecodeServer would also decode the settings, which
// takes longer than all else that a page does here.
func helloPosition(hello []byte) (epoch, tick uint64) {
	const epochAt, tickAt = 2, 18 // docs/protocol.md, section 5
	tick, _ = binary.Uvarint(hello[tickAt:])
	return binary.LittleEndian.Uint64(hello[epochAt:]), tick
}

// silenceMax returns how long a page waits for a message. It decodes only the sink's first Hello, to save time.
func (s *sink) silenceMax(message []byte) (time.Duration, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pages.silenceMax == 0 {
		decoded, _ := wire.DecodeServer(message)
		hello, ok := decoded.(*wire.Hello)
		if !ok {
			return 0, errors.New("the first message is no Hello")
		}
		s.pages.silenceMax = time.Duration(float64(hello.HeartbeatMs)*pageSilentHeartbeats) * time.Millisecond
	}
	return s.pages.silenceMax, nil
}

// catchUp subscribes and repairs. It calls yield before each step.
func (j *joining) catchUp(yield func()) error {
	j.sendAt = time.Now()
	for !j.hasBase || j.tick < j.helloTick || len(j.behind) > 0 {
		yield()
		due := j.awaitRequestTime()
		if err := j.conn.SetDeadline(j.heard.Add(j.silenceMax)); err != nil {
			return err
		}
		step := j.receive
		if due {
			step = j.request
		}
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// awaitRequestTime waits until a request is due. It returns false if none is planned, or if input arrives first.
func (j *joining) awaitRequestTime() bool {
	if j.sendAt.IsZero() || j.conn.SetReadDeadline(j.sendAt) != nil {
		return false
	}
	_, err := j.reader.Peek(1)
	return errors.Is(err, os.ErrDeadlineExceeded)
}

// request sends the subscription, or after Base one batch of repairs.
func (j *joining) request() error {
	if !j.hasBase {
		j.sendAt = time.Time{}
		_, err := j.conn.Write(j.subscribe)
		return err
	}
	now := time.Now()
	repair := wire.Repair{Chunks: make([]wire.ChunkAt, 0, wire.RepairChunksMax)}
	nowMs := now.UnixMilli()
	for i, chunk := range j.behind {
		if len(repair.Chunks) < wire.RepairChunksMax && nowMs-chunk.requestedMs >= pageRepairTimeout.Milliseconds() {
			j.behind[i].requestedMs = nowMs
			repair.Chunks = append(repair.Chunks, chunk.ChunkAt)
		}
	}
	if len(repair.Chunks) == 0 {
		j.sendAt = now.Add(pageRepairTimeout - pageRepairPause)
		return nil
	}
	j.sendAt = now.Add(pageRepairPause)
	_, err := j.conn.Write(ClientFrame(wire.AppendClient(nil, &repair)))
	return err
}

// receive reads and handles one message.
func (j *joining) receive() error {
	message, err := j.read()
	if err != nil || message == nil {
		return err
	}
	if wire.IsFrame(message) {
		return j.receiveFrame(message)
	}
	decoded, err := wire.DecodeServer(message)
	if base, ok := decoded.(*wire.Base); ok {
		j.hasBase, j.tick = true, base.Tick
		for _, at := range base.Chunks {
			if held := j.held[at.Chunk]; at.Sequence > held {
				j.behind = append(j.behind, staleChunk{ChunkAt: wire.ChunkAt{Chunk: at.Chunk, Sequence: held}})
				j.sendAt = time.Now()
			}
		}
	}
	if notice, ok := decoded.(*wire.Notice); ok && notice.RetryMs > 0 { // the node has dropped a request
		j.sendAt = time.Now().Add(max(pageRetryMin, time.Duration(notice.RetryMs)*time.Millisecond))
		for i := range j.behind {
			j.behind[i].requestedMs = 0
		}
	}
	return err
}

// errStopDecoding makes wire.DecodeFrame return after the frame's header.
var errStopDecoding = errors.New("stop decoding")

func (j *joining) receiveFrame(message []byte) error {
	tick, repair, err := wire.DecodeFrame(message, func(*wire.Section) error { return errStopDecoding })
	if err != nil && !errors.Is(err, errStopDecoding) {
		return err
	}
	j.tick = tick
	if !repair {
		if tick <= j.helloTick {
			j.repeated++
		}
		return nil
	}
	chunks := make([]board.ChunkID, 0, wire.RepairChunksMax)
	_, _, err = wire.DecodeFrame(message, func(section *wire.Section) error {
		chunks = append(chunks, section.Chunk)
		return nil
	})
	before := len(j.behind)
	j.behind = slices.DeleteFunc(j.behind, func(stale staleChunk) bool {
		_, arrived := slices.BinarySearch(chunks, stale.Chunk)
		return arrived && stale.requestedMs != 0
	})
	j.repaired += before - len(j.behind)
	return err
}

// read returns the next message. After a ping, which it answers, it returns nil.
func (j *joining) read() ([]byte, error) {
	var frame frameCounter
	length, complete := uint64(0), false
	for !complete {
		next, err := j.reader.ReadByte()
		if err != nil {
			return nil, err
		}
		frame.header[frame.have] = next
		frame.have++
		length, complete = frame.payloadLength()
	}
	payload := make([]byte, length)
	if _, err := io.ReadFull(j.reader, payload); err != nil {
		return nil, err
	}
	switch frame.header[0] & 0x0f {
	case opcodePing:
		_, err := j.conn.Write(pongFrame)
		return nil, err
	case opcodeClose:
		if length < 2 {
			return nil, closeError(0)
		}
		return nil, closeError(binary.BigEndian.Uint16(payload))
	}
	j.heard = time.Now()
	return payload, nil
}
