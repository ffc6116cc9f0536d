package rehearsal

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

const (
	websocketPath = "/api/v1/ws"
	// mirrors is how many viewers keep a board. The others only count what they receive.
	mirrors = 2
	// reconnectWithin is the time over which viewers come back after the node was killed.
	reconnectWithin = 5 * time.Second
	// settleWithin is how long after the last answer a viewer's board may still differ.
	settleWithin = 15 * time.Second
)

// viewers watch the whole board over websockets. The zero value has none.
type viewers struct {
	sinks   *baseline.Sinks
	mirrors *load.Listeners
}

func (r *run) openViewers(ctx context.Context) (v viewers, err error) {
	if !r.has(Viewers) || r.Viewers == 0 {
		return viewers{}, nil
	}
	if v.mirrors, err = load.Listen(ctx, []string{r.players.url}, &r.config.Settings, mirrors, load.ListenOptions{Screens: true}); err != nil {
		return viewers{}, err
	}
	v.sinks, err = baseline.OpenSinks(ctx, baseline.SinkConfig{
		Addresses: []string{strings.TrimPrefix(r.players.url, "http://")}, Connections: r.Viewers, Backoff: reconnectWithin,
		Path: websocketPath, Protocol: client.Subprotocol, Hello: baseline.ClientFrame(wire.AppendClient(nil, &wire.Subscribe{Whole: true})),
	}, r.SinkArgs...)
	if err != nil {
		v.mirrors.Close()
		return viewers{}, fmt.Errorf("connect the viewers: %w", err)
	}
	return v, nil
}

// check adds to the report whether the viewers are still there, and see the node's board.
func (v viewers) check(ctx context.Context, r *run, report *measure.Report) error {
	if v.sinks == nil {
		return nil
	}
	_, differing, err := v.mirrors.Settle(ctx, r.players.visitor(0), new(ledger.Ledger), settleWithin)
	if err != nil {
		return err
	}
	v.timeScreens(r)
	stats, err := v.sinks.Stats(ctx)
	report.AddChecks(
		measure.Zero("viewers' boards that differ", len(differing), strings.Join(differing, "; ")),
		measure.AtLeast("viewers who are connected at the end", float64(stats.Connected), float64(r.Viewers), "%.0f"),
	)
	return err
}

// timeScreens records how long each accepted placement took from its due time to the slower of the viewers who keep a board.
// The node writes to them in the same rounds as to all others.
func (v viewers) timeScreens(r *run) {
	for n, result := range r.placements {
		if result.sequence == 0 {
			continue
		}
		due, request := r.dueOf(n), r.request(n)
		shown, ok := v.mirrors.ShownAt(board.Point{X: request.X, Y: request.Y}.Chunk(), result.sequence)
		if !ok {
			shown = time.Now()
		}
		r.record(screenRequest, due, shown, nil)
	}
}

func (v viewers) close() error {
	if v.sinks == nil {
		return nil
	}
	v.mirrors.Close()
	return v.sinks.Close()
}
