package actors

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// mutant breaks the cores from outside: its functions may change a message, a core or an effect. The simulation must catch every mutant.
type mutant struct {
	name           string
	shard          func(*simShard, any) any                     // before a shard's message
	afterShard     func(*simShard, any)                         // and after it
	shardEffect    func(*simShard, ShardEffect) ShardEffect     //
	user           func(*simUser, UserMessage) UserMessage      //
	userEffect     func(*simUser, UserEffect)                   // after it went to the shard
	block          func(*simBlock, RegionMessage) RegionMessage //
	blockEffect    func(*simBlock, RegionEffect) RegionEffect   //
	feed           func(*simFeed, FeedMessage) FeedMessage      //
	subscriber     func(SubscriberMessage) SubscriberMessage    //
	settingsWriter func(*simSettingsWriter, SettingsMessage) SettingsMessage
	resend         func(*sending)                                   // before a commit is retried
	store          func(*world, *store.Commit) (store.Result, bool) // instead of the store
	packet         func(*simPacket, *simNode)                       // before a packet arrives
	owned          func(*simShard, bool) bool                       // what a shard hears of its owner
	sessions       func(*world) uint64                              // the first session of a process
}

// simMutantSeeds is how many seeds the simulation gets to catch a mutant.
const simMutantSeeds = 20_000

// TestSimMutants breaks the cores, one rule at a time, and checks that the simulation notices.
func TestSimMutants(t *testing.T) {
	for _, m := range simMutants() {
		t.Run(m.name, func(t *testing.T) {
			seed, _ := firstFailure(1, simMutantSeeds, m)
			if seed == 0 {
				t.Fatalf("not caught within %d seeds", simMutantSeeds)
			}
			f := runSeed(seed, m, false).failure
			if f == nil {
				t.Fatalf("seed %d fails, and does not when it is run again", seed)
			}
			t.Logf("caught after %d seeds: %s: %s", seed, f.invariant, f.what)
		})
	}
}

func simMutants() []*mutant {
	return []*mutant{
		{name: "no turn check", user: mutantNoTurn},
		{name: "no ticket check", block: mutantNoTickets},
		{name: "low-water mark from uncommitted memory that drops", shardEffect: mutantMemoryLowWater, blockEffect: mutantDropSettled},
		{name: "refund of a placement", afterShard: mutantRefund},
		{name: "user acknowledges before the placement is durable", userEffect: mutantEarlyAccept},
		{name: "block acknowledges before its commit", blockEffect: mutantEarlyPlaced},
		{name: "checks not repeated at sealing", shard: mutantPermissive, afterShard: mutantStrict},
		{name: "removal over a newer placement", shard: mutantForgetOlder},
		{name: "stale generation accepted", shard: mutantAnyGeneration},
		{name: "changed bytes after an unknown outcome", resend: mutantResend},
		{name: "gap in the feed ignored", feed: mutantNoGap},
		{name: "store without a condition", store: mutantUnconditional},
		{name: "closed while the placement is under way", afterShard: mutantCloseEarly},
		{name: "sequence of the block, not of the chunk", block: mutantSequence},
		{name: "row read taken as it is", shard: mutantRawRow},
		{name: "ban forgotten by a removal", shard: mutantForgetBan},
		{name: "clock follows the wall", shard: mutantWallClock},
		{name: "user's history with the wrong commit", shard: mutantShortChain},
		{name: "lag repaired from where the node stands", subscriber: mutantRepairNothing},
		{name: "settings without compare and set", settingsWriter: mutantAnyBase},
		{name: "loop without a hop limit", packet: mutantNoHopLimit},
		{name: "packet for an earlier run accepted", packet: mutantAnyRun},
		{name: "sessions counted from one in every run", sessions: mutantFirstSessions},
		{name: "shard kept that is another's in the newest view", owned: mutantOldView},
		{name: "image of an old owner taken", feed: mutantOldImage},
		{name: "ownership by the view instead of the fence", store: mutantViewOwns},
	}
}

