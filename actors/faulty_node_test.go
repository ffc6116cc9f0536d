package actors

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testlog"
)

// These tests check I10 in virtual time. The fault table in test/system checks it with real processes.

// noticeWithin leaves the balancer 7 s of the 15 s that I10 allows.
const noticeWithin = 8 * time.Second

// machines is a cluster whose store has a roster.
type machines struct {
	t       *testing.T
	net     *testNet
	a, b, c *machine

	mu     sync.Mutex // guards roster
	roster map[string][]byte
}

// machine is a node with its own clock, and its own way to the roster.
type machine struct {
	*member
	all       *machines
	clock     *jumpingClock
	latencyMs atomic.Int64 // of the roster

	writesFail atomic.Bool // according to the store's health check
	log        testlog.Buffer
}

// machineStore is the store as one machine reaches it.
type machineStore struct {
	*mem.Store
	machine *machine
}

func (s machineStore) Health(ctx context.Context) store.Health {
	if s.machine.writesFail.Load() {
		return store.Health{Err: errors.New("no hosts")}
	}
	return s.Store.Health(ctx)
}

func onThreeMachines(t *testing.T, test func(*testing.T, *machines)) {
	synctest.Test(t, func(t *testing.T) {
		all := &machines{t: t, net: newTestNet(), roster: map[string][]byte{}}
		all.a, all.b, all.c = all.start("a", 0), all.start("b", 0), all.start("c", 0)
		<-time.After(5 * time.Second)
		test(t, all)
	})
}

func (all *machines) start(address string, ahead time.Duration) *machine {
	m := &machine{all: all, clock: &jumpingClock{SystemClock: *node.NewSystemClock(), shiftMs: ahead.Milliseconds()}}
	m.member = all.net.start(all.t, address, func(c *Config) {
		c.Roster, c.Clock, c.Store = m, m.clock, machineStore{c.Store.(*mem.Store), m}
		c.Logger = m.log.Logger()
	})
	return m
}

func (m *machine) RosterEntries(ctx context.Context) (map[string][]byte, int64, error) {
	select {
	case <-ctx.Done():
		return nil, 0, ctx.Err()
	case <-time.After(time.Duration(m.latencyMs.Load()) * time.Millisecond):
	}
	m.all.mu.Lock()
	defer m.all.mu.Unlock()
	return maps.Clone(m.all.roster), time.Now().UnixMilli(), nil
}

func (m *machine) PutRosterEntry(_ context.Context, address string, entry []byte) error {
	m.all.mu.Lock()
	defer m.all.mu.Unlock()
	m.all.roster[address] = entry
	return nil
}

// loseStore makes all calls of the store hang, until restore is called.
func (m *machine) loseStore() (restore func()) {
	restored := make(chan struct{})
	m.latencyMs.Store(time.Hour.Milliseconds())
	m.node.node.Store.(machineStore).SetScript(func(mem.Call) mem.Outcome {
		<-restored
		return mem.Normal()
	})
	return func() {
		m.latencyMs.Store(0)
		close(restored)
	}
}

func (m *machine) setCut(cut bool) {
	m.net.locked(func() { m.cut = cut })
	m.net.announceView()
	m.node.ViewChanged()
}

func (m *machine) change(edit func(*board.Settings)) error {
	next := m.node.Settings().Settings
	edit(&next)
	ctx, cancel := context.WithTimeout(m.all.t.Context(), time.Minute) // ends a wait for a lost store
	defer cancel()
	_, err := m.node.ChangeSettings(ctx, next.Version, next, "host", "test")
	return err
}

// wantWithout checks which duties the node has left to the others, and that it really owns nothing without duty.Own.
func (m *machine) wantWithout(lost duty.Set) {
	m.all.t.Helper()
	serving := false
	m.net.locked(func() { serving = m.serving })
	if got := duty.All &^ m.node.Duties(); got != lost || serving == lost.Has(duty.Own) {
		m.all.t.Errorf("%s has given up %q, want %q; it owns: %v", m.address, got, lost, serving)
	}
}

// wantFaults checks the node's status. Each fault is an address and a kind.
func (m *member) wantFaults(want ...string) {
	m.node.t.Helper()
	var got []string
	for _, f := range m.node.Cluster(context.Background()).Faults {
		got = append(got, f.Machine+" "+string(f.Kind))
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		m.node.t.Errorf("%s names the faults %q, want %q", m.address, got, want)
	}
}

// wantOnlyCFaulty checks that c has stepped back, and that the others have not, and name it.
func (all *machines) wantOnlyCFaulty(kind board.FaultKind, lost duty.Set) {
	all.t.Helper()
	all.c.wantWithout(lost)
	for _, m := range []*machine{all.a, all.b} {
		m.wantWithout(0)
		m.wantFaults("c " + string(kind))
	}
}

