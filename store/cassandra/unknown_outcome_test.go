//go:build integration

package cassandra

import (
	"context"
	"errors"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testproxy"
)

// behindProxy opens the data of cfg through a proxy.
func behindProxy(t *testing.T, cfg Config) (*Store, *testproxy.Proxy) {
	t.Helper()
	p := testproxy.New(t, cfg.Hosts[0])
	cfg.Hosts = []string{p.Addr()}
	return mustOpen(t, cfg), p
}

// startCommit sends a commit in the background. The test ends it with giveUp or by breaking the connection. Then wantUnknown checks its result.
func startCommit(t *testing.T, s *Store, c *store.Commit) (giveUp, wantUnknown func()) {
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		_, err := s.Commit(ctx, c)
		ended <- err
	}()
	return cancel, func() {
		t.Helper()
		if err := <-ended; !errors.Is(err, store.ErrUnknown) {
			t.Fatalf("commit %d of %s: got %v, want ErrUnknown", c.Head.Version, c.Partition, err)
		}
	}
}

// abandonInProxy sends a commit, and gives up on it once the proxy holds it.
func abandonInProxy(t *testing.T, s *Store, p *testproxy.Proxy, c *store.Commit) {
	t.Helper()
	giveUp, wantUnknown := startCommit(t, s, c)
	eventually(t, "the proxy holds the commit", func() bool { return p.Holds(testproxy.ToServer, appendHead(nil, &c.Head)) })
	giveUp()
	wantUnknown()
}

// A commit that arrives after its sender gave up is still applied if there is no rival, and a retry finds it.
func TestLateCommitIsFound(t *testing.T) {
	cfg := freshSchema(t)
	direct := mustOpen(t, cfg)
	slow, p := behindProxy(t, cfg)
	b := board.NewBlockID(1, 1)
	mustApply(t, slow, blockCommit(b, 1, 10))
	p.Hold(testproxy.ToServer)
	late := blockCommit(b, 2, 20)
	abandonInProxy(t, slow, p, late)
	wantEntries(t, direct, b, 10) // not applied yet
	p.Release(testproxy.ToServer)
	eventually(t, "the late commit is applied", func() bool {
		h, err := direct.Head(t.Context(), late.Partition)
		return err == nil && h.Version == 2 && h.Attempt == 20
	})
	wantNotApplied(t, slow, late, 2, 20) // the retry finds its own attempt in the head
	wantEntries(t, direct, b, 10, 20)
}

// A commit that arrives after another owner made the version changes nothing, then or later.
func TestLateCommitIsFenced(t *testing.T) {
	cfg := freshSchema(t)
	direct := mustOpen(t, cfg)
	slow, p := behindProxy(t, cfg)
	b := board.NewBlockID(1, 1)
	mustApply(t, slow, blockCommit(b, 1, 10))
	mustApply(t, slow, shardCommit(3, 1, 10, store.Row{Key: "ada", Value: []byte("10")}))
	p.Hold(testproxy.ToServer)
	lateShardCommit := shardCommit(3, 2, 21, store.Row{Key: "ada", Value: []byte("21")})
	abandonInProxy(t, slow, p, blockCommit(b, 2, 20))
	abandonInProxy(t, slow, p, lateShardCommit)
	mustApply(t, direct, blockCommit(b, 2, 30))
	mustApply(t, direct, shardCommit(3, 2, 30, store.Row{Key: "ada", Value: []byte("30")}))
	p.Release(testproxy.ToServer)
	wantNotApplied(t, slow, blockCommit(b, 2, 20), 2, 30)
	wantNotApplied(t, slow, lateShardCommit, 2, 30)
	mustApply(t, direct, blockCommit(b, 3, 31))
	wantEntries(t, direct, b, 10, 30, 31)
	if v, err := direct.Row(t.Context(), store.Shard(3), "ada"); err != nil || string(v) != "30" {
		t.Fatalf("row: got %q, %v, want 30", v, err)
	}
}

