package actors

import (
	"testing"

	"github.com/placed-board/placed/test/kit/testmutant"
)

// fullCommits makes some commits of a shard too full for removals. That is legal, but a few simulated users cannot
// cause it.
var fullCommits = testmutant.Patch{"shard/commit_builder.go", "b.shard.awaitingRemoval == 0", "OLD || MUTANT && len(b.shard.queue) > 0 && b.shard.random()%3 == 0"}

// mutants are bugs that the simulation must catch.
var mutants = map[string][]testmutant.Patch{
	// Users and shards.
	"no turn check": {{"user/user.go", "if p := u.placing; p != nil && isRetry(", "if MUTANT { r.Turn = 0 }; OLD"}},
	"user acknowledges before the placement is durable": {{
		"user/user.go", "u.emit(RequestPlacement{",
		"if MUTANT { o := u.placing.unknown(); o.Verdict = board.VerdictCharged; u.answerAll(o) }; OLD",
	}},
	"checks not repeated at sealing":               {{"shard/commit_builder.go", "return placement.Check(", "if MUTANT { return board.CodeOK, 0 }; OLD"}},
	"removal over a newer placement":               {fullCommits, {"shard/commit_builder.go", "entry.previous != nil", "!MUTANT && OLD"}},
	"ban forgotten by a removal":                   {{"shard/commit_builder.go", "row.Ban = b.ban(entry.User, entry.ban)", "if MUTANT { entry.ban = store.Ban{} }; OLD"}},
	"shard clock runs backwards":                   {{"shard/shard.go", "return max(wallMs, s.lastAtMs", "if MUTANT { return wallMs }; OLD"}},
	"stale row used":                               {{"shard/load.go", "row := &loaded.Row", "if MUTANT { s.tell(userID, loaded); return }; OLD"}},
	"retry without a turn refused from an old row": {{"user/user.go", "needsFreshRow(code) &&", "OLD !(MUTANT && r.Turn == 0 && code == board.CodeCooldown) &&"}},
	"no allowance for another node's clock":        {{"user/rule.go", "if row.Node != node.ID", "OLD && !MUTANT"}},
	"stale generation accepted": {
		{"shard/load.go", "m.Generation != s.generation || s.loaded", "!MUTANT && OLD"},
		{"shard/load.go", "m.Generation != s.generation || !s.loaded", "!MUTANT && OLD"},
		{"shard/shard.go", "e.Generation != s.generation {", "!MUTANT && OLD"},
		{"shard/shard.go", "e.Generation != s.generation: // the user actor", "!MUTANT && OLD"},
	},
	"commits bypass the cache": {{"shard/shard.go", "s.cacheCommitted(sealed.rows)", "if !MUTANT { OLD }"}},
	"evicted user has no row":  {{"shard/row_cache.go", "medianMs := times[", "if was := c.scan; MUTANT { defer func() { c.scan = was }() }; OLD"}},
	"refund of a placement": {
		{"shard/deliver.go", "entry.answeredCharged = true", "OLD; if MUTANT { s.confirm(wallMs, entry, 0, 1); s.out = s.out[:len(s.out)-1] }"},
		{"user/user.go", "p.answeredCharged = true", "if MUTANT { u.row.Turn--; u.placing = nil; break }; OLD"},
	},
	"removed while the placement is under way": {{"shard/deliver.go", "resend = append(resend, entry)", "OLD; if MUTANT { s.confirm(wallMs, entry, 1, 1) }"}},
	"user's history with the wrong commit":     {{"shard/deliver.go", "s.confirm(wallMs, perBlock.entries[i]", "if MUTANT { r.Version-- }; OLD"}},
	"low-water mark from uncommitted state": {
		{"shard/outbox.go", "return perBlock.entries[0].Ticket.Commit", "for _, entry := range perBlock.entries { if MUTANT && entry.state == entryPending { return entry.Ticket.Commit } }; OLD"},
		{"shard/deliver.go", "if r.BelowLowWater {", "OLD if MUTANT { continue }"},
	},
	"shard kept although another node owns it": {{"shard/handover.go", "&& !s.ownedElsewhere:", "&& !(MUTANT && s.loaded) OLD"}},

	// Saved turns.
	"saved turn is not used up":    {{"../board/throttle.go", "savedMs = (b.count-1)", "if MUTANT && r.limit > 1 { b.count++ }; OLD"}},
	"turns saved beyond the limit": {{"../board/throttle.go", "lengthMs: math.MaxInt64}", "OLD; if MUTANT && r.limit > 1 { b.count++ }"}},
	"newcomer starts with all turns": {{
		"../board/throttle.go", "return Turns{Count: 1}, 0",
		"if r := t.rates[len(t.rates)-1]; MUTANT { return Turns{Count: 1}, (r.limit - 1) * r.cooldownMs }; OLD",
	}},
	"saved turns missing in the outbox": {{"../store/records.go", "c.SavedMs = d.varint()", "OLD; if MUTANT { c.SavedMs = 0 }"}},

	// Blocks.
	"no ticket check": {{"region/block.go", "tickets := b.state.Shard(", "if MUTANT { clear(b.state.Shards); clear(b.byTicket) }; OLD"}},
	"block acknowledges before its commit": {{"region/block.go", "placedInCommit[entry.At] = true", `OLD; if MUTANT {
		results := []shard.ConfirmedTicket{{Ticket: entry.Ticket, Sequence: p.Sequence, Version: version}}
		b.emit(AnswerShard{entry.from, shard.PlacementsConfirmed{Shard: int(entry.Ticket.Shard), Block: b.id, Results: results}})
	}`}},
	"sequence of the block, not of the chunk": {{"region/block.go", "p.Sequence = c.Sequence + nth", "if MUTANT { c.Sequence = max(c.Sequence, b.state.Version) }; OLD"}},

	// Feed, subscribers and settings.
	"gap in the feed ignored": {{"feed/feed.go", "c := f.ensureChunk(t.Chunk)", "OLD; if MUTANT { c.received = max(c.received, t.Sequence-1) }"}},
	"outdated image accepted": {{
		"feed/full_board.go", "c := f.ensureChunk(image.Chunk)",
		"OLD; if MUTANT && image.Sequence < c.received { c.received, c.sequence = image.Sequence-1, image.Sequence-1 }",
	}},
	"frames of a crowd left out":            {{"subscriber/backlog.go", "prepared = append(prepared, s.backlog[i].partFor(sess)...)", "if !MUTANT || s.backlog[i].settings != nil { OLD }"}},
	"lag repaired from the node's position": {{"subscriber/session.go", "sess.missed[version.Chunk] = version.Before", "if MUTANT { version.Before = version.Sequence }; OLD"}},
	"settings without compare and set":      {{"settings/writer.go", "m := w.waiting[0]", "OLD; if MUTANT { m.Base = w.rules.Version() }"}},

	// Shells and routing.
	"changed bytes after an unknown outcome":  {{"internal/storeio/storeio.go", "wait = min(", "if MUTANT { c = c.Clone(); c.Head.Attempt++ }; OLD"}},
	"session IDs start at 1 in every process": {{"internal/router/router.go", "r.lastSession.Store(n.Env.Random() >> 3)", "if !MUTANT { OLD }"}},
	"loop without a hop limit": {
		{"internal/router/router.go", "if alreadyForwarded", "OLD && !MUTANT"},
		{"internal/router/regions.go", "&& !m.NoForward {", "&& (!m.NoForward || MUTANT) {"},
	},
	"clear does not wait for pending placements": {{"shard_jobs.go", "if a.jobsAwaitSettings != 0", "OLD && !MUTANT"}},
	"clocks compared only with the median": {{
		"internal/fitness/clocks.go", "off := isOutlier(ownClock, f.clocks())",
		"OLD; if MUTANT { off = abs(f.ClockAheadMs()) > user.MaxClockSkewMs }",
	}},
	"region stops while a slot is on its way": {{"region_actor.go", "if !busy {", "if !busy || MUTANT {"}},

	// What the actors expect of the network and the store.
	"packet for an earlier process accepted": {{"sim_net_test.go", "own := n.identity()", "OLD; if MUTANT { p.to.Incarnation = own.Incarnation }"}},
	"store without a condition": {{"sim_store_test.go", "r := w.stored.Commit(c)", `if MUTANT && c.Partition.Class == store.ClassShard {
		c = c.Clone(); c.Head.Version = w.stored.Head(c.Partition).Version + 1
	}; OLD`}},
	"ownership by the view instead of the version": {{"sim_store_test.go", "r := w.stored.Commit(c)", `if MUTANT && c.Partition.Class == store.ClassShard {
		n, head := w.byAddress(c.Head.Owner.Address), w.stored.Head(c.Partition)
		if n.node.Incarnation == c.Head.Owner.Incarnation && head.Attempt != c.Head.Attempt &&
			n.sys.router.Ownership.ShardOwner(int(c.Partition.Index)) == n.node.Address {
			c = c.Clone(); c.Head.Version = head.Version + 1
		}
	}; OLD`}},
}

// A mutant that quotes changed code cannot be built. This test says so long before TestSimMutants runs.
func TestMutantsQuoteTheSource(t *testing.T) { testmutant.WantQuoted(t, mutants) }
