package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

// Limits of createUsers.
const (
	createAttempts   = 60 // attempts while the answer is busy or outcome_unknown
	createRetryDelay = 250 * time.Millisecond
	progressUsers    = 10_000 // users between two progress lines
)

// createUsers signs in n users and places one tile for each by POST.
func createUsers(ctx context.Context, srv *server, n int, out *output) error {
	err := measure.Parallel(n, signInWorkers, func(i int) error {
		err := createUser(ctx, srv, i)
		if err == nil && ((i+1)%progressUsers == 0 || i+1 == n) {
			out.logf("%d of %d users have placed a tile", i+1, n)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("create users: %w", err)
	}
	return nil
}

func createUser(ctx context.Context, srv *server, i int) error {
	api := &client.API{URL: srv.url}
	if _, err := api.Login(ctx, fmt.Sprintf("known-%d", i)); err != nil {
		return err
	}
	request := client.PostRequest{X: i % srv.settings.Width, Y: i / srv.settings.Width % srv.settings.Height, Colour: 1}
	for try := 1; ; try++ {
		_, err := api.PostPlacement(ctx, fmt.Sprint(i), request)
		problem, refused := errors.AsType[*client.Problem](err)
		retryable := refused && (problem.Code == "busy" || problem.Code == "outcome_unknown")
		if !retryable || try == createAttempts {
			return err
		}
		if err := load.Sleep(ctx, createRetryDelay); err != nil {
			return err
		}
	}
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
