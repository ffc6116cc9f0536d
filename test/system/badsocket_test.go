//go:build integration && unix

package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// badInputFixture is a node that bad input must not change, with a user who has placed once and has a day to wait.
type badInputFixture struct {
	t       *testing.T
	node    *node
	token   string
	first   board.PlaceOutcome // the user's only placement
	etag    string
	version uint64
	witness *client.Session // a well-behaved session, which must not be affected
}

const badUser = "bad"

func newBadInputFixture(t *testing.T, env []string, flags ...string) *badInputFixture {
	t.Helper()
	n := newNode(t, append([]string{"--cooldown", "24h"}, flags...)...)
	n.env = env
	n.start()
	ctx, cancel := context.WithTimeout(t.Context(), dialTimeout)
	defer cancel()
	b := &badInputFixture{t: t, node: n}
	signedIn, err := n.api().Login(ctx, badUser)
	if err != nil {
		t.Fatal(err)
	}
	b.token = signedIn.Token
	session, err := client.Dial(ctx, n.url, client.Options{Token: b.token})
	if err != nil {
		t.Fatal(err)
	}
	if b.first, err = session.Place(ctx, board.Point{X: 10, Y: 10}, 5); err != nil || b.first.Verdict != board.VerdictAccepted {
		t.Fatalf("the first placement: %+v, %v", b.first, err)
	}
	_ = session.Close()
	if b.witness, err = client.Dial(ctx, n.url, client.Options{Name: "witness", Whole: true, Mirror: true}); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.witness.Close() })
	awaitTile(t, b.witness, b.first.At, b.first.Colour)
	b.etag, b.version = b.state()
	return b
}

// bearer is the header line of the bad user.
func (b *badInputFixture) bearer() string { return "Authorization: Bearer " + b.token }

// state returns the board's ETag and the version of the settings.
func (b *badInputFixture) state() (etag string, version uint64) {
	b.t.Helper()
	var a *httpResult
	eventually(b.t, rawTimeout, "the board to be served", func() bool { // the request may be rate limited
		a = mustRequest(b.t, http.DefaultClient, http.MethodHead, b.node.url+"/api/v1/board", "", "Accept-Encoding: identity")
		return a.status == http.StatusOK
	})
	settings, err := b.node.admin().Settings(b.t.Context())
	if err != nil {
		b.t.Fatal(err)
	}
	return a.header.Get("ETag"), settings.Version
}

// try runs one piece of bad input: the named counters must rise by at least one, and nothing else may change.
func (b *badInputFixture) try(name string, counters []string, input func(t *testing.T)) {
	b.t.Run(name, func(t *testing.T) {
		before := b.node.metrics()
		input(t)
		why := poll(rawTimeout, func() string {
			after := b.node.metrics()
			for _, c := range counters {
				was, known := before[c]
				if !known {
					return fmt.Sprintf("there is no series %s", c)
				}
				if after[c] <= was {
					return fmt.Sprintf("%s stays at %v", c, was)
				}
			}
			return ""
		})
		if why != "" {
			t.Error(why)
		}
		if etag, version := b.state(); etag != b.etag || version != b.version {
			t.Errorf("the board was %s under settings %d, and is %s under settings %d", b.etag, b.version, etag, version)
		}
	})
}

// finish checks that the witness was not disturbed and can place, and that the node is healthy.
func (b *badInputFixture) finish() {
	b.t.Helper()
	if stats := b.witness.Stats(); stats.Losses > 0 || stats.Undecodable > 0 {
		b.t.Errorf("the witness was disturbed: %+v", stats)
	}
	ctx, cancel := context.WithTimeout(b.t.Context(), waitTimeout)
	defer cancel()
	o, err := b.witness.Place(ctx, board.Point{X: 20, Y: 20}, 7)
	if err != nil || o.Verdict != board.VerdictAccepted {
		b.t.Errorf("the witness cannot place: %+v, %v", o, err)
	}
	if report := b.node.verify(); report.Placements != 2 {
		b.t.Errorf("%d placements, want the bad user's first and the witness's", report.Placements)
	}
	_ = b.witness.Close()
	b.node.stop()
}

