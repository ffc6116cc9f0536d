package migrate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// The parts of a roster entry by which the releases differ.
const (
	entryOf060  = `"condition":1`
	entryOf070  = `"condition":2097153`
	entryOfNext = `"condition":2097153,"format":6`
)

// others are the other nodes, as gossip and the roster show them.
type others struct {
	mu      sync.Mutex
	members []Node
	entry   string // of the node b:1; "" for none
	isDead  bool   // that entry no longer changes
	err     error  // of the roster
}

func (o *others) set(change func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	change()
}

func (o *others) gossiped() []Node {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.members)
}

func (o *others) PutRosterEntry(context.Context, string, []byte) error { return errors.ErrUnsupported }

func (o *others) RosterEntries(context.Context) (map[string][]byte, int64, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	beat := time.Now().Unix()
	if o.isDead {
		beat = 0
	}
	entries := map[string][]byte{}
	if o.entry != "" {
		entries["b:1"] = fmt.Appendf(nil, `{"beat":"%d",%s}`, beat, o.entry)
	}
	return entries, 0, o.err
}

func (o *others) start(t *testing.T, st store.Store) (*Upgrade, error) {
	return Start(t.Context(), Config{Store: st, Roster: o, Gossiped: o.gossiped, Log: discard})
}

// serve starts a node with its worker.
func (o *others) serve(t *testing.T, st store.Store, runsSteps bool) *Upgrade {
	u, err := o.start(t, st)
	must(t, err)
	t.Cleanup(worker.NewGroup(discard, nil).Start(u.Worker(func() bool { return runsSteps })))
	return u
}

// A migration would stop an older node under its players.
func TestOlderNodeStopsTheUpgrade(t *testing.T) {
	for name, c := range map[string]struct {
		others  *others
		refused bool
	}{
		"0.6.0 in the roster":  {&others{entry: entryOf060}, true},
		"0.5.0 in gossip":      {&others{members: []Node{{Address: "b:1", Format: 3}}}, true},
		"0.6.0 has just died":  {&others{entry: entryOf060, isDead: true}, false},
		"0.7.0 in the roster":  {&others{entry: entryOf070}, false},
		"0.7.0 in gossip":      {&others{members: []Node{{Address: "b:1", Format: 5}}}, false},
		"this release, unsure": {&others{entry: `"condition":0,"format":5`}, false},
		"nobody":               {&others{}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				st := fillOldBoard(t, mem.New())
				_, err := c.others.start(t, st)
				if !c.refused {
					must(t, err)
					wantFormat(t, st, Previous)
					return
				}
				if !errors.Is(err, ErrOlderNode) || !strings.Contains(err.Error(), "b:1. "+UpgradeAdvice) {
					t.Errorf("got %v, want a refusal with the node and the steps", err)
				}
				wantFormat(t, st, 0)
			})
		})
	}
}

// Releases before 0.6.0 have no roster, and may join this node only after its start.
func TestOlderNodeThatJoinsLateStopsTheUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := &others{}
		time.AfterFunc(3*time.Second, func() { o.set(func() { o.members = []Node{{Address: "b"}} }) })
		if _, err := o.start(t, fillOldBoard(t, mem.New())); !errors.Is(err, ErrOlderNode) {
			t.Errorf("got %v, want ErrOlderNode", err)
		}
	})
}

func TestOnlyTheFirstStartWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		migrated := fillOldBoard(t, mem.New())
		must(t, To(t.Context(), migrated, Previous))
		began := time.Now()
		for _, st := range []store.Store{migrated, mem.New()} {
			_, err := new(others).start(t, st)
			must(t, err)
		}
		if waited := time.Since(began); waited > 0 {
			t.Errorf("the starts have waited for %v", waited)
		}
	})
}

func TestNewBoardsAndSingleServersGetTheNewestFormatAtOnce(t *testing.T) {
	next := addStep(t)
	for _, config := range []Config{
		{Store: mem.New(), Roster: &others{}, Gossiped: new(others).gossiped, Log: discard},
		{Store: fillOldBoard(t, mem.New()), Log: discard},
	} {
		u, err := Start(t.Context(), config)
		must(t, err)
		wantFormat(t, config.Store, next)
		wantWaiting(t, u, "")
	}
}