// mutantNoHopLimit forgets that a message was forwarded.
func mutantNoHopLimit(p *simPacket, _ *simNode) {
	message, err := decodeEnvelope(p.envelope)
	if err != nil {
		panic(err)
	}
	switch m := message.(type) {
	case forUser:
		switch inner := m.message.(type) {
		case PlaceTile:
			inner.Forwarded = false
			m.message = inner
		case RegisterSession:
			inner.Forwarded = false
			m.message = inner
		}
		p.envelope = encodeEnvelope(m)
	case ApplyPlacements:
		m.Forwarded = false
		p.envelope = encodeEnvelope(m)
	}
}

// mutantAnyRun accepts packets regardless of their incarnations.
func mutantAnyRun(p *simPacket, n *simNode) {
	p.to.Incarnation = n.node.Incarnation
	if from := n.view.Member(p.from.Address); from != nil {
		p.from.Incarnation = from.Incarnation
	}
}

// mutantFirstSessions gives the sessions of every process the same numbers.
func mutantFirstSessions(*world) uint64 { return 1 << 48 }

// mutantOldView lets a shard keep the ownership that it had in an older view.
func mutantOldView(s *simShard, owned bool) bool { return owned || s.core.loaded }

// mutantOldImage lets a feed accept an outdated image from a previous owner.
func mutantOldImage(f *simFeed, m FeedMessage) FeedMessage {
	if images, ok := m.(BlockImages); ok {
		for _, i := range images.Chunks {
			if c := f.core.chunk(i.Chunk); i.Sequence < c.head {
				c.head, c.sequence = i.Sequence-1, i.Sequence-1
			}
		}
	}
	return m
}

// mutantViewOwns skips the version check for partitions that a node owns in its own view.
func mutantViewOwns(w *world, c *store.Commit) (store.Result, bool) {
	n := w.byAddress(c.Head.Owner.Address)
	if c.Partition.Class != store.ClassShard || n == nil || n.node.Incarnation != c.Head.Owner.Incarnation ||
		n.sys.router.ownership.ShardOwner(int(c.Partition.Index)) != n.node.Address {
		return store.Result{}, false
	}
	if w.core.Head(c.Partition).Attempt == c.Head.Attempt {
		return store.Result{}, false // sent again
	}
	again := c.Clone()
	again.Head.Version = w.core.Head(c.Partition).Version + 1
	r := w.core.Commit(again)
	w.check.applied(again)
	return r, true
}

// mutantNoTurn lets every request take whatever turn the user has.
func mutantNoTurn(_ *simUser, m UserMessage) UserMessage {
	if p, ok := m.(PlaceTile); ok {
		p.Request.Turn = 0
		return p
	}
	return m
}

// mutantNoTickets lets a block forget which tickets it has seen.
func mutantNoTickets(b *simBlock, m RegionMessage) RegionMessage {
	if _, ok := m.(ApplyPlacements); ok && b.core.loaded {
		b.core.state.Shards = map[uint8]*store.ShardTickets{}
		clear(b.core.waiting)
	}
	return m
}

// mutantMemoryLowWater computes the low-water mark from memory instead of the committed outbox. Applied placements then raise it before their
// removal is durable.
func mutantMemoryLowWater(s *simShard, e ShardEffect) ShardEffect {
	send, ok := e.(SendPlacements)
	if !ok {
		return e
	}
	send.Message.LowWater = s.core.commits.version + 1
	for _, c := range s.core.outbox {
		if c.state == entryRecorded && c.At.Block() == send.Message.Block {
			send.Message.LowWater = min(send.Message.LowWater, c.Ticket.Commit)
		}
	}
	return send
}

