package people

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// Bounds of a Service.
const (
	// queueMax is how many changes by hosts and operators may wait. More are refused with board.ErrRegistryBusy.
	queueMax = 64
	// publicQueueMax is the same for requests that need no role: sign-ins, lookups and reports. They have their own queue, so that a crowd
	// cannot delay a revocation.
	publicQueueMax = 1024
)

// Config is what a Service needs.
type Config struct {
	Store store.Store
	Owner store.Owner // of this node's commits
	Log   *slog.Logger
	// Workers runs the background work. If it is nil, the service uses a group of its own.
	Workers *worker.Group
	// SignIn is the node's sign-in mode, as in board.Settings.
	SignIn string
	// Epoch and CreatedMs are the board's (store.Meta). A restore changes only the epoch, and a reset changes both.
	Epoch     uint64
	CreatedMs int64
	// CachedRows is how many rows the node keeps in memory; 0 means the default. Beyond that, it evicts the least recently used.
	CachedRows int
	// Gate knows the levels of the other nodes. It is nil if there are none.
	Gate *feature.Gate
	// Outdated is called when a newer release has raised the board's level beyond this one's. The node must then stop. It may be nil.
	Outdated func()
	// ExcludeOldReleases keeps 0.2.0 and older from opening the board. It is called before this node raises
	// the board's level, and whenever it reads that the level has risen. It may be nil.
	ExcludeOldReleases func(context.Context) error
}

// Service keeps the registry of one node. Its methods are safe for concurrent use.
// The journal's goroutine makes all changes of the registry, in order. Claims run on the goroutines of their callers.
type Service struct {
	cfg         Config
	journal     *journal.Journal[event]
	stopWorkers func()
	rows        *rows
	claims      *gate
	erasures    chan struct{} // capacity 1: the registry has new erasures
	// How many erased users have lost their name, and how many their network. Only the worker for erasures uses these.
	blanked, networksErased int

	started bool // Open has read the journal, so further events are new

	mu        sync.RWMutex // guards the fields below. The journal's goroutine reads registry without it
	registry  *Registry
	knownHold feature.Hold
	onRevoked func([]board.UserID) // may be nil
	onChanged func([]board.UserID) // may be nil
}

// decision is a journal.Decision about the registry.
type decision func(reg *Registry, nowMs int64) (*event, error)

