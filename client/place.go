package client

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// turnState is what the session knows of its user's turn. Waits become deadlines of the local monotonic clock.
type turnState struct {
	known   bool
	turn    uint64
	readyAt time.Time
}

func (t *turnState) hello(h *wire.Hello, now time.Time) {
	if h.Known {
		t.set(h.Turn, h.WaitMs, now)
	} else {
		t.known = false
	}
}

func (t *turnState) set(turn uint64, waitMs int64, now time.Time) {
	t.known, t.turn, t.readyAt = true, turn, now.Add(time.Duration(waitMs)*time.Millisecond)
}

// placed updates the turn from a placement's outcome.
func (t *turnState) placed(o *board.PlaceOutcome, now time.Time) {
	if o.NextTurn == 0 {
		return
	}
	switch {
	case o.Verdict == board.VerdictAccepted, o.Verdict == board.VerdictCharged,
		o.Code == board.CodeCooldown, o.Code == board.CodeAddress:
		if o.NextTurn >= t.turn || !t.known {
			t.set(o.NextTurn, o.WaitMs, now)
		}
	default:
		// WaitMs says when a retry makes sense, not when the user is ready.
		t.turn, t.known = max(o.NextTurn, t.turn), true
		if o.Code == board.CodeTurn {
			t.turn = o.NextTurn
		}
	}
}

// pendingPlace is a Place that waits for its answer.
type pendingPlace struct {
	turn, nonce uint64
	outcomes    chan board.PlaceOutcome // buffered; the newest answers are kept
	reconnects  chan bool               // buffered; true if the epoch has changed
	notices     chan time.Duration      // buffered; the retry delay of a Notice
}

// connected tells Place about a new connection. It must not block, because the caller holds Session.mu.
func (p *pendingPlace) connected(epochChanged bool) {
	select {
	case unread := <-p.reconnects:
		epochChanged = epochChanged || unread
	default:
	}
	p.reconnects <- epochChanged // there is room: nothing else sends
}

func (p *pendingPlace) answered(o board.PlaceOutcome) {
	for {
		select {
		case p.outcomes <- o:
			return
		default: // full: drop the oldest outcome
			select {
			case <-p.outcomes:
			default:
			}
		}
	}
}

// Turn returns the number of the user's next placement (see board.PlaceRequest); false until the node has sent it.
func (s *Session) Turn() (turn uint64, known bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.turn.turn, s.turn.known
}

// ReadyIn returns how long until the user's next placement may be accepted; 0 when it may be now, or is not known.
func (s *Session) ReadyIn() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.turn.known {
		return 0
	}
	return max(0, time.Until(s.turn.readyAt))
}

