package replica

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// This file finds out what the newest copy of a Periodic lacks, and whether that can wait for the interval.
// A closing or a protection cannot wait. A copy that is sent early for such a change is an urgent copy.
// It compares the store with the copy's manifest, so it also finds the changes of other nodes, dead or alive.

const (
	// Two urgent copies begin at least urgentCopyGap apart, or urgentCopyFactor times the newest copy's duration if
	// that is longer. All protections in that time share one copy.
	urgentCopyGap    = time.Minute
	urgentCopyFactor = 10
	// urgentCopyGrace is how long an urgent copy may be overdue before Status.UrgentLate is set.
	urgentCopyGrace = time.Minute
)

// watchedJournals are the journals that record closings and protections. Manifests depend on their order.
var watchedJournals = [...]store.Partition{store.Settings(), store.People(), store.Groups()}

// settingsJournal is the index of the settings in watchedJournals.
const settingsJournal = 0

// versions has a version for each of watchedJournals.
type versions [len(watchedJournals)]uint64

// exceeds reports whether v is ahead of other in any journal.
func (v versions) exceeds(other versions) bool {
	for i := range v {
		if v[i] > other[i] {
			return true
		}
	}
	return false
}

// coverage describes the store just before a copy began to read it. The copy has at least those changes.
type coverage struct {
	Versions versions `json:"versions"`
	Digest   uint64   `json:"digest,string"` // see backup.Digest
	// UrgentMs is when the newest urgent copy began, which may be this copy. A new jobs node needs it for the gap.
	UrgentMs int64 `json:"urgent_ms,omitempty"`
}

// readCoverage describes the store as it is now. It takes UrgentMs from the newest copy.
func (p *Periodic) readCoverage(ctx context.Context, found *findings) (c coverage, err error) {
	if found.covers != nil {
		c.UrgentMs = found.covers.UrgentMs
	}
	for i, journal := range watchedJournals {
		head, err := p.config.Source.Store.Head(ctx, journal)
		if err != nil {
			return c, err
		}
		c.Versions[i] = head.Version
	}
	c.Digest, err = backup.Digest(ctx, p.config.Source.Store)
	return c, err
}

// changes is what Watch has seen in the store.
type changes struct {
	from       versions // of the first entry that Watch has read in each journal
	next       versions // of the first entry that Watch has not read yet
	protection versions // of the newest protection in each journal, or 0
	closing    uint64   // the version of the settings that last closed the board, or 0
	isClosed   bool     // in the newest settings
	placements uint64   // the number of all placements on the board
}

// Watch reads what has changed in the store since the newest copy, for Round and Status. One goroutine calls it about
// once a second. It makes no request to the bucket, and no linearizable read.
func (p *Periodic) Watch(ctx context.Context) error {
	state := p.currentState()
	covers, seen := state.findings.covers, state.changes
	if covers == nil {
		return nil
	}
	isFirstCall := seen.next == versions{}
	hasLostCopy := seen.from.exceeds(covers.Versions) // an older copy is the newest now
	if isFirstCall || hasLostCopy {
		// Read the copy's last entries too, because they say whether the board was closed already.
		seen = changes{from: covers.Versions, next: covers.Versions}
	}
	if summary := p.config.Describe(ctx); summary != nil {
		seen.placements = summary.Placements
	}
	err := p.readChanges(ctx, &seen)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state.changes = seen
	now := p.config.Now()
	if !p.state.isUrgentCopyDue(now) {
		p.state.urgentSince = time.Time{}
	} else if p.state.urgentSince.IsZero() {
		p.state.urgentSince = now
	}
	return err
}

// readChanges adds the journals' new entries to seen.
func (p *Periodic) readChanges(ctx context.Context, seen *changes) error {
	journals := store.ConfirmedJournals(p.config.Source.Store)
	for i, journal := range watchedJournals {
		for entry, err := range journals.Journal(ctx, journal, seen.next[i]) {
			if err == nil && i == settingsJournal {
				err = seen.noteSettings(entry)
			}
			if err != nil {
				return fmt.Errorf("read the changes of %v: %w", journal, err)
			}
			if p.config.IsUrgent(&store.Commit{Partition: journal, Rows: []store.Row{{Value: entry.Value}}}) {
				seen.protection[i] = entry.Version
			}
			seen.next[i] = entry.Version + 1
		}
	}
	return nil
}

func (c *changes) noteSettings(entry store.JournalEntry) error {
	settings, err := store.DecodeSettings(entry.Value)
	if err != nil {
		return err
	}
	isClosed := settings.Frozen && !settings.Paused
	if isClosed && !c.isClosed {
		c.closing = entry.Version
	}
	c.isClosed = isClosed
	return nil
}

// lacks returns the changes that Watch has seen, and that are newer than the newest whole copy.
func (s *periodicState) lacks() (lacks Lacks) {
	found, seen := &s.findings, &s.changes
	if found.covers == nil {
		return lacks
	}
	lacks.Closing = seen.closing > found.covers.Versions[settingsJournal]
	lacks.Protections = seen.protection.exceeds(found.covers.Versions)
	if found.summary != nil && seen.placements > found.summary.Placements {
		lacks.Placements = seen.placements - found.summary.Placements
	}
	return lacks
}

// lacksUrgentChange reports whether the newest copy lacks a change that must not wait for the interval.
// The tiles of a closed board count, because placements that were under way can arrive after the closing's copy.
func (s *periodicState) lacksUrgentChange() bool {
	lacks := s.lacks()
	lacksLastTiles := s.changes.isClosed && lacks.Placements > 0
	return lacks.Closing || lacks.Protections || lacksLastTiles
}

// isUrgentCopyDue reports whether a change calls for a copy before the interval has ended.
func (s *periodicState) isUrgentCopyDue(now time.Time) bool {
	switch {
	case !now.After(s.findings.newest): // this node's clock is behind, so its copy would not count as the newest
		return false
	case s.findings.covers == nil: // a copy of release 0.6.0 may lack anything
		return now.Sub(s.findings.newest) >= urgentCopyGap
	case s.lacks().Closing:
		return true
	}
	gap := max(urgentCopyGap, urgentCopyFactor*s.findings.took)
	return s.lacksUrgentChange() && now.Sub(time.UnixMilli(s.findings.covers.UrgentMs)) >= gap
}

// isUrgentCopyLate reports whether an urgent copy should have arrived by now.
func (s *periodicState) isUrgentCopyLate(now time.Time) bool {
	limit := 2*s.findings.took + urgentCopyGrace // a copy that yields to placements takes twice as long
	return !s.urgentSince.IsZero() && now.Sub(s.urgentSince) > limit
}
