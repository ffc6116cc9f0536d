package rehearsal

import (
	"context"
	"errors"
	"time"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

const (
	// connectAhead is how long before their placement a player opens the websocket.
	connectAhead = time.Second
	// retryAfter is the pause before a person sends a request again.
	retryAfter = time.Second
	// busyRetriesMax is how often a placement is sent again after the answer "busy". The page has the same limit.
	busyRetriesMax = 3
	// retryWaitMsMax is the longest advised wait after which a request is sent again. The page has the same limit.
	retryWaitMsMax = 5000
	// placingMax is how many players may be placing at once. Further ones give up, which keeps the run within its limit of open files.
	placingMax = 12_000
	// One player in impatientEvery tries a second tile at once. The journals must not have it.
	impatientEvery = 101
	// secondTry marks the nonce of such a tile.
	secondTry = 1 << 63
	// playerStride is a prime above any number of players. So multiples of it visit all players in a scattered order.
	playerStride = 2_147_483_647
)

// placement is what became of one planned placement.
type placement struct {
	sequence uint64        // in its chunk; 0 unless it was accepted
	refusal  board.Code    // the last one, if every copy was refused
	waited   time.Duration // from the due time to the last answer
	lag      time.Duration // from the due time until the generator got to it
	newcomer board.UserID  // who made it; empty for the players of the history
	found    bool          // in the journals
	atMs     int64         // according to the journals
}

// playerOf returns who makes a placement. Nobody places twice before everybody has placed once.
func (r *run) playerOf(n int) int { return int(int64(n+1) * playerStride % int64(r.Players)) }

// userOf returns the ID of the player or newcomer who makes a placement.
func (r *run) userOf(n int) board.UserID {
	if n >= r.count(r.Rate) {
		return r.placements[n].newcomer
	}
	return fill.User(r.playerOf(n))
}

// dueOf returns when a placement is planned.
func (r *run) dueOf(n int) time.Time {
	if players := r.count(r.Rate); n >= players {
		return r.dueAt(n-players, r.Newcomers)
	}
	return r.dueAt(n, r.Rate)
}

// request returns a placement, which continues the history.
func (r *run) request(n int) wire.Place {
	at, colour := r.history.Paint(r.Placements + int64(n))
	return wire.Place{Nonce: uint64(n) + 1, X: at.X, Y: at.Y, Colour: int(colour)}
}

// placeAll makes the players' placements, half of them over websockets.
func (r *run) placeAll(ctx context.Context) error {
	placing := make(chan struct{}, placingMax)
	return r.atRate(ctx, r.Rate, connectAhead, func(n int, due time.Time) {
		n += r.earlier
		r.placements[n].lag = time.Since(due) + connectAhead
		select {
		case placing <- struct{}{}:
			defer func() { <-placing }()
		default:
			r.placements[n].waited = patience
			return
		}
		ctx, cancel := context.WithDeadline(ctx, due.Add(patience))
		defer cancel()
		p := r.placerFor(n)
		defer p.close()
		_ = p.connect(ctx) // placing tries again
		if measure.TimerWait(ctx, due) == nil {
			r.place(ctx, p, n, due)
		}
	})
}

func (r *run) placerFor(n int) placer {
	player := r.playerOf(n)
	overHTTP := r.players.placer(player, r.players.token(player))
	if n%2 == 0 {
		return overHTTP
	}
	return &socketPlacer{url: r.players.url, token: overHTTP.token, address: overHTTP.address, fallback: overHTTP}
}

// place sends a placement until it gets a final answer or ctx ends, and records the result.
func (r *run) place(ctx context.Context, p placer, n int, due time.Time) {
	request, result := r.request(n), &r.placements[n]
	allRefused, busy := true, 0
	for {
		sent := time.Now()
		outcome, err := p.place(ctx, request)
		refused := err == nil && outcome.Verdict == board.VerdictRefused
		result.sequence, result.waited, result.refusal = outcome.Sequence, time.Since(due), board.CodeOK
		allRefused = allRefused && refused
		if allRefused {
			result.refusal = outcome.Code
		}
		if refused && outcome.Code == board.CodeBusy {
			busy++
			r.record(busyRequest, sent, time.Now(), nil)
		}
		givesUp := refused && (!outcome.Code.Transient() || busy > busyRetriesMax || outcome.WaitMs > retryWaitMsMax)
		if result.sequence > 0 || givesUp || load.Sleep(ctx, retryAfter) != nil {
			break
		}
	}
	if result.sequence > 0 && n%impatientEvery == 0 {
		request.Nonce |= secondTry
		_, _ = p.place(ctx, request)
	}
}

// welcomeNewcomers lets new people sign in, choose a name and place a tile.
func (r *run) welcomeNewcomers(ctx context.Context) error {
	return r.atRate(ctx, r.Newcomers, 0, func(newcomer int, due time.Time) {
		ctx, cancel := context.WithDeadline(ctx, due.Add(patience))
		defer cancel()
		player, n := r.Players+newcomer, r.count(r.Rate)+newcomer
		api := r.players.visitor(player)
		signIn := func() error {
			if api.Token() == "" {
				anonymous, err := api.Anonymous(ctx)
				if err != nil {
					return err
				}
				r.placements[n].newcomer = anonymous.User
			}
			token, err := r.players.claimName(ctx, player, api.Token())
			if err == nil {
				api.SetToken(token)
			}
			return err
		}
		for {
			err := r.timed("choosing a name", signIn)
			if err == nil {
				break
			}
			if problem, ok := errors.AsType[*client.Problem](err); ok && problem.RetryAfterMs > retryWaitMsMax || load.Sleep(ctx, retryAfter) != nil {
				r.placements[n].waited = time.Since(due)
				return
			}
		}
		r.place(ctx, r.players.placer(player, api.Token()), n, time.Now())
	})
}
