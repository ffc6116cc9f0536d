package shard

import (
	"fmt"
	"slices"
)

// Read-only views of the core. The simulation checks them after every step.

// Check returns an error if one of the shard's lists exceeds its limit, or its counts do not add up.
func (s *Shard) Check() error {
	unconfirmed := 0
	unconfirmedMax, ticketsMax := s.blockLimits()
	for id, outbox := range s.blocks {
		unconfirmed += outbox.unconfirmed
		if outbox.unconfirmed > unconfirmedMax || len(outbox.ticketCommits) > ticketsMax {
			return fmt.Errorf("block %v has %d placements and %d tickets",
				id, outbox.unconfirmed, len(outbox.ticketCommits))
		}
	}
	if unconfirmed != s.unconfirmed || unconfirmed > UnconfirmedMax || len(s.bans) > bansMax {
		return fmt.Errorf("%d placements by block, %d in total, %d bans", unconfirmed, s.unconfirmed, len(s.bans))
	}
	if len(s.rows.rows) > s.rows.limit {
		return fmt.Errorf("%d cached rows", len(s.rows.rows))
	}
	return nil
}

// AppliedSettings returns the settings version of the shard's last commit. ok is false while the shard is not loaded or
// yields to another node.
func (s *Shard) AppliedSettings(wallMs int64) (version uint64, ok bool) {
	return s.headSettingsVersion, s.loaded && !s.conflict.IsYielding(wallMs)
}

// Busy reports whether a placement, a ban or a job is unfinished.
func (s *Shard) Busy() bool {
	hasUnfinishedJob := slices.ContainsFunc(s.jobs.all, func(j *job) bool { return !j.Done })
	return s.unconfirmed > 0 || len(s.bans) > 0 || len(s.outbox) > 0 || hasUnfinishedJob
}
