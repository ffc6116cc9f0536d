package main

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/transport/auth"
)

// signedTokens returns the tokens of count anonymous users, who are numbered from first.
// The nodes that bench starts accept them without a sign-in.
func signedTokens(first, count int) []string {
	signer, expires := auth.NewSigner(target.SessionKey(), auth.Open), time.Now().Add(24*time.Hour)
	tokens := make([]string, count)
	for i := range tokens {
		tokens[i] = signer.Seal(auth.Identity{User: fill.User(first + i), Anonymous: true, Expires: expires})
	}
	return tokens
}

// signInWorkers is the number of concurrent sign-in requests.
const signInWorkers = 32

// signIn signs in n users and returns their tokens.
func signIn(ctx context.Context, srv *server, n int, name string) ([]string, error) {
	tokens := make([]string, n)
	err := measure.Parallel(n, signInWorkers, func(i int) error {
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