func badMessagesMetric(reason string) string {
	return fmt.Sprintf("placed_ws_bad_messages_total{reason=%q}", reason)
}

func placementsMetric(result string) string {
	return fmt.Sprintf("placed_placements_total{result=%q}", result)
}

func closesMetric(code int) string { return fmt.Sprintf("placed_ws_closes_total{code=\"%d\"}", code) }

// TestBadInputOnSockets sends invalid input over real websockets.
func TestBadInputOnSockets(t *testing.T) {
	t.Parallel()
	b := newBadInputFixture(t, nil)
	b.testPlacements()
	b.testMalformedMessages()
	b.testBrokenFrames()
	b.testFragments()
	b.testHalfOpen()
	b.finish()
}

// testPlacements sends well-formed placements that must be refused.
func (b *badInputFixture) testPlacements() {
	corner := board.Point{X: 3, Y: 3}
	for _, c := range []struct {
		name      string
		spectator bool
		place     wire.Place
		want      board.Code
		counter   string
	}{
		{"x is the width", false, wire.Place{Turn: 2, Nonce: 1, X: 1000, Y: 5}, board.CodeBounds, ""},
		{"y is the height", false, wire.Place{Turn: 2, Nonce: 2, X: 5, Y: 1000}, board.CodeBounds, ""},
		{"x is -1", false, wire.Place{Turn: 2, Nonce: 3, X: -1, Y: 5}, board.CodeBounds, ""},
		{"y is -1", false, wire.Place{Turn: 2, Nonce: 4, X: 5, Y: -1}, board.CodeBounds, ""},
		{"huge", false, wire.Place{Turn: 2, Nonce: 5, X: math.MaxInt64, Y: math.MinInt64}, board.CodeBounds, ""},
		{"x wraps at 32 bits", false, wire.Place{Turn: 2, Nonce: 6, X: 1 << 32, Y: 0}, board.CodeBounds, ""},
		{"colour 16 of 16", false, wire.Place{Turn: 2, Nonce: 7, X: 5, Y: 5, Colour: 16}, board.CodeColour, ""},
		{"colour 256", false, wire.Place{Turn: 2, Nonce: 8, X: 5, Y: 5, Colour: 256}, board.CodeColour, ""},
		{"a huge colour", false, wire.Place{Turn: 2, Nonce: 9, X: 5, Y: 5, Colour: math.MaxInt32}, board.CodeColour, ""},
		{"too soon", false, wire.Place{Turn: 2, Nonce: 10, X: 5, Y: 5}, board.CodeCooldown, ""},
		{"too soon, whatever the turn", false, wire.Place{Turn: 0, Nonce: 11, X: 5, Y: 5}, board.CodeCooldown, ""},
		{"an old turn", false, wire.Place{Turn: 1, Nonce: 12, X: 5, Y: 5}, board.CodeSuperseded, ""},
		{"a turn too high", false, wire.Place{Turn: 3, Nonce: 13, X: 5, Y: 5}, board.CodeTurn, ""},
		{"the highest turn", false, wire.Place{Turn: math.MaxUint64, Nonce: 14, X: 5, Y: 5}, board.CodeTurn, ""},
		{"a spectator", true, wire.Place{Turn: 1, Nonce: 15, X: 5, Y: 5}, board.CodeSignIn, badMessagesMetric("spectator")},
	} {
		counter := cmp.Or(c.counter, placementsMetric(c.want.String()))
		b.try(c.name, []string{counter}, func(t *testing.T) {
			lines := []string{b.bearer()}
			if c.spectator {
				lines = nil
			}
			r := dialRaw(t, b.node, lines...)
			defer r.conn.Close()
			r.send(&c.place)
			o := awaitMessage[*wire.Placed](r)
			if o.Verdict != board.VerdictRefused || o.Code != c.want || o.Nonce != c.place.Nonce {
				t.Errorf("got %+v, want the refusal %v", o, c.want)
			}
			if c.want == board.CodeTurn && o.NextTurn != 2 {
				t.Errorf("the next turn is %d, want 2", o.NextTurn)
			}
		})
	}
	b.try("the last placement again", []string{placementsMetric("accepted")}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		defer r.conn.Close()
		r.send(&wire.Place{Turn: 1, Nonce: b.first.Nonce, X: corner.X, Y: corner.Y, Colour: 1})
		if o := awaitMessage[*wire.Placed](r); o.Verdict != board.VerdictAccepted || o.Sequence != b.first.Sequence || o.At != b.first.At {
			t.Errorf("got %+v, want the first answer %+v", o, b.first)
		}
	})
}