func (all *machines) wantHealthyAfter(d time.Duration) {
	all.t.Helper()
	<-time.After(d)
	for _, m := range []*machine{all.a, all.b, all.c} {
		m.wantWithout(0)
		m.wantFaults()
	}
}

func TestNodeWithoutTheStoreShowsNothingOutdated(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		const lost = duty.Own | duty.ShowRecords | duty.TakePlayers
		restore := all.c.loseStore()
		<-time.After(noticeWithin)
		all.wantOnlyCFaulty(board.FaultStore, lost)
		if err := all.a.change(func(s *board.Settings) { s.Private = true }); err != nil {
			t.Error(err)
		}
		<-time.After(3 * time.Second)
		all.wantOnlyCFaulty(board.FaultStore, lost|duty.ShowTiles)

		restoreA, restoreB := all.a.loseStore(), all.b.loseStore()
		<-time.After(time.Minute)
		all.a.wantWithout(0)
		all.c.wantWithout(duty.ShowTiles | duty.ShowRecords | duty.TakePlayers) // it is still out of date
		restoreA()
		restoreB()
		restore()
		all.wantHealthyAfter(15 * time.Second)
	})
}

func TestViewersKeepTheBoardWhileTheStoreIsDown(t *testing.T) {
	onThreeMachines(t, func(_ *testing.T, all *machines) {
		var restores []func()
		for _, m := range []*machine{all.a, all.b, all.c} {
			restores = append(restores, m.loseStore())
			<-time.After(400 * time.Millisecond)
		}
		for range 30 {
			all.wantHealthyAfter(time.Second)
		}
		for _, restore := range restores {
			restore()
		}
		all.wantHealthyAfter(15 * time.Second)
	})
}

func TestNodeWithoutPeersStepsBack(t *testing.T) {
	onThreeMachines(t, func(_ *testing.T, all *machines) {
		all.c.setCut(true)
		<-time.After(noticeWithin)
		all.wantOnlyCFaulty(board.FaultCut, duty.All&^duty.Write)
		all.c.wantFaults("c cut")

		restore := all.c.loseStore()
		for range 20 {
			<-time.After(time.Second)
			if duties := all.c.node.Duties(); duties&(duty.ShowTiles|duty.ShowRecords|duty.TakePlayers) != 0 {
				all.t.Errorf("a node that hears nobody may %v", duties)
			}
		}
		restore()
		all.c.setCut(false)
		all.wantHealthyAfter(15 * time.Second)
	})
}

func TestLastNodeKeepsServing(t *testing.T) {
	onThreeMachines(t, func(_ *testing.T, all *machines) {
		all.a.kill()
		all.b.kill()
		<-time.After(noticeWithin)
		all.c.wantWithout(0)
		all.c.wantFaults("a gone", "b gone")
		all.start("d", 0)
		<-time.After(2 * time.Second)
		all.c.wantFaults("b gone") // one new node replaces one
	})
}

func TestOnlyOneHalfLeavesTheBalancer(t *testing.T) {
	onThreeMachines(t, func(_ *testing.T, all *machines) {
		all.a.leave()
		all.c.setCut(true)
		<-time.After(noticeWithin)
		all.b.wantWithout(0)
		all.c.wantWithout(duty.TakePlayers)
		all.b.wantFaults("c cut")
		<-time.After(10 * time.Minute) // the shards now rarely look for the other half's commits
		err := all.b.change(func(s *board.Settings) { s.Private = true })
		<-time.After(3 * time.Second)
		if err != nil || !all.c.node.Settings().Private {
			all.t.Errorf("the other half has not heard that the board is private: %v", err)
		}
	})
}

func TestSlowNodeStepsBackUnlessOthersAreSlowToo(t *testing.T) {
	onThreeMachines(t, func(_ *testing.T, all *machines) {
		all.c.latencyMs.Store(700)
		<-time.After(noticeWithin)
		all.wantOnlyCFaulty(board.FaultSlow, duty.Own|duty.TakePlayers)
		all.b.latencyMs.Store(700)
		all.wantHealthyAfter(10 * time.Second)
	})
}

func TestFlappingNodeStaysOut(t *testing.T) {
	onThreeMachines(t, func(_ *testing.T, all *machines) {
		flap := func() {
			all.c.setCut(true)
			<-time.After(3 * time.Second)
			all.c.setCut(false)
			<-time.After(7 * time.Second)
		}
		flap()
		all.wantHealthyAfter(0)
		flap()
		all.wantOnlyCFaulty(board.FaultUnstable, duty.Own|duty.TakePlayers)
		all.wantHealthyAfter(30 * time.Second)
	})
}

