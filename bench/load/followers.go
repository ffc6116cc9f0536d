package load

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// requestsAtOnce is how many HTTP requests the followers have running. Further ones wait, which counts towards their latency.
const requestsAtOnce = 48

// Followers are connected players who follow one group. Like the page, each fetches the group when it hears of an edit.
type Followers struct {
	// Fetched has the time from an edit until a follower had fetched it.
	Fetched *measure.Recorder
	// Failed counts the requests that have failed.
	Failed atomic.Int64

	group    board.GroupID
	sessions []*client.Session
	has      []atomic.Uint64 // the version of the group that each has fetched; 0 while groups are off
	editedAt sync.Map        // by version: a time.Time
	requests chan struct{}   // a semaphore
}

// Follow connects count anonymous players with the given subscription, and lets them follow a group.
func Follow(ctx context.Context, urls []string, group board.GroupID, count int, subscription client.Options) (*Followers, error) {
	f := &Followers{
		Fetched: measure.NewRecorder(), group: group, requests: make(chan struct{}, requestsAtOnce),
		sessions: make([]*client.Session, count), has: make([]atomic.Uint64, count),
	}
	err := measure.Parallel(count, dialersAtOnce, func(i int) error {
		api := &client.API{URL: urls[i%len(urls)]}
		_, err := api.Anonymous(ctx)
		if err == nil {
			err = api.Follow(ctx, group)
		}
		if err != nil {
			return fmt.Errorf("follower %d: %w", i, err)
		}
		options := subscription
		options.Token, options.ReadBufferBytes = api.Token(), sessionReadSize
		options.Hooks.OnGroups = func(m wire.Groups) { go f.fetch(ctx, i, api, m.Followed) }
		f.sessions[i], err = client.Dial(ctx, api.URL, options)
		return err
	})
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

func (f *Followers) fetch(ctx context.Context, follower int, api *client.API, told board.GroupVersion) {
	if told.ID == "" {
		f.has[follower].Store(0)
		return
	}
	f.request(func() error {
		g, err := api.Group(ctx, told)
		for version := f.has[follower].Swap(g.Version) + 1; version > 1 && version <= g.Version; version++ {
			if at, ok := f.editedAt.Load(version); ok {
				f.Fetched.Record(follower, time.Since(at.(time.Time)))
			}
		}
		return err
	})
}

func (f *Followers) request(send func() error) {
	f.requests <- struct{}{}
	defer func() { <-f.requests }()
	if send() != nil {
		f.Failed.Add(1)
	}
}

// Editing says that an edit which makes this version begins now.
func (f *Followers) Editing(version uint64) { f.editedAt.Store(version, time.Now()) }

// Await waits until every follower has a version of the group. Version 0 means that they have heard that groups are off.
func (f *Followers) Await(ctx context.Context, version uint64) error {
	ctx, cancel := context.WithTimeout(ctx, drainWait)
	defer cancel()
	for i := range f.has {
		for f.has[i].Load() != version {
			if err := Sleep(ctx, drainPollEvery); err != nil {
				return fmt.Errorf("follower %d has version %d of the group, not %d: %w", i, f.has[i].Load(), version, err)
			}
		}
	}
	return nil
}

// Ask lets random followers ask for reservations and for rankings, each at a rate per second, for some time.
func (f *Followers) Ask(ctx context.Context, d time.Duration, reservations, rankings float64) {
	var running sync.WaitGroup
	defer running.Wait()
	atRate := func(rate float64, send func(*client.API) error) {
		for start, n := time.Now(), 0.0; n < rate*d.Seconds(); n++ {
			if measure.TimerWait(ctx, start.Add(time.Duration(n/rate*float64(time.Second)))) != nil {
				return
			}
			api := f.sessions[rand.N(len(f.sessions))].HTTP()
			running.Go(func() { f.request(func() error { return send(api) }) })
		}
	}
	running.Go(func() {
		atRate(rankings, func(api *client.API) error {
			_, topErr := api.Rankings(ctx)
			_, ownErr := api.OwnRanks(ctx, false)
			return errors.Join(topErr, ownErr)
		})
	})
	atRate(reservations, func(api *client.API) error {
		candidates := make([]board.Point, board.ReserveCandidatesMax)
		for i := range candidates {
			candidates[i] = board.Point{X: rand.N(256), Y: rand.N(256)}
		}
		_, err := api.Reserve(ctx, f.group, candidates)
		return err
	})
}

// Close ends all sessions.
func (f *Followers) Close() {
	_ = measure.Parallel(len(f.sessions), dialersAtOnce, func(i int) error {
		if f.sessions[i] == nil {
			return nil
		}
		return f.sessions[i].Close()
	})
}
