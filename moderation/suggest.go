package moderation

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// This file decides which crowds to suggest, and in which order. It does no I/O.
// scenes_test.go judges it by simulated events.

const (
	// A network comes first only if networkShareMin of its people have taken part, and all others are spared.
	// It must also have that share of the crowd at the spot.
	networkShareMin = 0.9
	// oneColourShareMin is the share of its placements that a raid in one colour has in that colour.
	oneColourShareMin = 0.85
	// sprayTidyMax is the highest share of tidy placements of somebody who sprays the board.
	sprayTidyMax = 0.35
	// drawingTidyMin is the lowest share of tidy placements of somebody who draws.
	drawingTidyMin = 0.7
)

// evidence is what is known about a placement, the lead.
type evidence struct {
	lead      board.TileChange
	changes   []board.TileChange // all those around the lead, in time order
	reporters []board.UserID
	network   []board.UserID // the players who have painted from the network of the lead's painter
}

// suggestion is a Crowd whose people have not been looked up yet.
type suggestion struct {
	kind  string
	users []board.UserID
	hits  []board.TileChange // what they have done, in time order; nil for a network
}

// suggestHits returns the crowd of those who have made some placements. The list must not be empty.
func suggestHits(hits []board.TileChange) suggestion {
	s := suggestion{kind: CrowdSpot, hits: hits}
	for _, first := range firstOfEach(hits) {
		s.users = append(s.users, first.User)
	}
	if len(s.users) == 1 {
		s.kind = CrowdPainter
	} else if share(hits, hasColour(hits[0].Colour)) == 1 {
		s.kind = CrowdColour
	}
	return s
}

// suggest returns at least one crowd, the most likely one first. Each has the lead's painter.
// None has a reporter, or somebody who has repaired the picture and has not taken part.
func suggest(e evidence) []suggestion {
	painter := e.lead.User
	spared := setOf(e.reporters)
	delete(spared, painter)
	isSuspect := func(c board.TileChange) bool { return !spared[c.User] }

	uses := usesOf(e.changes)
	inColour, atSpot := e.candidates(uses)
	best := suggestHits(keep(e.sameThing(inColour, atSpot, uses), isSuspect))

	tookPart := setOf(best.users)
	for _, user := range e.alikeOnNetwork(best, uses) {
		tookPart[user] = true
	}
	for user := range repairersOf(best.hits, e.changes) {
		spared[user] = spared[user] || !tookPart[user]
	}

	network := suggestion{kind: CrowdNetwork}
	network.users = slices.DeleteFunc(slices.Clone(e.network), func(user board.UserID) bool { return spared[user] })
	all := []suggestion{
		best,
		suggestHits(keep(inColour, isSuspect)),
		suggestHits(keep(atSpot, isSuspect)),
		suggestHits(byUser(best.hits)[painter]),
		network,
	}
	allTookPart := countIn(network.users, tookPart) == len(network.users)
	if allTookPart && isMostlyIn(e.network, tookPart) && isMostlyIn(best.users, setOf(e.network)) {
		all = slices.Insert(all, 0, network)
	}
	return withoutRepeats(all, painter)
}

// candidates returns the placements of the crowds around the lead: in its colour, and in any colour.
// The lead may lie at the edge of a raid, in space or in time. So the search starts again from two more placements.
func (e evidence) candidates(uses colourUses) (inColour, atSpot []board.TileChange) {
	inColour = crowdAround(e.lead, e.changes, true)
	atSpot = crowdAround(e.lead, e.changes, false)
	alike := likePainter(e.lead, inColour, uses)
	paintersFirst, middle := byUser(alike)[e.lead.User][0], alike[len(alike)/2]
	for _, start := range Distinct([]board.TileChange{e.lead, paintersFirst, middle})[1:] {
		inColour = inOrderOf(e.changes, inColour, crowdAround(start, e.changes, true))
		atSpot = inOrderOf(e.changes, atSpot, crowdAround(start, e.changes, false))
	}
	return inColour, atSpot
}

