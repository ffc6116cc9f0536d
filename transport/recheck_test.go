package transport

import (
	"encoding/binary"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/wire"
)

// TestProxyNamesTheUserAgain opens a thousand sessions at once behind a proxy that signs people in, as after a restart. Each is asked to
// connect again, spread over minutes, and closed within ten minutes if it stays. A spectator may stay.
func TestProxyNamesTheUserAgain(t *testing.T) {
	const sessions = 1000
	bubble(t, func(cfg *Config) {
		cfg.Auth, cfg.AuthHeader, cfg.TrustedProxies = auth.Proxy, "Remote-User", []netip.Prefix{netip.MustParsePrefix("192.0.2.1/32")}
		cfg.Unlimited = cfg.TrustedProxies
	}, func(t *testing.T, b *bubbleServer) {
		began := time.Now()
		var all sync.WaitGroup
		moved, closed := make([]time.Duration, sessions), make([]time.Duration, sessions)
		for i := range sessions {
			r := b.dial(t, "Remote-User: ann")
			all.Go(func() { moved[i], closed[i] = r.stubborn(t, began) })
		}
		spectator := b.dial(t)
		time.AfterFunc(time.Hour, func() { spectator.Close() })
		if moved, closed := spectator.stubborn(t, began); moved != 0 || closed != 0 {
			t.Errorf("a spectator was asked to connect again after %v and closed after %v", moved, closed)
		}
		all.Wait()
		minutes := map[int]int{}
		for i := range sessions {
			minutes[int(moved[i]/time.Minute)]++
			if closed[i] != moved[i]+time.Minute || closed[i] > 10*time.Minute {
				t.Errorf("asked to connect again after %v, closed after %v", moved[i], closed[i])
			}
		}
		for minute := 5; minute < 9; minute++ {
			if n := minutes[minute]; n < 150 || n > 350 {
				t.Errorf("of %d sessions %d were asked in minute %d, want about 250: %v", sessions, n, minute, minutes)
			}
		}
	})
}

// stubborn answers pings and does nothing else until the connection ends. It returns when the node asked to connect again, and when it
// closed for that reason.
func (r *rawConn) stubborn(t *testing.T, began time.Time) (moved, closed time.Duration) {
	r.readFrame() // hello
	for {
		op, payload, err := r.readPing()
		switch {
		case err != nil:
			return moved, closed
		case op == opPing:
			r.Write(frame(0x8a, nil))
		case op == opClose:
			if code := binary.BigEndian.Uint16(payload); code != wire.CloseRestart {
				t.Errorf("closed with %d", code)
			}
			closed = time.Since(began)
			r.Close()
		default:
			if m, err := wire.DecodeServer(payload); err != nil {
				t.Error(err)
			} else if move, ok := m.(*wire.Move); ok && move.WithinMs == 60_000 {
				moved = time.Since(began)
			}
		}
	}
}
