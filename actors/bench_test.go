package actors_test

import (
	"fmt"
	"log/slog"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
	"github.com/placed-board/placed/test/kit/apptest"
	"github.com/placed-board/placed/wire"
)

// benchPlayer is a session whose client places again as soon as it is answered.
type benchPlayer struct {
	sys      *actors.System
	id       wire.SessionID
	turn     uint64
	n        int
	answered *atomic.Int64
	limit    int64
	done     chan<- struct{}
	refused  *atomic.Int64
}

func (p *benchPlayer) Send(m wire.Prepared) wire.WriteStatus {
	if wire.IsFrame(coretest.Payload(m)) {
		return wire.WriteDone
	}
	decoded, err := wire.DecodeServer(coretest.Payload(m))
	placed, ok := decoded.(*wire.Placed)
	if err != nil || !ok || placed.Verdict == board.VerdictCharged {
		return wire.WriteDone
	}
	if placed.NextTurn > 0 {
		p.turn = placed.NextTurn
	}
	if placed.Verdict != board.VerdictAccepted {
		p.refused.Add(1)
	}
	if n := p.answered.Add(1); n == p.limit {
		close(p.done)
	} else if n < p.limit {
		p.place()
	}
	return wire.WriteDone
}

func (p *benchPlayer) place() {
	p.n++
	p.sys.Sessions.ReceivePlace(p.id, &wire.Place{Turn: p.turn, Nonce: uint64(p.n), X: (p.n*37 + int(p.id%1000)*101) % 1000, Y: (p.n*61 + int(p.id%1000)*7) % 1000, Colour: p.n % 16}, player.Sender{})
}

func (p *benchPlayer) Flush() wire.WriteStatus { return wire.WriteDone }
func (p *benchPlayer) Close(int, string)       {}

// BenchmarkPlace is the whole path of a placement without sockets: 2,000 sessions that place as fast as they are answered.
func BenchmarkPlace(b *testing.B) {
	for _, name := range []string{"mem", "pebble"} {
		b.Run(name, func(b *testing.B) {
			var st store.Store = mem.New()
			if name == "pebble" {
				c := pebble.DefaultConfig(b.TempDir())
				c.Logger = slog.New(slog.DiscardHandler)
				opened, err := pebble.Open(c)
				if err != nil {
					b.Fatal(err)
				}
				st = opened
			}
			benchmarkPlace(b, st)
		})
	}
}

func benchmarkPlace(b *testing.B, st store.Store) {
	b.Cleanup(func() { st.Close() })
	sys := apptest.StartActors(b, st, prometheus.NewRegistry(), nil)
	var answered, refused atomic.Int64
	done := make(chan struct{})
	players := make([]*benchPlayer, 2000)
	for i := range players {
		players[i] = &benchPlayer{sys: sys, answered: &answered, refused: &refused, limit: int64(b.N), done: done, turn: 1}
		players[i].id = sys.Sessions.Connect(players[i], player.Session{User: board.UserID(fmt.Sprintf("user-%d", i))})
	}
	b.ReportAllocs()
	b.ResetTimer()
	for i, p := range players {
		if i < b.N {
			p.place()
		}
	}
	<-done
	b.StopTimer()
	b.ReportMetric(float64(refused.Load())/float64(b.N), "refused/op")
}
