package model

import "slices"

// This file says which settings a restored board has. For each defence, the newest decision of a person counts.

// topic is a defence about which people decide, at once or with a plan.
type topic struct {
	isIn      func(patch) bool
	copyValue func(to *settings, from settings)
}

// The topics that have exceptions.
const (
	privateTopic = iota
	pauseTopic
	areasTopic
	guestListTopic
)

var topics = [...]topic{
	privateTopic: {
		func(p patch) bool { return p.Private != nil },
		func(to *settings, from settings) {
			wasByOperator := to.private && !to.privateByHost
			to.private, to.privateByHost = from.private, from.privateByHost && !wasByOperator
		},
	},
	pauseTopic: {
		func(p patch) bool { return p.Frozen != nil },
		func(to *settings, from settings) { to.closed, to.paused = from.closed, from.paused },
	},
	areasTopic: {
		func(p patch) bool { return p.Protected != nil },
		func(to *settings, from settings) { to.protected = from.protected },
	},
	guestListTopic: {
		func(p patch) bool { return p.InvitesOnly != nil },
		func(to *settings, from settings) { to.invitesOnly = from.invitesOnly },
	},
	{
		func(p patch) bool { return p.Captcha != nil },
		func(to *settings, from settings) { to.captcha = from.captcha },
	},
	{
		func(p patch) bool { return p.NewcomerWaitMs != nil },
		func(to *settings, from settings) { to.waitMs = from.waitMs },
	},
	{
		func(p patch) bool { return p.SignInsPerHour != nil },
		func(to *settings, from settings) { to.signIns = from.signIns },
	},
	{
		func(p patch) bool { return p.PlayersPerAddress != nil },
		func(to *settings, from settings) { to.players = from.players },
	},
	{
		func(p patch) bool { return p.BlockedWordsID != nil },
		func(to *settings, from settings) { to.wordsID = from.wordsID },
	},
	{
		func(p patch) bool { return p.Curtain != nil },
		func(to *settings, from settings) { to.curtain = from.curtain },
	},
	{
		func(p patch) bool { return p.ProjectorNamesOff != nil },
		func(to *settings, from settings) { to.namesOff = from.namesOff },
	},
}

// ranks has a rank for each item of topics.
type ranks map[int]rank

// rank orders the decisions about a topic.
type rank struct {
	// own belongs to the board's value. A person's decision has its time, multiplied by ranksPerMs.
	// What follows without a person, such as a plan that runs, adds 1.
	own int64
	// setAside is a newer decision that a restore has not applied in full, or zero.
	setAside rankedSettings
}

// rankedSettings are the settings that have a decision about a topic.
type rankedSettings struct {
	settings   settings
	rank       int64
	eventStart int64
}

func (r rank) newest() int64 { return max(r.own, r.setAside.rank) }

func (r rank) outranks(other rank) bool {
	return r.newest() > other.newest() || r.newest() == other.newest() && r.own > other.own
}

const ranksPerMs = 1000

// plansIn returns the parts of the plans that concern the topic.
func (t topic) plansIn(s settings) (parts []plan) {
	for _, p := range s.plans {
		if patches := filter(p.patches, t.isIn); patches != nil {
			parts = append(parts, plan{p.due, patches})
		}
	}
	return parts
}

// differs reports whether the topic has another value or other plans in b than in a.
func (t topic) differs(a, b settings) bool {
	changed := a
	t.copyValue(&changed, b)
	samePlans := slices.EqualFunc(t.plansIn(a), t.plansIn(b), plan.equals)
	return changed.defences != a.defences || changed.closed != a.closed || !samePlans
}

// ranksAfter returns the ranks after a change to next. at is the time of a person's change, and otherwise 0.
func (s settings) ranksAfter(next settings, at int64) ranks {
	after := ranks{}
	for i, t := range topics {
		r := s.decided[i]
		switch {
		case !t.differs(s, next):
		case at == 0:
			r.own++
		default:
			r = rank{own: max(r.newest()+1, at*ranksPerMs)}
		}
		after[i] = r
	}
	return after
}

// taking returns the settings with the value and the plans that a topic has in other.
func (s settings) taking(t topic, other settings) settings {
	next := s
	t.copyValue(&next, other)
	next.plans = nil
	for _, p := range s.plans {
		p.patches = filter(p.patches, func(part patch) bool { return !t.isIn(part) || other.plansPatch(p.due, part) })
		if p.patches != nil {
			next = next.withPlan(p)
		}
	}
	for _, p := range t.plansIn(other) {
		if !s.plansPatch(p.due, p.patches[0]) {
			next = next.withPlan(p)
		}
	}
	return next
}

func (s settings) hasOrPlansPause() bool {
	pauses := func(p plan) bool { return merged(p.patches).Paused != nil }
	return s.paused || slices.ContainsFunc(s.plans, pauses)
}

// keptSettings returns the current settings, with each decision of a newer board that outranks the backup's.
func (g *game) keptSettings(backupRanks ranks, newerBoard history) settings {
	kept, newer := g.current(), last(newerBoard.settings)
	kept.decided = ranks{}
	for i := range topics {
		kept.decided[i] = backupRanks[i]
		if !newer.decided[i].outranks(backupRanks[i]) {
			continue
		}
		newestFirst := []rankedSettings{{newer, newer.decided[i].own, newerBoard.currentStart()}}
		if setAside := newer.decided[i].setAside; setAside.rank != 0 {
			newestFirst = slices.Insert(newestFirst, 0, setAside)
		}
		r := rank{own: backupRanks[i].own}
		for _, d := range newestFirst {
			if d.rank > r.own {
				kept, r.own = g.withDecision(i, kept, r.own, d)
			}
		}
		if newestFirst[0].rank > r.own {
			r.setAside = newestFirst[0]
		}
		kept.decided[i] = r
	}
	return kept
}

// withDecision returns a backup's settings and their rank after a newer decision about the topic i.
func (g *game) withDecision(i int, backup settings, backupRank int64, d rankedSettings) (settings, int64) {
	t, newer := topics[i], d.settings
	switch {
	case i == privateTopic:
		publishedByPlan := d.rank/ranksPerMs == backupRank/ranksPerMs && !backup.plannedFor(g.now).private
		if !newer.private && backup.private && !publishedByPlan {
			newer.private, newer.privateByHost = true, backup.privateByHost
		}
	case i == guestListTopic:
		staysPrivate := g.current().private && backup.private // backup has the decisions that are kept so far
		newer.invitesOnly = newer.invitesOnly || staysPrivate && backup.invitesOnly
	case i == pauseTopic && !newer.hasOrPlansPause() && !backup.hasOrPlansPause(),
		i == pauseTopic && !newer.paused && (newer.staysClosed() || backup.staysClosed()):
		return backup, backupRank
	case i == areasTopic && g.currentStart() != d.eventStart:
		both := areasOfBothEvents(backup, newer)
		if t.differs(backup, both) {
			backupRank++
		}
		return backup.taking(t, both), backupRank
	}
	return backup.taking(t, newer), d.rank
}

// areasOfBothEvents returns settings that protect the areas of the backup's event, and those of the newer event.
func areasOfBothEvents(backup, newer settings) settings {
	if !topics[areasTopic].differs(settings{}, newer) {
		return backup
	}
	for i := range tiles {
		newer.protected[i] = newer.protected[i] || backup.protected[i]
	}
	return newer
}
