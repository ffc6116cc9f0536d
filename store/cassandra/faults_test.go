//go:build integration

package cassandra

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testwait"
)

const (
	faultProgressMax = 2 * time.Minute       // until all partitions move, a restart of the node included
	faultRound       = 6                     // commits of each partition between two faults
	faultUnknown     = 2                     // unknown outcomes that each fault must cause
	faultBucket      = 4                     // commits in a bucket, so that every round opens some
	rivalPause       = 15 * time.Millisecond // between two commits of one rival
)

// outcome is what an owner knows about an attempt in the end.
type outcome int

const (
	acknowledged outcome = iota + 1 // applied, or the head showed it
	refused                         // another attempt made this version
	overtaken                       // the head moved on past this version: it was made by this attempt or by another
)

// rivalOwners are two owners that write one partition, each through a Store of its own. Both follow the rule: build the
// next commit, send the same bytes until the outcome is known, then continue from the head.
type rivalOwners struct {
	p       store.Partition
	acked   atomic.Int64
	unknown atomic.Int64

	mu       sync.Mutex // guards what follows
	outcomes map[uint64]outcome
	versions map[uint64]uint64 // attempt -> its version
}

func (o *rivalOwners) commit(version, attempt uint64) *store.Commit {
	if o.p.IsJournal() {
		return blockCommit(board.BlockID(o.p.Index), version, attempt)
	}
	value := fmt.Appendf(nil, "%d by %d", version, attempt)
	return shardCommit(int(o.p.Index), version, attempt, store.Row{Key: fmt.Sprintf("v%06d", version), Value: value}, store.Row{Key: "last", Value: value})
}

// write commits as one owner until stop is closed. It learns every head
// from its commits, so that nearly all of its time is spent in commits, and a fault hits some of them.
func (o *rivalOwners) write(ctx context.Context, s *Store, stop <-chan struct{}) error {
	pause := time.NewTicker(rivalPause)
	defer pause.Stop()
	var head store.Head // the partition is new
	for {
		select {
		case <-stop:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-pause.C:
		}
		c := o.commit(head.Version+1, rand.Uint64()|1)
		o.mu.Lock()
		o.versions[c.Head.Attempt] = c.Head.Version
		o.mu.Unlock()
		result, found, err := o.send(ctx, s, c)
		if err != nil {
			return fmt.Errorf("%s: %w", o.p, err)
		}
		head = found
		o.mu.Lock()
		o.outcomes[c.Head.Attempt] = result
		o.mu.Unlock()
		if result == acknowledged {
			o.acked.Add(1)
		}
	}
}

// send sends a commit until its outcome is known, and returns the head that it leaves or finds.
func (o *rivalOwners) send(ctx context.Context, s *Store, c *store.Commit) (outcome, store.Head, error) {
	pause := time.NewTicker(rivalPause)
	defer pause.Stop()
	for {
		r, err := s.Commit(ctx, c)
		if errors.Is(err, store.ErrUnknown) && ctx.Err() == nil {
			o.unknown.Add(1)
			<-pause.C
			continue
		}
		switch {
		case err != nil:
			return 0, r.Head, err
		case r.Applied:
			return acknowledged, c.Head, nil
		case r.Head.Version < c.Head.Version:
			return 0, r.Head, fmt.Errorf("commit %d refused with head %d", c.Head.Version, r.Head.Version)
		case r.Head.Version > c.Head.Version:
			return overtaken, r.Head, nil
		case r.Head.Attempt == c.Head.Attempt:
			return acknowledged, r.Head, nil
		}
		return refused, r.Head, nil
	}
}

// check compares what is stored with what the owners know.
func (o *rivalOwners) check(t *testing.T, s *Store) {
	t.Helper()
	h, err := s.Head(t.Context(), o.p)
	if err != nil {
		t.Fatal(err)
	}
	stored := map[uint64]bool{} // attempts
	for version, value := range o.stored(t, s) {
		var v, attempt uint64
		if _, err := fmt.Sscanf(value, "%d by %d", &v, &attempt); err != nil || v != version {
			t.Fatalf("%s: version %d holds %q", o.p, version, value)
		}
		if o.versions[attempt] != version || stored[attempt] {
			t.Fatalf("%s: version %d was made by attempt %d, which was sealed as version %d (seen before: %t)", o.p, version, attempt, o.versions[attempt], stored[attempt])
		}
		stored[attempt] = true
		if result := o.outcomes[attempt]; result != acknowledged && result != overtaken {
			t.Errorf("%s: version %d was made by attempt %d, but its owner saw outcome %d", o.p, version, attempt, result)
		}
		if version == h.Version && attempt != h.Attempt {
			t.Errorf("%s: version %d was made by attempt %d, the head says %d", o.p, version, attempt, h.Attempt)
		}
	}
	if uint64(len(stored)) != h.Version {
		t.Errorf("%s: %d versions stored, the head is %d", o.p, len(stored), h.Version)
	}
	for attempt, result := range o.outcomes {
		if result == acknowledged && !stored[attempt] {
			t.Errorf("%s: version %d by attempt %d was acknowledged and is lost", o.p, o.versions[attempt], attempt)
		}
	}
	t.Logf("%s: %d versions, %d acknowledged, %d answers unknown", o.p, h.Version, o.acked.Load(), o.unknown.Load())
}

