package cassandra

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/testproxy"
	"github.com/placed-board/placed/store"
)

// slowTimeout is the request timeout of a Store behind a stalling proxy.
const slowTimeout = time.Second

// behindProxy opens the data of cfg through a proxy, with a short timeout.
func behindProxy(t *testing.T, cfg Config) (*Store, *testproxy.Proxy) {
	t.Helper()
	p := testproxy.New(t, node(t).Addr())
	cfg.Hosts, cfg.Timeout = []string{p.Addr()}, slowTimeout
	return mustOpen(t, cfg), p
}

// A commit that arrives after its sender timed out is still applied if there is no rival, and a retry finds it.
func TestLateCommitIsFound(t *testing.T) {
	cfg := freshSchema(t)
	direct := mustOpen(t, cfg)
	slow, p := behindProxy(t, cfg)
	b := board.NewBlockID(1, 1)
	mustApply(t, direct, blockCommit(b, 1, 10))
	p.Hold(testproxy.ToServer)
	late := blockCommit(b, 2, 20)
	wantUnknown(t, slow, late)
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
	wantUnknown(t, slow, blockCommit(b, 2, 20))
	wantUnknown(t, slow, shardCommit(3, 2, 20, store.Row{Key: "ada", Value: []byte("20")}))
	mustApply(t, direct, blockCommit(b, 2, 30))
	mustApply(t, direct, shardCommit(3, 2, 30, store.Row{Key: "ada", Value: []byte("30")}))
	p.Release(testproxy.ToServer)
	wantNotApplied(t, slow, blockCommit(b, 2, 20), 2, 30)
	wantNotApplied(t, slow, shardCommit(3, 2, 20, store.Row{Key: "ada", Value: []byte("20")}), 2, 30)
	mustApply(t, direct, blockCommit(b, 3, 31))
	wantEntries(t, direct, b, 10, 30, 31)
	if v, err := direct.Row(t.Context(), store.Shard(3), "ada"); err != nil || string(v) != "30" {
		t.Fatalf("row: got %q, %v, want 30", v, err)
	}
}

// When the reply is lost to a timeout or a broken connection, the commit is applied but its sender gets ErrUnknown.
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
		awaitCommit := func() {
			eventually(t, "the commit is made", func() bool {
				h, err := direct.Head(t.Context(), store.Block(b))
				return err == nil && h.Attempt == 20
			})
		}
		if cut {
			ended := make(chan error, 1)
			go func() {
				_, err := slow.Commit(t.Context(), blockCommit(b, 2, 20))
				ended <- err
			}()
			awaitCommit()
			p.Cut()
			if err := <-ended; !errors.Is(err, store.ErrUnknown) {
				t.Fatalf("commit over a broken connection: got %v, want ErrUnknown", err)
			}
		} else {
			wantUnknown(t, slow, blockCommit(b, 2, 20))
			awaitCommit()
		}
		p.Release(testproxy.ToClient)
		wantNotApplied(t, slow, blockCommit(b, 2, 20), 2, 20) // the retry finds its own attempt in the head
		wantEntries(t, direct, b, 10, 20)
	}
}

// No more than Slots commits are in flight; one that is cancelled while it waits for a slot has not been sent.
func TestSlotsBoundCommits(t *testing.T) {
	const slots, commits = 3, 9
	cfg := freshSchema(t)
	p := testproxy.New(t, node(t).Addr())
	cfg.Hosts, cfg.Slots = []string{p.Addr()}, slots
	s := mustOpen(t, cfg)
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
	eventually(t, "all slots are taken", func() bool { return len(s.writes) == slots })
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
