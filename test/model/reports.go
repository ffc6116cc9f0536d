package model

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// This file has the model of reports, their actions and their reader.

// subject is what a report is about: a placement, or else the name that a player has given to a group.
type subject struct {
	about   write
	group   board.GroupID
	accused *player
}

// report is what the staff sees. It merges the complaints about one subject.
type report struct {
	subject
	complaints []complaint
	dismissed  bool
	lost       bool // a restore or a reset has lost its subject
}

type complaint struct {
	reporter *player
	at       int64
	reason   string
}

// mergeTiles is the distance within which reports about one painter merge.
const mergeTiles = 20

// visible returns the complaints that no removal hides.
func (m *model) visible(r *report) []complaint {
	return filter(r.complaints, func(c complaint) bool { return !m.removed(c.reporter, c.at) })
}

// waits reports whether the staff must see a report as open.
func (m *model) waits(r *report) bool {
	visible := m.visible(r)
	if len(visible) == 0 || r.dismissed {
		return false
	}
	if r.group == "" {
		return visible[0].at > m.eventStart(forever) && m.public(r.about)
	}
	settles := func(c groupChange) bool {
		return c.group == r.group && c.by == nil && c.at > visible[0].at && (c.verb == renames || c.verb == removes)
	}
	return !slices.ContainsFunc(m.groupChanges, settles) && !m.namesAreRemoved(r.subject)
}

// namesAreRemoved reports whether removals hide all names that the accused has given to the group.
func (m *model) namesAreRemoved(s subject) bool {
	return !slices.ContainsFunc(m.namesBy(s), func(c groupChange) bool { return !m.removed(c.by, c.at) })
}

// namesBy returns the changes in which the accused has given the group a name.
func (m *model) namesBy(s subject) []groupChange {
	return filter(m.groupChanges, func(c groupChange) bool {
		return c.group == s.group && c.by == s.accused && (c.verb == founds || c.verb == renames)
	})
}

// isCertain reports whether the promises decide the state of a report. They do not if its subject was lost,
// or if a removal of the accused has spared one of their names for the group.
func (m *model) isCertain(r *report) bool {
	removed := slices.ContainsFunc(m.removals, func(removal *removal) bool {
		return !removal.undone && removal.player == r.accused && removal.until > r.complaints[0].at
	})
	return !r.lost && (r.group == "" || !removed || m.namesAreRemoved(r.subject))
}

// reportTile reports the tile that was painted last, or one that has a report already.
func (g *game) reportTile() {
	tile := last(g.writes).tile
	if old := pick(g, g.reports); old != nil && g.roll(2) == 0 {
		tile = old.about.tile
	}
	if g.current().size.Contains(tile) {
		g.compare(reader{"tile details", (*game).readTiles}) // a rollback takes a moment to reach them
		w := g.shown(tile, forever)
		g.complain(subject{about: w, accused: w.player}, fmt.Sprint(tile), "/reports", map[string]any{"x": tile.X, "y": tile.Y})
	}
}

// reportGroup reports a group's name. The report must name the player who chose it.
func (g *game) reportGroup() {
	if group := pick(g, g.groups(isShown)); group.namedBy != nil {
		g.compare(reader{"groups", (*game).readGroups})
		g.complain(subject{group: group.id, accused: group.namedBy}, group.name, "/groups/"+string(group.id)+"/reports", map[string]any{})
	}
}

// complain lets somebody send a complaint. It merges into the oldest open report about its subject.
func (g *game) complain(s subject, label, path string, body map[string]any) {
	c := complaint{reporter: g.somebody(), at: g.now, reason: "text"}
	if s.group == "" && g.roll(2) == 1 {
		c.reason = "picture"
	}
	if !g.mayComplain(c.reporter, s) {
		return
	}
	g.compare(reader{"reports", (*game).readReports}) // a report that is about to close would take the complaint with it
	g.tell("%s reports %s (%s)", c.reporter.name, label, c.reason)
	body["reason"] = c.reason
	post := func() ([]byte, error) { return g.call(c.reporter.token, "POST", g.url+"/api/v1"+path, body) }
	if _, done := send(g, s.accused != nil && !g.banned(c.reporter), post); !done {
		return
	}
	i := slices.IndexFunc(g.reports, func(r *report) bool { return r.subject == s && g.waits(r) })
	repeats := func(old complaint) bool { return old.reporter == c.reporter && old.reason == c.reason }
	switch {
	case i < 0:
		g.reports = append(g.reports, &report{subject: s, complaints: []complaint{c}})
	case !slices.ContainsFunc(g.visible(g.reports[i]), repeats):
		g.reports[i].complaints = append(g.reports[i].complaints, c)
	}
}

// mayComplain reports whether a player's hourly quota allows a complaint, and the model knows with what it merges.
func (m *model) mayComplain(p *player, s subject) bool {
	sent := 0
	for _, r := range m.reports {
		sent += len(filter(r.complaints, func(c complaint) bool { return c.reporter == p }))
		distance := r.about.tile.X - s.about.tile.X
		isNear := r.accused == s.accused && r.group == s.group && max(distance, -distance) <= mergeTiles
		if isNear && (!m.isCertain(r) || r.subject != s && m.waits(r)) {
			return false
		}
	}
	return sent < 5
}

// openReports returns the node's open reports, by the number of the action that sent the first visible complaint.
func (g *game) openReports() map[int]board.Report {
	open := map[int]board.Report{}
	for _, r := range filter(must(g.admin.Reports(g.ctx)), func(r board.Report) bool { return r.State == board.ReportOpen }) {
		open[g.number(r.AtMs)] = r
	}
	return open
}

func (g *game) dismissReport() {
	r := pick(g, filter(g.reports, func(r *report) bool { return g.isCertain(r) && g.waits(r) }))
	if r == nil {
		return
	}
	g.compare(reader{"reports", (*game).readReports})
	number := g.number(g.visible(r)[0].at)
	g.tell("dismiss the report of action %d", number)
	send(g, true, func() (board.Report, error) {
		if listed, ok := g.openReports()[number]; ok {
			return g.admin.SettleReport(g.ctx, listed.ID, board.ReportDismissed)
		}
		return board.Report{}, nil // the attempt before a crash has dismissed it
	})
	r.dismissed = true
}

// readReports compares the open reports, with their reporters.
func (g *game) readReports(got, want *lines) {
	const format = "the report of action %d accuses %s (%s): %q on %v, by %d players %v"
	open := g.openReports()
	for _, r := range g.reports {
		if !g.isCertain(r) {
			for _, c := range r.complaints {
				delete(open, g.number(c.at))
			}
		} else if g.waits(r) {
			var reporters []string
			for _, c := range g.visible(r) {
				if !slices.Contains(reporters, c.reporter.name) {
					reporters = append(reporters, c.reporter.name)
				}
			}
			first := g.visible(r)[0]
			want.add(format, g.number(first.at), r.accused.name, first.reason, r.group, r.about.tile, len(reporters), reporters)
		}
	}
	for number, r := range open {
		got.add(format, number, r.User, r.Reason, r.Group, board.Point{X: r.X, Y: r.Y}, r.Count, r.Reporters.Users())
	}
}

// loseReports marks the reports whose subject a restore or a reset has lost.
func (m *model) loseReports() {
	for _, r := range m.reports {
		hasSubject := slices.Contains(m.writes, r.about) || len(m.namesBy(r.subject)) > 0
		r.lost = r.lost || !hasSubject
	}
}
