package load

import (
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// player is one user. It has one move in progress at a time; further events wait in its queue.
// With Config.Impatient, a new move replaces the current one, whose answers still count.
type player struct {
	storm   *Storm
	number  int
	account *ledger.Account

	mu        sync.Mutex // guards what follows
	senders   []Sender   // its connections; only doublers use more than the first
	draws     *measure.Draws
	queue     []measure.Event
	move      *move               // nil while the user is free
	idleSince time.Duration       // when the last move ended
	pending   map[uint64]*attempt // by nonce: attempts with unanswered copies
	stopped   bool                // answers are ignored, so no further move begins
}

// move executes one event of the plan: one placement, or several concurrent ones of which at most one may be accepted.
type move struct {
	event     measure.Event
	unsettled int // attempts without an answer that settles them
	accepted  bool
	wait      time.Duration // until the user may place again, by the newest answer
}

// attempt is one placement.
type attempt struct {
	move        *move
	turn, nonce uint64
	at          board.Point
	colour      board.Colour
	firstSent   time.Duration
	lastSent    time.Duration
	inFlight    []int // copies without an answer, by connection
	refusals    int
	settled     bool // its move no longer waits for it
}

// submit starts an event of the plan, or queues it if the user is busy.
func (p *player) submit(e measure.Event) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case p.move == nil || p.storm.config.Impatient:
		p.begin(e)
	case len(p.queue) < playerQueueMax:
		p.queue = append(p.queue, e)
	default:
		p.storm.counts.unsent.Add(1)
	}
}

// placeNow begins a move of the closed loop.
func (p *player) placeNow() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if now := p.storm.now(); p.move == nil && now < time.Duration(p.storm.until.Load()) && !p.storm.ending.Load() {
		p.idleSince = now
		p.begin(p.draws.Event(now, p.number))
	}
}

func (p *player) busy() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.move != nil
}

// stop makes the user ignore all further answers. It waits for one that is being handled.
func (p *player) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.stopped = true
}

// begin sends an event's placements.
func (p *player) begin(e measure.Event) {
	m := &move{event: e}
	p.move = m
	turn, known := p.senders[0].Turn()
	copies := 1
	if e.Act == measure.ActDouble {
		copies = len(p.senders)
		// Omit the turn half of the time, so that the server cannot use it to reject the concurrent placements.
		known = known && p.draws.Uint64()&1 == 0
	}
	if !known || p.storm.config.Impatient { // an unanswered placement may have used the known turn
		turn = 0
	}
	sameNonce := copies > 1 && p.draws.Uint64()&1 == 0
	var a *attempt
	for connection := range copies {
		if a == nil || !sameNonce {
			a = p.attempt(m, turn, connection)
		}
		p.send(a, connection)
	}
	p.storm.counts.doubled.Add(int64(copies - 1))
	if e.Act == measure.ActRetry && p.draws.Uint64()&1 == 0 {
		p.send(a, 0) // a client that did not wait for the answer
	}
	if e.Act != measure.ActDouble { // see Storm.Latencies
		p.storm.Latencies.Sent(p.number, e.At, p.idleSince, a.firstSent)
	}
}

// attempt makes a placement of the move. Those after the first go to the neighbouring tiles in another colour, so that an
// extra one shows on the board.
func (p *player) attempt(m *move, turn uint64, index int) *attempt {
	plan := &p.storm.config.Plan
	a := &attempt{
		move: m, turn: turn, nonce: p.draws.Uint64(), inFlight: make([]int, len(p.senders)),
		at:     board.Point{X: (m.event.X + index) % plan.Width, Y: m.event.Y},
		colour: board.Colour((int(m.event.Colour) + index) % plan.Colours),
	}
	m.unsettled++
	p.pending[a.nonce] = a
	return a
}

// send puts one copy on a connection. A copy that cannot be sent waits for the sweep.
func (p *player) send(a *attempt, connection int) {
	now := p.storm.now()
	if a.firstSent == 0 {
		a.firstSent = now
	}
	a.lastSent = now
	// The ledger gets no turn, because a retry may name another one.
	p.account.Sent(ledger.Placement{Nonce: a.nonce, At: a.at, Colour: a.colour, Copies: 1, Sent: now})
	sender := p.senders[connection]
	err := errNoConnection
	if sender != nil {
		a.inFlight[connection]++ // before the write, since the answer may arrive before it returns
		err = sender.PlaceAs(a.turn, a.nonce, a.at, a.colour)
	}
	if err != nil {
		p.storm.counts.sendFail.Add(1)
	}
}

// answered handles an answer, which may be to a copy that the user sent on another connection.
func (p *player) answered(connection int, o board.PlaceOutcome) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stopped {
		return
	}
	now := p.storm.now()
	a := p.pending[o.Nonce]
	switch o.Verdict {
	case board.VerdictAccepted:
		p.accepted(a, o, now)
	case board.VerdictCharged:
		p.storm.counts.charged.Add(1)
	case board.VerdictUnknown:
		p.storm.counts.unknown.Add(1)
		if a != nil && !a.settled {
			p.resendLater(a, o.WaitMs)
		}
	case board.VerdictRefused:
		p.storm.counts.refused[min(int(o.Code), len(board.Refusals)-1)].Add(1)
		p.storm.Refused.Add(now, 0)
		p.refused(a, connection, o, now)
	}
	p.endMove(now)
}