// wantWaiting checks whether the newest format is refused. reason is a part of the report, or "" if nothing may wait.
func wantWaiting(t *testing.T, u *Upgrade, reason string) {
	t.Helper()
	must(t, u.Require(Previous))
	err, report := u.Require(Newest()), u.Report()
	if reason == "" {
		if err != nil || report != (board.UpgradeReport{Level: Newest()}) {
			t.Fatalf("got %v and %+v, want nothing to wait", err, report)
		}
		return
	}
	isRefusal := errors.Is(err, board.ErrUpgrading) && errors.Is(err, board.ErrRefused)
	if !isRefusal || report.Level != Previous || !strings.Contains(report.Reason, reason) {
		t.Fatalf("got %v and %+v, want a refusal because of %q", err, report, reason)
	}
	if strings.Contains(err.Error(), "b:1") {
		t.Errorf("a player learns a node's address: %v", err)
	}
}

// A step is all that a new format needs: the wait, the refusals and the report follow from it.
func TestNewFormatWaitsForTheLastNodeOfThePreviousRelease(t *testing.T) {
	for name, c := range map[string]struct{ run, upgrade func(*others) }{
		"a member": {
			run:     func(o *others) { o.members = []Node{{Address: "b:1", Format: 5}} },
			upgrade: func(o *others) { o.members = []Node{{Address: "b:1", Format: 6}} },
		},
		"a node outside the cluster": {
			run:     func(o *others) { o.entry = entryOf070 },
			upgrade: func(o *others) { o.entry = entryOfNext },
		},
		"a node that dies": {
			run:     func(o *others) { o.entry, o.isDead = entryOf070, false },
			upgrade: func(o *others) { o.isDead = true },
		},
	} {
		t.Run(name, func(t *testing.T) {
			addStep(t)
			synctest.Test(t, func(t *testing.T) {
				o, data := &others{}, mem.NewData()
				c.run(o)
				st := fillOldBoard(t, mem.NewShared(data))
				leader, follower := o.serve(t, st, true), o.serve(t, mem.NewShared(data), false)
				for range 2 { // the older node comes back once
					o.set(func() { c.run(o) })
					time.Sleep(time.Hour)
					wantWaiting(t, leader, "upgrade or stop b:1")
					o.set(func() { c.upgrade(o) })
					time.Sleep(goneAfter - 2*lookEvery)
					wantWaiting(t, follower, "for a minute")
					wantRows(t, st, "old")
				}
				time.Sleep(5 * lookEvery)
				wantWaiting(t, leader, "")
				wantWaiting(t, follower, "")
				wantRows(t, st, "new")
			})
		})
	}
}

func TestNewFormatWaitsWhileTheRosterIsUnreadable(t *testing.T) {
	addStep(t)
	synctest.Test(t, func(t *testing.T) {
		o := &others{}
		u := o.serve(t, fillOldBoard(t, mem.New()), true)
		o.set(func() { o.err = store.ErrBusy })
		time.Sleep(time.Hour)
		o.set(func() { o.err = nil })
		time.Sleep(goneAfter / 2) // the other nodes may still be reconnecting
		wantWaiting(t, u, "for a minute")
		time.Sleep(goneAfter)
		wantWaiting(t, u, "")
	})
}

// flakyLayout is a store that cannot write its layout number while err is set.
type flakyLayout struct {
	store.Store
	err atomic.Pointer[error]
}

func (s *flakyLayout) ExcludeOldReleases(context.Context) error {
	if err := s.err.Load(); err != nil {
		return *err
	}
	return nil
}

// A node that has read the new format in a round that failed must not refuse that format's changes for ever.
func TestNodeAdoptsTheNewFormatAfterAnError(t *testing.T) {
	addStep(t)
	synctest.Test(t, func(t *testing.T) {
		o, data := &others{}, mem.NewData()
		flaky := &flakyLayout{Store: fillOldBoard(t, mem.NewShared(data))}
		u := o.serve(t, flaky, true)
		flaky.err.Store(&store.ErrBusy)
		o.serve(t, mem.NewShared(data), true)
		time.Sleep(time.Hour)
		flaky.err.Store(nil)
		time.Sleep(time.Hour)
		wantWaiting(t, u, "")
	})
}

// Each read is a request to Cassandra.
func TestNodeReadsNothingInTheNewestFormat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := mem.New()
		new(others).serve(t, st, true)
		st.SetScript(func(c mem.Call) mem.Outcome {
			t.Errorf("the node calls the store: %+v", c)
			return mem.Normal()
		})
		time.Sleep(time.Minute)
	})
}
