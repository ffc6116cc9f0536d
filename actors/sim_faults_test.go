package actors

import (
	"slices"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
)

// tickSome fires timers at irregular intervals.
func (w *world) tickSome() {
	all := append(slices.Clone(w.nodes), w.zombies...)
	n := all[w.rand.IntN(len(all))]
	if !n.up || n.isPaused() {
		return
	}
	switch w.rand.IntN(6) {
	case 0:
		w.pick(n.shards).mailbox.put(shard.Tick{})
	case 1:
		if len(n.regions) > 0 {
			w.pick(n.regions).receive(regionTick{})
		}
	case 2, 3:
		n.feed.mailbox.put(feedPoll{feed.PollMs})
	case 4:
		w.pick(n.subscribers).mailbox.put(subscriber.Tick{Online: len(w.clients)})
	case 5:
		if w.chance(0.2) {
			n.sendStatus()
		} else if w.scenario.nodes > 1 {
			n.sys.router.PublishToPeers()
		}
	}
}

func (w *world) faults() {
	o := &w.scenario
	n := w.someNode()
	for _, f := range []struct {
		p  float64
		do func(*simNode)
	}{
		{o.crashActor, w.crashOne},
		{o.crashNode, w.crashNode},
		{o.wrongView, w.giveWrongView},
		{o.claim, w.claimAll},
		{o.status, (*simNode).sendStatus},
		{o.cut, w.cut},
		{o.drain, w.drainNode},
		{o.pause, w.pauseNode},
		{o.crashFeed, w.crashFeed},
		{o.crashFeed, w.crashSubscriber},
		{o.reload, w.reloadShard},
		{o.clockShift, w.shiftClock},
		{o.settings, w.changeSettings},
		{o.ban, func(*simNode) { w.ban() }},
		{o.job, func(*simNode) { w.startJob() }},
		{o.idle, w.stopIdleUsers},
		{o.snapshot, w.snapshotSome},
		{o.outage, func(*simNode) { w.storeDown, w.storeUpAtMs = true, w.nowMs+w.between(50, 3000) }},
		{o.stall, func(*simNode) { w.stallSome() }},
		{o.reconnect, func(*simNode) { w.reconnectSome() }},
		{o.retireRegions, w.retireSome},
		{o.health, w.changeHealth},
		{o.crashFeed, func(n *simNode) { w.crash(n.writer) }},
	} {
		if w.faultHappens(f.p) && n.up && !n.isPaused() {
			f.do(n)
		}
	}
	if w.storeDown && w.nowMs >= w.storeUpAtMs {
		w.storeDown = false
	}
}

func (w *world) pick(actors []*simActor) *simActor { return actors[w.rand.IntN(len(actors))] }

// crashOne crashes a shard, a region or some users.
func (w *world) crashOne(n *simNode) {
	switch w.rand.IntN(3) {
	case 0:
		w.crash(w.pick(n.shards))
	case 1:
		if len(n.regions) > 0 {
			w.crash(w.pick(n.regions))
		}
	case 2:
		for _, s := range n.shards {
			if len(s.children) > 0 && w.chance(0.7) {
				w.crash(w.pick(s.children))
			}
		}
	}
}

// crash restarts an actor. It may also lose its waiting messages, except those that pass a store slot or a write slot.
func (w *world) crash(a *simActor) {
	keep := w.chance(0.55)
	w.log("crash of %s, keeps its mailbox: %v", a.mailbox.name, keep)
	a.mailbox.queue = slices.DeleteFunc(a.mailbox.queue, func(m any) bool {
		switch m.(type) {
		case shard.SlotGranted, region.SlotGranted, subscriber.WritePermitGranted, writePermitWanted, writePermitReturned:
			return false
		}
		return !keep
	})
	a.restart()
}

// crashNode ends a node's process and starts another later. Sometimes the old one keeps running for a while and reaches only the store, like a
// machine that was wrongly taken for dead.
func (w *world) crashNode(n *simNode) {
	w.log("crash of %s", n.node.Address)
	w.formerMembers = append(w.formerMembers, n.member())
	next := newSimNode(w, n.index)
	next.serving = w.scenario.nodes == 1
	w.nodes[n.index] = next
	if w.scenario.nodes > 1 && w.chance(0.3) {
		w.log("%s keeps running in isolation", n.node.Address)
		n.cutUntilMs = w.nowMs + 1<<40
		n.setView(nil)
		w.zombies = append(w.zombies, n)
		w.after(w.between(500, 8000), "zombie ends", n.kill)
	} else {
		n.kill()
	}
	if w.scenario.nodes == 1 || !w.someNode().up || w.chance(0.5) {
		next.boot()
	} else {
		w.after(w.between(100, 5000), "node starts", next.boot)
	}
	w.moveSessions(n)
	w.gossip(next)
}

// boot starts a node that is down, and lets it serve after a while.
func (n *simNode) boot() {
	if n.up || n.w.nodes[n.index] != n {
		return // it is running, or was replaced before it could start
	}
	n.w.log("%s starts", n.node.Address)
	n.start()
	n.setTrueView()
	n.w.gossip(n)
	n.later(n.w.between(0, 500), "serves", func() { n.Serve(true) })
}

// kill ends the node's process.
func (n *simNode) kill() {
	n.up = false
	for _, a := range n.actors {
		a.mailbox.close()
	}
	n.w.zombies = slices.DeleteFunc(n.w.zombies, func(o *simNode) bool { return o == n })
}

