package history

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// ErrOtherHistory means that a store lacks something that was read from it earlier.
var ErrOtherHistory = errors.New("the store was set back")

// witnessReaders is how many journals Witness.Check reads at once.
const witnessReaders = 16

// Witness is a store that remembers the Origin of the journals and jobs that were read through it.
// An edge node reads the store of another node, which may restart with an older copy of it. Check finds that out.
// A Witness is safe for concurrent use.
type Witness struct {
	store.Store

	mu       sync.Mutex // guards the fields below
	journals map[store.Partition]seenEntry
	jobs     map[string]Origin // by the key of the job's row; each covers the job without its progress
}

// seenEntry is the newest entry that was read of a journal.
type seenEntry struct {
	version uint64
	origin  Origin
}

// NewWitness returns a Witness that passes all calls to a store.
func NewWitness(st store.Store) *Witness {
	return &Witness{Store: st, journals: map[store.Partition]seenEntry{}, jobs: map[string]Origin{}}
}

// Journal implements store.Store.
func (w *Witness) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range w.Store.Journal(ctx, p, from) {
			if err == nil {
				w.seeEntry(p, entry)
			}
			if !yield(entry, err) {
				return
			}
		}
	}
}

// Rows implements store.Store.
func (w *Witness) Rows(ctx context.Context, p store.Partition, after string) iter.Seq2[store.Row, error] {
	return func(yield func(store.Row, error) bool) {
		for row, err := range w.Store.Rows(ctx, p, after) {
			if err == nil && p == store.Shard(board.OpsShard) {
				w.seeJob(row)
			}
			if !yield(row, err) {
				return
			}
		}
	}
}

// Commit implements store.Store. It remembers a new journal entry, because a node never reads back what it wrote.
func (w *Witness) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	result, err := w.Store.Commit(ctx, c)
	isJournalEntry := len(c.Rows) == 1 && c.Rows[0].Key == "" // a journal's entries have no key
	if err == nil && result.Applied && isJournalEntry {
		w.seeEntry(c.Partition, store.JournalEntry{Version: c.Head.Version, Value: c.Rows[0].Value})
	}
	return result, err
}

// SeeNewest reads the newest entry of a journal, unless the Witness has seen it.
func (w *Witness) SeeNewest(ctx context.Context, p store.Partition) error {
	head, err := w.Head(ctx, p)
	if err != nil {
		return err
	}
	w.mu.Lock()
	seen := w.journals[p].version
	w.mu.Unlock()
	if head.Version <= seen {
		return nil
	}
	_, err = JournalOrigin(ctx, w, p, head.Version) // it reads the entry through w, which remembers it
	return err
}

func (w *Witness) seeEntry(p store.Partition, entry store.JournalEntry) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if entry.Version > w.journals[p].version {
		w.journals[p] = seenEntry{version: entry.Version, origin: EntryOrigin(entry)}
	}
}

func (w *Witness) seeJob(row store.Row) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, seen := w.jobs[row.Key]; seen {
		return
	}
	if job, err := store.DecodeJobRow(row); err == nil {
		w.jobs[row.Key] = jobOrigin(job.Selection())
	}
}

// Check verifies that a store still has all that the Witness has seen. If not, the error wraps ErrOtherHistory.
//
// Cost: it reads all jobs, and one entry of each journal that the Witness has seen.
func (w *Witness) Check(ctx context.Context, st store.Store) error {
	w.mu.Lock()
	journals := maps.Clone(w.journals)
	missingJobs := maps.Clone(w.jobs)
	w.mu.Unlock()

	for row, err := range st.Rows(ctx, store.Shard(board.OpsShard), "") {
		if err != nil {
			return fmt.Errorf("history: read the jobs: %w", err)
		}
		job, err := store.DecodeJobRow(row)
		if err == nil && missingJobs[row.Key] == jobOrigin(job.Selection()) {
			delete(missingJobs, row.Key)
		}
	}
	if len(missingJobs) > 0 {
		return fmt.Errorf("history: %w: it has lost a job", ErrOtherHistory)
	}

	partitions := slices.Collect(maps.Keys(journals))
	return worker.InParallel(witnessReaders, len(partitions), func(i int) error {
		partition := partitions[i]
		seen := journals[partition]
		origin, err := JournalOrigin(ctx, st, partition, seen.version)
		if err != nil {
			return err
		}
		if origin != seen.origin {
			return fmt.Errorf("history: %w: %v has lost version %d", ErrOtherHistory, partition, seen.version)
		}
		return nil
	})
}