// mutantDropSettled does not answer tickets below the low-water mark.
func mutantDropSettled(_ *simBlock, e RegionEffect) RegionEffect {
	if a, ok := e.(AnswerShard); ok {
		a.Message.Results = slices.DeleteFunc(slices.Clone(a.Message.Results), func(r ConfirmedTicket) bool { return r.Settled })
		return a
	}
	return e
}

// mutantRefund takes an overdue placement back: the user gets the turn again.
func mutantRefund(s *simShard, m any) {
	if _, ok := m.(ShardTick); !ok || s.index == board.OpsShard {
		return
	}
	for _, c := range s.core.outbox {
		if c.state != entryRecorded || !c.overdue || c.before.Turn+1 != c.Turn {
			continue
		}
		s.closeNow(c, 0)
		for _, u := range s.users {
			if u.id == c.User {
				u.core.row, u.core.placing = c.before, nil
			}
		}
	}
}

// mutantEarlyAccept answers as soon as the shard is asked.
func mutantEarlyAccept(u *simUser, e UserEffect) {
	ask, ok := e.(RequestPlacement)
	if !ok {
		return
	}
	u.s.n.w.check.answer(u, Answer{User: u.id, Outcome: board.PlaceOutcome{
		Verdict: board.VerdictCharged, Turn: ask.Turn, Nonce: ask.Nonce, At: ask.At, Colour: ask.Colour,
	}})
}

// mutantEarlyPlaced confirms placements as soon as their commit is sealed.
func mutantEarlyPlaced(b *simBlock, e RegionEffect) RegionEffect {
	if _, ok := e.(MakeBlockCommit); !ok {
		return e
	}
	for i, a := range b.core.arrivals {
		m := PlacementsConfirmed{Shard: int(a.Ticket.Shard), Block: b.id, Results: []ConfirmedTicket{
			{Ticket: a.Ticket, Sequence: b.core.sealed.Placements[i].Sequence, Version: b.core.commits.version + 1},
		}}
		if to := b.n.w.byAddress(a.from); to != nil {
			to.shard(m.Shard).box.put(m)
		}
	}
	return e
}

// mutantPermissive lets the last check see settings that allow everything, and no ban.
func mutantPermissive(s *simShard, m any) any {
	if _, ok := m.(ShardSlotGranted); !ok {
		return m
	}
	allowing := *s.core.rules
	settings := &allowing.Record.Settings
	settings.Frozen, settings.Protected, settings.Width, settings.Height = false, nil, board.SideMax, board.SideMax
	s.strict, s.core.rules = s.core.rules, &allowing
	return m
}

func mutantStrict(s *simShard, _ any) {
	if s.strict != nil {
		s.core.rules, s.strict = s.strict, nil
	}
}

// mutantForgetOlder records a placement before the removal of the user's previous one, which then overwrites the newer row.
func mutantForgetOlder(s *simShard, m any) any {
	for _, c := range s.core.queue {
		c.older = nil
	}
	return m
}

// mutantAnyGeneration accepts messages for an earlier generation of the shard.
func mutantAnyGeneration(s *simShard, m any) any {
	switch m := m.(type) {
	case ShardLoaded:
		m.Generation = s.core.generation
		return m
	case RowRead:
		m.Generation = s.core.generation
		if s.core.loaded && s.core.reads[m.User] == nil {
			s.core.reads[m.User] = new(rowChanges)
		}
		return m
	case RequestPlacement:
		m.Generation = s.core.generation
		return m
	case AskBan:
		m.Generation = s.core.generation
		return m
	}
	return m
}

// mutantResend seals a new commit instead of retrying the same one.
func mutantResend(s *sending) {
	if s.core.commits.inFlight != s.commit {
		return // of an earlier generation
	}
	s.commit = s.commit.Clone()
	s.commit.Head.Attempt = s.n.random() | 1
	s.core.commits.inFlight = s.commit
}

