package model

import "slices"

// This file says what a restore keeps of a newer board. It keeps all of the model that is not in history.
// restored_settings.go has the rule for the settings.

// restoreHistory gives the model the history of a backup, with what that must keep of a newer board.
func (g *game) restoreHistory(backup snapshot, newer history) {
	g.history = backup.clone()
	g.keepDecisions(newer)
	g.keepGroupDecisions(newer, backup.at)
	backupRanks := g.current().decided
	keepSettings := func() { g.addUndecided(g.keptSettings(backupRanks, newer)) }
	keepSettings()
	if g.newestCorrection(g.currentStart()).hidden {
		g.now++ // the settings so far belong to the event that ends
		g.endEvent()
		keepSettings()
	}
	g.keepCorrections(newer)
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

// newestCorrection returns the newest hiding or showing of any event with this start, or the zero value.
func (m *model) newestCorrection(start int64) correction {
	return last(filter(m.corrections, func(c correction) bool { return c.start == start && !c.onlyRenames }))
}

// keepCorrections hides each event that was hidden with another ending. It also keeps the newest title of any ending,
// if the newer board shows that title.
func (m *model) keepCorrections(newer history) {
	for _, e := range m.finished {
		named := last(filter(m.corrections, func(c correction) bool { return c.start == e.start }))
		c := m.newestCorrection(e.start)
		if c.hidden && !m.corrected(e).hidden {
			m.corrections = append(m.corrections, correction{event: e, title: m.corrected(c.event).title, hidden: true})
		}
		if own := m.corrected(e); own.title != named.title && slices.Contains(newer.finished, named.event) {
			renamed := correction{event: e, title: named.title, hidden: own.hidden, onlyRenames: true}
			m.corrections = append(m.corrections, renamed)
		}
	}
}
