package worker

import (
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// InParallel calls do with the numbers from 0 to count-1, on up to limit goroutines. It stops after an error.
func InParallel(limit, count int, do func(i int) error) error {
	var taken atomic.Int64
	work := func() error {
		for {
			i := int(taken.Add(1)) - 1
			if i >= count {
				return nil
			}
			if err := do(i); err != nil {
				taken.Store(int64(count))
				return err
			}
		}
	}
	if limit <= 1 { // without a goroutine, so that the simulation stays deterministic
		return work()
	}
	var workers errgroup.Group
	for range min(limit, count) {
		workers.Go(func() error { return Catch(work) })
	}
	return workers.Wait()
}
