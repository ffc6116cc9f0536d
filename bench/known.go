package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/client"
)

// Limits of makeKnown.
const (
	knownTries    = 60 // attempts while the answer is busy or unknown
	knownRetry    = 250 * time.Millisecond
	knownSayEvery = 10_000 // users between two progress lines
)

// makeKnown signs in n users and places one tile for each by POST.
func makeKnown(ctx context.Context, st *stage, n int, out *output) error {
	err := forEachUser(n, func(i int) error {
		err := becomeKnown(ctx, st, i)
		if err == nil && (i+1)%knownSayEvery == 0 {
			out.say("%d of %d users have placed a tile", i+1, n)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("create users: %w", err)
	}
	return nil
}

func becomeKnown(ctx context.Context, st *stage, i int) error {
	api := &client.API{URL: st.url}
	if _, err := api.Login(ctx, fmt.Sprintf("known-%d", i)); err != nil {
		return err
	}
	request := client.PostRequest{X: i % st.settings.Width, Y: i / st.settings.Width % st.settings.Height, Colour: 1}
	for try := 1; ; try++ {
		_, err := api.PostPlacement(ctx, fmt.Sprint(i), request)
		problem, refused := errors.AsType[*client.Problem](err)
		retryable := refused && (problem.Code == "busy" || problem.Code == "unknown")
		if !retryable || try == knownTries {
			return err
		}
		if err := pause(ctx, knownRetry); err != nil {
			return err
		}
	}
}

// forEachUser calls do for the users 0 to n-1, signInsAtOnce at a time. It starts no call after an error.
func forEachUser(n int, do func(user int) error) error {
	errs := make([]error, signInsAtOnce)
	var failed atomic.Bool
	var workers sync.WaitGroup
	for worker := range signInsAtOnce {
		workers.Go(func() {
			for user := worker; user < n && !failed.Load(); user += signInsAtOnce {
				if errs[worker] = do(user); errs[worker] != nil {
					failed.Store(true)
				}
			}
		})
	}
	workers.Wait()
	return errors.Join(errs...)
}
