package actors

import (
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// sessionTable maps sessions to their users. It is striped to reduce lock contention.
type sessionTable [64]struct {
	mu    sync.RWMutex // guards users
	users map[wire.SessionID]board.UserID
}

func (t *sessionTable) add(id wire.SessionID, userID board.UserID) {
	stripe := &t[id%wire.SessionID(len(t))]
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	if stripe.users == nil {
		stripe.users = map[wire.SessionID]board.UserID{}
	}
	stripe.users[id] = userID
}

func (t *sessionTable) user(id wire.SessionID) board.UserID {
	stripe := &t[id%wire.SessionID(len(t))]
	stripe.mu.RLock()
	defer stripe.mu.RUnlock()
	return stripe.users[id]
}

func (t *sessionTable) remove(id wire.SessionID) (board.UserID, bool) {
	stripe := &t[id%wire.SessionID(len(t))]
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	userID, ok := stripe.users[id]
	delete(stripe.users, id)
	return userID, ok
}

// people counts who is connected.
type people struct {
	mu         sync.Mutex // guards the fields below
	sessions   map[board.UserID]int
	spectators int
}

func (p *people) add(user board.UserID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if user == "" {
		p.spectators++
		return
	}
	if p.sessions == nil {
		p.sessions = map[board.UserID]int{}
	}
	p.sessions[user]++
}

func (p *people) remove(user board.UserID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if user == "" {
		p.spectators--
		return
	}
	if p.sessions[user]--; p.sessions[user] <= 0 {
		delete(p.sessions, user)
	}
}

func (p *people) count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.sessions) + p.spectators
}

func (p *people) connections() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	n := p.spectators
	for _, sessions := range p.sessions {
		n += sessions
	}
	return n
}

func (p *people) has(user board.UserID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sessions[user] > 0
}

// find calls match under the lock: it must be quick.
func (p *people) find(match func(board.UserID) bool, limit int) []board.UserID {
	p.mu.Lock()
	defer p.mu.Unlock()
	var found []board.UserID
	for user := range p.sessions {
		if len(found) < limit && match(user) {
			found = append(found, user)
		}
	}
	return found
}
