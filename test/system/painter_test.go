//go:build integration && unix

package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// painter is a user who places tiles, with two sessions.
type painter struct {
	name   board.UserID
	first  *client.Session
	second *client.Session // nil without attacks
	random *rand.Rand
	mirror bool

	placed atomic.Int64 // acceptances
	sentAt atomic.Int64 // when the newest placement was first sent, in Unix milliseconds
	state  atomic.Pointer[string]
}

// setActivity records the user's current activity, for failure messages.
func (u *painter) setActivity(format string, args ...any) {
	state := fmt.Sprintf("since %s ", time.Now().UTC().Format("15:04:05.000")) + fmt.Sprintf(format, args...)
	u.state.Store(&state)
}

// activity describes the user's current activity.
func (u *painter) activity() string {
	turn, known := u.first.Turn()
	return fmt.Sprintf("%s (turn %d, known %t, %+v)", *u.state.Load(), turn, known, u.first.Stats())
}

func (s *storm) newUser(i int) *painter {
	u := &painter{name: board.UserID(fmt.Sprintf("painter %d", i)), random: rand.New(rand.NewPCG(seed, uint64(i))), mirror: i%8 == 0}
	u.mirror = u.mirror || s.workload.likePages
	if s.workload.names != nil {
		u.name = s.workload.names[i]
	}
	u.setActivity("connecting")
	u.first = s.dialUser(u, client.Options{Mirror: u.mirror, Whole: u.mirror})
	if s.workload.attack > 0 {
		u.second = s.dialUser(u, client.Options{})
		if len(s.nodes) == 2 {
			s.dialled++ // so that not all users place through the same node
		}
	}
	return u
}

func (s *storm) dialUser(u *painter, o client.Options) *client.Session {
	return s.dial(s.userOptions(u, o))
}

// userOptions returns o with the user's name, and with a hook that records the answers.
func (s *storm) userOptions(u *painter, o client.Options) client.Options {
	o.Name = string(u.name)
	account := s.recorder.Account(u.name)
	onPlaced := o.Hooks.OnPlaced
	o.Hooks.OnPlaced = func(a board.PlaceOutcome) {
		if onPlaced != nil {
			onPlaced(a)
		}
		// Place picks its own nonce, which the ledger learns from an acceptance or when Place returns. Until then, Place may retry a refusal.
		if a.Verdict == board.VerdictAccepted {
			account.Sent(ledger.Placement{Turn: a.Turn, Nonce: a.Nonce, At: a.At, Colour: a.Colour})
		}
		if _, known := account.Placement(a.Nonce); known || a.Verdict == board.VerdictUnknown {
			s.recorder.recordAnswer(u.name, a)
		}
	}
	return o
}

// place places tiles until ctx ends, and records them and their answers.
func (s *storm) place(ctx context.Context, u *painter) {
	var before, last *board.PlaceOutcome
	attacked := false
	for ctx.Err() == nil {
		u.setActivity("waiting for its turn")
		if err := u.first.WaitReady(ctx); err != nil {
			if ctx.Err() == nil {
				s.t.Errorf("user %s: wait for the turn: %v", u.name, err)
			}
			return
		}
		load.Sleep(ctx, s.workload.pause)
		if attacked {
			s.attackBefore(u, before)
		}
		epoch := u.first.Hello().Epoch
		o, err := s.placeOne(u)
		gaveUp := errors.Is(err, context.DeadlineExceeded) && s.workload.impatient > 0
		boardReplaced := errors.Is(err, client.ErrEpochChanged) && s.workload.epochs != nil
		if gaveUp || boardReplaced {
			continue
		}
		if errors.Is(err, client.ErrClosed) && ctx.Err() != nil {
			return // the test was aborted
		}
		if err != nil {
			s.violated("I8", "user %s: no final answer: %v (%+v)", u.name, err, o)
			return
		}
		u.setActivity("handling %+v", o)
		s.recorder.recordAnswer(u.name, o)
		if o.Verdict != board.VerdictAccepted {
			load.Sleep(ctx, max(refusedPause, min(time.Duration(o.WaitMs)*time.Millisecond, time.Second)))
			attacked = false
			continue
		}
		if s.workload.epochs != nil && u.first.Hello().Epoch == epoch {
			s.workload.epochs.Store(attempt{u.name, o.Nonce}, epoch)
		}
		u.placed.Add(1)
		before, last = last, &o
		if attacked {
			s.resend(u, last) // a late retry on another connection must get the same answer
		}
		if attacked = u.second != nil && u.random.Float64() < s.workload.attack; attacked {
			// Send a future turn, so that any other node that believes it owns the user reloads the turn before the attack.
			s.sendRaw(u, o.NextTurn+5, u.random.Uint64(), s.randomTile(u), 0)
		}
	}
}

