package eventstream

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/limit"
)

// Bounds of reading the journal.
const (
	// pollEvery is how often a node asks for a row that does not exist yet, or repeats a failed read.
	// It asks only while somebody listens.
	pollEvery = 250 * time.Millisecond
	// polls is how often it asks for one batch. Then the batch is empty, and the listeners that remain ask for another.
	polls = 8
	// readTimeout ends one read. It then counts as failed.
	readTimeout = 5 * time.Second
	// batchKept is how long a batch serves further listeners.
	// So a rollback or a new name can take that much longer to show.
	batchKept = time.Second
	// liveRows is how far a batch may lie behind the end of the journal. Older batches are read one at a time,
	// and are not kept. So listeners in the past share at most one processor, and do not delay the others.
	liveRows = 16
	// Listeners write a batch one after another, writeGap apart, because a burst of writes would delay placements.
	// After writeSlots listeners the delay starts at 0 again, so that nobody waits longer.
	writeGap   = 2 * time.Millisecond
	writeSlots = 200
)

// event is a placement, encoded once for all listeners.
type event struct {
	after position
	item  board.HistoryItem
	text  []byte
}

// batch holds the events of some rows. Only writers changes after done is closed.
type batch struct {
	done     chan struct{}
	events   []event
	firstRow int    // how many placements the first row has, hidden ones included
	next     uint64 // the row after the batch
	err      error  // why the batch is empty, if the last read has failed
	doneAt   time.Time
	writers  atomic.Int64 // listeners that have asked for their delay
}

// writeDelay returns how long the next listener must wait before it writes the batch.
func (b *batch) writeDelay() time.Duration {
	return time.Until(b.doneAt.Add(time.Duration((b.writers.Add(1)-1)%writeSlots) * writeGap))
}

// batchKey says which listeners can share a batch.
type batchKey struct {
	row    uint64
	inPast bool
	// filter is zero for a live batch. A batch of the past has few listeners, so it holds only what they want.
	filter filter
}

// batches reads the journal once for all listeners that want the same row.
type batches struct {
	deps Deps
	ctx  context.Context // ends when the server closes
	past chan struct{}   // capacity 1: held while a batch of the past is read

	mu     sync.Mutex // guards the fields below
	byKey  map[batchKey]*batch
	newest uint64 // the highest known end of the journal
}

// from returns the batch that starts at a row. It may not be done yet, and may have more events than wanted.
// The payer pays if a batch of the past has to be read.
func (bs *batches) from(row uint64, wanted filter, payer limit.Payer) *batch {
	key := batchKey{row: row, inPast: bs.inPast(row)}
	if key.inPast {
		key.filter = wanted
	}
	bs.mu.Lock()
	defer bs.mu.Unlock()
	b := bs.byKey[key]
	if b == nil {
		b = &batch{done: make(chan struct{}), next: row}
		bs.byKey[key] = b
		go bs.fill(b, key, payer)
	}
	return b
}

// inPast reports whether a row lies more than liveRows behind the end of the journal.
func (bs *batches) inPast(row uint64) bool {
	bs.mu.Lock()
	defer bs.mu.Unlock()
	return row+liveRows < bs.newest
}

// reached records that the journal has all rows before end.
func (bs *batches) reached(end uint64) {
	bs.mu.Lock()
	defer bs.mu.Unlock()
	bs.newest = max(bs.newest, end)
}

// fill waits for the first row of a batch, and completes the batch.
func (bs *batches) fill(b *batch, key batchKey, payer limit.Payer) {
	for range polls {
		b.err = worker.Catch(func() error { return bs.read(b, key, payer) })
		if b.next > key.row || !worker.Sleep(bs.ctx, pollEvery) {
			break
		}
	}
	bs.reached(b.next)
	forget := func() {
		bs.mu.Lock()
		defer bs.mu.Unlock()
		delete(bs.byKey, key)
	}
	if b.next == key.row || key.inPast {
		forget()
	} else {
		time.AfterFunc(batchKept, forget)
	}
	b.doneAt = time.Now()
	close(b.done)
}

// read reads and encodes the rows from b.next on. After an error, b is unchanged.
func (bs *batches) read(b *batch, key batchKey, payer limit.Payer) error {
	if key.inPast {
		bs.past <- struct{}{}
		defer func() { <-bs.past }()
		endWork := payer.Begin()
		defer endWork()
	}
	ctx, cancel := context.WithTimeout(bs.ctx, readTimeout)
	defer cancel()
	rows, err := bs.deps.Journal.EventRows(ctx, b.next)
	if err != nil || len(rows) == 0 {
		return err
	}
	var painter board.UserID
	if key.filter.user != "" {
		painter, err = bs.deps.Names.UserCalled(ctx, key.filter.user)
		if err != nil {
			return err
		}
	}
	var events []event
	for n, row := range rows {
		for i := range row {
			if !row[i].Hidden && key.filter.mayMatch(&row[i], painter) {
				events = append(events, event{after: position{b.next + uint64(n), i + 1}, item: row[i]})
			}
		}
	}
	err = naming.Apply(ctx, bs.deps.Names, func(n naming.Namer) {
		naming.Each(events, func(e *event) { n.Painter(e.item.Kind, &e.item.User, &e.item.DisplayName) })
	})
	if err != nil {
		return err
	}
	events = slices.DeleteFunc(events, func(e event) bool { return !key.filter.matches(&e.item) })
	for i := range events {
		e := &events[i]
		data, _ := json.Marshal(&e.item) // strings and numbers only
		e.text = append(append(append(e.after.appendID(nil, bs.deps.Epoch()), "data: "...), data...), "\n\n"...)
	}
	b.events, b.firstRow, b.next = events, len(rows[0]), b.next+uint64(len(rows))
	return nil
}
