package moderation

import (
	"context"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
)

// This file shows the staff each person's own tiles, so that nobody is banned unseen (ADR 0047). It changes nothing.

// PersonPicture is a picture of only one person's tiles.
type PersonPicture struct {
	ID   board.UserID `json:"id"`
	User board.UserID `json:"user"` // the ID again, for the caller to turn into a name

	// These three are empty if the person has no public tiles in the area and the period.
	Rect    board.Rect `json:"rect,omitzero"`
	Tiles   []int      `json:"tiles"` // as in Party
	SinceMs int64      `json:"since_ms,omitempty"`

	Differs parties.Aspect `json:"differs,omitempty"` // set if the person stands out from the others
}

// PicturesOf returns a picture of each user's tiles in a valid rectangle and a period. An untilMs of 0 sets no end.
// Users without tiles come first, and then those who differ most from the rest.
func (s *Service) PicturesOf(
	ctx context.Context, users []board.UserID, rect board.Rect, sinceMs, untilMs int64,
) ([]PersonPicture, error) {
	if untilMs == 0 {
		untilMs = math.MaxInt64
	}
	changes, err := s.cfg.Operator.ChangesBy(ctx, users, rect, sinceMs, untilMs)
	if err != nil {
		return nil, SearchError(ctx, err)
	}
	hasTiles := setOf(usersIn(changes))
	var empty []PersonPicture
	for _, user := range Distinct(users) {
		if !hasTiles[user] {
			empty = append(empty, PersonPicture{ID: user, User: user, Tiles: []int{}})
		}
	}
	return slices.Concat(empty, picturesOfPainters(changes)), nil
}

// picturesOfPainters returns a picture for each painter of some changes, in the order of parties.OutliersFirst.
func picturesOfPainters(changes []board.TileChange) (pictures []PersonPicture) {
	for _, person := range parties.OutliersFirst(changes) {
		first, rect := person.Changes[0], parties.Bounds(person.Changes)
		pictures = append(pictures, PersonPicture{
			ID: first.User, User: first.User, Rect: rect, Tiles: pictureOf(person.Changes, rect),
			SinceMs: first.AtMs, Differs: person.Differs,
		})
	}
	return pictures
}