// Open reads the whole journal and starts the service. ctx bounds the reading.
func Open(ctx context.Context, cfg Config) (*Service, error) {
	s, err := load(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := s.readHold(ctx); err != nil {
		return nil, err
	}
	s.started = true
	s.journal.Start()
	workers := []worker.Worker{{
		Name: "erasures", Round: s.finishErasures, Wake: s.erasures, Every: erasureRetryEvery,
		Outage: "cannot remove an erased player's name from the store, so it is only hidden",
	}}
	if cfg.Store.Capabilities().Shared {
		workers = append(workers, worker.Worker{
			Name: "people", Round: s.poll, Delay: journal.PollEvery, Every: journal.PollEvery,
			Outage: "cannot read the names and roles that other nodes change",
		})
	}
	s.stopWorkers = cmp.Or(cfg.Workers, worker.NewGroup(cfg.Log, nil)).StartAll(workers...)
	return s, nil
}

// load reads the journal into a service that has not started. After an error, the service has the records before it.
func load(ctx context.Context, cfg Config) (*Service, error) {
	s := &Service{
		cfg: cfg, registry: newRegistry(), rows: newRows(cfg.Store, cfg.CachedRows), claims: newGate(cfg.Log),
		erasures: make(chan struct{}, 1),
	}
	s.registry.signIn, s.registry.reports.epoch, s.registry.createdMs = cfg.SignIn, cfg.Epoch, cfg.CreatedMs
	s.journal = journal.New(journal.Config[event]{
		Name: "people", Store: cfg.Store, Partition: store.People(), Owner: cfg.Owner,
		UrgentMax: queueMax, OrdinaryMax: publicQueueMax, Encode: s.encode, Apply: s.apply,
	})
	return s, s.journal.CatchUp(ctx)
}

// Close stops the service. Pending changes end with an unknown outcome.
func (s *Service) Close() {
	s.stopWorkers()
	s.journal.Close()
}

// poll reads the records of other nodes, and a hold that one of them may have stored.
func (s *Service) poll(ctx context.Context) error {
	err := s.journal.Poll(ctx)
	if errors.Is(err, store.ErrFormat) && s.cfg.Outdated != nil {
		s.cfg.Outdated()
	}
	if err != nil {
		return err
	}
	return s.readHold(ctx)
}

// submit queues a change by a host or an operator, and waits for its outcome.
func (s *Service) submit(ctx context.Context, decide decision) error {
	return s.journal.Submit(ctx, journal.Urgent, func() (*event, error) {
		return decide(s.registry, time.Now().UnixMilli())
	})
}

// submitPublic is submit for changes that anybody may request. The change is skipped if ctx ends while it is queued.
func (s *Service) submitPublic(ctx context.Context, decide decision) error {
	return s.journal.Submit(ctx, journal.Ordinary, func() (*event, error) {
		if ctx.Err() != nil {
			return nil, board.ErrRegistryBusy
		}
		return decide(s.registry, time.Now().UnixMilli())
	})
}

// afterReading reads other nodes' records before it decides. Without that, a refusal could be based on an outdated registry.
func (s *Service) afterReading(decide decision) decision {
	return func(reg *Registry, nowMs int64) (*event, error) {
		if err := s.journal.CatchUp(s.journal.Context()); err != nil {
			return nil, err
		}
		return decide(reg, nowMs)
	}
}

// refresh reads the records of other nodes now. submit is Service.submit or Service.submitPublic.
func (s *Service) refresh(ctx context.Context, submit func(context.Context, decision) error) error {
	if !s.cfg.Store.Capabilities().Shared {
		return nil
	}
	return submit(ctx, s.afterReading(func(*Registry, int64) (*event, error) { return nil, nil }))
}

// dryRun returns the error that a decision would give now. A request checks that before it reserves a name, which cannot be undone.
func (s *Service) dryRun(decide decision) error {
	return read(s, func(reg *Registry) error {
		_, err := decide(reg, time.Now().UnixMilli())
		return err
	})
}

// read returns what f reads from the registry.
func read[T any](s *Service, f func(*Registry) T) T {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return f(s.registry)
}

// encode completes and encodes a new record.
func (s *Service) encode(e *event) ([]byte, error) {
	if err := s.registry.validate(e); err != nil { // no node could read past such a record
		return nil, fmt.Errorf("people: invalid record: %w", err)
	}
	e.Attempt, e.SignIn = randomHex(8), s.cfg.SignIn
	return e.encode()
}

// apply applies a stored record to the registry, and notifies the watchers.
func (s *Service) apply(ctx context.Context, stored store.JournalEntry) error {
	e, err := decode(stored.Value)
	if err == nil && e.Kind == kindUpgraded { // it may come from an edge, which cannot do this, or from another store
		err = s.excludeOldReleases(ctx)
	}
	if err != nil {
		return err
	}
	levelBefore := s.registry.level
	s.mu.Lock()
	signedOut, err := s.registry.apply(stored.Version, e)
	s.mu.Unlock()
	if err != nil {
		return err
	}
	if s.started && s.registry.level > levelBefore {
		s.logLevelRise(e)
	}
	var changed []board.UserID
	switch {
	case e.Kind == kindRole || (e.External && e.Role != board.RoleNone):
		changed = append(changed, s.registry.byID[e.IDs[0]].User)
	case e.changesName():
		changed = append(changed, e.Users[0])
	}
	if e.Kind == kindErased {
		worker.Wake(s.erasures)
	}
	s.notify(signedOut, changed)
	return nil
}

func randomHex(n int) string {
	b := make([]byte, n)
	rand.Read(b)
	return hex.EncodeToString(b)
}

// FirstSignIn returns the sign-in mode in which the registry's first event was written, or "" for an empty registry.
func FirstSignIn(ctx context.Context, st store.Store) (string, error) {
	for entry, err := range st.Journal(ctx, store.People(), 1) {
		if err != nil {
			return "", fmt.Errorf("people: read: %w", err)
		}
		e, err := decode(entry.Value)
		if err != nil {
			return "", err
		}
		return cmp.Or(e.SignIn, "invite"), nil
	}
	return "", nil
}