func TestOnlyRepeatedCrashesAreAFault(t *testing.T) {
	onThreeMachines(t, func(_ *testing.T, all *machines) {
		restart := func(stop func(*member)) {
			stop(all.c.member)
			<-time.After(5 * time.Second)
			all.c = all.start("c", 0)
		}
		for _, stop := range []func(*member){(*member).leave, (*member).leave, (*member).kill} {
			restart(stop)
			all.wantHealthyAfter(2 * time.Second)
		}
		restart((*member).kill)
		<-time.After(2 * time.Second)
		all.wantOnlyCFaulty(board.FaultUnstable, duty.TakePlayers)
		all.wantHealthyAfter(40 * time.Second)
	})
}

func TestWrongClockChangesNothing(t *testing.T) {
	for name, fault := range map[string]func(*machines){
		"jumps ahead": func(all *machines) { all.c.clock.shift(time.Hour.Milliseconds()) },
		"jumps back":  func(all *machines) { all.c.clock.shift(-time.Hour.Milliseconds()) },
		"starts first": func(all *machines) {
			for _, m := range []*machine{all.a, all.b, all.c} {
				m.leave()
			}
			all.c = all.start("c", time.Hour)
			<-time.After(10 * time.Second)
			all.a, all.b = all.start("a", 0), all.start("b", 0)
		},
		"starts ahead": func(all *machines) {
			all.c.leave()
			all.c = all.start("c", time.Hour)
		},
	} {
		t.Run(name, func(t *testing.T) {
			onThreeMachines(t, func(t *testing.T, all *machines) {
				closing := board.PlannedChange{
					ID: "1", By: "host", AtMs: time.Now().Add(30 * time.Minute).UnixMilli(),
					Patch: board.SettingsPatch{Frozen: new(true)},
				}
				if err := all.a.change(func(s *board.Settings) { s.Plan = append(s.Plan, closing) }); err != nil {
					t.Fatal(err)
				}
				<-time.After(time.Second)
				fault(all)
				services := store.GuardCommits(all.c.node.node.Store, all.c.node.CheckWrite)
				_, commitErr := services.Commit(t.Context(), &store.Commit{})
				for i, err := range []error{
					commitErr, all.c.change(func(s *board.Settings) { s.Title = "new" }),
					all.c.node.Ban(t.Context(), board.Ban{User: "troll", UntilMs: board.BannedForever, By: "host"}),
				} {
					if !errors.Is(err, board.ErrRefused) {
						t.Errorf("change %d right after the fault: got %v, want a refusal", i, err)
					}
				}
				<-time.After(70 * time.Second) // longer than a node distrusts a jump
				all.wantOnlyCFaulty(board.FaultClock, duty.All&^duty.ShowTiles)
				all.b.leave() // as in a rolling restart
				<-time.After(noticeWithin)
				all.a.wantWithout(0)
				all.c.wantWithout(duty.All &^ duty.ShowTiles)
				all.a.leave()
				<-time.After(3 * time.Minute)
				if all.c.node.Settings().Frozen {
					t.Error("the event has closed early")
				}
			})
		})
	}
}

// A refused client doubles its pause. So a node refuses at once only if the client's next attempt can succeed elsewhere.
func TestRequestsWaitUnlessAnotherNodeServes(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		request := func() (served bool, took time.Duration) {
			began := time.Now()
			served = all.c.node.AwaitCurrent(t.Context(), duty.ShowTiles)
			return served, time.Since(began)
		}
		all.c.setCut(true)
		<-time.After(noticeWithin)
		if served, took := request(); served || took > 0 {
			t.Errorf("beside two serving nodes: served = %v after %v", served, took)
		}
		all.c.setCut(false)
		all.wantHealthyAfter(time.Minute)

		var repairs []func()
		for _, m := range []*machine{all.a, all.b, all.c} { // the switch fails
			repairs = append(repairs, m.loseStore(), func() { m.setCut(false) })
			m.setCut(true)
		}
		<-time.After(noticeWithin)
		if served, took := request(); served || took == 0 {
			t.Errorf("during the outage: served = %v after %v", served, took)
		}
		for _, repair := range repairs {
			repair()
		}
		<-time.After(5 * time.Second) // the nodes are still catching up
		if served, took := request(); !served || took == 0 {
			t.Errorf("after the outage: served = %v after %v", served, took)
		}
		all.wantHealthyAfter(10 * time.Second)
	})
}
