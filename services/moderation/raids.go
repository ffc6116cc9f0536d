package moderation

import (
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
)

// This file answers programs that ask who belongs to a painter. The desk shows pictures instead (pictures.go).

const (
	// raidReachMs is how long before the lead the searches for a network and for remaining raiders begin.
	raidReachMs = 60 * 60_000
	// networkReachMs is how long after the lead the search for a network ends. So an old lead costs no more than a new one.
	networkReachMs = 3 * 60 * 60_000
	// networkSearchTimeout ends the search of the whole board. The raid then lacks the crowd of the network.
	networkSearchTimeout = 15 * time.Second
)

// Raid suggests who may belong to the painter of a placement.
type Raid struct {
	User       board.UserID `json:"user"`
	Colour     board.Colour `json:"colour"`
	Crowds     []Crowd      `json:"crowds"`     // the painter's party first; they may overlap
	Incomplete bool         `json:"incomplete"` // the search of the network has failed, or has not covered everybody
}

// The kinds of a Crowd say what its people share.
const (
	CrowdPainter = "painter" // nothing: it has only the lead's painter
	CrowdColour  = "colour"  // the spot and the colour
	CrowdSpot    = "spot"    // the spot, in any colour
	CrowdNetwork = "network" // the network, anywhere on the board
)

// Crowd is the people who may be one raid.
type Crowd struct {
	Kind    string          `json:"kind"`
	Rect    board.Rect      `json:"rect"`
	SinceMs int64           `json:"since_ms"`
	People  []board.Painter `json:"people"`
	More    bool            `json:"more"` // it has more people than one removal takes

	// Only the crowd of a network has these. Painters counts everybody who has painted in the searched period.
	// Spared counts the reporters and those who have repaired the picture, who are not among People.
	Painters int                 `json:"painters"`
	Spared   int                 `json:"spared,omitempty"`
	Group    *board.PainterGroup `json:"group,omitempty"`
}

// FindRaid returns the painter of a placement, those who have done the same thing, and those from the painter's network.
// It changes nothing.
func (s *Service) FindRaid(ctx context.Context, from Lead) (Raid, error) {
	lead, reporters, err := s.findLead(ctx, from)
	if err != nil {
		return Raid{}, err
	}
	spot, err := s.readSpot(ctx, lead, s.cfg.Operator.Changes)
	if err != nil {
		return Raid{}, err
	}
	party := parties.Split(spot)[0].Changes
	isMember, isReporter := setOf(usersIn(party)), setOf(reporters)
	delete(isReporter, lead.User)
	lists := [][]board.TileChange{party, madeBy(lead.User, party)}
	hasReporter := slices.ContainsFunc(party, func(c board.TileChange) bool { return isReporter[c.User] })
	if len(isMember) == 1 || hasReporter { // no crowd has a reporter
		lists = lists[1:]
	}
	network, complete := s.networkCrowd(ctx, lead)
	raid := Raid{User: lead.User, Colour: lead.Colour, Incomplete: !complete}
	for _, hits := range lists {
		crowd, err := s.describeCrowd(ctx, hits, spot.Changes)
		if err != nil {
			return Raid{}, err
		}
		raid.Crowds = append(raid.Crowds, crowd)
	}
	hasRepaired := repairersOf(party, spot.Changes)
	var neighbours []board.UserID
	for _, p := range network.People {
		if !isReporter[p.ID] && (isMember[p.ID] || !hasRepaired[p.ID]) {
			neighbours = append(neighbours, p.ID)
		}
	}
	if len(neighbours) > 1 {
		raid.Crowds = append(raid.Crowds, s.narrowNetwork(network, neighbours))
	}
	return raid, nil
}

// kindOf returns the kind of the crowd that has made some placements.
func kindOf(hits []board.TileChange) string {
	switch {
	case len(usersIn(hits)) == 1:
		return CrowdPainter
	case slices.ContainsFunc(hits, func(c board.TileChange) bool { return c.Colour != hits[0].Colour }):
		return CrowdSpot
	}
	return CrowdColour
}

