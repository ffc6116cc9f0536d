package limit

import (
	"context"
	"log/slog"
	"net"
	"net/http/httptest"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
)

// Watchers must leave a full node files for its store. A connection that has become a websocket is no watcher's any more.
func TestWatchersLeaveFilesFree(t *testing.T) {
	const sessionsMax = 10_000
	l := NewClients(Config{SessionsMax: sessionsMax, DirectWatchersMax: 2000}, func() board.SettingsRecord { return board.SettingsRecord{} },
		nil, slog.New(slog.DiscardHandler), &counters.Set{Registry: prometheus.NewRegistry()})
	conns := make([]*Conn, 600)
	for i := range conns {
		conns[i] = &Conn{Conn: new(net.TCPConn), clients: l, Unlimited: true}
	}
	poll := func(sessions int) (served int) {
		for _, c := range conns {
			r := httptest.NewRequestWithContext(ConnContext(context.Background(), c), "GET", "/", nil)
			if l.TakeSecond(httptest.NewRecorder(), r, sessions) == nil {
				served++
			}
		}
		return served
	}
	if empty, full := poll(0), poll(sessionsMax); empty != len(conns) || full != spareConnections {
		t.Errorf("an empty node serves %d watchers and a full one %d, want %d and %d", empty, full, len(conns), spareConnections)
	}
	l.Admit(&Conn{proxy: conns[len(conns)-1], Unlimited: true})
	if got := l.direct.connections.Load(); got != spareConnections-1 {
		t.Errorf("after an upgrade, %d connections count as watchers', want %d", got, spareConnections-1)
	}
}
