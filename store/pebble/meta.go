package pebble

import (
	"context"
	"encoding/json"
	"fmt"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/store"
)

// Meta returns the board's description.
func (s *Store) Meta(ctx context.Context) (store.Meta, error) {
	if err := s.begin(ctx); err != nil {
		return store.Meta{}, err
	}
	defer s.calls.Done()
	s.metaMu.Lock()
	defer s.metaMu.Unlock()
	v, err := s.get(metaKey())
	if err != nil {
		return store.Meta{}, err
	}
	if v == nil {
		return store.Meta{}, fmt.Errorf("store/pebble: board: %w", store.ErrNotFound)
	}
	var m store.Meta
	if err := json.Unmarshal(v, &m); err != nil {
		return store.Meta{}, fmt.Errorf("store/pebble: board: %w: %w", store.ErrCorrupt, err)
	}
	return m, nil
}

// Create writes the board's description.
func (s *Store) Create(ctx context.Context, m store.Meta) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.calls.Done()
	s.metaMu.Lock()
	defer s.metaMu.Unlock()
	if v, err := s.get(metaKey()); err != nil {
		return err
	} else if v != nil {
		return fmt.Errorf("store/pebble: %w", store.ErrExists)
	}
	if err := s.writeMeta(m); err != nil {
		return fmt.Errorf("store/pebble: create: %w", err)
	}
	return nil
}

func (s *Store) writeMeta(m store.Meta) error {
	value, err := json.Marshal(m)
	if err != nil {
		return err
	}
	return s.set(metaKey(), value, engine.Sync)
}

// Renew gives the board a new epoch and keeps everything else. Clients then treat it as a different board. No node may run on the store.
func (s *Store) Renew(ctx context.Context, epoch uint64) error {
	m, err := s.Meta(ctx)
	if err != nil {
		return err
	}
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.calls.Done()
	s.metaMu.Lock()
	defer s.metaMu.Unlock()
	m.Epoch = epoch
	if err := s.writeMeta(m); err != nil {
		return fmt.Errorf("store/pebble: renew: %w", err)
	}
	return nil
}