// inOrderOf returns the changes that are in any of some lists, in the order that they have in all.
func inOrderOf(all []board.TileChange, lists ...[]board.TileChange) []board.TileChange {
	isIn := map[board.TileChange]bool{}
	for _, c := range slices.Concat(lists...) {
		isIn[c] = true
	}
	return keep(all, func(c board.TileChange) bool { return isIn[c] })
}

// sameThing returns the placements of the lead's painter, and of the candidates who have done the same thing.
func (e evidence) sameThing(inColour, atSpot []board.TileChange, uses colourUses) []board.TileChange {
	if scribbles := scribblesInOwnColours(e.lead, atSpot, e.changes); scribbles != nil && !e.hasReporter(scribbles) {
		return scribbles
	}
	var hits []board.TileChange
	if isOneTileEach(e.lead, atSpot) {
		hits = withoutNoise(e.lead, atSpot, uses)
	} else {
		hits = e.narrow(atSpot, uses)
	}
	if share(hits, hasColour(e.lead.Colour)) >= oneColourShareMin || e.hasReporter(hits) {
		hits = e.narrow(inColour, uses)
	}
	if e.hasReporter(hits) {
		return sinceColour(e.lead, hits)
	}
	return hits
}

// narrow returns the placements of the candidates who work on one thing with the lead's painter.
func (e evidence) narrow(candidates []board.TileChange, uses colourUses) []board.TileChange {
	hits := withoutNeighbours(e.lead, likePainter(e.lead, candidates, uses))
	if share(sinceColour(e.lead, hits), uses.isTidy) >= drawingTidyMin { // people who scatter tiles also cover each other
		hits = withoutNeighbours(e.lead, takeSides(e.lead, hits, e.changes))
	}
	return hits
}

// hasReporter reports whether the first reporter has made several of some placements. They are then no raid.
func (e evidence) hasReporter(hits []board.TileChange) bool {
	return len(e.reporters) > 0 && len(byUser(hits)[e.reporters[0]]) >= habitPlacementsMin
}

// alikeOnNetwork returns the people of the network who have done the same as a crowd, but perhaps elsewhere.
// They have used only its colour, if it is half of the network. Or they scatter tiles, if the lead's painter does.
func (e evidence) alikeOnNetwork(crowd suggestion, uses colourUses) []board.UserID {
	of := byUser(keep(e.changes, func(c board.TileChange) bool { return c.AtMs >= crowd.hits[0].AtMs }))
	sprays := func(own []board.TileChange) bool { return share(own, uses.isTidy) <= sprayTidyMax }
	painterSprays := len(of[e.lead.User]) >= habitPlacementsMin && sprays(of[e.lead.User])
	isOneColour := crowd.kind == CrowdColour && 2*len(crowd.users) >= len(e.network)
	var alike []board.UserID
	for _, user := range e.network {
		own := of[user]
		if len(own) == 0 {
			continue
		}
		if painterSprays && sprays(own) || isOneColour && share(own, hasColour(e.lead.Colour)) == 1 {
			alike = append(alike, user)
		}
	}
	return alike
}

// withoutRepeats leaves out a crowd if an earlier one has its kind or its people, or if it lacks the painter.
func withoutRepeats(all []suggestion, painter board.UserID) []suggestion {
	var kept []suggestion
	for _, s := range all {
		members := setOf(s.users)
		repeats := slices.ContainsFunc(kept, func(earlier suggestion) bool {
			return earlier.kind == s.kind || len(earlier.users) == len(s.users) && countIn(earlier.users, members) == len(s.users)
		})
		isAlone := len(s.users) == 1 && s.kind != CrowdPainter
		if members[painter] && !repeats && !isAlone {
			kept = append(kept, s)
		}
	}
	return kept
}

func setOf(users []board.UserID) map[board.UserID]bool {
	set := map[board.UserID]bool{}
	for _, user := range users {
		set[user] = true
	}
	return set
}

func countIn(users []board.UserID, set map[board.UserID]bool) int {
	count := 0
	for _, user := range users {
		if set[user] {
			count++
		}
	}
	return count
}

func isMostlyIn(users []board.UserID, set map[board.UserID]bool) bool {
	return float64(countIn(users, set)) >= networkShareMin*float64(len(users))
}
