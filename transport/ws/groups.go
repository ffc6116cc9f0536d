package ws

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/wire"
)

// Each message wire.Groups makes a client fetch a group, so a node spreads these messages over time.
// A message has the state at the moment when it is sent. So it covers all edits since the last one, and a node
// keeps no queue of them.
const (
	// groupsCheckEvery is how often a node looks for sessions whose groups have changed.
	groupsCheckEvery = 250 * time.Millisecond
	// groupsBatch sessions get their messages at once, and the next ones groupsBatchGap later.
	groupsBatch    = 10
	groupsBatchGap = 10 * time.Millisecond
	// groupsSpreadMax is the time within which all sessions get their messages. With more sessions, the gap shrinks.
	groupsSpreadMax = 3 * time.Second
)

// Groups knows the versions of the groups. Its methods read only memory.
type Groups interface {
	// Progress returns a number that changes whenever a message may have changed. It is 0 while the groups are loading.
	Progress() uint64
	// Message returns the current message for a user, or for a spectator.
	Message(user board.UserID) wire.Groups
}

// groupsConn is the connection of a session that has asked for wire.Groups.
type groupsConn struct {
	wire.Conn
	server *Server
	user   board.UserID
	hello  sync.Once

	mu      sync.Mutex // guards the fields below
	idle    bool       // Hello is sent, and no call of tell is scheduled
	told    wire.Groups
	toldAny bool
}

// Send implements wire.Conn. The subscriber's first message is Hello, before which clients ignore everything.
func (c *groupsConn) Send(m wire.Prepared) wire.WriteStatus {
	status := c.Conn.Send(m)
	c.hello.Do(func() { go c.tell() })
	return status
}

// tell sends the current message, unless the client has it.
func (c *groupsConn) tell() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle = true
	m, due := c.due()
	if !due {
		return
	}
	if c.Conn.Send(wire.Prepare(&m)) == wire.WriteBusy {
		c.server.groupsUnsent.Store(true)
		return
	}
	c.told, c.toldAny = m, true
}

// due returns the current message, and whether the client lacks it. The caller holds mu.
func (c *groupsConn) due() (wire.Groups, bool) {
	groups := c.server.deps.Groups
	if groups.Progress() == 0 {
		return wire.Groups{}, false
	}
	m := groups.Message(c.user)
	return m, !c.toldAny || m != c.told
}

// schedule reports whether the caller has to call tell.
func (c *groupsConn) schedule() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.idle {
		return false
	}
	_, due := c.due()
	c.idle = !due
	return due
}

// GroupsWorker returns the work of sending wire.Groups to the sessions whose groups change.
func (s *Server) GroupsWorker() worker.Worker {
	var checked uint64
	round := func(context.Context) error {
		progress := s.deps.Groups.Progress()
		hadUnsent := s.groupsUnsent.Swap(false)
		if hadUnsent || progress != checked {
			checked = progress
			s.scheduleGroups()
		}
		return nil
	}
	return worker.Worker{Name: "group-notices", Delay: groupsCheckEvery, Every: groupsCheckEvery, Round: round}
}

func (s *Server) scheduleGroups() {
	var due []*groupsConn
	for _, session := range s.sessionList() {
		if session.groups != nil && session.groups.schedule() {
			due = append(due, session.groups)
		}
	}
	gap := min(groupsBatchGap, groupsSpreadMax/time.Duration(len(due)/groupsBatch+1))
	var delay time.Duration
	for batch := range slices.Chunk(due, groupsBatch) {
		time.AfterFunc(delay, func() {
			for _, c := range batch {
				c.tell()
			}
		})
		delay += gap
	}
}
