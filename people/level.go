package people

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/store"
)

// The journal holds the board's level (package feature), as events of kindUpgraded. Every node reads the journal at startup, and backups
// and resets keep it. So no release starts on a board whose level it does not know.

// CheckLevel returns an error that wraps store.ErrFormat if a newer release has raised the board's level. A node calls it before it runs
// any shard or job, because those would misread the board. Open reports all other errors.
func CheckLevel(ctx context.Context, st store.Journals) error {
	for entry, err := range st.Journal(ctx, store.People(), 1) {
		if err == nil && bytes.Contains(entry.Value, []byte(kindUpgraded)) { // decoding all events would slow the start
			_, err = decode(entry.Value)
		}
		if errors.Is(err, store.ErrFormat) {
			return err
		}
	}
	return nil
}

// level returns the board's level.
func (s *Service) level() int { return read(s, func(reg *Registry) int { return reg.level }) }

// StoredLevel returns the level of a board that no Service has opened. The error wraps store.ErrFormat if this release cannot serve the board.
func StoredLevel(ctx context.Context, st store.Store) (int, error) {
	s, err := load(ctx, Config{Store: st})
	return s.level(), err
}

// CheckFeature returns an error that wraps feature.ErrWaiting while an older node may be running,
// or while the operator holds the board at a lower level.
func (s *Service) CheckFeature(f feature.Feature) error {
	level := s.level()
	if err := s.hold().Check(f, level); err != nil {
		return err
	}
	return s.cfg.Gate.Check(f, level)
}

// UseFeature is CheckFeature, and then raises the board's level to the feature's. Call it before the feature stores anything.
// From then on, older releases cannot open the board.
func (s *Service) UseFeature(ctx context.Context, f feature.Feature) error {
	return s.useFeature(ctx, f, "first use of "+f.Name)
}

// useFeature is UseFeature with a reason for the log.
func (s *Service) useFeature(ctx context.Context, f feature.Feature, why string) error {
	if s.level() >= f.Level {
		return s.CheckFeature(f)
	}
	if err := s.readHold(ctx); err != nil { // another node may have just stored one
		return err
	}
	if err := s.CheckFeature(f); err != nil {
		return err
	}
	return s.raiseLevel(ctx, s.submitPublic, f.Level, "", why)
}

// raiseLevel stores a higher level of the board. by and why are for the log.
func (s *Service) raiseLevel(ctx context.Context, submit func(context.Context, decision) error, level int, by, why string) error {
	if err := s.excludeOldReleases(ctx); err != nil {
		return err
	}
	return submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		if reg.level >= level {
			return nil, nil
		}
		return &event{Kind: kindUpgraded, AtMs: nowMs, Level: level, By: by, Why: why}, nil
	})
}

// logLevelRise tells the operator that an event has ended the way back to a release. Every running node does that.
func (s *Service) logLevelRise(e *event) {
	log := s.cfg.Log.With("oldest_release", feature.OldestRelease(s.level()))
	if e.By != "" {
		log = log.With("by", e.By)
	}
	if e.Why != "" { // 0.4.0 and older store none
		log = log.With("why", e.Why)
	}
	log.Info("the board's level has risen, so older releases can no longer open it")
}

func (s *Service) excludeOldReleases(ctx context.Context) error {
	if s.cfg.ExcludeOldReleases == nil {
		return nil
	}
	return s.cfg.ExcludeOldReleases(ctx)
}

// Upgrade returns the board's level, the oldest release that can open it, and the features that wait.
func (s *Service) Upgrade() board.UpgradeReport {
	level, hold := s.level(), s.hold()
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

// hasRows is Registry.hasRows. A board without rows, such as one with an identity provider, never reads them.
func (s *Service) hasRows() bool { return read(s, (*Registry).hasRows) }

// useRows raises the board's level, unless it allows rows already.
func (s *Service) useRows(ctx context.Context) error {
	if s.hasRows() {
		return nil
	}
	return s.useFeature(ctx, feature.NameRows, "a new name")
}

// NamesAreIDs reports whether new names are stored as 0.2.0 stores them, because such a node may be running or come back.
// A new name then has to be its user's ID.
func (s *Service) NamesAreIDs() bool { return !s.hasRows() && s.CheckFeature(feature.NameRows) != nil }

// prepareName comes before a name is given out. It raises the board's level, unless older nodes are running and can read the name.
func (s *Service) prepareName(ctx context.Context, name board.Name) error {
	if name.Long() == "" && s.NamesAreIDs() {
		return nil
	}
	return s.useRows(ctx)
}

// claimInJournal stores a claim as an event that 0.2.0 reads. It stores nothing if the claim has an entry already, or needs a row.
// Such events all precede kindUpgraded, and rows all follow it. So no name gets an owner in both places.
func (s *Service) claimInJournal(ctx context.Context, c *board.Claim) error {
	return s.submitPublic(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		needsRow := reg.hasRows() || c.User != c.Name || len(reg.list) >= CountMax
		if needsRow || reg.byUser[c.User] != nil || reg.byAccount[c.Account] != "" {
			return nil, nil
		}
		if entry := reg.byID[c.ID]; entry != nil {
			return nil, alreadyNamedError(board.Name(entry.User))
		}
		if err := reg.names.checkFree(board.Name(c.Name), nil); err != nil {
			return nil, err
		}
		return &event{
			Kind: kindClaimed, IDs: []string{c.ID}, Names: []board.Name{board.Name(c.Name)}, AtMs: nowMs,
			SinceMs: c.SinceMs, WaitMs: c.WaitMs, Account: c.Account, PasswordHash: c.Password,
		}, nil
	})
}

func alreadyNamedError(name board.Name) error {
	return fmt.Errorf("%w: you have already chosen the name %q", board.ErrRefused, name)
}