// drainNode lets a node give up what it owns. Then it leaves, or is killed before it is done, or stays.
func (w *world) drainNode(n *simNode) {
	if w.scenario.nodes == 1 || !n.serving {
		return
	}
	n.sys.node.Draining.Store(true)
	n.Serve(false)
	if !n.sys.node.OthersServe() {
		n.setHealth(board.CodeDraining)
	}
	w.after(w.between(50, 3000), "drained", func() {
		switch {
		case w.quiet || !n.up || n.isPaused() || w.nodes[n.index] != n:
		case w.chance(0.7):
			w.crashNode(n)
		default:
			n.cancelDrain()
		}
	})
}

// cancelDrain cancels the drain of a node.
func (n *simNode) cancelDrain() {
	n.sys.node.Draining.Store(false)
	n.setHealth(board.CodeOK)
	n.Serve(true)
}

// crashFeed gives a node a fresh feed; its blocks are announced again.
func (w *world) crashFeed(n *simNode) { w.crash(n.feed) }

// crashSubscriber restarts a node's subscriber. That closes its sessions, and their clients reconnect.
func (w *world) crashSubscriber(n *simNode) {
	w.crash(w.pick(n.subscribers))
	w.moveSessions(n)
}

// moveSessions reconnects the clients of a node.
func (w *world) moveSessions(n *simNode) {
	for _, c := range w.clients {
		for _, s := range c.sessions {
			if s.n == n {
				s.reconnect(w.someNode())
			}
		}
	}
}

// reloadShard makes a shard reload.
func (w *world) reloadShard(n *simNode) {
	s := w.pick(n.shards)
	w.log("%s reloads", s.mailbox.name)
	s.receive(router.ProcessResumed{})
}

// repeatAfterReload gives a shard a request of an earlier generation. A very slow user actor causes that in only one of thousands of seeds,
// so this forces it.
func (w *world) repeatAfterReload(shard *simActor, request user.RequestPlacement) {
	shard.n.later(w.between(100, 8000), "stale request", func() {
		if shard.shell.(*shardActor).core.Generation() != request.Generation {
			shard.mailbox.put(request)
		}
	})
}

// pauseNode pauses a node's process. The others may notice. The node itself may notice soon after it resumes, with old messages still queued.
func (w *world) pauseNode(n *simNode) {
	n.pausedUntilMs = w.nowMs + w.between(50, 8000)
	w.log("%s is paused", n.node.Address)
	for _, o := range w.nodes {
		if o != n && w.chance(0.5) {
			o.later(w.between(0, 4000), "drops a paused node", func() {
				if n.isPaused() {
					o.setView(slices.DeleteFunc(slices.Clone(o.view.Members), func(m cluster.Member) bool { return m.Address == n.node.Address }))
				}
			})
		}
	}
	n.later(w.between(0, 100), "resumes", func() {
		w.gossip(n)
		if w.chance(0.7) {
			n.sys.Member.ProcessResumed()
		}
	})
}

func (w *world) shiftClock(n *simNode) {
	if w.chance(0.7) {
		n.skewMs = w.between(-120, 120)
		return
	}
	n.skewMs -= w.between(200, 20_000) // a jump back
}

func (w *world) stopIdleUsers(n *simNode) {
	for _, s := range n.shards {
		for _, u := range s.children {
			if w.chance(0.5) {
				c := s.shell.(*shardActor).users[u.shell.(*userActor).core.ID()]
				u.mailbox.put(user.CheckIdle{MessageCount: c.messages})
			}
		}
	}
}

func (w *world) snapshotSome(n *simNode) {
	for _, r := range n.regions {
		if w.chance(0.5) {
			r.mailbox.put(region.SnapshotBlocks{Reply: func() {}})
		}
	}
}

func (w *world) retireSome(n *simNode) {
	if len(n.regions) > 0 {
		r := w.pick(n.regions)
		n.sys.router.ForgetRegion(r.shell.(*regionActor).id, r.pid)
		r.mailbox.put(router.RetireRegion{})
		n.sys.Member.LoadOwnedBlocks(w.stored.Blocks(), true)
	}
}

// changeHealth makes a node distrust its clock or its store, or trust them again.
func (w *world) changeHealth(n *simNode) {
	codes := []board.Code{board.CodeOK, board.CodeOK, board.CodeClock, board.CodeStore, board.CodeDraining}
	n.setHealth(codes[w.rand.IntN(len(codes))])
}

func (n *simNode) setHealth(refuse board.Code) { n.sys.health.SetRefusal(refuse) }

func (w *world) stallSome() {
	for _, c := range w.clients {
		for _, s := range c.sessions {
			if w.chance(0.3) {
				s.conn.stalled = !s.conn.stalled
			}
		}
	}
}

func (w *world) reconnectSome() {
	for _, c := range w.clients {
		switch {
		case len(c.sessions) < 3 && w.chance(0.2):
			c.connect()
		case len(c.sessions) > 0 && w.chance(0.2):
			c.sessions[w.rand.IntN(len(c.sessions))].reconnect(w.someNode())
		case len(c.sessions) > 1 && w.chance(0.1):
			s := c.sessions[0]
			s.n.sys.Sessions.Disconnect(s.id)
			s.conn.closed = true
			c.sessions = slices.Delete(c.sessions, 0, 1)
		}
	}
}
