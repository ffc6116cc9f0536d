//go:build unix

package system_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/load"
	"github.com/placed-board/placed/internal/load/ledger"
	"github.com/placed-board/placed/wire"
)

// Timeouts and limits. They allow for a busy machine.
const (
	dialTimeout          = 30 * time.Second
	defaultAnswerTimeout = 60 * time.Second // for the final answer of one placement, outages included
	waitTimeout          = 60 * time.Second // for any other condition
	retryAfter           = time.Second      // without an answer
	impatientTimeout     = 3 * time.Second
	refusedPause         = 20 * time.Millisecond
)

// quickBackoff is the reconnect backoff of test sessions.
var quickBackoff = client.Backoff{Base: 20 * time.Millisecond, Max: 250 * time.Millisecond}

// workload configures a storm.
type workload struct {
	users   int
	names   []board.UserID // of the users; nil: "painter 0" and so on
	mirrors int
	area    board.Rect // where users place
	colours int
	// attack is the share of placements during which the user's second session also sends repeated, duplicate and invalid turns.
	attack float64
	// contested is the side of a contested square in each block's top left corner. Half of all placements go there, and readers poll
	// those tiles. With 0, they go to the first 20x20 tiles of the area.
	contested int
	// impatient is the share of placements whose user goes on after impatientTimeout, with or without an answer.
	impatient float64
	// answerTimeout limits the wait for the final answer to one placement, outages included. 0 means defaultAnswerTimeout.
	answerTimeout time.Duration
	// epochs, if set, allows the board to be replaced. The storm stores the epoch of each accepted attempt in it.
	epochs *sync.Map
	// onSettings is called whenever a session receives new settings.
	onSettings func(session int, settings board.Settings)
}

// storm is a group of users who place tiles, and of sessions that mirror the board. Unlike bench's users, they call the client's WaitReady
// and Place, so every fault also tests the client's retries.
type storm struct {
	t        *testing.T
	node     *node
	nodes    []*node
	workload workload
	recorder *recorder
	colours  atomic.Int64 // how many colours the users choose from
	users    []*painter
	mirrors  []*client.Session
	dialled  int
	cancel   context.CancelFunc // ends the users' loops
	placing  sync.WaitGroup
}