// placeOne places a random tile with Session.Place, and records it as sent. Stopping the storm does not cancel it.
func (s *storm) placeOne(u *painter) (board.PlaceOutcome, error) {
	at, colour := s.randomTile(u), board.Colour(u.random.Int64N(s.colours.Load()))
	answerTimeout := cmp.Or(s.workload.answerTimeout, defaultAnswerTimeout)
	if u.random.Float64() < s.workload.impatient {
		answerTimeout = impatientTimeout
	}
	ctx, cancel := context.WithTimeout(context.Background(), answerTimeout)
	defer cancel()
	sent := time.Since(s.recorder.began)
	u.setActivity("waiting up to %v for the answer to %v", answerTimeout, at)
	u.sentAt.Store(time.Now().UnixMilli())
	resentBefore := u.first.Stats().PlacesResent
	o, err := u.first.Place(ctx, at, colour)
	p := ledger.Placement{Turn: o.Turn, Nonce: o.Nonce, At: at, Colour: colour, Copies: 1, Sent: sent}
	// A node recognizes a retry only until the user's next placement. A later retry is refused even if the first copy was accepted.
	wasResent := u.first.Stats().PlacesResent > resentBefore
	retryCameTooLate := wasResent && o.Code == board.CodeSuperseded && o.NextTurn > o.Turn+1
	if err != nil || retryCameTooLate {
		p.Copies = uncounted
	}
	s.recorder.Account(u.name).Sent(p)
	return o, err
}

// attackBefore races the next placement with a repeat of an old turn and a second placement for the same turn.
func (s *storm) attackBefore(u *painter, before *board.PlaceOutcome) {
	if before != nil {
		s.resend(u, before)
	}
	turn, known := u.first.Turn()
	if !known {
		return
	}
	nonce, at := u.random.Uint64(), s.randomTile(u)
	s.sendRaw(u, turn, nonce, at, 1)
	s.sendRaw(u, turn, nonce, at, 1)
}

// resend sends an accepted placement once more.
func (s *storm) resend(u *painter, o *board.PlaceOutcome) {
	s.sendRaw(u, o.Turn, o.Nonce, o.At, o.Colour)
}

// sendRaw records one copy of a placement and sends it on the user's second session, without retries.
func (s *storm) sendRaw(u *painter, turn, nonce uint64, at board.Point, colour board.Colour) {
	s.recorder.recordSent(u.name, turn, nonce, at, colour)
	_ = u.second.PlaceAs(turn, nonce, at, colour) // a failed send counts as a lost message
}

// randomTile returns a random tile, which is a contested one half of the time.
func (s *storm) randomTile(u *painter) board.Point {
	a := s.workload.area
	w, h := a.Width, a.Height
	if u.random.IntN(2) == 0 {
		if s.workload.contested > 0 {
			return s.contestedTile(u.random)
		}
		w, h = min(w, 20), min(h, 20)
	}
	return board.Point{X: a.X + u.random.IntN(w), Y: a.Y + u.random.IntN(h)}
}

// contestedTile returns a random contested tile in any block of the area.
func (s *storm) contestedTile(random *rand.Rand) board.Point {
	a := s.workload.area
	side := func(from, length int) int {
		first, past := from/board.BlockSize, (from+length-1)/board.BlockSize+1
		at := (first+random.IntN(past-first))*board.BlockSize + random.IntN(s.workload.contested)
		return min(max(at, from), from+length-1)
	}
	return board.Point{X: side(a.X, a.Width), Y: side(a.Y, a.Height)}
}