// testMalformedMessages sends malformed messages. Each gets a Notice, and ten end the session.
func (b *badInputFixture) testMalformedMessages() {
	whole := wire.AppendClient(nil, &wire.Place{Turn: 2, Nonce: 1, X: 5, Y: 5, Colour: 3})
	bad := map[string][]byte{
		"an empty message":      {},
		"type 0":                {0},
		"an unknown type":       {0x7f, 1, 2, 3},
		"a server message":      {0x82, 1},
		"a truncated placement": whole[:len(whole)-1],
		"half a placement":      whole[:len(whole)/2],
		"a byte too many":       append(append([]byte{}, whole...), 0),
		"a padded number":       append([]byte{0x02, 0x82, 0x00}, whole[2:]...),
		"an unknown flag":       {0x01, 0xff},
		"too many chunks":       {0x03, 0xff, 0x7f},
	}
	for name, payload := range bad {
		b.try(name, []string{badMessagesMetric("malformed")}, func(t *testing.T) {
			r := dialRaw(t, b.node, b.bearer())
			defer r.conn.Close()
			r.writeFrame(finBit|opBinary, payload)
			if m := awaitMessage[*wire.Notice](r); m.Code != board.CodeBadMessage || m.Detail == "" {
				t.Errorf("got %+v, want a bad-message notice with details", m)
			}
			r.send(&wire.GetHashes{Chunks: wire.ChunkRect{Cols: 1, Rows: 1}})
			awaitMessage[*wire.ChunkHashes](r) // one alone does not end the session
		})
	}
	b.try("ten in a row", []string{badMessagesMetric("malformed"), closesMetric(wire.CloseMalformed)}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		for range 10 {
			r.writeFrame(finBit|opBinary, []byte{0x7f})
		}
		r.expectClose(wire.CloseMalformed)
	})
}

// testBrokenFrames sends frames that violate the websocket protocol.
func (b *badInputFixture) testBrokenFrames() {
	hashes := wire.AppendClient(nil, &wire.GetHashes{Chunks: wire.ChunkRect{Cols: 1, Rows: 1}})
	for _, c := range []struct {
		name    string
		send    func(r *rawSocket)
		code    int
		counter string
	}{
		{"a text message", func(r *rawSocket) { r.writeFrame(finBit|opText, []byte("hello")) }, wire.CloseText, "text"},
		{"1025 bytes", func(r *rawSocket) { r.writeFrame(finBit|opBinary, make([]byte, wire.ClientMessageBytesMax+1)) }, wire.CloseTooBig, "too_big"},
		{"a length of 1 TiB", func(r *rawSocket) { r.write(append(frameHeader(finBit|opBinary, 0x80, 1<<40), 1, 2, 3, 4)) }, wire.CloseTooBig, "too_big"},
		{"a negative length", func(r *rawSocket) { r.write(append(frameHeader(finBit|opBinary, 0x80, 1<<63), 1, 2, 3, 4)) }, wire.CloseTooBig, "too_big"},
		{"an unmasked frame", func(r *rawSocket) { r.writeUnmasked(finBit|opBinary, hashes) }, wire.CloseProtocol, "websocket"},
		{"a reserved bit", func(r *rawSocket) { r.writeFrame(finBit|reservedBit|opBinary, hashes) }, wire.CloseProtocol, "websocket"},
		{"a reserved opcode", func(r *rawSocket) { r.writeFrame(finBit|opReserved, hashes) }, wire.CloseProtocol, "websocket"},
		{"a continuation without a first frame", func(r *rawSocket) { r.writeFrame(finBit|opContinuation, hashes) }, wire.CloseProtocol, "websocket"},
		{"a fragmented ping", func(r *rawSocket) { r.writeFrame(opPing, nil) }, wire.CloseProtocol, "websocket"},
		{"a ping of 126 bytes", func(r *rawSocket) { r.writeFrame(finBit|opPing, make([]byte, 126)) }, wire.CloseProtocol, "websocket"},
	} {
		b.try(c.name, []string{badMessagesMetric(c.counter), closesMetric(c.code)}, func(t *testing.T) {
			r := dialRaw(t, b.node, b.bearer())
			c.send(r)
			r.expectClose(c.code)
		})
	}
}

