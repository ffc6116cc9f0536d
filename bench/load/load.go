// Package load generates the traffic of a bench run. Users place tiles in an open or a closed loop and retry old nonces. Some users, the
// doublers, submit on several connections at once. Listeners mirror the board.
//
// Sessions use package client. Every answer goes into a ledger, and latency counts from the intended send time.
// The system tests share the ledger, MirrorDiff and Stall.
//
// Begin reading at Storm.Run, then player.go.
package load

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// Limits and timeouts of the users.
const (
	playerQueueMax   = 64                     // events that wait for one user's earlier answers; more are not sent
	resendAfter      = 5 * time.Second        // without a final answer the same turn and nonce go out again
	resendSweepEvery = 250 * time.Millisecond // how often to look for such placements
	retryWaitMin     = 10 * time.Millisecond  // before a placement that was answered "busy" goes out again
	pageRetryMsMin   = 500                    // the same in the page, which then waits up to twice as long
	retryWaitMax     = 5 * time.Second
	lateRetryMax     = 3 * time.Second // after an acceptance, its nonce is retried within this time
	drainWait        = 15 * time.Second
	drainPollEvery   = 20 * time.Millisecond
	dialersAtOnce    = 32
)

// Config describes the placing users of a run.
type Config struct {
	Plan        measure.PlanConfig
	Closed      bool // every user places as soon as it may, instead of by the plan's rate
	Cooldown    time.Duration
	SavedTurns  int // of the board
	Connections int // of each doubler; the others have one
	// RefusalsMax is the number of transient refusals, such as "busy", at which a user gives a placement up.
	// Until then, the user waits between attempts as the page does. With 0, users never give up.
	RefusalsMax int
	// Impatient users send each placement when it is due, even while they wait for earlier answers.
	// So the offered rate does not depend on the server. Events and Wait are then ignored.
	Impatient bool
	// Events replaces the plan's events in an open loop. They must be in time order. It may be nil.
	Events iter.Seq[measure.Event]
	// Wait paces the open loop; nil for measure.TimerWait.
	Wait measure.Waiter
}

// Storm is one run of the load generator. Call New, OpenSessions, Run and Audit, in this order.
type Storm struct {
	config Config
	Ledger *ledger.Ledger // names each user by its number
	// Latencies covers the users with one connection. Doublers drop connections on purpose, so their latency says nothing about the
	// server.
	Latencies *measure.Latencies
	// Refused counts refusals per second. It may be nil.
	Refused *measure.Timeline
	players []*player

	start  time.Time    // set by Run before anything is sent
	until  atomic.Int64 // closed loop: when users stop placing, in nanoseconds since the start
	ending atomic.Bool  // set when Run is done: nothing is sent again, and a closed loop ends

	counts   counters
	busy     measure.Recorder // see Result.Busy
	accepted atomic.Int64     // placements accepted
	inWindow atomic.Int64     // of these within the measured time
}

// counters count answers to placements, one per copy sent.
type counters struct {
	refused  [len(board.Refusals)]atomic.Int64
	charged  atomic.Int64
	unknown  atomic.Int64
	resent   atomic.Int64 // copies resent because no final answer came
	doubled  atomic.Int64 // extra copies sent by doublers
	late     atomic.Int64 // retries of settled placements
	unsent   atomic.Int64 // events dropped because their user's queue was full
	sendFail atomic.Int64 // copies that could not be sent
	notices  atomic.Int64 // Notice messages from the server
}

// New returns a storm without connections.
func New(config Config) *Storm {
	if config.Wait == nil {
		config.Wait = measure.TimerWait
	}
	book := &ledger.Ledger{Cooldown: config.Cooldown, SavedTurns: config.SavedTurns}
	s := &Storm{config: config, Ledger: book, Latencies: measure.NewLatencies(config.Plan)}
	s.players = make([]*player, config.Plan.Users)
	for i := range s.players {
		account := s.Ledger.Account(board.UserID(strconv.Itoa(i)))
		s.players[i] = &player{storm: s, number: i, account: account, draws: config.Plan.Draws(uint64(i) + 1), pending: map[uint64]*attempt{}}
	}
	return s
}

// Sender is what a user needs of a connection; *client.Session is one.
type Sender interface {
	// PlaceAs sends one placement and returns when it is written.
	PlaceAs(turn, nonce uint64, at board.Point, colour board.Colour) error
	// Turn returns the user's next turn; false while it is not known.
	Turn() (turn uint64, known bool)
}

// Connect adds a connection to a user, and returns the callback for its answers. If the sender needs that callback first, pass nil and
// call Attach later.
func (s *Storm) Connect(user int, sender Sender) (connection int, answered func(board.PlaceOutcome)) {
	p := s.players[user]
	p.mu.Lock()
	defer p.mu.Unlock()
	connection = len(p.senders)
	p.senders = append(p.senders, sender)
	return connection, func(o board.PlaceOutcome) { p.answered(connection, o) }
}

// Attach gives the connection its sender.
func (s *Storm) Attach(user, connection int, sender Sender) {
	p := s.players[user]
	p.mu.Lock()
	defer p.mu.Unlock()
	p.senders[connection] = sender
}

func (s *Storm) now() time.Duration { return time.Since(s.start) }

