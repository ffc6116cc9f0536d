package worker

import (
	"context"

	"golang.org/x/sync/errgroup"
)

// InParallel calls do with the numbers from 0 to count-1, on up to limit goroutines. It stops after an error.
func InParallel(limit, count int, do func(i int) error) error {
	calls, failed := errgroup.WithContext(context.Background())
	calls.SetLimit(limit)
	for i := 0; i < count && failed.Err() == nil; i++ {
		if limit > 1 {
			calls.Go(func() error { return Catch(func() error { return do(i) }) })
		} else if err := do(i); err != nil { // without a goroutine, so that the simulation stays deterministic
			return err
		}
	}
	return calls.Wait()
}