// testFragments checks that a small fragmented message is accepted and an endless one is not.
func (b *badInputFixture) testFragments() {
	hashes := wire.AppendClient(nil, &wire.GetHashes{Chunks: wire.ChunkRect{Cols: 1, Rows: 1}})
	b.try("a message in pieces, with a ping between", nil, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		defer r.conn.Close()
		r.writeFrame(opBinary, hashes[:1])
		r.writeFrame(opContinuation, hashes[1:3])
		r.writeFrame(finBit|opPing, []byte("are you there"))
		r.writeFrame(opContinuation, nil)
		r.writeFrame(finBit|opContinuation, hashes[3:])
		awaitMessage[*wire.ChunkHashes](r)
	})
	b.try("fragments that exceed the limit", []string{badMessagesMetric("too_big"), closesMetric(wire.CloseTooBig)}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		r.writeFrame(opBinary, make([]byte, 500))
		for range 10 {
			r.writeFrame(opContinuation, make([]byte, 100))
		}
		r.expectClose(wire.CloseTooBig)
	})
	b.try("endless empty fragments", []string{badMessagesMetric("flood"), closesMetric(wire.CloseFlood)}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		r.writeFrame(opBinary, nil)
		var many []byte
		for range 100 {
			many = append(append(many, frameHeader(opContinuation, 0x80, 0)...), 1, 2, 3, 4)
		}
		ended := make(chan int, 1)
		go func() { ended <- r.awaitClose() }()
		for {
			select {
			case code := <-ended:
				if code != wire.CloseFlood {
					t.Errorf("got close code %d, want %d", code, wire.CloseFlood)
				}
				return
			default:
				r.write(many)
			}
		}
	})
	b.try("a new message inside of another", []string{badMessagesMetric("websocket"), closesMetric(wire.CloseProtocol)}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		r.writeFrame(opBinary, hashes[:1])
		r.writeFrame(finBit|opBinary, hashes)
		r.expectClose(wire.CloseProtocol)
	})
}

// testHalfOpen opens connections that stall or disappear midway.
func (b *badInputFixture) testHalfOpen() {
	b.try("connections that stop in the middle of a request", nil, func(t *testing.T) {
		var open sync.WaitGroup // each waits for the node's header timeout
		for _, text := range []string{"", "GET /api/v1/board HTTP/1.1\r\nHos", "GET /api/v1/ws HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\n"} {
			open.Go(func() {
				if err := sendAndAwaitClose(b.node, text); err != nil {
					t.Errorf("after %q: %v", text, err)
				}
			})
		}
		open.Wait()
	})
	b.try("a session that vanishes in the middle of a frame", []string{closesMetric(1006)}, func(t *testing.T) {
		r := dialRaw(t, b.node, b.bearer())
		r.write(frameHeader(finBit|opBinary, 0x80, 100))
		_ = r.conn.(*net.TCPConn).SetLinger(0) // a reset, as from a machine that restarted
		_ = r.conn.Close()
	})
	eventually(b.t, rawTimeout, "only the witness to be left", func() bool { return b.node.metrics()["placed_ws_connections"] == 1 })
}

// sendAndAwaitClose sends text over a fresh connection and waits until the node closes it.
func sendAndAwaitClose(n *node, text string) error {
	conn, err := net.Dial("tcp", hostOf(n.url))
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(rawTimeout))
	if _, err := conn.Write([]byte(text)); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, conn)
	if timeout, ok := errors.AsType[net.Error](err); ok && timeout.Timeout() {
		return fmt.Errorf("still open after %v", rawTimeout)
	}
	return nil
}
