package main

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// acceptAll makes the echo server speak enough of the protocol for a storm. It accepts every placement without
// checking, storing or broadcasting it.
func acceptAll() baseline.EchoProtocol {
	settings := board.DefaultSettings()
	settings.CooldownMs = 0
	hello := wire.AppendServer(nil, &wire.Hello{
		Protocol: wire.Protocol, Epoch: 1, Incarnation: 1, Settings: settings, User: "echo", Known: true, Turn: 1,
	})
	var sequence atomic.Uint64
	return baseline.EchoProtocol{Hello: hello, Answer: func(buffer, message []byte) []byte {
		m, err := wire.DecodeClient(message)
		place, ok := m.(*wire.Place)
		if err != nil || !ok {
			return buffer[:0] // an empty message: the client counts it as undecodable
		}
		at := board.Point{X: place.X, Y: place.Y}
		return wire.AppendServer(buffer[:0], &wire.Placed{PlaceOutcome: board.PlaceOutcome{
			Verdict: board.VerdictAccepted, Turn: place.Turn, Nonce: place.Nonce,
			At: at, Colour: board.Colour(place.Colour),
			Chunk: at.Chunk(), Sequence: sequence.Add(1), NextTurn: place.Turn + 1,
		}})
	}}
}

// sessionsEcho measures the round trips per second that the storm's own sessions reach against an echo server
// without a cooldown.
func (c *stormCommand) sessionsEcho(ctx context.Context, srv *server) (perSecond float64, err error) {
	echo, address, err := baseline.StartEcho(ctx, acceptArgs...)
	if err != nil {
		return 0, err
	}
	defer echo.Close()
	plan := c.plan(srv)
	plan.Doublers, plan.RetryShare, plan.Cooldown = 0, 0, 0
	s := load.New(load.Config{Plan: plan, Closed: true, Connections: 1, Wait: measure.PreciseWait})
	sessions, err := load.OpenSessions(ctx, s, []string{"http://" + address}, load.SessionOptions{Token: "echo"})
	if err != nil {
		return 0, err
	}
	defer sessions.Close()
	if err := s.Run(ctx); err != nil {
		return 0, err
	}
	result := s.Result()
	if other := result.SendFail + result.Unknown + result.Notices; other > 0 {
		return 0, fmt.Errorf("echo: %d round trips, %d of them unanswered", result.InWindow, other)
	}
	return float64(result.InWindow) / c.Duration.Seconds(), nil
}

// echo measures the round trips per second of plain websocket clients against an echo server.
func (c *stormCommand) echo(ctx context.Context) (perSecond float64, err error) {
	result, err := baseline.Echo(ctx, baseline.EchoConfig{
		Sessions: c.Users, PlaceBytes: baseline.PlaceBytes, AnswerBytes: baseline.AnswerBytes,
		Warmup: c.Warmup, Duration: c.Duration,
	}, echoArgs...)
	return result.PerSecond, err
}
