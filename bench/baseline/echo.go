package baseline

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/bench/measure"
)

// Sizes of the frames of a placement and of its answer, in bytes of websocket payload.
const (
	PlaceBytes  = 24
	AnswerBytes = 24
)

// Settings of the echo baseline.
const (
	echoTimeout     = 10 * time.Second
	echoDialers     = 32 // connections opened at a time
	echoReadBuffer  = 512
	echoWriteBuffer = 512
)

// EchoConfig describes a closed loop of round trips.
type EchoConfig struct {
	Sessions    int           // connections, each with one message in flight
	PlaceBytes  int           // payload of a message
	AnswerBytes int           // payload of its answer
	Warmup      time.Duration // not measured
	Duration    time.Duration // measured
}

// EchoResult is the result of Echo.
type EchoResult struct {
	PerSecond float64         // round trips per second
	Latency   measure.Summary // of one round trip
}

// echoReady is the first line that the server process prints.
type echoReady struct {
	Address string `json:"address"`
}

// EchoProtocol defines the messages that an echo server sends.
type EchoProtocol struct {
	Hello []byte // sent first on every connection; nil for nothing
	// Answer returns the reply to a message. It may reuse buffer, which holds the previous reply and is nil at first.
	Answer func(buffer, message []byte) []byte
}

// FixedAnswer answers every message with answerBytes bytes.
func FixedAnswer(answerBytes int) EchoProtocol {
	answer := bytes.Repeat([]byte{1}, answerBytes)
	return EchoProtocol{Answer: func([]byte, []byte) []byte { return answer }}
}

// ServeEcho implements the hidden command `bench echo-server`. It prints its address to out as JSON, and answers
// every message until in is closed.
func ServeEcho(in io.Reader, out io.Writer, protocol EchoProtocol) error {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("echo server: %w", err)
	}
	upgrader := websocket.Upgrader{ReadBufferSize: echoReadBuffer, WriteBufferSize: echoWriteBuffer}
	server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, err := upgrader.Upgrade(w, r, nil)
		if err != nil {
			return // Upgrade has answered
		}
		defer conn.Close()
		if protocol.Hello != nil && conn.WriteMessage(websocket.BinaryMessage, protocol.Hello) != nil {
			return
		}
		var answer []byte
		for {
			_, message, err := conn.ReadMessage()
			if err != nil {
				return
			}
			answer = protocol.Answer(answer, message)
			if err := conn.WriteMessage(websocket.BinaryMessage, answer); err != nil {
				return
			}
		}
	})}
	go func() {
		_, _ = io.Copy(io.Discard, in)
		_ = server.Close()
	}()
	if err := json.NewEncoder(out).Encode(echoReady{listener.Addr().String()}); err != nil {
		return fmt.Errorf("echo server: %w", err)
	}
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return fmt.Errorf("echo server: %w", err)
	}
	return nil
}

// StartEcho starts an echo server in a child process, this binary with serverArgs, and returns its address.
func StartEcho(ctx context.Context, serverArgs ...string) (server *measure.Child, address string, err error) {
	server, err = measure.StartSelf(serverArgs...)
	if err != nil {
		return nil, "", err
	}
	var ready echoReady
	readyCtx, cancel := context.WithTimeout(ctx, echoTimeout)
	defer cancel()
	if err := server.Call(readyCtx, nil, &ready); err != nil {
		return nil, "", errors.Join(fmt.Errorf("start echo server: %w", err), server.Close())
	}
	return server, ready.Address, nil
}

// Echo starts an echo server in a child process (this binary with serverArgs) and measures round trips against it.
func Echo(ctx context.Context, config EchoConfig, serverArgs ...string) (EchoResult, error) {
	server, address, err := StartEcho(ctx, serverArgs...)
	if err != nil {
		return EchoResult{}, err
	}
	defer server.Close()
	conns, err := dialEcho(ctx, address, config.Sessions)
	defer func() {
		for _, conn := range conns {
			_ = conn.Close()
		}
	}()
	if err != nil {
		return EchoResult{}, err
	}
	start := time.Now()
	loop := echoLoop{
		message: make([]byte, config.PlaceBytes), answerBytes: config.AnswerBytes,
		measureFrom: start.Add(config.Warmup), end: start.Add(config.Warmup + config.Duration),
		latency: measure.NewRecorder(),
	}
	var workers sync.WaitGroup
	for i, conn := range conns {
		workers.Go(func() { loop.run(ctx, i, conn) })
	}
	workers.Wait()
	if err := ctx.Err(); err != nil {
		return EchoResult{}, err
	}
	if failures := loop.failures.Load(); failures > 0 {
		return EchoResult{}, fmt.Errorf("%d of %d echo sessions failed", failures, config.Sessions)
	}
	result := EchoResult{Latency: loop.latency.Summary()}
	if n := result.Latency.Count; n > 0 {
		result.PerSecond = float64(n) / config.Duration.Seconds()
	}
	return result, nil
}

func dialEcho(ctx context.Context, address string, sessions int) ([]*websocket.Conn, error) {
	dialer := websocket.Dialer{
		ReadBufferSize: echoReadBuffer, WriteBufferSize: echoWriteBuffer, HandshakeTimeout: echoTimeout,
	}
	conns := make([]*websocket.Conn, sessions)
	err := measure.Parallel(sessions, echoDialers, func(i int) (err error) {
		conns[i], _, err = dialer.DialContext(ctx, "ws://"+address+"/", nil)
		return err
	})
	opened := slices.DeleteFunc(conns, func(conn *websocket.Conn) bool { return conn == nil })
	if err != nil {
		return opened, fmt.Errorf("open echo sessions: %w", err)
	}
	return opened, nil
}

type echoLoop struct {
	message          []byte
	answerBytes      int
	measureFrom, end time.Time
	latency          *measure.Recorder
	failures         atomic.Int64
}

// run records the round trips that begin in the measured time. If a stall covers all of that time, it records
// the next one.
func (l *echoLoop) run(ctx context.Context, session int, conn *websocket.Conn) {
	// One deadline covers all messages, since the loop ends well before it.
	_ = conn.SetReadDeadline(l.end.Add(echoTimeout))
	for sent, recorded := time.Now(), false; (sent.Before(l.end) || !recorded) && ctx.Err() == nil; {
		if err := conn.WriteMessage(websocket.BinaryMessage, l.message); err != nil {
			l.failures.Add(1)
			return
		}
		if _, answer, err := conn.ReadMessage(); err != nil || len(answer) != l.answerBytes {
			l.failures.Add(1)
			return
		}
		answered := time.Now()
		recorded = !sent.Before(l.measureFrom)
		if recorded {
			l.latency.Record(session, answered.Sub(sent))
		}
		sent = answered
	}
}
