package actors

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// The world must settle within simQuietMs, in steps of simQuietStepMs. The limit is well above the longest cooldown, ban, clock jump and
// delay, plus two heartbeats.
const (
	simQuietMs     = 120_000
	simQuietStepMs = 250
	simArriveMs    = 500 // how long old messages are still under way

	simSettledMs = 2 * subscriber.HeartbeatMs // how long the world must stay settled
)

// settle stops all faults. Then every invariant must hold within a time limit.
func (w *world) settle() {
	w.quiet, w.storeDown = true, false
	w.log("quiet from here on")
	w.repairNodes()
	for i := range w.events { // messages in flight still arrive, and a node that is not the owner may serve them
		w.events[i].atMs = min(w.events[i].atMs, w.nowMs+simArriveMs)
	}
	w.lastPlacementsMs = w.nowMs
	if w.scenario.nodes > 1 {
		w.lastPlacementsMs += simArriveMs + partition.ForwardedGraceMs + shard.ReleaseMs
	}
	for _, c := range w.clients {
		for _, s := range c.sessions {
			s.conn.stalled = false
		}
	}
	settledAtMs, commitsBefore := w.nowMs, w.shardCommits()
	for end := w.nowMs + simQuietMs; w.nowMs < end; w.nowMs += simQuietStepMs {
		w.step++
		w.quietStep()
		w.runUntilIdle()
		w.check.bounds(w)
		if w.unsettled() != "" {
			settledAtMs, commitsBefore = w.nowMs, w.shardCommits()
		}
		// An idle shard checks its head with an empty commit, so the slots need to be free only at the end.
		if w.nowMs-settledAtMs > simSettledMs && w.slotsInUse() == "" {
			break
		}
	}
	if why := cmp.Or(w.unsettled(), w.slotsInUse()); why != "" {
		w.fail("stuck", "%s", why)
	}
	headChecksMax := uint64(len(w.shards)) * uint64(1+(w.nowMs-settledAtMs)/partition.HeadCheckMs)
	if commits := w.shardCommits() - commitsBefore; commits > headChecksMax {
		w.fail("stuck", "the idle shards have made %d commits, but need at most %d", commits, headChecksMax)
	}
	w.check.journals()
	w.check.replicas()
}

// shardCommits returns how many commits of shards the store has.
func (w *world) shardCommits() (commits uint64) {
	for _, index := range w.shards {
		commits += w.stored.Head(store.Shard(index)).Version
	}
	return commits
}

// slotsInUse names a node that holds or awaits a slot for a commit, or returns "".
func (w *world) slotsInUse() string {
	for _, n := range w.nodes {
		if slots := n.sys.store.Slots(); slots.Taken != 0 || slots.Queued != 0 {
			return n.node.Address + " has store slots in use"
		}
	}
	return ""
}

// repairNodes restarts all nodes that are down, and gives each the correct list of members.
func (w *world) repairNodes() {
	for _, n := range slices.Clone(w.zombies) {
		n.kill()
	}
	for _, n := range w.nodes {
		n.pausedUntilMs, n.cutUntilMs = 0, 0
		n.boot()
		n.cancelDrain()
		n.skewMs = min(max(n.skewMs, -20_000), 120) // at most 20 s behind or 120 ms ahead
		if w.scenario.nodes > 2 {
			n.skewMs = max(n.skewMs, -120) // with more skew, nodes would give up their shards and regions
		}
	}
	for _, n := range w.nodes {
		n.setTrueView()
		n.sys.Member.ViewChanged()
		if w.scenario.nodes == 1 {
			n.sys.node.Env.Go(func() { n.sys.Member.TakeOver(router.ViewChange{Merged: true}) }) // publishes again what the simulation has lost within the node
		}
	}
}

// quietStep lets every timer fire, opens the board, and lets each user place once more.
func (w *world) quietStep() {
	newest := w.check.rules
	if s := newest.Settings(); s.Frozen || s.CooldownMs > 400 || len(s.Protected) > 0 || s.Width != simSide {
		next := *s
		next.Frozen, next.CooldownMs, next.Protected, next.Width, next.Height = false, 400, nil, simSide, simSide
		w.submitSettings(w.nodes[0], newest.Version(), next)
	}
	for _, n := range w.nodes {
		for _, s := range n.shards {
			s.mailbox.put(shard.Tick{})
		}
		for _, r := range n.regions {
			r.receive(regionTick{})
		}
		n.sendStatus()
		n.feed.mailbox.put(feedPoll{feed.PollMs})
		n.sys.router.ToSubscribers(subscriber.Tick{})
	}
	for _, c := range w.clients {
		c.quietStep()
	}
}

// quietStep finishes the user's current placement, then makes a last one.
func (c *simClient) quietStep() {
	w := c.w
	if len(c.sessions) == 0 {
		c.connect()
		return
	}
	if w.nowMs < w.lastPlacementsMs {
		return // old messages may still be served by nodes that are not the owner
	}
	if c.current == nil && c.last == nil {
		c.last = &simRequest{user: c.id, turn: c.turn, nonce: w.rand.Uint64(), at: board.Point{X: w.rand.IntN(simSide), Y: w.rand.IntN(simSide)}, colour: 3}
		w.check.requests[c.last.nonce] = c.last
		c.current = c.last
	}
	if c.current == nil {
		if !c.last.accepted {
			c.last = nil // refused: try again
		}
		return
	}
	if w.nowMs-c.triedMs >= 1000 {
		c.submit(c.current)
	}
}

