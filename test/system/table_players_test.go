//go:build integration && unix

package system

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// newcomerColour is what newcomers paint, in a row that the regular players leave alone.
const (
	newcomerColour board.Colour = 7
	newcomerRow    int          = 220
)

// startPlayers starts the regular players. They come through the balancer, stay, and place whenever they may.
func (s *site) startPlayers() {
	s.stormOn([]*node{s.balancer}, workload{
		users: 12, area: board.Rect{Width: 300, Height: 200}, colours: 16, likePages: true, pause: playerPause,
		backoff: s.backoff(),
	})
}

// playerPause is how long a regular player waits after the cooldown.
const playerPause = 500 * time.Millisecond

// placeAs places one tile outside the storm, and records it. It tries again after a refusal, until ctx ends.
func (s *site) placeAs(ctx context.Context, session *client.Session, at board.Point, colour board.Colour) error {
	rec, user := s.storm.recorder, session.User()
	for {
		sent := time.Since(rec.began)
		o, err := session.Place(ctx, at, colour)
		p := ledger.Placement{Turn: o.Turn, Nonce: o.Nonce, At: at, Colour: colour, Copies: uncounted, Sent: sent}
		rec.Account(user).Sent(p)
		if err != nil {
			return err
		}
		rec.recordAnswer(user, o)
		if o.Verdict == board.VerdictAccepted {
			return nil
		}
		if load.Sleep(ctx, probeEvery) != nil {
			return fmt.Errorf("refused as %v", o.Code)
		}
	}
}

// dialAsNewcomer joins through the balancer. If the board is private by now, the newcomer asks for the room code.
func (s *site) dialAsNewcomer(ctx context.Context, name string) (*client.Session, error) {
	session, err := client.Dial(ctx, s.balancer.url, client.Options{Name: name})
	if refusal, ok := errors.AsType[*client.Problem](err); !ok || refusal.Code != "room" {
		return session, err
	}
	room, err := s.witness.admin().Room(ctx)
	if err != nil {
		return nil, err
	}
	return client.Dial(ctx, s.balancer.url, client.Options{Name: name, Room: room.Code})
}

// checkNewcomer lets somebody come through the balancer, sign in and place a tile. Every regular player must see it.
func (s *site) checkNewcomer(invariant string, number int) {
	ctx, cancel := context.WithTimeout(s.t.Context(), tileWithin)
	defer cancel()
	at := board.Point{X: number * 29 % 300, Y: newcomerRow} // in all blocks of the row
	session, err := s.dialAsNewcomer(ctx, fmt.Sprint("newcomer ", number))
	if err == nil {
		defer session.Close()
		err = s.placeAs(ctx, session, at, newcomerColour)
	}
	if err != nil {
		s.storm.violated(invariant, "newcomer %d got no tile within %v: %v", number, tileWithin, err)
		return
	}
	why := poll(tileWithin, func() string {
		<-time.After(scrapePause)
		for _, viewer := range s.storm.mirroring() {
			if colour, _ := viewer.Tile(at); colour != newcomerColour {
				return fmt.Sprintf("%s (%+v)", viewer.User(), viewer.Stats())
			}
		}
		return ""
	})
	if why != "" {
		s.storm.violated(invariant, "after %v, the tile of newcomer %d has not reached %s", tileWithin, number, why)
	}
}

// longestWait returns the longest time between from and to for which a regular player wanted a tile, and had none.
// That includes refusals and reconnects. Every player must have placed again after to.
func (s *site) longestWait(from, to time.Time) (longest time.Duration) {
	rec := s.storm.recorder
	accepted := map[board.UserID][]time.Duration{}
	for user, p := range rec.All {
		if p.Accepted() {
			accepted[user] = append(accepted[user], p.AcceptedAt)
		}
	}
	for _, u := range s.storm.users {
		times := accepted[u.name]
		slices.Sort(times)
		for i := 1; i < len(times); i++ {
			wanted := max(times[i-1]+tableCooldown+playerPause, from.Sub(rec.began))
			longest = max(longest, min(times[i], to.Sub(rec.began))-wanted)
		}
	}
	return longest
}
