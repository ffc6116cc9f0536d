package actors

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testlog"
)

func (all *machines) each() []*machine { return []*machine{all.a, all.b, all.c} }

// refuseWrites makes the node's store hang, and its health check fail, until restore is called.
func (m *machine) refuseWrites() (restore func()) {
	endHang := m.loseStore()
	m.writesFail.Store(true)
	return func() {
		m.writesFail.Store(false)
		endHang()
	}
}

func (all *machines) wantStoreDown(want bool) {
	all.t.Helper()
	ctx := all.t.Context()
	for _, m := range all.each() {
		inCluster, inStatus := m.node.Cluster(ctx).StoreDown, m.node.Status(ctx).StoreDown
		if inCluster != want || inStatus != want {
			all.t.Errorf("%s: the store is down: %v and %v, want %v", m.address, inCluster, inStatus, want)
		}
	}
}

func (m *machine) wantLogged(words string, times int) {
	m.all.t.Helper()
	if got := strings.Count(m.log.String(), words); got != times {
		m.all.t.Errorf("%s has logged %q %d times, want %d:\n%s", m.address, words, got, times, m.log.String())
	}
}

func announce(s *board.Settings) { s.Announcement = "Database down" }

// When this fails, players read "Database down" on a board that works again.
func TestOutageIsNamedOnceAndRefusesChanges(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		var restores []func()
		for _, m := range all.each() {
			restores = append(restores, m.refuseWrites())
			<-time.After(700 * time.Millisecond)
		}
		<-time.After(time.Minute)
		all.wantStoreDown(true)
		err := all.a.change(announce)
		if !errors.Is(err, board.ErrNoStore) || !strings.Contains(err.Error(), "is down") {
			t.Errorf("got %v, want a refusal that names the outage", err)
		}
		for _, restore := range restores {
			restore()
			<-time.After(700 * time.Millisecond)
		}
		all.wantHealthyAfter(15 * time.Second)
		all.wantStoreDown(false)
		for _, m := range all.each() {
			m.wantLogged("the store is down", 1)
			m.wantLogged("the store works again", 1)
			m.wantLogged("level=WARN", 2)
			if got := m.node.Settings().Announcement; got != "" || m.node.OutageExplainsFailure(t.Context()) {
				t.Errorf("%s has the announcement %q, or still blames the outage", m.address, got)
			}
		}
		if err := all.a.change(announce); err != nil {
			t.Error(err)
		}
	})
}

func TestOneNodeWithoutTheStoreIsNoOutage(t *testing.T) {
	onThreeMachines(t, func(t *testing.T, all *machines) {
		defer all.c.refuseWrites()()
		for range 30 {
			<-time.After(time.Second)
			all.wantStoreDown(false)
		}
		all.a.wantFaults("c store")
		all.c.wantLogged("the store is down", 0)
		all.c.wantLogged("store health changed: this node cannot use the store", 1)
		err := all.c.change(announce)
		if !errors.Is(err, board.ErrNoStore) || !strings.Contains(err.Error(), "another") {
			t.Errorf("got %v, want the advice to use another node", err)
		}
	})
}

// I11: the probes time out at the longer delay, but writes still succeed.
func TestSlowStoreIsNoOutage(t *testing.T) {
	for _, delayMs := range []int64{700, 4000} {
		t.Run(fmt.Sprint(delayMs), func(t *testing.T) {
			onThreeMachines(t, func(t *testing.T, all *machines) {
				for _, m := range all.each() {
					m.latencyMs.Store(delayMs)
				}
				for range 30 {
					<-time.After(time.Second)
					all.wantStoreDown(false)
				}
				if err := all.a.change(announce); err != nil || all.a.node.OutageExplainsFailure(t.Context()) {
					t.Errorf("the change fails (%v), or the node hides failures", err)
				}
				all.a.wantLogged("store health changed", 0)
			})
		})
	}
}

// Moderators must still be able to act on a nearly full disk.
func TestFullEmbeddedStoreIsNoOutage(t *testing.T) {
	data := mem.NewData()
	var log testlog.Buffer
	withNode(t, mem.NewShared(data), func(c *Config) { c.Logger = log.Logger() }, func(n *testNode) {
		for _, failure := range []error{nil, store.ErrFull} {
			data.SetHealth(store.Health{LowSpace: true, Err: failure})
			<-time.After(2 * time.Second)
			err := n.CheckStore()
			blamesDisk := err != nil && strings.Contains(err.Error(), "disk")
			if n.StoreDown() || blamesDisk != (failure != nil) || failure == nil && err != nil {
				t.Errorf("with the error %v: the store is down: %v; a change gets %v", failure, n.StoreDown(), err)
			}
		}
		if got := log.String(); strings.Count(got, "the disk is nearly full") != 1 || strings.Contains(got, "is down") {
			t.Errorf("got the log %s", got)
		}
	})
}