// painter is a user who places tiles, with two sessions.
type painter struct {
	name   board.UserID
	first  *client.Session
	second *client.Session // nil without attacks
	random *rand.Rand
	mirror bool

	placed atomic.Int64 // acceptances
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

// seed seeds the storms' random choices; PLACED_SYSTEM_SEED sets it.
var seed = func() uint64 {
	if n, err := strconv.ParseUint(os.Getenv("PLACED_SYSTEM_SEED"), 10, 64); err == nil {
		return n
	}
	return rand.Uint64()
}()

// startStorm connects everybody and lets the users place until stop.
func startStorm(t *testing.T, n *node, l workload) *storm {
	t.Helper()
	return startStormOn(t, []*node{n}, l)
}

// startStormOn spreads the sessions over several nodes of one board.
func startStormOn(t *testing.T, nodes []*node, l workload) *storm {
	t.Helper()
	s := &storm{t: t, node: nodes[0], nodes: nodes, workload: l, recorder: newRecorder()}
	s.colours.Store(int64(l.colours))
	t.Logf("PLACED_SYSTEM_SEED=%d", seed)
	for i := range l.mirrors {
		o := client.Options{Mirror: true, Whole: true}
		if i%4 == 3 { // a part of the board
			o.Whole, o.Chunks = false, wire.ChunkRect{Col: 1, Row: 1, Cols: 3, Rows: 2}
		}
		s.mirrors = append(s.mirrors, s.dial(o))
	}
	for i := range l.users {
		s.users = append(s.users, s.newUser(i))
	}
	ctx, cancel := context.WithCancel(context.Background())
	s.cancel = cancel
	t.Cleanup(s.stop)
	for _, u := range s.users {
		s.placing.Go(func() { s.place(ctx, u) })
	}
	if l.contested > 0 {
		s.startReaders(ctx)
	}
	return s
}

func (s *storm) newUser(i int) *painter {
	u := &painter{name: board.UserID(fmt.Sprintf("painter %d", i)), random: rand.New(rand.NewPCG(seed, uint64(i))), mirror: i%8 == 0}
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
	o.Name = string(u.name)
	account := s.recorder.Account(u.name)
	o.Hooks.OnPlaced = func(a board.PlaceOutcome) {
		// Place picks its own nonce, which the ledger learns from an acceptance or when Place returns. Until then, Place may retry a refusal.
		if a.Verdict == board.VerdictAccepted {
			account.Sent(ledger.Placement{Turn: a.Turn, Nonce: a.Nonce, At: a.At, Colour: a.Colour})
		}
		if _, known := account.Placement(a.Nonce); known || a.Verdict == board.VerdictUnknown {
			s.recorder.recordAnswer(u.name, a)
		}
	}
	return s.dial(o)
}

func (s *storm) dial(o client.Options) *client.Session {
	s.t.Helper()
	number := s.dialled
	s.dialled++
	to := s.nodes[number%len(s.nodes)]
	if onSettings := s.workload.onSettings; onSettings != nil {
		o.Hooks.OnSettings = func(settings board.Settings) { onSettings(number, settings) }
	}
	return to.connect(o)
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
	o, err := u.first.Place(ctx, at, colour)
	p := ledger.Placement{Turn: o.Turn, Nonce: o.Nonce, At: at, Colour: colour, Copies: 1, Sent: sent}
	if err != nil {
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

// awaitAccepted waits until that many more placements have been accepted.
func (s *storm) awaitAccepted(n int) {
	s.t.Helper()
	want := s.recorder.acceptances() + n
	eventually(s.t, waitTimeout, fmt.Sprintf("%d acceptances", want), func() bool { return s.recorder.acceptances() >= want })
}

// awaitEveryone waits until every user has had another placement accepted.
func (s *storm) awaitEveryone() {
	s.t.Helper()
	s.awaitUsers(s.users)
}

// awaitUsersNotOn waits until every user who places through a node other than n has had another placement accepted.
func (s *storm) awaitUsersNotOn(n *node) {
	s.t.Helper()
	s.awaitUsers(slices.DeleteFunc(slices.Clone(s.users), func(u *painter) bool { return u.first.HTTP().URL == n.url }))
}

// awaitUsers waits until each of the users has had another placement accepted.
func (s *storm) awaitUsers(users []*painter) {
	s.t.Helper()
	was := make([]int64, len(users))
	for i, u := range users {
		was[i] = u.placed.Load()
	}
	if why := poll(waitTimeout, func() string {
		for i, u := range users {
			if u.placed.Load() == was[i] {
				return fmt.Sprintf("%s has not placed again: %s", u.name, u.activity())
			}
		}
		return ""
	}); why != "" {
		s.violated("I9", "after %v %s", waitTimeout, why)
		s.t.FailNow()
	}
}

// awaitReconnected waits until every session is connected to the process that runs now.
func (s *storm) awaitReconnected() {
	s.t.Helper()
	incarnation := s.node.status().Incarnation
	for _, session := range s.sessions() {
		eventually(s.t, waitTimeout, "every session to reconnect", func() bool {
			return fmt.Sprintf("%016x", session.Hello().Incarnation) == incarnation
		})
	}
}

// checkNoRefetch checks that no mirror fetched the board again after a reconnect.
func (s *storm) checkNoRefetch() {
	s.t.Helper()
	for _, session := range s.mirroring() {
		if stats := session.Stats(); stats.Connects < 2 || stats.Fetches > 1 {
			s.t.Errorf("a session of %q connected %d times and fetched the board %d times", session.User(), stats.Connects, stats.Fetches)
		}
	}
}

// checkStayedConnected checks that no session has lost its connection.
func (s *storm) checkStayedConnected() {
	s.t.Helper()
	for _, session := range s.sessions() {
		if stats := session.Stats(); stats.Losses > 0 || stats.Connects != 1 {
			s.t.Errorf("a session of %q was disconnected %d times", session.User(), stats.Losses)
		}
	}
}

// stop stops the users, and waits for the final answers to their last placements.
func (s *storm) stop() {
	s.t.Helper()
	s.cancel()
	s.placing.Wait()
}

// sessions returns every session of the storm.
func (s *storm) sessions() []*client.Session {
	all := slices.Clone(s.mirrors)
	for _, u := range s.users {
		all = append(all, u.first)
		if u.second != nil {
			all = append(all, u.second)
		}
	}
	return all
}

// mirroring returns the sessions that keep a mirror.
func (s *storm) mirroring() []*client.Session {
	all := slices.Clone(s.mirrors)
	for _, u := range s.users {
		if u.mirror {
			all = append(all, u.first)
		}
	}
	return all
}
