package app

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// slowJournal counts its reads. Each waits for its outcome.
type slowJournal struct {
	reads    atomic.Int32
	outcomes chan error
}

func servicesWithSlowJournal() (*Services, *slowJournal) {
	journal := &slowJournal{outcomes: make(chan error)}
	read := func(context.Context) error {
		journal.reads.Add(1)
		return <-journal.outcomes
	}
	return &Services{refreshers: []*refresher{{read: read}}}, journal
}

// A request must not rely on a read that began before it, and a crowd of requests must not flood the store.
func TestRequestsShareTheNextRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, journal := servicesWithSlowJournal()
		var answered atomic.Int32
		request := func() {
			s.CatchUp(t.Context())
			answered.Add(1)
		}
		want := func(reads, answers int32) {
			t.Helper()
			synctest.Wait()
			if journal.reads.Load() != reads || answered.Load() != answers {
				t.Fatalf("%d reads and %d answers, want %d and %d", journal.reads.Load(), answered.Load(), reads, answers)
			}
		}
		go request()
		want(1, 0)
		for range 100 {
			go request()
		}
		want(1, 0)
		journal.outcomes <- nil
		want(2, 1)
		journal.outcomes <- errors.New("the store is down")
		want(2, 101)
	})
}

// Hosts need the desk's warnings most while the store hangs. The clock of this test is fake.
func TestAStuckStoreDelaysOnlyTheFirstRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, journal := servicesWithSlowJournal()
		wantWait := func(want time.Duration) {
			t.Helper()
			began := time.Now()
			s.CatchUp(t.Context())
			if waited := time.Since(began); waited != want {
				t.Errorf("the request waited %v, want %v", waited, want)
			}
		}
		wantWait(catchUpWaitMax)
		time.Sleep(time.Millisecond)
		wantWait(0)
		journal.outcomes <- nil
		synctest.Wait()
		wantWait(catchUpWaitMax) // the store has answered, so the node tries again
		journal.outcomes <- nil
	})
}
