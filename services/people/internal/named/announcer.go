package named

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// hashBytes is the size of a hash in a journal. An entry is a list of hashes, each big-endian.
const hashBytes = 8

// announcer writes users to the journals, one entry at a time. Each entry has the users of all callers who are waiting.
// Package gate limits the number of those callers.
//
// Cassandra is slow if several nodes write to one partition. So an announcer that meets another node in its journal
// moves on to the next journal. Up to store.NamedUsersJournals nodes soon have one each.
type announcer struct {
	store store.Store
	turn  chan struct{} // a lock that a caller can stop waiting for. Only its holder writes to the store

	// Only the holder of turn uses these two.
	journal int    // the index of the journal to write to
	next    uint64 // the version that its next entry should get; 0 if unknown

	mu      sync.Mutex     // guards waiting
	waiting map[*hash]bool // the callers whose user is not stored yet. Pointers tell two calls for one user apart
}

func newAnnouncer(st store.Store) *announcer {
	return &announcer{
		store:   st,
		turn:    make(chan struct{}, 1),
		journal: rand.IntN(store.NamedUsersJournals),
		waiting: map[*hash]bool{},
	}
}

// announce returns nil once a journal has the hash.
func (a *announcer) announce(ctx context.Context, h hash) error {
	own := &h
	a.enqueue(own)
	defer a.dequeue(own)
	select {
	case a.turn <- struct{}{}:
		defer func() { <-a.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	batch := a.allWaiting()
	if !slices.Contains(batch, own) { // an earlier caller has stored it
		return nil
	}
	if err := a.appendEntry(ctx, encodeEntry(batch)); err != nil {
		return err
	}
	a.dequeue(batch...)
	return nil
}

// appendEntry retries until a journal has the entry, or ctx ends. A retry may store it twice, which does no harm.
func (a *announcer) appendEntry(ctx context.Context, entry []byte) error {
	var backoff journal.Backoff
	for {
		partition := store.NamedUsers(a.journal)
		if a.next == 0 {
			head, err := a.store.Head(ctx, partition)
			if err != nil {
				return err
			}
			a.next = head.Version + 1
		}
		applied, err := store.Append(ctx, a.store, partition, a.next, entry)
		if applied {
			a.next++
			return nil
		}
		a.next = 0
		switch {
		case err == nil: // another node has taken the version
			a.journal = (a.journal + 1) % store.NamedUsersJournals
		case errors.Is(err, store.ErrUnknown):
			if err := backoff.Sleep(ctx); err != nil {
				return err
			}
		default:
			return err
		}
	}
}

func (a *announcer) enqueue(caller *hash) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.waiting[caller] = true
}

func (a *announcer) dequeue(callers ...*hash) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, caller := range callers {
		delete(a.waiting, caller)
	}
}

func (a *announcer) allWaiting() []*hash {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Collect(maps.Keys(a.waiting))
}

func encodeEntry(hashes []*hash) (entry []byte) {
	for _, h := range hashes {
		entry = binary.BigEndian.AppendUint64(entry, uint64(*h))
	}
	return entry
}

func decodeEntry(entry []byte) (hashes []hash, _ error) {
	if len(entry) == 0 || len(entry)%hashBytes != 0 {
		return nil, fmt.Errorf("%d bytes are no list of hashes: %w", len(entry), store.ErrCorrupt)
	}
	for encoded := range slices.Chunk(entry, hashBytes) {
		hashes = append(hashes, hash(binary.BigEndian.Uint64(encoded)))
	}
	return hashes, nil
}
