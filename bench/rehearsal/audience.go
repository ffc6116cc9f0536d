package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// What people do beside placing, as shares of the rate of placements. At the peak of r/place 2022, 0.01 is 16 times a second.
const (
	cardShare     = 0.03
	rankingsShare = 0.01
	groupsShare   = 0.02
)

const (
	listeners    = 3 // of the event stream
	groupsMax    = 20
	templateSide = 50
	moveEvery    = 10 * time.Second // an editor moves a template
)

// Names of requests that the report treats specially. The last three are only timed, and cannot fail.
const (
	pastRequest    = "a past board"
	openingRequest = "opening the history"
	streamRequest  = "from a placement to its event"
	screenRequest  = "from a placement to the viewers' screens"
	busyRequest    = "one try of a placement that is refused as busy"
)

// atShare lets random players send a kind of request, at a share of the rate of placements.
func (r *run) atShare(ctx context.Context, name string, share float64, send func(context.Context, *client.API) error) error {
	return r.atRate(ctx, max(1, r.Rate*share), 0, func(int, time.Time) {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		_ = r.timed(name, func() error { return send(ctx, r.players.signedIn(r.randomPlayer())) })
	})
}

// randomPlayer returns a player whom the moderator does not remove.
func (r *run) randomPlayer() int { return r.trolls() + rand.N(r.Players-r.trolls()) }

func (r *run) readRankings(ctx context.Context) error {
	return r.atShare(ctx, "rankings and own ranks", rankingsShare, func(ctx context.Context, api *client.API) error {
		_, topErr := api.Rankings(ctx)
		_, ownErr := api.OwnRanks(ctx, false)
		return errors.Join(topErr, ownErr)
	})
}

// openCards reads who has placed a tile. People look where others paint.
func (r *run) openCards(ctx context.Context) error {
	return r.atShare(ctx, "a tile's card", cardShare, func(ctx context.Context, api *client.API) error {
		at, _ := r.history.Paint(rand.N(r.Placements))
		_, err := api.Tile(ctx, at.X, at.Y)
		return err
	})
}

// listenToStream follows the event stream until the rehearsal's end.
func (r *run) listenToStream(ctx context.Context) error {
	ctx, cancel := context.WithDeadline(ctx, r.start.Add(r.Duration))
	defer cancel()
	var streams errgroup.Group
	for listener := range listeners {
		streams.Go(func() error {
			for event, err := range r.players.visitor(listener).Events(ctx, client.EventOptions{}) {
				if err != nil && ctx.Err() == nil {
					return fmt.Errorf("follow the event stream: %w", err)
				}
				if err == nil && listener == 0 {
					r.record(streamRequest, time.UnixMilli(event.AtMs), time.Now(), nil)
				}
			}
			return nil
		})
	}
	return streams.Wait()
}

// foundGroups lets players with a name found a group each, with one template.
func (r *run) foundGroups(ctx context.Context) ([]board.Group, error) {
	if !r.has(Groups) {
		return nil, nil
	}
	picture := &board.Picture{
		Width: templateSide, Height: templateSide, Tiles: make([]byte, templateSide*templateSide), Palette: []uint32{r.config.Settings.Palette[0].RGB},
	}
	var groups []board.Group
	for founder := r.trolls(); founder < r.Names && len(groups) < groupsMax; founder++ {
		api := r.players.signedIn(founder)
		group, err := api.FoundGroup(ctx, fmt.Sprint("Group ", founder))
		if err == nil {
			group, err = api.PutTemplate(ctx, group.ID, "flag", board.TemplateEdit{Picture: picture})
		}
		if err != nil {
			return nil, err
		}
		groups = append(groups, group)
	}
	if len(groups) == 0 {
		return nil, fmt.Errorf("that needs more than %d names", r.trolls())
	}
	return groups, nil
}

// useGroups lets players follow a group, fetch it and reserve a tile, while the first group's editor keeps moving its template.
func (r *run) useGroups(ctx context.Context, groups []board.Group) error {
	var both errgroup.Group
	both.Go(func() error {
		editor := r.players.signedIn(r.trolls())
		return r.atRate(ctx, 1/moveEvery.Seconds(), 0, func(n int, _ time.Time) {
			_ = r.timed("moving a template", func() error {
				group, err := editor.Group(ctx, board.GroupVersion{ID: groups[0].ID})
				if err == nil {
					_, err = editor.PutTemplate(ctx, group.ID, "flag", board.TemplateEdit{Version: group.Templates[0].Version, X: 1 - n%2})
				}
				return err
			})
		})
	})
	both.Go(func() error {
		return r.atShare(ctx, "following a group and reserving a tile", groupsShare, func(ctx context.Context, api *client.API) error {
			id := groups[rand.N(len(groups))].ID
			if err := api.Follow(ctx, id); err != nil {
				return err
			}
			_, fetchErr := api.Group(ctx, board.GroupVersion{ID: id})
			_, reserveErr := api.Reserve(ctx, id, []board.Point{{X: rand.N(templateSide), Y: rand.N(templateSide)}})
			return errors.Join(fetchErr, reserveErr)
		})
	})
	return both.Wait()
}
