package model

import "slices"

// This file says what a restore keeps of a newer board. It keeps all of the model that is not in history.

// restoreHistory gives the model the history of a backup, with what that must keep of a newer board.
func (g *game) restoreHistory(backup snapshot, newer history) {
	g.history = backup.clone()
	g.keepDecisions(newer)
	g.keepGroupDecisions(newer, backup.at)
	keepSettings := func() { g.addSettings(g.current().keeping(last(newer.settings))) }
	if slices.ContainsFunc(g.settings, func(s settings) bool { return s.at == last(newer.settings).at }) {
		keepSettings = func() { g.addSettings(g.current()) } // the backup is the newer of the two
	}
	keepSettings()
	if g.newestCorrection(g.currentStart()).hidden {
		g.now++ // the settings so far belong to the event that ends
		g.endEvent()
		keepSettings()
	}
	g.keepEventsHidden()
}

// keepDecisions keeps the rollbacks that mean the same on this board, and the undos of the jobs that it has.
func (g *game) keepDecisions(newer history) {
	has := func(id string) bool {
		return slices.ContainsFunc(g.decisions, func(d decision) bool { return d.id == id })
	}
	for _, d := range newer.decisions {
		if !has(d.id) && (has(d.undoes) || d.hides != nil && d.at > g.created && g.fits(d.hides, newer.created)) {
			g.decisions = append(g.decisions, d)
		}
	}
}

// fits reports whether a rollback on another board means the same on this one.
// An area belongs to one board and one event.
func (h *history) fits(s *selection, created int64) bool {
	return s.player != nil || created == h.created && s.since >= h.eventStart(s.until)
}

// keepGroupDecisions keeps what the staff has done to the groups of a backup.
func (g *game) keepGroupDecisions(newer history, backupAt int64) {
	for _, c := range newer.groupChanges {
		if c.verb == handsOver && g.groupAt(c.group, backupAt).dissolved {
			continue
		}
		if c.by == nil && !slices.Contains(g.groupChanges, c) && slices.Contains(g.groupIDs(), c.group) {
			g.groupChanges = append(g.groupChanges, c)
		}
	}
}

// keeping returns the settings of a backup with the defences of a newer board.
// A plan is weighed against what the newer board would have at that time.
func (s settings) keeping(newer settings) settings {
	kept := s.tightened(newer)
	kept.plans = nil
	for _, p := range s.plans {
		then := newer.plannedFor(p.due - 1)
		p.patches = filter(p.patches, func(part patch) bool {
			return newer.plansPatch(p.due, part) || !then.with(part).lacksDefenceOf(then)
		})
		kept = kept.withPlan(p)
	}
	for _, p := range newer.plans {
		then := newer.plannedFor(p.due - 1)
		p.patches = filter(p.patches, func(part patch) bool {
			return !kept.plansPatch(p.due, part) && then.lacksDefenceOf(then.with(part))
		})
		kept = kept.withPlan(p)
	}
	kept.plans = filter(kept.plans, func(p plan) bool { return p.patches != nil })
	return kept
}

// newestCorrection returns the newest correction of any event with this start, or the zero value.
func (m *model) newestCorrection(start int64) correction {
	return last(filter(m.corrections, func(c correction) bool { return c.start == start }))
}

// keepEventsHidden hides each event that was hidden with another ending.
func (m *model) keepEventsHidden() {
	for _, e := range m.finished {
		c := m.newestCorrection(e.start)
		if c.hidden && !m.corrected(e).hidden {
			c.event = e
			m.corrections = append(m.corrections, c)
		}
	}
}
