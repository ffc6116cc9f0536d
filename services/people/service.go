package people

import (
	"cmp"
	"context"
	"errors"
	"log/slog"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/bans"
	"github.com/placed-board/placed/services/people/corrections"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/gate"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/services/people/internal/named"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/reports"
	"github.com/placed-board/placed/services/people/room"
	"github.com/placed-board/placed/store"
)

// Config is what a Service needs.
type Config struct {
	Store store.Store
	Owner store.Owner // of this node's commits
	Log   *slog.Logger
	// Workers runs the background work. If it is nil, the service uses a group of its own.
	Workers *worker.Group
	// SignIn is the node's sign-in mode: open, invite, accounts, jwt or proxy.
	SignIn string
	// Epoch and CreatedMs are the board's (store.Meta). A restore changes only the epoch, and a reset changes both.
	Epoch     uint64
	CreatedMs int64
	// CachedRows is how many rows the node keeps in memory; 0 means the default.
	// Beyond that, it evicts the least recently used.
	CachedRows int
	// TrackNamedUsers makes the node keep the set of users who may have a row, and so saves the reads for all others.
	// All nodes that serve a board must agree on it.
	TrackNamedUsers bool
	// KnownUser reports whether the board has seen a user, who may have tiles or a ban. It may be nil.
	// An invite or a role whose name is the ID of such a user goes to that user.
	KnownUser func(context.Context, board.UserID) (bool, error)
	// Outdated is called when a newer release has raised the board's format beyond this one's.
	// The node must then stop. It may be nil.
	Outdated func()
}

// Service runs the journal on one node, and has a service for each subject in it. All are safe for concurrent use.
type Service struct {
	Directory *Directory // looks up names and entries
	Names     *Names     // gives players their names
	Invites   *Invites
	Links     *Links // uses, replaces and revokes links
	Roles     *Roles
	Erasures  *Erasures
	Room      *room.Service // the code that new players need

	Reports     *reports.Service
	Bans        *bans.History
	Bulk        *bans.Bulk           // removals and undos
	Hiding      *bans.Hiding         // what removals hide
	Corrections *corrections.Service // of finished events

	cfg         Config
	journal     *event.Journal
	named       *named.Set // nil without Config.TrackNamedUsers
	state       *state     // guarded by the journal's lock
	watchers    watchers   // likewise
	stopWorkers func()
}

// Open reads the whole journal and starts the service. ctx bounds the reading.
func Open(ctx context.Context, cfg Config) (*Service, error) {
	s, err := load(ctx, cfg)
	if err != nil {
		return nil, err
	}
	s.journal.Start()
	workers := []worker.Worker{s.Erasures.worker()}
	if cfg.Store.Capabilities().Shared {
		workers = append(workers, worker.Worker{
			Name:   "people",
			Round:  s.poll,
			Delay:  journal.PollEvery,
			Every:  journal.PollEvery,
			Outage: "cannot read the names and roles that other nodes change",
		})
	}
	if s.named != nil {
		workers = append(workers, worker.Worker{
			Name:   "named-users",
			Round:  s.named.Update,
			Every:  named.UpdateEvery,
			Outage: "cannot learn which players have a name, so this node asks the store about each player",
		})
	}
	group := cmp.Or(cfg.Workers, worker.NewGroup(cfg.Log, nil))
	s.stopWorkers = group.StartAll(workers...)
	return s, nil
}

// load reads the journal into a service that has not started. After an error, the service has the events before it.
func load(ctx context.Context, cfg Config) (*Service, error) {
	s := &Service{cfg: cfg, state: newState(cfg)}
	s.journal = event.NewJournal(event.Config{
		Store:    cfg.Store,
		Owner:    cfg.Owner,
		SignIn:   cfg.SignIn,
		Validate: s.state.registry.Validate,
		Apply:    s.apply,
	})
	s.connect()
	return s, s.journal.Load(ctx)
}

// connect creates the service of each subject.
func (s *Service) connect() {
	cfg, j, reg := s.cfg, s.journal, s.state.registry
	if cfg.TrackNamedUsers {
		s.named = named.NewSet(cfg.Store)
	}
	table := rows.NewTable(cfg.Store, cfg.CachedRows, s.named)
	claimGate := gate.New(cfg.Log)
	dir := &Directory{journal: j, registry: reg, rows: table, store: cfg.Store, signIn: cfg.SignIn}
	reserver := &reserver{rows: table, directory: dir}
	newNames := &newNames{rows: table, directory: dir, reserver: reserver, isKnown: cfg.KnownUser}
	changer := &personChanger{journal: j, directory: dir}

	s.Directory = dir
	s.Names = &Names{
		journal: j, registry: reg, rows: table, directory: dir,
		reserver: reserver, changer: changer, claimGate: claimGate, signIn: cfg.SignIn,
	}
	s.Invites = &Invites{journal: j, registry: reg, directory: dir, reserver: reserver, newNames: newNames}
	s.Links = &Links{
		journal: j, registry: reg, rows: table, directory: dir,
		newNames: newNames, changer: changer, claimGate: claimGate, signIn: cfg.SignIn,
	}
	s.Roles = &Roles{journal: j, registry: reg, directory: dir, newNames: newNames, links: s.Links}
	s.Erasures = &Erasures{
		journal: j, registry: reg, rows: table, directory: dir,
		changer: changer, store: cfg.Store, wake: make(chan struct{}, 1),
	}
	s.Room = room.NewService(j, &s.state.room)

	s.Reports = reports.NewService(j, s.state.reports, dir)
	s.Bans = bans.NewHistory(j, s.state.bans)
	s.Bulk = bans.NewBulk(j, s.state.bans, s.state.reports)
	s.Hiding = bans.NewHiding(j, s.state.bans)
	s.Corrections = corrections.NewService(j, &s.state.corrections, cfg.CreatedMs)
}

// Close stops the service. Pending changes end with an unknown outcome.
func (s *Service) Close() {
	s.stopWorkers()
	s.journal.Close()
}

// Refresh reads the events of other nodes now.
func (s *Service) Refresh(ctx context.Context) error { return s.journal.Refresh(ctx, event.StaffQueue) }

// poll reads the events of other nodes.
func (s *Service) poll(ctx context.Context) error {
	err := s.journal.Poll(ctx)
	if errors.Is(err, store.ErrFormat) && s.cfg.Outdated != nil {
		s.cfg.Outdated()
	}
	return err
}

// apply applies the journal's next event, and tells those who have to act on it.
func (s *Service) apply(e *event.Event) {
	s.journal.Lock()
	effects := s.state.apply(e)
	s.journal.Unlock()

	if _, isErasure := e.Body.(event.Erased); isErasure {
		worker.Wake(s.Erasures.wake)
	}
	s.notify(effects)
}
