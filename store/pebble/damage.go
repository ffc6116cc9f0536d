package pebble

import (
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/store"
)

// This file recognises damaged and missing files.

// damagePause delays each read that finds a damaged table. The engine repeats a failed compaction at once, and would
// keep a processor busy.
const damagePause = time.Second

// openError wraps store.ErrCorrupt around an error of the engine's Open, if a file is damaged or missing.
func openError(err error) error {
	if err == nil {
		return nil
	}
	lacksMarker := errors.Is(err, engine.ErrDBDoesNotExist) || errors.Is(err, engine.ErrDBNotPristine)
	isMissing := errors.Is(err, fs.ErrNotExist) || lacksMarker
	isCutShort := strings.Contains(err.Error(), "size mismatch") // the engine has no value for this error
	if isMissing || isCutShort || engine.IsCorruptionError(err) {
		return fmt.Errorf("%w: %w", store.ErrCorrupt, err)
	}
	return err
}

// noteDamage is called by each read that finds a damaged table. It logs only the first one.
// The store goes on, because the damage may be in old history that no player needs.
func (s *Store) noteDamage(info engine.DataCorruptionInfo) {
	damage := fmt.Errorf("%w in %s", store.ErrCorrupt, info.Path)
	if s.damage.CompareAndSwap(nil, &damage) {
		s.config.Logger.Error("a file of the board is damaged. Stop placed, and run placed restore with a backup",
			"file", info.Path, "error", info.Details.Error())
	}
	if s.config.NoUpkeep || !s.guard.active.Load() {
		return
	}
	select {
	case <-time.After(damagePause):
	case <-s.guard.stopped:
	}
}

// Damage returns nil unless a read has found a damaged table since Open. The error wraps store.ErrCorrupt, and names
// the file. From then on the store makes no copies of its files, because those would displace whole backups.
func (s *Store) Damage() error {
	if damage := s.damage.Load(); damage != nil {
		return *damage
	}
	return nil
}
