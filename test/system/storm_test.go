//go:build integration && unix

package system

import (
	"context"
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
	// likePages gives every user a mirror, and the client's default timeouts. Otherwise, users retry much sooner.
	likePages bool
	// backoff spaces the reconnects with likePages. The zero value means the client's default.
	backoff client.Backoff
	// pause is how long a user waits after the cooldown has ended.
	pause time.Duration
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

func (s *storm) dial(o client.Options) *client.Session {
	s.t.Helper()
	number := s.dialled
	s.dialled++
	to := s.nodes[number%len(s.nodes)]
	if onSettings := s.workload.onSettings; onSettings != nil {
		o.Hooks.OnSettings = func(settings board.Settings) { onSettings(number, settings) }
	}
	if s.workload.likePages {
		o.Backoff = s.workload.backoff
		return to.connectAsGiven(o)
	}
	return to.connect(o)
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
	if why := stuckUser(users, waitTimeout); why != "" {
		s.violated("I9", "after %v %s", waitTimeout, why)
		s.t.FailNow()
	}
}

// stuckUser describes a user who has no further placement accepted within the timeout. It returns "" if all have one.
func stuckUser(users []*painter, timeout time.Duration) string {
	was := make([]int64, len(users))
	for i, u := range users {
		was[i] = u.placed.Load()
	}
	return poll(timeout, func() string {
		for i, u := range users {
			if u.placed.Load() == was[i] {
				return fmt.Sprintf("%s has not placed again: %s", u.name, u.activity())
			}
		}
		return ""
	})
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
