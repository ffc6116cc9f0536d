package moderation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
)

// Painters finds out who has painted where.
type Painters interface {
	// Painters returns everybody who has painted in a query's rectangle, period and colour.
	Painters(ctx context.Context, q board.PaintersQuery) (board.Painters, error)
	// FillBannedUntil sets BannedUntilMs of the painters who are banned.
	FillBannedUntil(ctx context.Context, painters []*board.Painter) error
	// ReportedMs returns the time of the placement that a report is about, or 0 if there is none.
	// wasHidden tells it which placements on the tile were rolled back at the time of the report.
	ReportedMs(ctx context.Context, report board.Report, wasHidden func(atMs int64) bool) (int64, error)
}

// Networks knows from which network each player has joined, and which networks are closed (package networks).
type Networks interface {
	// AddNetworks sets Network, Proxy and ArrivedMs of the painters for whom they are known.
	AddNetworks(ctx context.Context, painters []*board.Painter) error
	// CloseNetwork refuses newcomers from a network until a time in Unix milliseconds. 0 opens it again.
	// An invalid ID gives an error that wraps board.ErrRefused.
	CloseNetwork(ctx context.Context, network string, untilMs int64) error
	// CheckClose returns an error that wraps board.ErrRefused if no more networks can be closed.
	CheckClose(ctx context.Context, network string) error
	// ClosedUntil returns the end of a network's closure, or 0 if it is open.
	ClosedUntil(ctx context.Context, network string) (int64, error)
}

const (
	// examinedMax is how many painters one request examines. Each costs one or two reads. Sums and searches leave out the others.
	examinedMax = 100_000
	// examineTimeout ends the examination early on a slow store. It also ends when half of the request's remaining time is over.
	examineTimeout = 10 * time.Second
	// examinedAtOnce is the size of a batch. A batch that is cut short does not count.
	examinedAtOnce = 500
	// painterBansMax is how many painters of a page have their ban looked up. The rest appears as not banned.
	painterBansMax = 50
	// networkPaintersMin is how many painters a network needs to be listed.
	networkPaintersMin = 3
	// networksListedMax is how many networks an answer lists. Smaller ones appear once the larger ones are rolled back.
	networksListedMax = 20
)

// Painters returns a page of the people who painted in a rectangle. The first page also sums them up by network.
func (s *Service) Painters(ctx context.Context, q board.PaintersQuery) (board.Painters, error) {
	found, err := s.cfg.Operator.Painters(ctx, q)
	if err != nil {
		return found, err
	}
	list := make([]*board.Painter, len(found.People))
	for i := range list {
		list[i] = &found.People[i]
	}
	if q.ChecksPeople() {
		list, found.Examined, err = s.examine(ctx, list, q)
	} else if q.Offset == 0 {
		var examined []*board.Painter
		examined, found.Examined, _ = s.examine(ctx, list, q) // the list is useful even if the sums are incomplete
		found.Groups, err = s.sumByNetwork(ctx, examined)
	}
	if err != nil {
		return found, err
	}
	found.Painters, found.Total, found.Narrowed = len(found.People), len(list), q.Narrows()
	list = list[min(q.Offset, len(list)):]
	found.More = len(list) > q.Limit
	found.People, err = s.describePainters(ctx, list[:min(q.Limit, len(list))])
	return found, err
}

// examine returns the painters who match the query, in their order, and how many it has checked. After an error, it returns a partial result.
// It may have to stop early, so it checks painters with visible tiles first, the most recent first.
func (s *Service) examine(ctx context.Context, painters []*board.Painter, q board.PaintersQuery) (_ []*board.Painter, examined int, err error) {
	urgent := slices.SortedFunc(slices.Values(painters), func(a, b *board.Painter) int {
		return cmp.Or(cmp.Compare(min(b.Tiles, 1), min(a.Tiles, 1)), cmp.Compare(b.LastMs, a.LastMs), cmp.Compare(a.ID, b.ID))
	})
	timeout := examineTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	matches := map[*board.Painter]bool{}
	for batch := range slices.Chunk(urgent[:min(len(urgent), examinedMax)], examinedAtOnce) {
		var matching []*board.Painter
		if matching, err = s.matching(ctx, batch, q); err != nil {
			break
		}
		for _, p := range matching {
			matches[p] = true
		}
		examined += len(batch)
	}
	if examined > 0 && ctx.Err() != nil { // the time is up
		err = nil
	}
	return slices.DeleteFunc(slices.Clone(painters), func(p *board.Painter) bool { return !matches[p] }), examined, err
}