// WaitReady waits until the user's cooldown is over. It returns ErrNotSignedIn for a spectator, and Err if the session
// has ended. It does not wait for the end of a ban or for a frozen board to open: Place reports these as refusals.
func (s *Session) WaitReady(ctx context.Context) error {
	for {
		spectator, left := false, time.Duration(0)
		var changed <-chan struct{}
		err := s.await(ctx, func() bool {
			spectator, left, changed = s.spectating(), time.Until(s.turn.readyAt), s.nextChange()
			return s.turn.known || spectator
		})
		switch {
		case err != nil:
			return err
		case spectator:
			return ErrNotSignedIn
		case left <= 0:
			return nil
		}
		t := time.NewTimer(left)
		select {
		case <-t.C:
		case <-changed: // the cooldown may have been shortened
		case <-ctx.Done():
		}
		t.Stop()
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
}

// spectating reports whether the session is connected without a user; mu is held.
func (s *Session) spectating() bool { return s.conn != nil && s.hello.User == "" }

// Place puts a colour on a tile with the user's next turn, and waits until that is on the board (accepted) or refused.
// It sends the same turn and nonce again when no final answer comes, and on every new connection, so a lost answer
// neither duplicates nor loses the placement. It does not wait for the cooldown: a user who is not ready is refused.
// Calls on one session queue up.
//
// If ctx ends first, Place returns an error that wraps ctx's, and the last known verdict: charged (it will reach the
// board) or unknown. A refused placement that was sent only once had no effect. After a retry, a temporary refusal such
// as busy says nothing about the first attempt, so Place keeps retrying. Other errors are ErrNotSignedIn, ErrClosed and
// ErrEpochChanged.
func (s *Session) Place(ctx context.Context, at board.Point, colour board.Colour) (board.PlaceOutcome, error) {
	p := &pendingPlace{
		nonce: rand.Uint64(), outcomes: make(chan board.PlaceOutcome, 4), reconnects: make(chan bool, 1), notices: make(chan time.Duration, 1),
	}
	last := board.PlaceOutcome{Verdict: board.VerdictUnknown, Nonce: p.nonce, At: at, Colour: colour}
	select {
	case s.placeSlot <- struct{}{}:
		defer func() { <-s.placeSlot }()
	case <-ctx.Done():
		return last, fmt.Errorf("client: place: %w", ctx.Err())
	case <-s.done:
		return last, s.closeReason()
	}
	spectator := false
	err := s.await(ctx, func() bool {
		spectator = s.spectating()
		if s.turn.known && !spectator {
			p.turn, s.pending = s.turn.turn, p
		}
		return s.turn.known || spectator
	})
	last.Turn = p.turn
	switch {
	case err != nil:
		return last, fmt.Errorf("client: place: %w", err)
	case spectator:
		return last, ErrNotSignedIn
	}
	defer func() {
		s.mu.Lock()
		s.pending = nil
		s.mu.Unlock()
	}()
	return s.sendUntilFinal(ctx, p, last)
}

// sendUntilFinal sends a placement until its answer is final. last is the outcome to return if no answer comes.
func (s *Session) sendUntilFinal(ctx context.Context, p *pendingPlace, last board.PlaceOutcome) (board.PlaceOutcome, error) {
	at, colour := last.At, last.Colour // an answer need not repeat them
	resend := time.NewTimer(0)
	defer resend.Stop()
	for attempts := 0; ; {
		select {
		case <-ctx.Done():
			return last, fmt.Errorf("client: place: %w", ctx.Err())
		case <-s.done:
			return last, s.closeReason()
		case epochChanged := <-p.reconnects:
			if epochChanged {
				return last, ErrEpochChanged
			}
			resend.Reset(0)
		case after := <-p.notices:
			resend.Reset(s.clampRetry(after))
		case <-resend.C:
			if s.PlaceAs(p.turn, p.nonce, at, colour) == nil {
				if attempts++; attempts > 1 {
					s.mu.Lock()
					s.stats.PlacesResent++
					s.mu.Unlock()
				}
			}
			resend.Reset(s.options.RetryAfter)
		case o := <-p.outcomes:
			switch o.Verdict {
			case board.VerdictAccepted:
				return o, nil
			case board.VerdictRefused:
				if attempts <= 1 || !o.Code.Transient() {
					return o, nil
				}
				resend.Reset(s.clampRetry(time.Duration(o.WaitMs) * time.Millisecond))
			case board.VerdictCharged:
				last = o
				resend.Reset(s.options.RetryAfter)
			case board.VerdictUnknown:
				if last.Verdict != board.VerdictCharged {
					last = o
				}
				resend.Reset(s.clampRetry(time.Duration(o.WaitMs) * time.Millisecond))
			}
		}
	}
}

// clampRetry keeps a delay that the node suggests between retryAfterMin and Options.RetryAfter.
func (s *Session) clampRetry(d time.Duration) time.Duration {
	return min(max(d, retryAfterMin), s.options.RetryAfter)
}

// PlaceAs sends one placement with any turn and nonce, once, and returns when it is written; answers come to
// Hooks.OnPlaced. Turn 0 means the user's next turn. It is for tests and load generators, which need double submits
// and old nonces: bots use Place. It returns ErrNotConnected while there is no connection.
func (s *Session) PlaceAs(turn, nonce uint64, at board.Point, colour board.Colour) error {
	return s.send(&wire.Place{Turn: turn, Nonce: nonce, X: at.X, Y: at.Y, Colour: int(colour)})
}

func (s *Session) receivePlaced(m *wire.Placed) {
	o := m.PlaceOutcome
	s.mu.Lock()
	s.turn.placed(&o, time.Now())
	if p := s.pending; p != nil && p.turn == o.Turn && p.nonce == o.Nonce {
		p.answered(o)
	}
	s.wakeWaiters()
	s.mu.Unlock()
	if f := s.options.Hooks.OnPlaced; f != nil {
		f(o)
	}
}

func (s *Session) receiveMe(m *wire.Me) {
	s.mu.Lock()
	s.turn.set(m.Turn, m.WaitMs, time.Now())
	s.wakeWaiters()
	s.mu.Unlock()
	if f := s.options.Hooks.OnMe; f != nil {
		f(*m)
	}
}

func (s *Session) receiveNotice(m *wire.Notice) {
	s.mu.Lock()
	if p := s.pending; p != nil {
		select {
		case p.notices <- time.Duration(m.RetryMs) * time.Millisecond:
		default:
		}
	}
	s.mu.Unlock()
	if f := s.options.Hooks.OnNotice; f != nil {
		f(*m)
	}
}
