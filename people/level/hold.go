package level

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/people/internal/event"
	"github.com/placed-board/placed/people/internal/rows"
	"github.com/placed-board/placed/store"
)

// HoldRow is where the operator's hold is stored. It is not an event, because the earlier release has to ignore it.
var HoldRow = store.ClaimKey{Partition: store.Claims(0), Key: store.LevelPrefix + "hold"}

// StoreHold holds the board at the level of a release, for all nodes and later starts, until FinishUpgrade.
// It stores nothing if that would make no feature wait, or if the board is held for an older release.
func (s *Service) StoreHold(ctx context.Context, release feature.Release) error {
	level := s.Current()
	hold := feature.Hold{For: release}
	if !hold.Active(level) {
		return nil
	}
	stored, err := HoldRow.Read(ctx, s.cfg.Store)
	if err != nil {
		return err
	}
	_, err = HoldRow.Update(ctx, s.cfg.Store, stored, func(current []byte) []byte {
		earlier, _ := rows.Decode[feature.Hold](current) // a damaged row is replaced
		if earlier != nil && earlier.Active(level) && earlier.For.Level <= release.Level {
			return nil
		}
		return rows.Encode(hold)
	})
	return err
}

// ReadHold reads the hold from the store, unless the board has the highest level already.
func (s *Service) ReadHold(ctx context.Context) error {
	if s.Current() >= feature.Level() {
		return nil
	}
	hold, err := readHoldRow(ctx, s.cfg.Store)
	if err != nil {
		return fmt.Errorf("people: read the hold on the board's level: %w", err)
	}
	if hold != nil {
		s.cfg.Journal.Lock()
		s.hold = *hold
		s.cfg.Journal.Unlock()
	}
	return nil
}

// readHoldRow returns nil if no hold is stored. It may miss a write that is under way.
// That is safe, because the node that writes a hold starts only afterwards.
func readHoldRow(ctx context.Context, st store.Store) (*feature.Hold, error) {
	value, err := HoldRow.ReadConfirmed(ctx, st)
	if err != nil {
		return nil, err
	}
	return rows.Decode[feature.Hold](value)
}

func (s *Service) knownHold() feature.Hold {
	s.cfg.Journal.RLock()
	defer s.cfg.Journal.RUnlock()
	return s.hold
}

// FinishUpgrade ends the hold, by raising the board's level to that of this release. Without a hold, it does nothing.
// The error wraps feature.ErrWaiting while an older node may be running.
func (s *Service) FinishUpgrade(ctx context.Context, by, why string) (board.UpgradeReport, error) {
	if err := s.ReadHold(ctx); err != nil {
		return board.UpgradeReport{}, err
	}
	if !s.knownHold().Active(s.Current()) {
		return s.Report(), nil
	}
	if err := s.cfg.Gate.Check(feature.Newest(), s.Current()); err != nil {
		return board.UpgradeReport{}, err
	}
	upgraded := event.Upgraded{Level: feature.Level(), By: by, Why: why}
	if err := s.raise(ctx, event.StaffQueue, upgraded); err != nil {
		return board.UpgradeReport{}, err
	}
	return s.Report(), nil
}
