package main

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// websocketPath is where a node takes sessions.
const websocketPath = "/api/v1/ws"

// signInWorkers is the number of concurrent sign-in requests.
const signInWorkers = 32

// openSinks opens sessions that subscribe to the whole board and only count what arrives. With signedIn, each is a different user.
// Otherwise all are spectators.
func openSinks(ctx context.Context, srv *server, sessions int, signedIn bool, name string) (*baseline.Sinks, error) {
	config, err := sinkConfig(ctx, srv, sessions, signedIn, name)
	if err != nil {
		return nil, err
	}
	return baseline.OpenSinks(ctx, config, sinkArgs...)
}

func sinkConfig(ctx context.Context, srv *server, sessions int, signedIn bool, name string) (config baseline.SinkConfig, err error) {
	config = baseline.SinkConfig{
		Addresses: srv.addresses(), Connections: sessions, Path: websocketPath, Protocol: client.Subprotocol,
		Hello: clientFrame(wire.AppendClient(nil, &wire.Subscribe{Whole: true})),
	}
	if signedIn {
		config.Tokens, err = signIn(ctx, srv, sessions, name)
	}
	return config, err
}

// clientFrame wraps a message below 126 bytes into a websocket frame, with a mask of zeros.
func clientFrame(message []byte) []byte {
	const binaryFinal, masked = 0x82, 0x80
	return append([]byte{binaryFinal, masked | byte(len(message)), 0, 0, 0, 0}, message...)
}

// signIn signs in n users and returns their tokens.
func signIn(ctx context.Context, srv *server, n int, name string) ([]string, error) {
	tokens := make([]string, n)
	err := forEachUser(n, func(i int) error {
		api := &client.API{URL: srv.url}
		_, err := api.Login(ctx, fmt.Sprintf("%s-%d", name, i))
		tokens[i] = api.Token()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("sign in: %w", err)
	}
	return tokens, nil
}
