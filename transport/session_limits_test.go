package transport

import (
	"bytes"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// TestRate exceeds the message rate. Extra messages are refused before they reach the actors, and the session stays open.
// A placement's refusal identifies it.
func TestRate(t *testing.T) {
	bubble(t, func(cfg *Config) { cfg.Unlimited = nil; cfg.MessagesPerSecond = 5 }, func(t *testing.T, b *bubbleServer) {
		r := b.dial(t, b.bearer("ann"))
		refused, notices := 0, 0
		go func() {
			for {
				_, payload, err := r.readFrame()
				if err != nil {
					return
				}
				switch m, _ := wire.DecodeServer(payload); m := m.(type) {
				case *wire.Placed:
					if m.Verdict != board.VerdictRefused || m.Code != board.CodeRate || m.Nonce != 2 || m.At != (board.Point{X: 3, Y: 4}) || m.WaitMs <= 0 {
						t.Errorf("answer %+v", m)
					}
					refused++
				case *wire.Notice:
					if m.Code != board.CodeRate || m.RetryMs <= 0 {
						t.Errorf("notice %+v", m)
					}
					notices++
				}
			}
		}()
		for range 8 {
			r.Write(frame(0x82, placeMessage))
		}
		for range 2 {
			r.Write(frame(0x82, []byte{1, 1}))
		}
		synctest.Wait()
		if received, _ := b.fake.state(); received != 5 || refused != 3 || notices != 2 {
			t.Errorf("%d received, %d refused, %d notices; want 5, 3, 2", received, refused, notices)
		}
		<-time.After(200 * time.Millisecond) // virtual: one message's worth
		for range 2 {
			r.Write(frame(0x82, placeMessage))
		}
		synctest.Wait()
		if received, _ := b.fake.state(); received != 6 || refused != 4 {
			t.Errorf("200 ms later: %d received, %d refused", received, refused)
		}
		b.wantCount(6, "placed_ws_bad_messages_total", "rate")
	})
}

// TestFlood keeps sending at far above the rate; the session is closed with its own code. Pings count as well.
func TestFlood(t *testing.T) {
	for name, b := range map[string][]byte{"messages": frame(0x82, placeMessage), "pings": frame(0x89, []byte("x"))} {
		t.Run(name, func(t *testing.T) {
			bubble(t, limited, func(t *testing.T, h *bubbleServer) {
				r := h.dial(t, h.bearer("ann"))
				closed := make(chan int, 1)
				go func() { closed <- r.closeCode() }()
				for range 1000 {
					r.Write(b)
					synctest.Wait() // lets the send queue empty, so that the close frame fits
				}
				if code := <-closed; code != wire.CloseFlood {
					t.Errorf("closed with %d, want %v", code, wire.CloseFlood)
				}
				r.Close()
				h.awaitSessions(0)
				h.wantCount(1, "placed_ws_bad_messages_total", "flood")
				if received, _ := h.fake.state(); received > h.cfg.MessagesPerSecond+5 {
					t.Errorf("%d reached the board", received)
				}
			})
		})
	}
}

// TestUnlimitedAddress checks that an exempt address may flood without being closed.
func TestUnlimitedAddress(t *testing.T) {
	h := start(t, nil)
	r := h.rawDial(h.bearer("ann"))
	r.Write(bytes.Repeat(frame(0x82, placeMessage), 1000))
	h.awaitMessages(1000)
}

// TestSessionsMax races many clients for one session slot. One gets it, and the others are told to retry.
func TestSessionsMax(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.SessionsMax = 1 })
	var wg sync.WaitGroup
	var in, later atomic.Int64
	opened := make(chan *websocket.Conn, 20)
	for range 20 {
		wg.Go(func() {
			ws, res, err := h.tryDial()
			switch {
			case err == nil:
				opened <- ws // stays open until all clients have an answer
				ws.SetReadDeadline(time.Now().Add(10 * time.Second))
				if _, _, err := ws.ReadMessage(); err == nil {
					in.Add(1) // a hello
				} else if websocket.IsCloseError(err, wire.CloseTryLater) {
					later.Add(1)
				}
			case res != nil && res.StatusCode == 503:
				later.Add(1)
			}
		})
	}
	wg.Wait()
	close(opened)
	for ws := range opened {
		ws.Close()
	}
	if in.Load() != 1 || later.Load() != 19 {
		t.Errorf("%d were let in, %d told to try later", in.Load(), later.Load())
	}
	if h.fake.connected != 1 {
		t.Errorf("%d connected", h.fake.connected)
	}
	h.awaitSessions(0)
}
