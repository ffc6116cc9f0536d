package moderation

import (
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
)

const (
	// raidReachTiles is how far from the lead FindRaid looks for people who have painted like it.
	raidReachTiles = 75
	// raidReachMs is how long before and after the lead it looks. The search for a network has no end.
	raidReachMs = 60 * 60_000
	// networkSearchTimeout ends the search of the whole board. The raid then lacks the crowd of the network.
	networkSearchTimeout = 15 * time.Second
)

// Changes reads players' placements. Times are Unix milliseconds.
type Changes interface {
	// Changes returns the public placements in a valid rectangle and a period, in time order.
	Changes(ctx context.Context, rect board.Rect, sinceMs, untilMs int64) ([]board.TileChange, error)
	// RecentChanges returns those of the last minutes, on the whole board.
	RecentChanges(ctx context.Context, nowMs int64) (board.RecentChanges, error)
}

// Lead names the placement from which FindRaid starts: by a report, or else by its tile and its exact time.
type Lead struct {
	Report string
	Tile   board.Point
	AtMs   int64
}

// Raid suggests who may belong to the painter of a placement.
type Raid struct {
	User       board.UserID `json:"user"`
	Colour     board.Colour `json:"colour"`
	Crowds     []Crowd      `json:"crowds"`     // the most likely one first; they may overlap
	Incomplete bool         `json:"incomplete"` // the search of the network has failed, or has not covered everybody
}

// The kinds of a Crowd say what its people share.
const (
	CrowdColour  = "colour"  // the spot and the colour
	CrowdSpot    = "spot"    // the spot, in any colour
	CrowdNetwork = "network" // the network, anywhere on the board
)

// Crowd is several people who may be one raid.
type Crowd struct {
	Kind    string          `json:"kind"`
	Rect    board.Rect      `json:"rect"`
	SinceMs int64           `json:"since_ms"`
	People  []board.Painter `json:"people"`
	More    bool            `json:"more"` // it has more people than one removal takes

	// Only the crowd of a network has these. Painters counts everybody who has painted since SinceMs.
	Painters int                 `json:"painters"`
	Group    *board.PainterGroup `json:"group,omitempty"`
}

// FindRaid returns the people who have painted like a placement, and those from its painter's network. It changes nothing.
func (s *Service) FindRaid(ctx context.Context, from Lead) (Raid, error) {
	lead, err := s.findLead(ctx, from)
	if err != nil {
		return Raid{}, err
	}
	const side = 2*raidReachTiles + 1
	reach := board.Rect{X: lead.Tile.X - raidReachTiles, Y: lead.Tile.Y - raidReachTiles, Width: side, Height: side}
	changes, err := s.cfg.Operator.Changes(ctx, reach.Intersect(board.Everywhere()), lead.AtMs-raidReachMs, lead.AtMs+raidReachMs)
	if err != nil {
		return Raid{}, err
	}
	if !slices.Contains(changes, lead) {
		return Raid{}, refusef("somebody has just rolled back tiles here. Try again")
	}
	raid := Raid{User: lead.User, Colour: lead.Colour}
	for _, kind := range []string{CrowdColour, CrowdSpot} {
		crowd, err := s.describeCrowd(ctx, kind, crowdAround(lead, changes, kind == CrowdColour), changes)
		if err != nil {
			return Raid{}, err
		}
		raid.Crowds = append(raid.Crowds, crowd)
	}
	network, complete := s.networkCrowd(ctx, lead)
	raid.Crowds, raid.Incomplete = rankCrowds(raid.Crowds[0], raid.Crowds[1], network), !complete
	return raid, nil
}