// Begin sets the start of the run to now; Run does it unless it was done before.
func (s *Storm) Begin() {
	if s.start.IsZero() {
		s.start = time.Now()
	}
}

// Start is when the run began; valid after Begin.
func (s *Storm) Start() time.Time { return s.start }

// Accepted is how many placements were accepted so far.
func (s *Storm) Accepted() int64 { return s.accepted.Load() }

// Unanswered is how many users still wait for a final answer.
func (s *Storm) Unanswered() int {
	waiting := 0
	for _, p := range s.players {
		if p.busy() {
			waiting++
		}
	}
	return waiting
}

// Run plays the plan, warm-up included, and then waits until every placement has its final answer, for at most drainWait.
// The ledger counts placements that are still unanswered as Doubtful.
func (s *Storm) Run(ctx context.Context) error {
	s.Begin()
	plan := s.config.Plan
	s.until.Store(int64(plan.Warmup + plan.Duration))
	sweepCtx, stopSweep := context.WithCancel(ctx)
	var sweeper sync.WaitGroup
	sweeper.Go(func() { s.sweep(sweepCtx) })
	defer sweeper.Wait()
	defer stopSweep()
	var err error
	if s.config.Closed {
		err = s.runClosed(ctx)
	} else if s.config.Impatient {
		err = s.runImpatient(ctx)
	} else {
		events := s.config.Events
		if events == nil {
			events = plan.Events()
		}
		err = measure.Run(ctx, s.start, events, s.config.Wait, func(e measure.Event) { s.players[e.User].submit(e) })
	}
	if err != nil {
		return fmt.Errorf("storm: %w", err)
	}
	err = s.drain(ctx)
	s.ending.Store(true)
	return err
}

// ImpatientSenders is how many goroutines send for impatient users. Each should have a thread (runtime.GOMAXPROCS),
// because a single thread gets too small a share of full cores.
const ImpatientSenders = 12

// runImpatient plays the plan. It drops the events that a late sender has not reached when the time is over.
func (s *Storm) runImpatient(ctx context.Context) error {
	const step = 20 * time.Millisecond // a sender wakes only so often
	wait := func(ctx context.Context, until time.Time) error { return measure.TimerWait(ctx, until.Add(step)) }
	return measure.Parallel(ImpatientSenders, ImpatientSenders, func(sender int) error {
		own := func(yield func(measure.Event) bool) {
			for e := range s.config.Plan.Events() {
				if e.User%ImpatientSenders == sender && (!yield(e) || s.now() > time.Duration(s.until.Load())+step) {
					return
				}
			}
		}
		return measure.Run(ctx, s.start, own, wait, func(e measure.Event) { s.players[e.User].submit(e) })
	})
}

// runClosed starts all users, spread over one cooldown, and waits for the end.
func (s *Storm) runClosed(ctx context.Context) error {
	for i, p := range s.players {
		offset := time.Duration(float64(s.config.Cooldown) * float64(i) / float64(len(s.players)))
		time.AfterFunc(time.Until(s.start.Add(offset)), p.placeNow)
	}
	timer := time.NewTimer(time.Until(s.start.Add(time.Duration(s.until.Load()))))
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// drain waits up to drainWait for the remaining answers.
func (s *Storm) drain(ctx context.Context) error {
	deadline := time.Now().Add(drainWait)
	for s.Unanswered() > 0 && !time.Now().After(deadline) {
		if err := Sleep(ctx, drainPollEvery); err != nil {
			return err
		}
	}
	return nil
}

// sweep periodically resends placements that have no final answer.
func (s *Storm) sweep(ctx context.Context) {
	ticker := time.NewTicker(resendSweepEvery)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			for _, p := range s.players {
				p.resendOlder(resendAfter)
			}
		}
	}
}

// Result is what a run counted.
type Result struct {
	PerSecond float64          // placements accepted within the measured time
	InWindow  int64            // the same as a count
	Refused   map[string]int64 // refused copies by label; every label is present
	Charged   int64            // answers "charged, not on the board yet"
	Unknown   int64            // answers "unknown"
	Resent    int64            // copies resent because no final answer came
	Doubled   int64            // extra copies sent by doublers
	Late      int64            // retries of settled placements
	Unsent    int64            // events dropped because their user's queue was full
	SendFail  int64            // copies that could not be sent
	Notices   int64            // Notice messages from the server
	Busy      measure.Summary  // from a placement's first send to "busy", after the warm-up
	Totals    ledger.Counts
}

// Result returns the counts so far.
func (s *Storm) Result() Result {
	c := &s.counts
	r := Result{
		InWindow: s.inWindow.Load(), Refused: map[string]int64{}, Charged: c.charged.Load(), Unknown: c.unknown.Load(), Resent: c.resent.Load(),
		Doubled: c.doubled.Load(), Late: c.late.Load(), Unsent: c.unsent.Load(), SendFail: c.sendFail.Load(), Notices: c.notices.Load(), Totals: s.Ledger.Counts(),
	}
	r.Busy = s.busy.Summary()
	r.PerSecond = float64(r.InWindow) / s.config.Plan.Duration.Seconds()
	for i := range c.refused {
		if code := board.Code(i); code != board.CodeOK {
			r.Refused[code.String()] = c.refused[i].Load()
		}
	}
	return r
}

var errNoConnection = errors.New("no connection")
