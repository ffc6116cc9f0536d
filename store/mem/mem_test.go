package mem_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

func commit(p store.Partition, version, attempt uint64) *store.Commit {
	c := &store.Commit{Partition: p, Head: store.Head{Version: version, Attempt: attempt}}
	if p.IsJournal() {
		c.Rows = []store.Row{{Value: []byte{byte(version), byte(attempt)}}}
	} else {
		c.Head.State = []byte{byte(attempt)}
		c.Rows = []store.Row{{Key: "ada", Value: []byte{byte(version), byte(attempt)}}}
	}
	return c
}

// script answers commits with the given outcomes in turn, then normally.
func script(outcomes ...mem.Outcome) mem.Script {
	return func(c mem.Call) mem.Outcome {
		if c.Op != mem.OpCommit || len(outcomes) == 0 {
			return mem.Normal()
		}
		o := outcomes[0]
		outcomes = outcomes[1:]
		return o
	}
}

func wantHead(t *testing.T, s store.Store, p store.Partition, version, attempt uint64) {
	t.Helper()
	h, err := s.Head(t.Context(), p)
	if err != nil || h.Version != version || h.Attempt != attempt {
		t.Fatalf("head of %s: version %d attempt %d (%v), want version %d attempt %d", p, h.Version, h.Attempt, err, version, attempt)
	}
}

func wantUnknown(t *testing.T, s store.Store, c *store.Commit) {
	t.Helper()
	if r, err := s.Commit(t.Context(), c); !errors.Is(err, store.ErrUnknown) {
		t.Fatalf("commit: got %+v, %v, want unknown", r, err)
	}
}

func wantResult(t *testing.T, s store.Store, c *store.Commit, applied bool, attempt uint64) {
	t.Helper()
	r, err := s.Commit(t.Context(), c)
	if err != nil || r.Applied != applied || (!applied && r.Head.Attempt != attempt) {
		t.Fatalf("commit: got %+v, %v, want applied %t or attempt %d", r, err, applied, attempt)
	}
}

func TestConformance(t *testing.T) {
	storetest.Run(t, func(*testing.T) storetest.Opener { return storetest.Memory{Data: mem.NewData()} })
}

func TestUnknownApplied(t *testing.T) {
	s, p := mem.New(), store.Shard(3)
	s.SetScript(script(mem.UnknownApplied()))
	wantUnknown(t, s, commit(p, 1, 7))
	wantHead(t, s, p, 1, 7)
	wantResult(t, s, commit(p, 1, 7), false, 7)
}

func TestUnknownNot(t *testing.T) {
	s, p := mem.New(), store.Shard(3)
	s.SetScript(script(mem.Refuse(store.ErrFull), mem.UnknownDropped(), mem.Fail(errors.New("unreachable"))))
	if _, err := s.Commit(t.Context(), commit(p, 1, 7)); !errors.Is(err, store.ErrFull) || errors.Is(err, store.ErrUnknown) {
		t.Fatalf("got %v, want ErrFull alone", err)
	}
	wantUnknown(t, s, commit(p, 1, 7))
	wantUnknown(t, s, commit(p, 1, 7))
	wantHead(t, s, p, 0, 0)
	wantResult(t, s, commit(p, 1, 7), true, 0)
}

func TestAppliedLate(t *testing.T) {
	s, p := mem.New(), store.Shard(3)
	s.SetScript(script(mem.AppliedLate(0), mem.Normal(), mem.AppliedLate(1)))
	late := commit(p, 1, 7)
	wantUnknown(t, s, late)
	late.Rows[0].Value[1] = 99 // the store keeps a copy
	wantHead(t, s, p, 0, 0)
	wantResult(t, s, commit(p, 1, 8), false, 7) // the late one came first
	if value, _ := s.Data().Row(p, "ada"); value[1] != 7 {
		t.Fatalf("got the row of attempt %d, want 7", value[1])
	}
	wantUnknown(t, s, commit(p, 2, 9))
	wantResult(t, s, commit(p, 2, 10), true, 0) // overtakes
	wantResult(t, s, commit(p, 3, 11), true, 0)
	if rows := s.Data().Rows(p); len(rows) != 1 || rows[0].Value[1] != 11 {
		t.Fatalf("got rows %v, want one of attempt 11", rows)
	}
}

func TestConflict(t *testing.T) {
	for _, p := range []store.Partition{store.Shard(3), store.Block(0), store.Settings()} {
		s := mem.New()
		s.SetScript(script(mem.Normal(), mem.Conflict(nil), mem.Conflict(commit(p, 3, 55))))
		wantResult(t, s, commit(p, 1, 7), true, 0)
		r, err := s.Commit(t.Context(), commit(p, 2, 8))
		if err != nil || r.Applied || r.Head.Version != 2 || r.Head.Owner != mem.RivalOwner {
			t.Fatalf("%s: got %+v, %v, want a conflict with RivalOwner at version 2", p, r, err)
		}
		wantResult(t, s, commit(p, 3, 9), false, 55)
	}
}

func TestDelay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, p := mem.New(), store.Shard(3)
		s.SetScript(func(mem.Call) mem.Outcome { return mem.Normal().After(time.Hour) })
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := s.Commit(ctx, commit(p, 1, 8)); !errors.Is(err, store.ErrUnknown) || !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("slow commit past its deadline: got %v, want ErrUnknown and DeadlineExceeded", err)
		}
		start := time.Now()
		wantResult(t, s, commit(p, 1, 9), true, 0)
		if d := time.Since(start); d != time.Hour {
			t.Fatalf("delayed by %s, want 1h", d)
		}
	})
}

func TestReadsFail(t *testing.T) {
	s, errDown := mem.New(), errors.New("unreachable")
	s.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(errDown) })
	if _, err := s.Head(t.Context(), store.Shard(1)); !errors.Is(err, errDown) {
		t.Fatalf("head: %v", err)
	}
	for _, err := range s.Rows(t.Context(), store.Shard(1), "") {
		if !errors.Is(err, errDown) {
			t.Fatalf("rows: %v", err)
		}
	}
	s.Data().SetHealth(store.Health{FreeBytes: 1, LowSpace: true})
	if h := s.Health(t.Context()); !h.LowSpace || h.FreeBytes != 1 {
		t.Fatalf("got health %+v, want what SetHealth set", h)
	}
}

// A scan that is cancelled midway must not look complete.
func TestCancelledScanReportsTheError(t *testing.T) {
	s := mem.New()
	rows := commit(store.Shard(0), 1, 1)
	rows.Rows = append(rows.Rows, store.Row{Key: "bob"})
	s.Data().Commit(rows)
	s.Data().Commit(commit(store.Block(0), 1, 1))
	s.Data().Commit(commit(store.Block(0), 2, 2))

	var rowsErr, journalErr error
	rowsCtx, cancelRows := context.WithCancel(t.Context())
	defer cancelRows()
	for _, rowsErr = range s.Rows(rowsCtx, store.Shard(0), "") {
		cancelRows()
	}
	journalCtx, cancelJournal := context.WithCancel(t.Context())
	defer cancelJournal()
	for _, journalErr = range s.Journal(journalCtx, store.Block(0), 1) {
		cancelJournal()
	}
	if !errors.Is(rowsErr, context.Canceled) || !errors.Is(journalErr, context.Canceled) {
		t.Errorf("Rows ended with %v and Journal with %v, want context.Canceled", rowsErr, journalErr)
	}
}