// When the sender gives up on the reply, or the connection breaks, the commit is applied but its sender gets ErrUnknown.
func TestLostReply(t *testing.T) {
	cfg := freshSchema(t)
	direct := mustOpen(t, cfg)
	for _, cut := range []bool{false, true} {
		slow, p := behindProxy(t, cfg)
		b := board.NewBlockID(1, 1)
		if cut {
			b = board.NewBlockID(2, 2)
		}
		mustApply(t, slow, blockCommit(b, 1, 10))
		p.Hold(testproxy.ToClient)
		giveUp, wantUnknown := startCommit(t, slow, blockCommit(b, 2, 20))
		eventually(t, "the commit is made", func() bool {
			h, err := direct.Head(t.Context(), store.Block(b))
			return err == nil && h.Attempt == 20
		})
		if cut {
			p.Cut()
		} else {
			giveUp()
		}
		wantUnknown()
		p.Release(testproxy.ToClient)
		wantNotApplied(t, slow, blockCommit(b, 2, 20), 2, 20) // the retry finds its own attempt in the head
		wantEntries(t, direct, b, 10, 20)
	}
}

// No more than Slots commits are in flight; one that is cancelled while it waits for a slot has not been sent.
func TestSlotsBoundCommits(t *testing.T) {
	const slots, commits = 3, 9
	cfg := freshSchema(t)
	cfg.Slots = slots
	s, p := behindProxy(t, cfg)
	if got := s.Capabilities(); got.Slots != slots || !got.Shared {
		t.Fatalf("capabilities %+v", got)
	}
	p.Hold(testproxy.ToServer)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	errs := make([]error, commits)
	var wg sync.WaitGroup
	for i := range commits {
		wg.Go(func() { _, errs[i] = s.Commit(ctx, shardCommit(i, 1, 1)) })
	}
	eventually(t, "all slots are taken", func() bool { return len(s.writeLimit) == slots })
	cancel()
	wg.Wait()
	unknown, notSent := 0, 0
	for i, err := range errs {
		switch {
		case errors.Is(err, store.ErrUnknown):
			unknown++
		case errors.Is(err, context.Canceled):
			notSent++
		default:
			t.Fatalf("commit %d: %v", i, err)
		}
	}
	if unknown != slots || notSent != commits-slots {
		t.Fatalf("%d unknown and %d not sent, want %d and %d", unknown, notSent, slots, commits-slots)
	}
	p.Release(testproxy.ToServer)
	mustApply(t, s, shardCommit(20, 1, 1)) // the slots are free again
}

// Health reports an outage and the recovery even when there are no commits.
func TestHealthFollowsTheNode(t *testing.T) {
	t.Parallel()
	cfg := freshSchema(t)
	cfg.Timeout = TimeoutDefault // the test waits for probes to time out
	s, p := behindProxy(t, cfg)
	mustApply(t, s, shardCommit(1, 1, 1))
	if h := s.Health(t.Context()); h.Err != nil {
		t.Fatalf("health: got %v, want nil", h.Err)
	}
	for range cap(s.otherLimit) { // take all read slots, as hanging reads would
		s.otherLimit <- struct{}{}
	}
	p.Hold(testproxy.ToServer)
	eventually(t, "health reports the outage", func() bool { return s.Health(t.Context()).Err != nil })
	for range cap(s.otherLimit) {
		s.otherLimit.release()
	}
	p.Release(testproxy.ToServer)
	eventually(t, "health reports the recovery", func() bool { return s.Health(t.Context()).Err == nil })
	ctx, cancel := context.WithCancel(t.Context())
	p.Hold(testproxy.ToServer)
	ended := make(chan error, 1)
	go func() {
		_, err := s.Commit(ctx, shardCommit(1, 2, 2))
		ended <- err
	}()
	eventually(t, "the commit is under way", func() bool { return len(s.writeLimit) == 1 })
	cancel()
	<-ended
	if h := s.Health(t.Context()); h.Err != nil {
		t.Errorf("health after a cancelled commit: got %v, want nil", h.Err)
	}
	p.Release(testproxy.ToServer)
}
