// Package level keeps the board's level, and the operator's hold on it. It makes a feature wait while an older
// release has to be able to read the board. Package feature has the details.
//
// The level is a number that says which features the board may have stored. It never falls.
// A hold keeps it from rising above the level of an older release, so that the operator can go back to that release.
//
// The journal of package people stores the level. Every node reads that journal at startup, and backups and resets
// keep it. So no release starts on a board whose level it does not know.
//
// Begin with Service.UseFeature.
package level

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/people/internal/event"
	"github.com/placed-board/placed/store"
)

// Config is what a Service needs.
type Config struct {
	Store   store.Store
	Journal *event.Journal
	// Gate knows the levels of the other nodes. It is nil if there are none.
	Gate *feature.Gate
	// ExcludeOldReleases keeps 0.2.0 and older from opening the board. It is called before the level rises.
	ExcludeOldReleases func(context.Context) error
}

// Service keeps the level for one node. Its methods are safe for concurrent use.
type Service struct {
	cfg Config

	// The journal's lock guards these.
	state *State
	hold  feature.Hold // as this node has last read it
}

// State is the level after the journal's events so far. The zero value is the state before the first event.
type State struct {
	level int
}

// Apply applies the next event.
func (st *State) Apply(e *event.Event) {
	if upgraded, ok := e.Body.(event.Upgraded); ok {
		st.level = max(st.level, upgraded.Level)
	}
}

// NewService returns a service that has not read the hold yet.
func NewService(cfg Config, state *State) *Service { return &Service{cfg: cfg, state: state} }

// Current returns the board's level.
func (s *Service) Current() int {
	s.cfg.Journal.RLock()
	defer s.cfg.Journal.RUnlock()
	return s.state.level
}

// CheckFeature returns an error that wraps feature.ErrWaiting while an older node may be running,
// or while the operator holds the board at a lower level.
func (s *Service) CheckFeature(f feature.Feature) error {
	level := s.Current()
	if err := s.knownHold().Check(f, level); err != nil {
		return err
	}
	return s.cfg.Gate.Check(f, level)
}

// UseFeature calls CheckFeature, and then raises the board's level to the feature's.
// Call it before the feature stores anything. From then on, older releases cannot open the board.
func (s *Service) UseFeature(ctx context.Context, f feature.Feature) error {
	return s.useFeature(ctx, f, "first use of "+f.Name)
}

// useFeature is UseFeature with a reason for the log.
func (s *Service) useFeature(ctx context.Context, f feature.Feature, why string) error {
	if s.Current() >= f.Level {
		return s.CheckFeature(f)
	}
	if err := s.ReadHold(ctx); err != nil { // another node may have just stored one
		return err
	}
	if err := s.CheckFeature(f); err != nil {
		return err
	}
	return s.raise(ctx, event.PublicQueue, event.Upgraded{Level: f.Level, Why: why})
}

// raise stores a higher level, unless the board has reached it meanwhile.
func (s *Service) raise(ctx context.Context, queue event.Queue, upgraded event.Upgraded) error {
	if err := s.cfg.ExcludeOldReleases(ctx); err != nil {
		return err
	}
	return s.cfg.Journal.Submit(ctx, queue, func(nowMs int64) (*event.Event, error) {
		if s.state.level >= upgraded.Level {
			return nil, nil
		}
		return event.New(nowMs, upgraded), nil
	})
}

// Report returns the board's level, the oldest release that can open it, and the features that wait.
func (s *Service) Report() board.UpgradeReport {
	level := s.Current()
	hold := s.knownHold()
	report := board.UpgradeReport{Level: level, OldestRelease: feature.OldestRelease(level)}
	if hold.Active(level) {
		report.HeldFor = hold.For.Number
	}
	report.Waiting, report.Reason = s.cfg.Gate.Waiting(level)
	if len(report.Waiting) == 0 { // older nodes come first, because the hold cannot end while they run
		report.Waiting, report.Reason = hold.Waiting(level)
	}
	return report
}

// HasRows reports whether the board's level allows players' names in rows. Below it, they are in the journal.
func (s *Service) HasRows() bool { return s.Current() >= feature.NameRows.Level }

// UseRows raises the board's level, unless it allows names in rows already.
func (s *Service) UseRows(ctx context.Context) error {
	if s.HasRows() {
		return nil
	}
	return s.useFeature(ctx, feature.NameRows, "a new name")
}

// NamesAreIDs reports whether new names are stored as 0.2.0 stores them, because such a node may be running or may
// come back. A new name then has to be its user's ID.
func (s *Service) NamesAreIDs() bool { return !s.HasRows() && s.CheckFeature(feature.NameRows) != nil }
