package mem

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// slots is the number of concurrent commits that Capabilities reports, the same as for Pebble.
const slots = 32

// Store is a store.Store over a Data.
type Store struct {
	data   *Data
	shared bool
	script atomic.Pointer[Script]
	calls  atomic.Uint64
	closed atomic.Bool

	mu   sync.Mutex   // guards late
	late []lateCommit // in the order of their calls
}

type lateCommit struct {
	commit *store.Commit
	after  int // how many more commits overtake it
}

var _ store.Store = (*Store)(nil)

// New returns an empty Store for a single node.
func New() *Store { return &Store{data: NewData()} }

// NewShared returns a Store over data that other Stores may use too, like the nodes of a cluster.
func NewShared(data *Data) *Store { return &Store{data: data, shared: true} }

// Data returns the Store's data.
func (s *Store) Data() *Data { return s.data }

// SetScript replaces the script; nil injects no faults.
func (s *Store) SetScript(script Script) { s.script.Store(&script) }

// begin checks that the store is open and ctx is not done, then runs the script.
func (s *Store) begin(ctx context.Context, c Call) (Outcome, error) {
	if s.closed.Load() {
		return Outcome{}, fmt.Errorf("mem: %w", store.ErrClosed)
	}
	if err := ctx.Err(); err != nil {
		return Outcome{}, fmt.Errorf("mem: not started: %w", err)
	}
	number := s.calls.Add(1)
	script := s.script.Load()
	if script == nil || *script == nil {
		return Outcome{}, nil
	}
	o := (*script)(c)
	if o.kind == conflict && o.rival == nil {
		o.rival = s.data.Rival(c.Partition, RivalOwner, number|rivalAttempt)
	}
	return o, nil
}

// wait sleeps for the delay that After has set.
func (o Outcome) wait(ctx context.Context) error {
	if o.delay <= 0 {
		return nil
	}
	select {
	case <-time.After(o.delay):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// runScript runs begin and wait for every scripted call except Commit.
func (s *Store) runScript(ctx context.Context, c Call) error {
	o, err := s.begin(ctx, c)
	if err != nil {
		return err
	}
	if err := o.wait(ctx); err != nil {
		return fmt.Errorf("mem: %w", err)
	}
	switch o.kind {
	case fail, refuse:
		return fmt.Errorf("mem: %w", o.err)
	case unknownApplied, unknownNot, appliedLate, conflict:
		if c.Op != OpCreate {
			return fmt.Errorf("mem: the script returned an outcome that applies only to commits")
		}
	case normal:
	}
	return nil
}

// Commit makes one conditional write, subject to the script.
func (s *Store) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if err := c.Validate(); err != nil {
		return store.Result{}, err
	}
	o, err := s.begin(ctx, Call{Op: OpCommit, Partition: c.Partition, Commit: c})
	if err != nil {
		return store.Result{}, err
	}
	s.applyLateCommits()
	if err := o.wait(ctx); err != nil {
		return store.Result{}, fmt.Errorf("mem: commit %d of %s: %w: %w", c.Head.Version, c.Partition, err, store.ErrUnknown)
	}
	unknown := fmt.Errorf("mem: commit %d of %s: %w", c.Head.Version, c.Partition, store.ErrUnknown)
	switch o.kind {
	case unknownApplied:
		s.data.Commit(c)
		return store.Result{}, unknown
	case unknownNot:
		return store.Result{}, unknown
	case fail:
		return store.Result{}, fmt.Errorf("mem: commit %d of %s: %w: %w", c.Head.Version, c.Partition, o.err, store.ErrUnknown)
	case refuse:
		return store.Result{}, fmt.Errorf("mem: commit %d of %s: %w", c.Head.Version, c.Partition, o.err)
	case appliedLate:
		s.postpone(c, o.after)
		return store.Result{}, unknown
	case conflict:
		s.data.Commit(o.rival)
	case normal:
	}
	r := s.data.Commit(c)
	r.Head = r.Head.Clone()
	return r, nil
}

// postpone keeps a commit for later.
func (s *Store) postpone(c *store.Commit, after int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.late = append(s.late, lateCommit{c.Clone(), after})
}

// applyLateCommits counts one more commit and attempts the late ones whose time has come.
func (s *Store) applyLateCommits() {
	s.mu.Lock()
	var due []*store.Commit
	s.late = slices.DeleteFunc(s.late, func(l lateCommit) bool {
		if l.after == 0 {
			due = append(due, l.commit)
		}
		return l.after == 0
	})
	for i := range s.late {
		s.late[i].after--
	}
	s.mu.Unlock()
	for _, c := range due {
		s.data.Commit(c)
	}
}

// Meta returns the board's description, or store.ErrNotFound.
func (s *Store) Meta(ctx context.Context) (store.Meta, error) {
	if err := s.runScript(ctx, Call{Op: OpMeta}); err != nil {
		return store.Meta{}, err
	}
	m, ok := s.data.Meta()
	if !ok {
		return store.Meta{}, fmt.Errorf("mem: board: %w", store.ErrNotFound)
	}
	return m, nil
}

// Create writes the board's description, or returns store.ErrExists.
func (s *Store) Create(ctx context.Context, m store.Meta) error {
	if err := s.runScript(ctx, Call{Op: OpCreate}); err != nil {
		return err
	}
	if !s.data.Create(m) {
		return fmt.Errorf("mem: %w", store.ErrExists)
	}
	return nil
}

// Head returns the newest head of a partition.
func (s *Store) Head(ctx context.Context, p store.Partition) (store.Head, error) {
	if err := s.runScript(ctx, Call{Op: OpHead, Partition: p}); err != nil {
		return store.Head{}, err
	}
	return s.data.Head(p).Clone(), nil
}

// Row returns a shard's row, or store.ErrNotFound.
func (s *Store) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	if err := s.runScript(ctx, Call{Op: OpRow, Partition: p}); err != nil {
		return nil, err
	}
	v, ok := s.data.Row(p, key)
	if !ok {
		return nil, fmt.Errorf("mem: row %q of %s: %w", key, p, store.ErrNotFound)
	}
	return slices.Clone(v), nil
}

