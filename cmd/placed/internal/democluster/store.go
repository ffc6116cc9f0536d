package democluster

import (
	"context"
	"sync"
	"time"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/remote"
)

// The nodes reach the temporary store as edges reach their owner's: by package remote.
// This file adds a roster, so that the nodes judge faults as they do on Cassandra.

const (
	// storeName is the name of the temporary store in the status and on the operators' page.
	storeName = "temporary"
	// storeSlots is how many commits a single node runs at once, as with the other stores.
	storeSlots = 32
	// rosterKeptFor is how long the roster keeps an entry that its node does not renew.
	rosterKeptFor = time.Minute
)

// RosterEntry is a node's entry in the roster. It is exported for net/rpc.
type RosterEntry struct {
	Address string
	Value   []byte
	Written time.Time
}

// storeService answers all children's calls to the temporary store.
type storeService struct {
	server *remote.Server

	mu     sync.Mutex             // guards roster
	roster map[string]RosterEntry // by address
}

func newStoreService(st store.Store) *storeService {
	return &storeService{server: remote.NewServer(storeName, st), roster: map[string]RosterEntry{}}
}

// Handle answers a request of package remote.
func (s *storeService) Handle(request []byte, reply *[]byte) (err error) {
	*reply, err = s.server.Handle(context.Background(), request)
	return err
}

// PutRosterEntry replaces a node's entry.
func (s *storeService) PutRosterEntry(entry RosterEntry, _ *struct{}) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.roster[entry.Address] = entry
	return nil
}

// RosterEntries deletes the empty and the expired entries, and returns the others by address.
func (s *storeService) RosterEntries(_ struct{}, reply *map[string][]byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	*reply = map[string][]byte{}
	for address, entry := range s.roster {
		if len(entry.Value) == 0 || time.Since(entry.Written) > rosterKeptFor {
			delete(s.roster, address)
			continue
		}
		(*reply)[address] = entry.Value
	}
	return nil
}

// Store opens the demo's temporary store. The result also implements store.Roster.
func (l *Link) Store() store.Store {
	send := func(ctx context.Context, request []byte) ([]byte, error) {
		return call[[]byte](ctx, l, "Store.Handle", request)
	}
	return &linkedStore{Store: remote.New(storeName, send), link: l}
}

// linkedStore is the temporary store in a child.
type linkedStore struct {
	*remote.Store
	link *Link
}

// Capabilities implements store.Store.
func (s *linkedStore) Capabilities() store.Capabilities {
	return store.Capabilities{Name: storeName, Slots: storeSlots, Shared: true}
}

// PutRosterEntry implements store.Roster.
func (s *linkedStore) PutRosterEntry(ctx context.Context, address string, value []byte) error {
	_, err := call[struct{}](ctx, s.link, "Store.PutRosterEntry", RosterEntry{address, value, time.Now()})
	return err
}

// RosterEntries implements store.Roster. The store runs on this machine, so its time is this process's.
func (s *linkedStore) RosterEntries(ctx context.Context) (entries map[string][]byte, nowMs int64, err error) {
	entries, err = call[map[string][]byte](ctx, s.link, "Store.RosterEntries", struct{}{})
	return entries, time.Now().UnixMilli(), err
}