// mutantNoGap lets a feed take placements whose predecessors it has not seen.
func mutantNoGap(f *simFeed, m FeedMessage) FeedMessage {
	if a, ok := m.(PlacementsPublished); ok {
		for _, t := range a.Tiles {
			if c := f.core.chunk(t.Chunk); t.Sequence > c.head+1 {
				c.head = t.Sequence - 1
			}
		}
	}
	return m
}

// mutantRepairNothing treats a session that missed a frame as up to date.
func mutantRepairNothing(m SubscriberMessage) SubscriberMessage {
	f, ok := m.(FrameMade)
	if !ok {
		return m
	}
	f.Marks = slices.Clone(f.Marks)
	for i := range f.Marks {
		f.Marks[i].Before = f.Marks[i].Sequence
	}
	return f
}

// mutantAnyBase makes a change on top of whatever the settings are.
func mutantAnyBase(k *simSettingsWriter, m SettingsMessage) SettingsMessage {
	if c, ok := m.(ChangeSettings); ok && len(k.core.waiting) == 0 {
		c.Base = k.core.rules.Version()
		return c
	}
	return m
}

// mutantUnconditional lets the store accept a commit of any version.
func mutantUnconditional(w *world, c *store.Commit) (store.Result, bool) {
	if c.Partition.Class != store.ClassShard {
		return store.Result{}, false
	}
	again := c.Clone()
	again.Head.Version = w.core.Head(c.Partition).Version + 1
	r := w.core.Commit(again)
	w.check.applied(again)
	return r, true
}

// mutantCloseEarly treats a placement as applied as soon as it is sent.
func mutantCloseEarly(s *simShard, m any) {
	if _, ok := m.(ShardTick); !ok {
		return
	}
	for _, c := range s.core.outbox {
		if c.state == entryRecorded && c.Kind == board.KindUser {
			s.closeNow(c, 1)
			return
		}
	}
}

// closeNow confirms a placement without an answer from its region.
func (s *simShard) closeNow(c *outboxEntry, sequence uint64) {
	s.core.out = nil
	s.core.confirm(s.n.wallMs(), c, sequence, 1)
	s.do(s.core.out)
}

// mutantSequence makes the chunks of a block share one sequence.
func mutantSequence(b *simBlock, m RegionMessage) RegionMessage {
	if _, ok := m.(BlockSlotGranted); ok && b.core.loaded {
		for _, c := range b.core.state.Chunks {
			if c != nil {
				c.Sequence = max(c.Sequence, b.core.state.Version)
			}
		}
	}
	return m
}

// mutantRawRow passes a row on as the store gave it, whatever happened since.
func mutantRawRow(s *simShard, m any) any {
	read, ok := m.(RowRead)
	if !ok || read.Failed || !s.core.loaded || s.core.reads[read.User] == nil {
		return m
	}
	delete(s.core.reads, read.User)
	s.tell(read.User, UserRowLoaded{Generation: s.core.generation, Row: read.Row, Rules: s.core.rules})
	return ShardTick{}
}

// mutantForgetBan lets removals write rows without the bans that came meanwhile.
func mutantForgetBan(s *simShard, m any) any {
	if _, ok := m.(ShardSlotGranted); ok {
		for _, c := range s.core.outbox {
			c.banned = store.Ban{}
		}
	}
	return m
}

// mutantShortChain takes every placement for the one of the commit before.
func mutantShortChain(_ *simShard, m any) any {
	placed, ok := m.(PlacementsConfirmed)
	if !ok {
		return m
	}
	placed.Results = slices.Clone(placed.Results)
	for i := range placed.Results {
		placed.Results[i].Version--
	}
	return placed
}

// mutantWallClock lets a shard's clock jump back with the wall clock.
func mutantWallClock(s *simShard, m any) any {
	if _, ok := m.(ShardSlotGranted); ok {
		s.core.lastAtMs = 0
		for _, c := range s.core.queue {
			c.before.AtMs = min(c.before.AtMs, s.n.wallMs()-RemoveMs*10)
		}
	}
	return m
}
