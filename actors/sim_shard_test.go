package actors

import (
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// simShard is the shard actor of a node, the parent of its user actors.
type simShard struct {
	n     *simNode
	index int
	core  *Shard
	box   *box
	users []*simUser

	parked map[board.UserID][]SessionRef // sessions of users without an actor

	strict *Rules // of a mutant
}

type simUser struct {
	s    *simShard
	id   board.UserID
	core *User
	box  *box
	sent uint64
}

func newSimShard(n *simNode, index int) *simShard {
	s := &simShard{n: n, index: index}
	s.box = n.w.newBox(n, fmt.Sprintf("%s/shard%d", n.node.Address, index), s.receive)
	s.start()
	return s
}

// shard returns one of the node's shards that has simulated users.
func (n *simNode) shard(index int) *simShard {
	return n.shards[slices.Index(n.w.shards, index)]
}

// simParkedRow brings the row of a user without an actor.
type simParkedRow struct {
	session SessionRef
	read    RowRead
}

func (s *simShard) start() {
	s.parked = map[board.UserID][]SessionRef{}
	s.core = NewShard(s.index, s.n.node, s.n.rules(), s.n.random)
	if s.n.refuse != board.CodeOK {
		s.box.put(HealthChanged{Refuse: s.n.refuse})
	}
	s.owned(ownerChanged{owned: s.n.sys.router.ownership.ShardOwner(s.index) == s.n.node.Address})
	s.box.put(ShardTick{})
}

// owned follows a change of the view, as the shell does.
func (s *simShard) owned(m ownerChanged) {
	if s.n.w.mutant.owned != nil {
		m.owned = s.n.w.mutant.owned(s, m.owned)
	}
	s.do(s.core.SetOwned(s.n.wallMs(), m))
	for _, user := range slices.Sorted(maps.Keys(s.parked)) {
		s.parked[user] = slices.DeleteFunc(s.parked[user], func(o SessionRef) bool { return !s.n.sys.router.ownership.Alive(o.Node) })
	}
}

func (s *simShard) receive(m any) {
	wall := s.n.wallMs()
	if mutate := s.n.w.mutant.shard; mutate != nil {
		m = mutate(s, m)
	}
	switch m := m.(type) {
	case ownerChanged:
		s.owned(m)
	case forgetAll:
		s.do(s.core.Forget(wall))
	case forUser:
		if !s.n.sys.router.passOn(s.index, m) && !s.withoutActor(m) {
			s.do(s.core.ForUser(wall, m.user, m.message))
		}
	case simParkedRow:
		s.parkedRow(wall, m)
	case UserIdle:
		s.idle(m)
	case UserEffect:
		s.do(s.core.FromUser(wall, m))
	case ShardSlotGranted:
		s.seal(wall, m)
	case ShardMessage:
		generation := s.core.Generation()
		s.do(s.core.Receive(wall, m))
		if s.core.Generation() != generation && s.n.sys.winnerIsGone(s.core.conflict.winner) {
			s.do(s.core.ViewChanged(wall))
		}
	}
	if after := s.n.w.mutant.afterShard; after != nil {
		after(s, m)
	}
}

func (s *simShard) instances(user board.UserID) bool {
	return slices.ContainsFunc(s.users, func(u *simUser) bool { return u.id == user })
}

// withoutActor registers and forgets sessions of users without an actor, as the shell does.
func (s *simShard) withoutActor(m forUser) bool {
	if s.instances(m.user) {
		return false
	}
	switch message := m.message.(type) {
	case ForgetSession:
		s.unpark(m.user, message.Session)
		return true
	case RegisterSession:
		if parked := s.parked[m.user]; len(parked) >= UserSessionsMax || slices.Contains(parked, message.Session) {
			return false
		}
		s.parked[m.user] = append(s.parked[m.user], message.Session)
		s.n.readRow(s, ReadRow{User: m.user}, func(read RowRead) { s.box.put(simParkedRow{message.Session, read}) })
		return true
	default:
		return false
	}
}

func (s *simShard) parkedRow(wallMs int64, m simParkedRow) {
	user := m.read.User
	if !slices.Contains(s.parked[user], m.session) {
		return
	}
	nowMs := s.core.Now(wallMs)
	if row := &m.read.Row; !m.read.Failed && row.BannedUntilMs <= nowMs && readyAtMs(row, s.n.rules(), s.n.node) <= nowMs {
		s.status(m.session, board.UserStatus{User: user, Turn: row.Turn + 1})
		return
	}
	s.unpark(user, m.session)
	s.do(s.core.ForUser(wallMs, user, RegisterSession{User: user, Session: m.session}))
}

func (s *simShard) unpark(user board.UserID, session SessionRef) {
	s.parked[user] = slices.DeleteFunc(s.parked[user], func(o SessionRef) bool { return o == session })
}

// seal lets the core seal its next commit. It sometimes hides removals from the core, to simulate a full commit without hundreds of rows.
func (s *simShard) seal(wallMs int64, m ShardSlotGranted) {
	var hidden []*outboxEntry
	if len(s.core.queue) > 0 && s.n.w.happens(s.n.w.odds.full) {
		for _, c := range s.core.outbox {
			if c.state == entryApplied {
				c.state = entryRecorded
				hidden = append(hidden, c)
			}
		}
	}
	effects := s.core.Receive(wallMs, m)
	for _, c := range hidden {
		c.state = entryApplied
	}
	s.do(effects)
}

func (s *simShard) do(effects []ShardEffect) {
	n, w := s.n, s.n.w
	for _, effect := range effects {
		if mutate := w.mutant.shardEffect; mutate != nil {
			effect = mutate(s, effect)
		}
		switch e := effect.(type) {
		case TellUser:
			s.tell(e.User, e.Message)
		case TellUsers:
			for _, u := range s.users {
				s.tell(u.id, e.Message)
			}
		case SendPlacements:
			n.sys.router.toBlock(e.Message.Block, e.Message)
		case LoadShard:
			n.loadShard(s, e.Generation)
		case ReadRow:
			n.readRow(s, e, func(read RowRead) { s.box.put(read) })
		case TakeShardSlot:
			n.takeSlot(s.box, ShardSlotGranted{})
		case DropShardSlot:
			n.release()
		case MakeShardCommit:
			n.commit(coreInstance{&s.core.commits, s.core.generation}, e.Commit, true, func(attempt uint64, r store.Result) {
				s.box.put(ShardCommitDone{Attempt: attempt, Result: r})
			})
		case ForwardToOwner:
			n.sys.router.toShardAt(e.Address, s.index, forUser{e.User, e.Message})
		case ShardNeedsSettings:
			n.sys.needSettings(e.Version)
		case StopUsers: // after their queued messages
			for _, u := range slices.Clone(s.users) {
				for len(u.box.queue) > 0 {
					m := u.box.queue[0]
					u.box.queue = u.box.queue[1:]
					u.receive(m)
				}
			}
			s.users = nil
			clear(s.parked)
		case TellNextOwner:
			n.sys.router.tellNextOwner(s.index)
		case ShardActive:
			w.check.active(e)
		case NeedChunk:
			n.feed.box.put(GetTiles{Chunk: e.Chunk, Reply: func(i ChunkImage) { s.box.put(ChunkRead{Chunk: i.Chunk, Tiles: i.Tiles}) }})
		case NeedPlan:
			planned := w.plan(e)
			w.send("plan", func() { s.box.put(planned) })
		case ReportProblem:
			w.fail("panic", "%s: %v", e.What, e.Err)
		}
	}
}

func (s *simShard) user(id board.UserID) *simUser {
	i := slices.IndexFunc(s.users, func(u *simUser) bool { return u.id == id })
	if i >= 0 {
		return s.users[i]
	}
	u := &simUser{s: s, id: id}
	u.box = s.n.w.newBox(s.n, s.box.name+"/"+string(id), u.receive)
	u.start()
	s.users = append(s.users, u)
	for _, session := range s.parked[id] {
		u.sent++
		u.box.put(RegisterSession{User: id, Session: session, Rules: s.n.rules()})
	}
	delete(s.parked, id)
	return u
}

func (u *simUser) start() {
	u.core = NewUser(u.id, u.s.n.node, u.s.core.Generation(), u.s.n.w.nextInstance())
}

func (s *simShard) tell(user board.UserID, m UserMessage) {
	u := s.user(user)
	u.sent++
	u.box.put(m)
}

func (s *simShard) idle(m UserIdle) {
	for _, u := range s.users {
		if u.id == m.User && m.Idle && u.sent == m.Messages {
			s.parked[m.User] = m.Sessions
			s.stop(m.User)
			return
		}
	}
}

func (s *simShard) stop(user board.UserID) {
	s.users = slices.DeleteFunc(s.users, func(u *simUser) bool { return u.id == user })
}

func (u *simUser) receive(m any) {
	w := u.s.n.w
	message := m.(UserMessage)
	if mutate := w.mutant.user; mutate != nil {
		message = mutate(u, message)
	}
	for _, effect := range u.core.Receive(u.s.n.wallMs(), message) {
		switch e := effect.(type) {
		case Answer:
			w.check.answer(u, e)
			u.s.n.sys.router.answer(e.To, e.Outcome)
		case TellStatus:
			u.s.status(e.To, e.Status)
		case AskRow, RequestPlacement, AskBan, UserIdle:
			u.s.box.put(e)
			if w.mutant.userEffect != nil {
				w.mutant.userEffect(u, e)
			}
		}
	}
}

// status carries a user's status to a session.
func (s *simShard) status(to SessionRef, status board.UserStatus) {
	s.n.w.check.status(s.index, status)
	s.n.sys.router.status(to, status)
}