// findLead returns the placement that a Lead names, if it is still public.
func (s *Service) findLead(ctx context.Context, lead Lead) (board.TileChange, error) {
	matches := func(c board.TileChange) bool { return c.AtMs == lead.AtMs }
	if lead.Report != "" {
		reports := s.cfg.People.Reports()
		i := slices.IndexFunc(reports, func(r board.Report) bool { return r.ID == lead.Report && r.Group == "" })
		if i < 0 {
			return board.TileChange{}, refusef("there is no report %.40q about a tile", lead.Report)
		}
		lead.Tile, lead.AtMs = board.Point{X: reports[i].X, Y: reports[i].Y}, reports[i].AtMs
		matches = func(c board.TileChange) bool { return c.User == reports[i].User }
	}
	changes, err := s.cfg.Operator.Changes(ctx, board.Rect{X: lead.Tile.X, Y: lead.Tile.Y, Width: 1, Height: 1}, 0, lead.AtMs)
	if err != nil {
		return board.TileChange{}, err
	}
	if changes = keep(changes, matches); len(changes) == 0 {
		return board.TileChange{}, refusef("this placement is no longer on the board. It may have been rolled back or cleared")
	}
	return changes[len(changes)-1], nil
}

// describeCrowd sums up a crowd's placements by painter. all has every change around them.
func (s *Service) describeCrowd(ctx context.Context, kind string, hits, all []board.TileChange) (_ Crowd, err error) {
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
	crowd := Crowd{Kind: kind, Rect: boundsOf(hits), SinceMs: hits[0].AtMs, More: len(painters) > board.PaintersLimitMax}
	crowd.People, err = s.describePainters(ctx, painters[:min(len(painters), board.PaintersLimitMax)])
	return crowd, err
}

// networkCrowd returns the painters from the network of the lead's painter, except those who are rolled back completely.
// The crowd is empty if that network is not known.
func (s *Service) networkCrowd(ctx context.Context, lead board.TileChange) (_ Crowd, complete bool) {
	ctx, cancel := context.WithTimeout(ctx, networkSearchTimeout)
	defer cancel()
	painter := &board.Painter{ID: lead.User}
	if err := s.cfg.Networks.AddNetworks(ctx, []*board.Painter{painter}); err != nil || painter.Network == "" {
		return Crowd{}, err == nil
	}
	crowd := Crowd{Kind: CrowdNetwork, Rect: board.Everywhere(), SinceMs: lead.AtMs - raidReachMs}
	found, err := s.Painters(ctx, board.PaintersQuery{
		Rect: crowd.Rect, SinceMs: crowd.SinceMs, Network: painter.Network, Limit: board.PaintersLimitMax,
	})
	crowd.People = slices.DeleteFunc(found.People, func(p board.Painter) bool { return p.RolledBack == p.Placements })
	if err != nil || len(crowd.People) == 0 {
		return Crowd{}, false
	}
	members := make([]*board.Painter, len(crowd.People))
	for i := range members {
		members[i] = &crowd.People[i]
	}
	crowd.Group, crowd.Painters, crowd.More = new(s.sumUp(members)), found.Painters, found.More
	crowd.Group.ClosedUntilMs, err = s.cfg.Networks.ClosedUntil(ctx, painter.Network)
	return crowd, err == nil && found.Examined == found.Painters
}

// rankCrowds puts the most likely crowd first. It leaves out single people, and crowds that repeat another one.
func rankCrowds(colour, spot, network Crowd) []Crowd {
	crowds := []Crowd{colour, spot, network}
	if 4*len(colour.People) < 3*len(spot.People) { // the raid has several colours
		crowds = []Crowd{spot, colour, network}
	}
	// At a party, everybody shares one network. So it comes first only if it is much the same as the crowd at the spot.
	if 2*sharedPeople(crowds[0], network) >= max(len(crowds[0].People), len(network.People)) {
		crowds = []Crowd{network, crowds[0], crowds[1]}
	}
	first := crowds[0]
	return slices.DeleteFunc(crowds, func(c Crowd) bool {
		isSame := len(c.People) == len(first.People) && sharedPeople(first, c) == len(c.People)
		addsNobody := c.Kind == CrowdSpot && sharedPeople(colour, c) == len(c.People)
		return len(c.People) < 2 || c.Kind != first.Kind && (isSame || addsNobody)
	})
}

// sharedPeople counts the people who are in both crowds.
func sharedPeople(a, b Crowd) (count int) {
	inA := map[board.UserID]bool{}
	for _, p := range a.People {
		inA[p.User] = true
	}
	for _, p := range b.People {
		if inA[p.User] {
			count++
		}
	}
	return count
}
