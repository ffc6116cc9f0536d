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
	// ChangesBefore is like Changes, but also returns what one removal has hidden.
	ChangesBefore(ctx context.Context, removal string, rect board.Rect, sinceMs, untilMs int64) ([]board.TileChange, error)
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

	// Only the crowd of a network has these. Painters counts everybody who has painted since SinceMs.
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
	changes, err := s.cfg.Operator.Changes(ctx, reachOf(lead.Tile), lead.AtMs-raidReachMs, lead.AtMs+raidReachMs)
	if err != nil {
		return Raid{}, err
	}
	if !slices.Contains(changes, lead) {
		return Raid{}, refusef("somebody has just rolled back tiles here. Try again")
	}
	network, complete := s.networkCrowd(ctx, lead)
	known := evidence{lead: lead, changes: changes, reporters: reporters}
	for _, p := range network.People {
		if p.Role == board.RoleNone || p.ID == lead.User {
			known.network = append(known.network, p.ID)
		}
	}
	raid := Raid{User: lead.User, Colour: lead.Colour, Incomplete: !complete}
	for _, suggested := range suggest(known) {
		var crowd Crowd
		if suggested.kind == CrowdNetwork {
			crowd = s.narrowNetwork(network, suggested.users)
		} else {
			crowd, err = s.describeCrowd(ctx, suggested, changes)
		}
		if err != nil {
			return Raid{}, err
		}
		raid.Crowds = append(raid.Crowds, crowd)
	}
	return raid, nil
}

// reachOf returns the area in which to look for the people who have painted like a placement on a tile.
func reachOf(tile board.Point) board.Rect {
	const side = 2*raidReachTiles + 1
	reach := board.Rect{X: tile.X - raidReachTiles, Y: tile.Y - raidReachTiles, Width: side, Height: side}
	return reach.Intersect(board.Everywhere())
}

// findLead returns the placement that a Lead names, if it is still public, and those who have reported it.
func (s *Service) findLead(ctx context.Context, lead Lead) (_ board.TileChange, reporters []board.UserID, _ error) {
	matches := func(c board.TileChange) bool { return c.AtMs == lead.AtMs }
	if lead.Report != "" {
		reports := s.cfg.People.Reports.List()
		i := slices.IndexFunc(reports, func(r board.Report) bool { return r.ID == lead.Report && r.Group == "" })
		if i < 0 {
			return board.TileChange{}, nil, refusef("there is no report %.40q about a tile", lead.Report)
		}
		report := reports[i]
		lead.Tile, lead.AtMs = board.Point{X: report.X, Y: report.Y}, report.AtMs
		matches = func(c board.TileChange) bool { return c.User == report.User }
		reporters = append([]board.UserID{report.Reporter}, report.Reporters.Users()...)
	}
	changes, err := s.cfg.Operator.Changes(ctx, board.Rect{X: lead.Tile.X, Y: lead.Tile.Y, Width: 1, Height: 1}, 0, lead.AtMs)
	if err != nil {
		return board.TileChange{}, nil, err
	}
	changes = keep(changes, matches)
	if len(changes) == 0 {
		return board.TileChange{}, nil, refusef("this placement is no longer on the board. It may have been rolled back or cleared")
	}
	return changes[len(changes)-1], reporters, nil
}

// describeCrowd sums up a crowd's placements by painter. all has every change around them.
func (s *Service) describeCrowd(ctx context.Context, suggested suggestion, all []board.TileChange) (_ Crowd, err error) {
	kind, hits := suggested.kind, suggested.hits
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
// The crowd is empty if that network is not known. Its Group has no sums yet.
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
