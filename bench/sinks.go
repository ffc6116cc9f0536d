package main

import (
	"context"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// websocketPath is where a node takes sessions.
const websocketPath = "/api/v1/ws"

// sinkConfig describes sessions that subscribe to the whole board and only count what arrives.
// With signedIn, each is a different user. Otherwise all are spectators.
func sinkConfig(ctx context.Context, srv *server, sessions int, signedIn bool, name string) (config baseline.SinkConfig, err error) {
	config = baseline.SinkConfig{
		Addresses: srv.addresses(), Connections: sessions, Path: websocketPath, Protocol: client.Subprotocol,
		Hello: baseline.ClientFrame(wire.AppendClient(nil, &wire.Subscribe{Whole: true})),
	}
	if signedIn {
		config.Tokens, err = signIn(ctx, srv, sessions, name)
	}
	return config, err
}

func statsAt(ctx context.Context, sinks *baseline.Sinks, at time.Time) (baseline.SinkStats, error) {
	if err := measure.TimerWait(ctx, at); err != nil {
		return baseline.SinkStats{}, err
	}
	return sinks.Stats(ctx)
}