func (p *player) accepted(a *attempt, o board.PlaceOutcome, now time.Duration) {
	s := p.storm
	p.account.Answered(o, now)
	if a == nil {
		return
	}
	delete(p.pending, a.nonce)
	s.accepted.Add(1)
	if plan := s.config.Plan; now >= plan.Warmup && now < plan.Warmup+plan.Duration {
		s.inWindow.Add(1)
	}
	m := a.move
	if !m.accepted {
		m.accepted, m.wait = true, time.Duration(o.WaitMs)*time.Millisecond
		if m.event.Act != measure.ActDouble {
			s.Latencies.Answered(p.number, m.event.At, a.firstSent, now)
		}
	}
	p.settle(a)
	if m.event.Act == measure.ActRetry {
		turn := o.Turn
		time.AfterFunc(p.draws.Duration(lateRetryMax), func() { p.retryLate(turn, a) })
	}
}

// retryLate resends an accepted placement. It must get the same answer or "superseded", and have no second effect.
func (p *player) retryLate(turn uint64, a *attempt) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.storm.ending.Load() || p.senders[0] == nil {
		return
	}
	p.storm.counts.late.Add(1)
	if p.senders[0].PlaceAs(turn, a.nonce, a.at, a.colour) != nil {
		p.storm.counts.sendFail.Add(1)
	}
}

func (p *player) refused(a *attempt, connection int, o board.PlaceOutcome, now time.Duration) {
	if a != nil && a.inFlight[connection] == 0 {
		return // the answer to another connection's copy
	}
	p.account.Answered(o, now)
	if a == nil {
		return
	}
	a.inFlight[connection]--
	a.refusals++
	if o.Code == board.CodeBusy && a.refusals == 1 && p.storm.config.Plan.Measured(a.move.event.At) {
		p.storm.busy.Record(p.number, now-a.firstSent)
	}
	limit := p.storm.config.RefusalsMax
	givesUp := limit > 0 && a.refusals >= limit && a.inFlight[connection] == 0 // an unanswered copy may be recorded
	alone := a.move.event.Act != measure.ActDouble
	switch {
	case a.settled || p.storm.ending.Load():
	case alone && o.Code.Transient() && !givesUp:
		waitMs := o.WaitMs
		if limit > 0 {
			waitMs = max(waitMs, pageRetryMsMin)
			waitMs += int64(p.draws.Uint64() % uint64(waitMs))
		}
		p.resendLater(a, waitMs)
	case alone && o.Code == board.CodeTurn && o.NextTurn != 0 && o.NextTurn != a.turn:
		a.turn = o.NextTurn
		p.resendLater(a, 0)
	default:
		if o.Code == board.CodeCooldown {
			a.move.wait = max(a.move.wait, time.Duration(o.WaitMs)*time.Millisecond)
		}
		p.settle(a)
	}
	if a.settled && slices.Max(a.inFlight) == 0 {
		delete(p.pending, a.nonce)
		p.account.Forget(a.nonce)
	}
}

func (p *player) settle(a *attempt) {
	if !a.settled {
		a.settled = true
		a.move.unsettled--
	}
}

func (p *player) resendLater(a *attempt, waitMs int64) {
	wait := min(max(time.Duration(waitMs)*time.Millisecond, retryWaitMin), retryWaitMax)
	time.AfterFunc(wait, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.resend(a)
	})
}

func (p *player) resend(a *attempt) {
	// A node recognises a retry without a turn only until the user's next placement, so impatient users never retry.
	if a.settled || p.storm.ending.Load() || p.storm.config.Impatient {
		return
	}
	p.storm.counts.resent.Add(1)
	p.pending[a.nonce] = a
	p.send(a, 0)
}

// resendOlder resends the unanswered placements that were last sent at least age ago.
func (p *player) resendOlder(age time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.move == nil {
		return
	}
	for _, a := range p.pending {
		if a.move == p.move && p.storm.now()-a.lastSent >= age {
			p.resend(a)
		}
	}
}

// endMove goes on to the next event when the current move is settled.
func (p *player) endMove(now time.Duration) {
	m := p.move
	if m == nil || m.unsettled > 0 {
		return
	}
	p.move, p.idleSince = nil, now
	switch {
	case len(p.queue) > 0:
		next := p.queue[0]
		p.queue = p.queue[:copy(p.queue, p.queue[1:])]
		p.begin(next)
	case p.storm.config.Closed:
		if !m.accepted {
			m.wait = max(m.wait, retryWaitMin)
		}
		time.AfterFunc(m.wait, p.placeNow)
	}
}
