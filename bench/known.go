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
	knownTries    = 60 // of a placement that is answered "busy"
	knownRetry    = 250 * time.Millisecond
	knownSayEvery = 10_000 // users
)

// makeKnown has n users sign in and place a tile each by POST, as quickly as the node lets them.
func makeKnown(ctx context.Context, st *stage, n int, out *output) error {
	errs := make([]error, signInsAtOnce)
	var next atomic.Int64
	var failed atomic.Bool
	var workers sync.WaitGroup
	for worker := range signInsAtOnce {
		workers.Go(func() {
			for i := int(next.Add(1)) - 1; i < n && !failed.Load(); i = int(next.Add(1)) - 1 {
				if errs[worker] = becomeKnown(ctx, st, i); errs[worker] != nil {
					failed.Store(true)
					return
				}
				if (i+1)%knownSayEvery == 0 {
					out.say("%d of %d users have placed a tile", i+1, n)
				}
			}
		})
	}
	workers.Wait()
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("make users known: %w", err)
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
		if err == nil || !refused || problem.Code != "busy" && problem.Code != "unknown" || try == knownTries {
			return err
		}
		if err := pause(ctx, knownRetry); err != nil {
			return err
		}
	}
}
