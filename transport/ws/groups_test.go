package ws

import (
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/wire"
)

// pinnedGroup is the version of a group that everybody sees; 0 while it is loading.
type pinnedGroup struct{ atomic.Uint64 }

func (g *pinnedGroup) Progress() uint64 { return g.Load() }

func (g *pinnedGroup) Message(board.UserID) wire.Groups {
	return wire.Groups{Pinned: board.GroupVersion{ID: "aaaaaaaa", Version: g.Load()}}
}

// crowd stands for the sockets of many sessions, and counts their messages wire.Groups.
type crowd struct {
	wire.Conn
	full atomic.Bool

	mu        sync.Mutex
	byVersion map[uint64]int
	byTenth   map[int64]int // by tenths of a second
}

func (c *crowd) Send(prepared wire.Prepared) wire.WriteStatus {
	if c.full.Load() {
		return wire.WriteBusy
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	m, _ := wire.DecodeServer(prepared[2:])
	if groups, ok := m.(*wire.Groups); ok {
		c.byVersion[groups.Pinned.Version]++
		c.byTenth[time.Now().UnixMilli()/100]++
	}
	return wire.WriteDone
}

func TestGroupMessagesAreSpreadAndMerged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const sessions, within = 6000, groupsCheckEvery + groupsSpreadMax
		group, sockets := &pinnedGroup{}, &crowd{byVersion: map[uint64]int{}, byTenth: map[int64]int{}}
		s := &Server{deps: Deps{Groups: group}, sessions: map[*session]struct{}{
			{}:                                   {}, // it has not asked
			{groups: &groupsConn{Conn: sockets}}: {}, // its Hello is not sent yet
		}}
		for range sessions {
			c := &groupsConn{Conn: sockets, server: s}
			s.sessions[&session{groups: c}] = struct{}{}
			c.Send(wire.Prepare(&wire.Me{})) // in the place of Hello
		}
		defer worker.NewGroup(slog.Default(), nil).Start(s.GroupsWorker())()
		wantAllTold := func(when string) {
			t.Helper()
			time.Sleep(within)
			sockets.mu.Lock()
			defer sockets.mu.Unlock()
			if got := sockets.byVersion[group.Load()]; got != sessions || sockets.byVersion[0] > 0 {
				t.Fatalf("%s, the sessions got these versions: %v", when, sockets.byVersion)
			}
		}
		synctest.Wait()
		group.Store(1)
		wantAllTold("after loading")

		for range 20 {
			group.Add(1)
			time.Sleep(10 * time.Millisecond)
		}
		wantAllTold("after a burst of edits")

		sockets.full.Store(true)
		group.Add(1)
		time.Sleep(within)
		sockets.full.Store(false)
		wantAllTold("after the sockets were full")

		sockets.mu.Lock()
		defer sockets.mu.Unlock()
		total := 0
		for _, count := range sockets.byTenth {
			total += count
			if count > sessions/5 {
				t.Errorf("%d clients would fetch the group within a tenth of a second", count)
			}
		}
		if total > 4*sessions {
			t.Errorf("edits were not merged: %v", sockets.byVersion)
		}
	})
}