// stored reads the values by version.
func (o *rivalOwners) stored(t *testing.T, s *Store) map[uint64]string {
	t.Helper()
	out := map[uint64]string{}
	if o.p.IsJournal() {
		for e, err := range s.Journal(t.Context(), o.p, 1) {
			if err != nil {
				t.Fatal(err)
			}
			out[e.Version] = string(e.Value)
		}
		return out
	}
	last := ""
	for r, err := range s.Rows(t.Context(), o.p, "") {
		if err != nil {
			t.Fatal(err)
		}
		var version uint64
		if r.Key == "last" {
			last = string(r.Value)
		} else if _, err := fmt.Sscanf(r.Key, "v%06d", &version); err != nil {
			t.Fatalf("%s: row %q", o.p, r.Key)
		} else {
			out[version] = string(r.Value)
		}
	}
	if want := out[uint64(len(out))]; last != want {
		t.Errorf("%s: the replaced row says %q, the last version %q", o.p, last, want)
	}
	return out
}

// TestNodeKilledAndPaused lets pairs of rival owners write shards and blocks while the node is killed (kill -9) and paused in
// between. Afterwards no acknowledged commit may be missing, none may be there twice, no version may be missing, and
// nothing may be stored that its owner believes refused (I2, I3, I4).
func TestNodeKilledAndPaused(t *testing.T) {
	t.Parallel()
	eventuallyDuringFault := testwait.Within(faultProgressMax)
	n, cfg := ownNode(t, cassandratest.Options{})
	reader := mustOpen(t, cfg)
	stores := []*Store{mustOpen(t, cfg), mustOpen(t, cfg)}
	for _, s := range append(stores, reader) {
		s.bucketCommits = faultBucket
	}
	ctx, cancel := context.WithTimeout(t.Context(), 4*faultProgressMax)
	defer cancel()
	stop := make(chan struct{})
	var owners sync.WaitGroup
	var pairs []*rivalOwners
	errs := make(chan error, 16)
	partitions := []store.Partition{
		store.Shard(1), store.Shard(2),
		store.Block(board.NewBlockID(1, 1)), store.Block(board.NewBlockID(2, 1)), store.Block(board.NewBlockID(3, 1)),
	}
	for _, p := range partitions {
		o := &rivalOwners{p: p, outcomes: map[uint64]outcome{}, versions: map[uint64]uint64{}}
		pairs = append(pairs, o)
		for _, s := range stores {
			owners.Go(func() { errs <- o.write(ctx, s, stop) })
		}
	}
	awaitProgress := func(when string) {
		t.Helper()
		before := make([]int64, len(pairs))
		for i, o := range pairs {
			before[i] = o.acked.Load()
		}
		eventuallyDuringFault(t, "all partitions move "+when, func() bool {
			for i, o := range pairs {
				if o.acked.Load() < before[i]+faultRound {
					return false
				}
			}
			return true
		})
	}
	awaitUnknown := func(when string, from int64) {
		t.Helper()
		eventuallyDuringFault(t, "commits end unknown "+when, func() bool { return countUnknown(pairs) >= from+faultUnknown })
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	awaitProgress("at first")
	from := countUnknown(pairs)
	must(n.Pause())
	awaitUnknown("while the node is paused", from)
	must(n.Resume())
	awaitProgress("after a pause")
	from = countUnknown(pairs)
	must(n.Kill())
	awaitUnknown("while the node is down", from)
	must(n.Restart(ctx))
	awaitProgress("after a restart")
	close(stop)
	owners.Wait()
	for range 2 * len(pairs) {
		must(<-errs)
	}
	eventuallyDuringFault(t, "the idle store can read again", func() bool {
		_, err := reader.Head(ctx, pairs[0].p)
		return err == nil
	})
	for _, o := range pairs {
		o.check(t, reader)
	}
}

func countUnknown(pairs []*rivalOwners) (n int64) {
	for _, o := range pairs {
		n += o.unknown.Load()
	}
	return n
}