// describeCrowd sums up a crowd's placements, the hits, by painter. all has every change around them.
func (s *Service) describeCrowd(ctx context.Context, hits, all []board.TileChange) (_ Crowd, err error) {
	kind := kindOf(hits)
	shown := map[board.Point]board.TileChange{}
	for _, c := range all {
		shown[c.Tile] = c
	}
	var painters []*board.Painter
	byUser := map[board.UserID]*board.Painter{}
	for _, c := range hits {
		p := byUser[c.User]
		if p == nil {
			p = &board.Painter{User: c.User, ID: c.User, FirstMs: c.AtMs}
			byUser[c.User], painters = p, append(painters, p)
		}
		p.Placements, p.LastMs = p.Placements+1, c.AtMs
		if shown[c.Tile] == c {
			p.Tiles++
		}
	}
	crowd := Crowd{Kind: kind, Rect: parties.Bounds(hits), SinceMs: hits[0].AtMs}
	crowd.More = len(painters) > board.PaintersLimitMax
	crowd.People, err = s.describePainters(ctx, painters[:min(len(painters), board.PaintersLimitMax)])
	return crowd, err
}

// networkCrowd returns the painters from the network of the lead's painter, except those who are rolled back completely.
// The crowd is empty if that network is not known. Its Group has no sums yet.
func (s *Service) networkCrowd(ctx context.Context, lead board.TileChange) (_ Crowd, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, networkSearchTimeout)
	defer cancel()
	painter := &board.Painter{ID: lead.User}
	if err := s.cfg.Networks.AddNetworks(ctx, []*board.Painter{painter}); err != nil || painter.Network == "" {
		return Crowd{}, err == nil
	}
	crowd := Crowd{Kind: CrowdNetwork, Rect: board.Everywhere(), SinceMs: lead.AtMs - raidReachMs}
	query := board.PaintersQuery{
		Rect: crowd.Rect, SinceMs: crowd.SinceMs, Network: painter.Network, Limit: board.PaintersLimitMax,
	}
	if untilMs := lead.AtMs + networkReachMs; untilMs < time.Now().UnixMilli() {
		query.UntilMs = untilMs
		query.AsOfUntil = true
	}
	found, err := s.Painters(ctx, query)
	crowd.People = slices.DeleteFunc(found.People, func(p board.Painter) bool { return p.RolledBack == p.Placements })
	if err != nil || len(crowd.People) == 0 {
		return Crowd{}, false
	}
	crowd.Group, crowd.Painters, crowd.More = &board.PainterGroup{}, found.Painters, found.More
	crowd.Group.ClosedUntilMs, err = s.cfg.Networks.ClosedUntil(ctx, painter.Network)
	return crowd, err == nil && found.Examined == found.Painters
}

// narrowNetwork returns the crowd of a network with only some of its people, and sums them up.
func (s *Service) narrowNetwork(network Crowd, users []board.UserID) Crowd {
	crowd, isChosen := network, setOf(users)
	crowd.People = nil
	var members []*board.Painter
	for _, p := range network.People {
		if isChosen[p.ID] || p.Role != board.RoleNone { // a removal leaves the staff out, and its preview says so
			crowd.People = append(crowd.People, p)
			members = append(members, &p)
		}
	}
	crowd.Spared = len(network.People) - len(crowd.People)
	crowd.Group = new(s.sumUp(members))
	crowd.Group.ClosedUntilMs = network.Group.ClosedUntilMs
	return crowd
}

// repairersOf returns the people who have given a tile the colour that it had before some hits, which are in time order.
func repairersOf(hits, changes []board.TileChange) map[board.UserID]bool {
	firstHit := map[board.Point]board.TileChange{}
	for _, hit := range slices.Backward(hits) {
		firstHit[hit.Tile] = hit
	}
	repairers := map[board.UserID]bool{}
	for _, c := range changes {
		hit, isHit := firstHit[c.Tile]
		if isHit && c.AtMs > hit.AtMs && c.Colour == hit.Before && c.Colour != c.Before {
			repairers[c.User] = true
		}
	}
	return repairers
}
