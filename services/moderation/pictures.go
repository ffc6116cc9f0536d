package moderation

import (
	"context"
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
)

// This file shows the staff who has painted what at a spot (ADR 0047). It changes nothing.

const (
	// picturesMax is how many parties an answer lists. It only counts the others, which PaintersOfTile can still find.
	picturesMax = 24
	// A party of up to smallPartyMax people comes with a picture of each. PicturesOf has those of a larger one.
	smallPartyMax = 6
)

// Parties lists who has painted at a spot.
type Parties struct {
	Parties []Party `json:"parties"`
	LeftOut int     `json:"left_out"` // counts the parties beyond picturesMax
}

// Party is people who have painted one thing together, with a picture of only their tiles.
type Party struct {
	Names  int            `json:"names"`           // counts the people
	Users  []board.UserID `json:"users"`           // as many of them as one removal takes
	Staff  []board.UserID `json:"staff,omitempty"` // the moderators and hosts among Users
	Sample []board.UserID `json:"sample"`          // the first few, for the caller to turn into names

	Rect    board.Rect `json:"rect"`
	Tiles   []int      `json:"tiles"` // pairs of a tile's index within Rect, row by row, and its colour
	SinceMs int64      `json:"since_ms"`
	LastMs  []int64    `json:"last_ms"` // for each of Users, the time of their last placement in the picture

	People []PersonPicture `json:"people,omitempty"` // only in a small party of several people

	Covered  []int  `json:"covered,omitempty"` // the indexes of the listed parties that they have painted over
	Reported bool   `json:"reported"`          // one of them has sent the report
	Network  string `json:"network,omitempty"` // set if all have joined from one network
}

// PartiesOfReport returns the parties around a reported tile, in the order of parties.Split.
func (s *Service) PartiesOfReport(ctx context.Context, report string) (Parties, error) {
	lead, reporters, err := s.findLead(ctx, Lead{Report: report})
	if err != nil {
		return Parties{}, err
	}
	spot, err := s.readSpot(ctx, lead, s.cfg.Operator.Changes)
	if err != nil {
		return Parties{}, err
	}
	all, isReporter := parties.Split(spot), setOf(reporters)
	found := Parties{LeftOut: max(0, len(all)-picturesMax)}
	for _, split := range all[:len(all)-found.LeftOut] {
		party := s.describeParty(ctx, split.Changes, spot)
		party.Covered = slices.DeleteFunc(split.Covered, func(index int) bool { return index >= picturesMax })
		party.Reported = slices.ContainsFunc(split.Changes, func(c board.TileChange) bool { return isReporter[c.User] })
		found.Parties = append(found.Parties, party)
	}
	return found, nil
}

// PaintersOfTile returns the latest painters of a tile, newest first. Each is a party of one, whose picture is that
// person's part of the drawing. It leaves out the placements below a stamp. A tile outside the board has no painters.
func (s *Service) PaintersOfTile(ctx context.Context, tile board.Point) (Parties, error) {
	found := Parties{Parties: []Party{}}
	if settings := s.cfg.Settings(); !settings.Bounds().Contains(tile) {
		return found, nil
	}
	onTile, err := s.changesAboveStamps(ctx, tile)
	if err != nil || len(onTile) == 0 {
		return found, err
	}
	spot, err := s.readSpot(ctx, onTile[0], s.cfg.Operator.Changes)
	if err != nil {
		return found, err
	}
	all := parties.Split(spot)
	found.LeftOut = max(0, len(onTile)-picturesMax)
	for _, c := range onTile[:len(onTile)-found.LeftOut] {
		i := slices.IndexFunc(all, func(party parties.Party) bool { return slices.Contains(party.Changes, c) })
		if i >= 0 {
			found.Parties = append(found.Parties, s.describeParty(ctx, madeBy(c.User, all[i].Changes), spot))
		}
	}
	return found, nil
}

// changesAboveStamps returns the players' placements on a tile since its last stamp, newest first.
func (s *Service) changesAboveStamps(ctx context.Context, tile board.Point) ([]board.TileChange, error) {
	items, _, err := s.cfg.Tiles.TileHistory(ctx, tile, board.HistoryQuery{Limit: picturesMax})
	if err != nil {
		return nil, err
	}
	var stampedMs int64
	for _, item := range items {
		if item.Kind == board.KindStamp.String() {
			stampedMs = max(stampedMs, item.AtMs)
		}
	}
	rect := board.Rect{X: tile.X, Y: tile.Y, Width: 1, Height: 1}
	changes, err := s.cfg.Operator.Changes(ctx, rect, stampedMs+1, math.MaxInt64)
	slices.Reverse(changes)
	return changes, err
}

// PartyAfterRemoval returns the people of FindRemaining as one party, if there are any.
func (s *Service) PartyAfterRemoval(ctx context.Context, removal string) (Parties, error) {
	changes, spot, err := s.remainingAfter(ctx, removal)
	if len(changes) == 0 {
		return Parties{Parties: []Party{}}, err
	}
	return Parties{Parties: []Party{s.describeParty(ctx, changes, spot)}}, nil
}

// describeParty describes the people who have made some changes. These are in time order, and at least one.
func (s *Service) describeParty(ctx context.Context, changes []board.TileChange, spot parties.Spot) Party {
	users, rect := usersIn(changes), parties.Bounds(changes)
	party := Party{
		Names: len(users), Sample: users[:min(len(users), sampleMax)], Network: spot.Networks[users[0]],
		Rect: rect, Tiles: pictureOf(changes, rect), SinceMs: changes[0].AtMs,
	}
	lastMs := map[board.UserID]int64{}
	for _, c := range changes {
		lastMs[c.User] = c.AtMs
	}
	for _, user := range users[:min(len(users), board.PaintersLimitMax)] {
		id := s.shownID(ctx, user)
		party.Users = append(party.Users, id)
		party.LastMs = append(party.LastMs, lastMs[user])
		if s.cfg.People.Roles.Of(user) != board.RoleNone {
			party.Staff = append(party.Staff, id)
		}
		if spot.Networks[user] != party.Network {
			party.Network = ""
		}
	}
	if len(users) > 1 && len(users) <= smallPartyMax {
		party.People = picturesOfPainters(changes)
		for i, person := range party.People {
			party.People[i].ID = s.shownID(ctx, person.ID)
		}
	}
	return party
}

// pictureOf returns Party.Tiles. Each tile has the last colour that the changes have given it.
func pictureOf(changes []board.TileChange, rect board.Rect) (pairs []int) {
	colours := map[int]board.Colour{}
	for _, c := range changes {
		colours[(c.Tile.Y-rect.Y)*rect.Width+c.Tile.X-rect.X] = c.Colour
	}
	for _, index := range slices.Sorted(maps.Keys(colours)) {
		pairs = append(pairs, index, int(colours[index]))
	}
	return pairs
}