// Rows yields a shard's rows by ascending key.
func (s *Store) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		if err := s.runScript(ctx, Call{Op: OpRows, Partition: p}); err != nil {
			yield(store.Row{}, err)
			return
		}
		for _, r := range s.data.Rows(p) {
			if r.Key <= after {
				continue
			}
			r.Value = slices.Clone(r.Value)
			if err := ctx.Err(); !yield(r, err) || err != nil {
				return
			}
		}
	}
}

// Journal yields a journal's commits from a version on.
func (s *Store) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		if err := s.runScript(ctx, Call{Op: OpJournal, Partition: p}); err != nil {
			yield(store.JournalEntry{}, err)
			return
		}
		for _, e := range s.data.Journal(p, from) {
			e.Value = slices.Clone(e.Value)
			if err := ctx.Err(); !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// Blocks returns the blocks that have a commit.
func (s *Store) Blocks(ctx context.Context) ([]board.BlockID, error) {
	if err := s.runScript(ctx, Call{Op: OpBlocks}); err != nil {
		return nil, err
	}
	return s.data.Blocks(), nil
}

// PutSnapshot stores a block's snapshot.
func (s *Store) PutSnapshot(ctx context.Context, b board.BlockID, snap store.Snapshot) error {
	if err := snap.Validate(); err != nil {
		return err
	}
	if err := s.runScript(ctx, Call{Op: OpPutSnapshot, Partition: store.Block(b)}); err != nil {
		return err
	}
	s.data.PutSnapshot(b, snap)
	return nil
}

// Snapshot returns the newest valid snapshot up to a version, or store.ErrNotFound.
func (s *Store) Snapshot(ctx context.Context, b board.BlockID, maxVersion uint64) (store.Snapshot, error) {
	if err := s.runScript(ctx, Call{Op: OpSnapshot, Partition: store.Block(b)}); err != nil {
		return store.Snapshot{}, err
	}
	snap, ok := s.data.Snapshot(b, maxVersion)
	if !ok {
		return store.Snapshot{}, fmt.Errorf("mem: snapshot of %s: %w", store.Block(b), store.ErrNotFound)
	}
	snap.Data = slices.Clone(snap.Data)
	return snap, nil
}

// Health returns what Data.SetHealth set.
func (s *Store) Health(context.Context) store.Health { return s.data.Health() }

// Capabilities reports a Store made by Open as shared, and one made by New as not.
func (s *Store) Capabilities() store.Capabilities {
	return store.Capabilities{Name: "mem", Slots: slots, Shared: s.shared}
}

// Close makes later calls return store.ErrClosed. The Data keeps its content.
func (s *Store) Close() error {
	s.closed.Store(true)
	return nil
}
