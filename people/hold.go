package people

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/store"
)

// The operator's hold (feature.Hold) is a row, and not an event, because the earlier release must be able to ignore it.

var holdRow = store.ClaimKey{Partition: store.Claims(0), Key: store.LevelPrefix + "hold"}

// StoreHold holds the board at the level of a release, for all nodes and later starts, until Service.FinishUpgrade.
// It stores nothing if that would make no feature wait, or if the board is held for an older release. Call it before Open.
func StoreHold(ctx context.Context, st store.Store, release feature.Release) error {
	level, err := StoredLevel(ctx, st)
	if err != nil {
		return err
	}
	hold := feature.Hold{For: release}
	if !hold.Active(level) {
		return nil
	}
	value := encodeRecord(hold)
	stored, err := holdRow.Read(ctx, st)
	if err != nil {
		return err
	}
	_, err = holdRow.Update(ctx, st, stored, func(current []byte) []byte {
		earlier, _ := decodeRecord[feature.Hold](current, nil) // a damaged row is replaced
		if earlier != nil && earlier.Active(level) && earlier.For.Level <= release.Level {
			return nil
		}
		return value
	})
	return err
}

// CheckStoredHold returns an error that wraps feature.ErrHeld if a feature has to wait on a board that no Service has opened.
func CheckStoredHold(ctx context.Context, st store.Store, f feature.Feature) error {
	s, err := load(ctx, Config{Store: st})
	if err != nil {
		return err
	}
	if err := s.readHold(ctx); err != nil {
		return err
	}
	return s.hold().Check(f, s.level())
}

// hold returns the hold as this node has last read it.
func (s *Service) hold() feature.Hold {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.knownHold
}

// readHold reads the hold from the store, unless the board has the highest level already.
func (s *Service) readHold(ctx context.Context) error {
	if s.level() >= feature.Level() {
		return nil
	}
	// ReadConfirmed may miss a write that is under way. That is safe, because the node that writes a hold starts only afterwards.
	hold, err := decodeRecord[feature.Hold](holdRow.ReadConfirmed(ctx, s.cfg.Store))
	if err != nil {
		return fmt.Errorf("people: read the hold on the board's level: %w", err)
	}
	if hold != nil {
		s.mu.Lock()
		s.knownHold = *hold
		s.mu.Unlock()
	}
	return nil
}

// FinishUpgrade ends the hold, by raising the board's level to that of this release. Without a hold, it changes nothing.
// The error wraps feature.ErrWaiting while an older node may be running.
func (s *Service) FinishUpgrade(ctx context.Context, by, why string) (board.UpgradeReport, error) {
	if err := s.readHold(ctx); err != nil {
		return board.UpgradeReport{}, err
	}
	if !s.hold().Active(s.level()) {
		return s.Upgrade(), nil
	}
	if err := s.cfg.Gate.Check(feature.Newest(), s.level()); err != nil {
		return board.UpgradeReport{}, err
	}
	if err := s.raiseLevel(ctx, s.submit, feature.Level(), by, why); err != nil {
		return board.UpgradeReport{}, err
	}
	return s.Upgrade(), nil
}
