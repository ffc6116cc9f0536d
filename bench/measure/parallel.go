package measure

import (
	"context"

	"golang.org/x/sync/errgroup"
)

// Parallel calls do for 0 to n-1, at most limit at a time. It returns the first error, and starts no call after it.
func Parallel(n, limit int, do func(i int) error) error {
	calls, healthy := errgroup.WithContext(context.Background())
	calls.SetLimit(limit)
	for i := range n {
		calls.Go(func() error {
			if healthy.Err() != nil {
				return nil
			}
			return do(i)
		})
	}
	return calls.Wait()
}