// matching returns the painters who match the query's search, network and joining times, with their networks. It overwrites the list.
func (s *Service) matching(ctx context.Context, painters []*board.Painter, q board.PaintersQuery) ([]*board.Painter, error) {
	if q.Search != "" {
		users := make([]board.UserID, len(painters))
		for i, p := range painters {
			users[i] = p.ID
		}
		nameOf, err := s.cfg.People.Directory.NamesOf(ctx, users)
		if err != nil {
			return nil, err
		}
		matches := names.Search(q.Search)
		painters = slices.DeleteFunc(painters, func(p *board.Painter) bool { return !matches(string(nameOf[p.ID])) })
	}
	err := s.cfg.Networks.AddNetworks(ctx, painters)
	return slices.DeleteFunc(painters, func(p *board.Painter) bool {
		joinedOutside := p.ArrivedMs < q.JoinedSinceMs || q.JoinedUntilMs != 0 && p.ArrivedMs > q.JoinedUntilMs
		return joinedOutside || q.Network != "" && p.Network != q.Network
	}), err
}

// describePainters returns a page of painters with their bans, networks and roles.
func (s *Service) describePainters(ctx context.Context, page []*board.Painter) ([]board.Painter, error) {
	if err := s.cfg.Operator.FillBannedUntil(ctx, page[:min(len(page), painterBansMax)]); err != nil {
		return nil, err
	}
	unread := slices.DeleteFunc(slices.Clone(page), func(p *board.Painter) bool { return p.Network != "" })
	_ = s.cfg.Networks.AddNetworks(ctx, unread) // the page is useful without them
	people := make([]board.Painter, len(page))
	for i, p := range page {
		people[i] = *p
		people[i].Role = s.cfg.People.Roles.Of(p.ID)
		people[i].ID = s.shownID(ctx, p.ID)
	}
	return people, nil
}

// shownID returns the ID that the staff may see. If a user's real ID is an erased name, that is the user's label.
func (s *Service) shownID(ctx context.Context, user board.UserID) board.UserID {
	if !s.cfg.People.Directory.IsErasedName(user, board.Name(user)) {
		return user
	}
	label, _ := s.cfg.People.Directory.NameOf(ctx, user) // it is in memory
	return label.Short()
}

// SearchError returns the error for a failed read of a rectangle's history.
func SearchError(ctx context.Context, err error) error {
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		err = refusef("reading the history of this area takes too long. Choose a smaller area")
	}
	return err
}

// sumByNetwork sums up the networks with the most painters, except those that are rolled back completely. It never returns nil.
func (s *Service) sumByNetwork(ctx context.Context, painters []*board.Painter) ([]board.PainterGroup, error) {
	byNetwork := map[string][]*board.Painter{}
	for _, p := range painters {
		byNetwork[p.Network] = append(byNetwork[p.Network], p)
	}
	sums := []board.PainterGroup{}
	for network, list := range byNetwork {
		if network != "" && len(list) >= networkPaintersMin && slices.ContainsFunc(list, func(p *board.Painter) bool { return p.RolledBack < p.Placements }) {
			sums = append(sums, s.sumUp(list))
		}
	}
	slices.SortFunc(sums, func(a, b board.PainterGroup) int {
		return cmp.Or(cmp.Compare(b.Names, a.Names), cmp.Compare(b.Tiles, a.Tiles), cmp.Compare(a.Network, b.Network))
	})
	sums = sums[:min(len(sums), networksListedMax)]
	for i := range sums {
		var err error
		if sums[i].ClosedUntilMs, err = s.cfg.Networks.ClosedUntil(ctx, sums[i].Network); err != nil {
			return nil, err
		}
	}
	return sums, nil
}

// sumUp adds up the painters of one network.
func (s *Service) sumUp(painters []*board.Painter) board.PainterGroup {
	sum := board.PainterGroup{Network: painters[0].Network, Names: len(painters), FirstArrivedMs: painters[0].ArrivedMs}
	for _, p := range painters {
		sum.Tiles, sum.Placements = sum.Tiles+p.Tiles, sum.Placements+p.Placements
		sum.FirstArrivedMs, sum.LastArrivedMs = min(sum.FirstArrivedMs, p.ArrivedMs), max(sum.LastArrivedMs, p.ArrivedMs)
		sum.Proxy = cmp.Or(sum.Proxy, p.Proxy)
		if s.cfg.People.Roles.Of(p.ID) != board.RoleNone {
			sum.Staff++
		}
	}
	return sum
}
