//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// audienceDialers is how many viewers sign in at a time.
const audienceDialers = 16

// audience is a group of signed-in viewers who mirror the board and reconnect, as pages do. Some of them also place.
type audience struct {
	storm   *storm
	viewers []*painter
	playing int // how many viewers play has used
	dropped int // connections that dropAll has closed

	mu      sync.Mutex // guards answers
	answers []timedAnswer
}

// timedAnswer is one answer to a viewer's placement.
type timedAnswer struct {
	board.PlaceOutcome
	arrived time.Time
	waited  time.Duration // since the viewer's newest placement was first sent
	isFirst bool          // the placement had no answer before
}

// connectAudience adds viewers to the storm's mirrors, and returns when all have the board.
func connectAudience(s *storm, viewers int) *audience {
	a := &audience{storm: s, viewers: make([]*painter, viewers)}
	err := measure.Parallel(viewers, audienceDialers, func(i int) (err error) {
		a.viewers[i], err = a.connectViewer(i)
		return err
	})
	if err != nil {
		s.t.Fatal(err)
	}
	for _, u := range a.viewers {
		s.mirrors = append(s.mirrors, u.first)
	}
	eventually(s.t, waitTimeout, "all viewers to have the board", func() bool { return a.behind() == 0 })
	return a
}

// connectViewer signs a viewer in. The session lasts until the test ends.
func (a *audience) connectViewer(number int) (*painter, error) {
	s := a.storm
	random := rand.New(rand.NewPCG(seed, uint64(len(s.users)+number)))
	u := &painter{name: board.UserID(fmt.Sprint("viewer ", number)), random: random}
	u.setActivity("watching")
	options := client.Options{Whole: true, Mirror: true, Hooks: client.Hooks{OnPlaced: a.answerRecorder(u)}}
	ctx, cancel := context.WithTimeout(s.t.Context(), dialTimeout)
	defer cancel()
	session, err := client.Dial(ctx, s.node.url, s.userOptions(u, options))
	if err != nil {
		return nil, fmt.Errorf("connect %s: %w", u.name, err)
	}
	s.t.Cleanup(func() { _ = session.Close() })
	u.first = session
	return u, nil
}

// answerRecorder returns the hook that records a viewer's answers, including those after which the client retries.
func (a *audience) answerRecorder(u *painter) func(board.PlaceOutcome) {
	answered := map[uint64]bool{} // by nonce
	return func(o board.PlaceOutcome) {
		a.mu.Lock()
		defer a.mu.Unlock()
		waited := time.Since(time.UnixMilli(u.sentAt.Load()))
		a.answers = append(a.answers, timedAnswer{o, time.Now(), waited, !answered[o.Nonce]})
		answered[o.Nonce] = true
	}
}

func (a *audience) answersSince(from time.Time) []timedAnswer {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(a.answers), func(t timedAnswer) bool { return t.arrived.Before(from) })
}

// play lets more viewers place at an even rate, until stop is called. storm.stop waits for their last answers.
func (a *audience) play(count int) (players []*painter, stop func()) {
	ctx, cancel := context.WithCancel(a.storm.t.Context())
	players = a.viewers[a.playing : a.playing+count]
	a.playing += count
	apart := (tableCooldown + playerPause) / time.Duration(count)
	for i, u := range players {
		a.storm.placing.Go(func() {
			load.Sleep(ctx, time.Duration(i)*apart)
			a.storm.place(ctx, u)
		})
	}
	return players, cancel
}

// dropAll closes every viewer's connection.
func (a *audience) dropAll() {
	for _, u := range a.viewers {
		u.first.Drop()
	}
	a.dropped += len(a.viewers)
}

// losses counts the connections that viewers and regular players have lost, other than by dropAll.
func (a *audience) losses() (losses int) {
	for _, session := range a.storm.sessions() {
		losses += int(session.Stats().Losses)
	}
	return losses - a.dropped
}

// behind counts the viewers who are not connected, or are still loading tiles.
func (a *audience) behind() (viewers int) {
	for _, u := range a.viewers {
		if u.first.State() != client.StateLive {
			viewers++
		}
	}
	return viewers
}