// unsettled describes what has not settled yet, or returns "".
func (w *world) unsettled() string {
	for _, c := range w.clients {
		if c.last == nil || !c.last.accepted || c.current != nil {
			return "user " + string(c.id) + " still tries to place"
		}
		for _, s := range c.sessions {
			if s.mirror == nil || !s.mirror.settled() {
				return fmt.Sprintf("session %d of %s on %s is not up to date: %s", s.id, c.id, s.n.node.Address, s.mirror)
			}
		}
	}
	for index, s := range w.check.shards {
		if len(s.state.Outbox) > 0 {
			return store.Shard(index).String() + " has pending placements"
		}
	}
	for _, n := range w.nodes {
		for _, s := range n.shards {
			if what := w.unfinished(s); what != "" {
				return s.mailbox.name + " " + what
			}
		}
	}
	return ""
}

// unfinished describes the unfinished work of a shard and its users.
func (w *world) unfinished(a *simActor) string {
	s := a.shell.(*shardActor)
	version, loaded := s.core.AppliedSettings(a.n.wallMs())
	switch owned := w.shardOwner(s.index) == a.n; {
	case !owned && loaded:
		return "still runs although another node owns it"
	case !owned:
		return ""
	case !loaded:
		return "is not loaded"
	case s.core.Busy():
		return "has unfinished placements, bans or jobs"
	case version != a.n.rules().Version():
		return "has not activated the newest settings"
	}
	for _, c := range a.children {
		if u := c.shell.(*userActor).core; u.Busy() {
			return "has a busy user " + string(u.ID())
		}
	}
	return ""
}

// journals checks that the journals hold every recorded placement (I2), and that blocks rebuild to the same state (I6).
func (k *checker) journals() {
	w := k.w
	for key, o := range k.recorded {
		if _, ok := k.placed[key]; !ok {
			w.fail("I2", "recorded but never applied: %+v", o)
		}
	}
	for _, r := range k.requests {
		if r.accepted && r.turn != 0 {
			if _, ok := k.placed[placementKey{r.user, r.turn, r.nonce}]; !ok {
				w.fail("I2", "accepted and not in the journal: %+v", r)
			}
		}
	}
	for id, full := range k.blocks {
		state := w.replay(id)
		if what := diffBlocks(full, state); what != "" {
			w.fail("I6", "block %v from snapshot and tail: %s", id, what)
		}
		for _, n := range w.nodes {
			for _, r := range n.regions {
				if b := r.shell.(*regionActor).byID[id]; b != nil && b.State() != nil && b.State().Version == full.Version {
					if what := diffBlocks(full, b.State()); what != "" {
						w.fail("I6", "%s: %s", r.mailbox.name, what)
					}
				}
			}
		}
	}
}

// diffBlocks describes the visible differences between two states of a block. Low-water marks may be higher in memory.
func diffBlocks(a, b *store.BlockState) string {
	if a.Version != b.Version {
		return "the versions differ"
	}
	for slot := range a.Chunks {
		x, y := a.Chunks[slot], b.Chunks[slot]
		if (x == nil) != (y == nil) || x != nil && !x.Equal(y) {
			return "a chunk differs"
		}
	}
	for shard, t := range a.Shards {
		for ticket, seen := range t.Seen {
			o := b.Shard(shard)
			if got, ok := o.Seen[ticket]; ticket.Commit >= o.LowWater && (!ok || got != seen) {
				return "a ticket is forgotten"
			}
		}
	}
	return ""
}

// replicas checks that every feed and every session shows what the journals add up to, bit for bit (I5).
func (k *checker) replicas() {
	w := k.w
	for _, n := range w.nodes {
		for id, full := range k.blocks {
			for slot, want := range full.Chunks {
				chunk := id.Chunk(slot)
				got := n.chunk(chunk)
				if want != nil && (got.Sequence != want.Sequence || *got.Tiles != want.Tiles) {
					w.fail("I5", "%s: chunk %v differs from the journal (sequence %d)", n.feed.mailbox.name, chunk, want.Sequence)
				}
			}
		}
		if err := n.feedCore().Check(); err != nil {
			w.fail("I5", "%s: %v", n.feed.mailbox.name, err)
		}
		for _, s := range n.subscribers {
			if s.shell.(*subscriberActor).core.Hashes() != n.feedCore().Hashes() {
				w.fail("I5", "%s and the feed have different hashes", s.mailbox.name)
			}
		}
	}
	for _, c := range w.clients {
		for _, s := range c.sessions {
			s.mirror.each(func(id board.ChunkID, have *simChunk) {
				want := &store.ChunkState{}
				if full := k.blocks[id.Block()]; full != nil && full.Chunks[id.IndexInBlock()] != nil {
					want = full.Chunks[id.IndexInBlock()]
				}
				if have.held != want.Sequence || have.tiles != want.Tiles {
					w.fail("I5", "session %d of %s on %s: chunk %v is at sequence %d (position %d, tick %d of %d), the journal at %d", s.id, c.id,
						s.n.node.Address, id, have.held, have.position, have.tick, s.mirror.tick, want.Sequence)
				}
			})
		}
	}
	if len(w.clients) > 0 && k.heartbeats == 0 {
		w.fail("I5", "no heartbeat was compared")
	}
}
