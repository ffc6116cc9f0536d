package actors

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// checker sees every commit that the store applies and every answer at the moment it is given.
type checker struct {
	w            *world
	rules        *partition.Rules
	records      map[uint64]*board.SettingsRecord
	blocks       map[board.BlockID]*store.BlockState // full replay of the journals
	shards       map[int]*shardModel
	requests     map[uint64]*simRequest // by nonce
	recorded     map[placementKey]store.OutboxRecord
	earlyCopies  map[earlyCopy]int // how many were received and not refused
	placed       map[placementKey]board.Placement
	tickets      map[board.Ticket]bool
	newest       map[board.UserID]board.Placement
	commitOfTurn map[userTurn]board.CommitRef
	sealers      map[uint64]coreInstance // by attempt id
	sealings     map[uint64]sealing      // by attempt id
	turns        map[board.UserID][]recordedTurn
	attempts     map[attemptKey][]byte // sealed heads and rows
	written      map[board.UserID]int  // how often each user's row was written
	placements   int
	heartbeats   int // how many matched a session's mirror
}

type userTurn struct {
	user board.UserID
	turn uint64
}

type placementKey struct {
	user        board.UserID
	turn, nonce uint64
}

// coreInstance identifies a core between two reloads.
type coreInstance struct {
	core       any
	generation uint64
}

type attemptKey struct {
	partition store.Partition
	attempt   uint64
}

// shardModel is the state of a shard according to its commits.
type shardModel struct {
	state   store.ShardState
	version uint64 // the settings version
	rows    map[board.UserID]store.UserRow
}

func newChecker(w *world) *checker {
	return &checker{
		w: w, records: map[uint64]*board.SettingsRecord{}, blocks: map[board.BlockID]*store.BlockState{}, shards: map[int]*shardModel{},
		requests: map[uint64]*simRequest{}, earlyCopies: map[earlyCopy]int{}, recorded: map[placementKey]store.OutboxRecord{}, placed: map[placementKey]board.Placement{},
		tickets: map[board.Ticket]bool{}, newest: map[board.UserID]board.Placement{}, commitOfTurn: map[userTurn]board.CommitRef{}, sealers: map[uint64]coreInstance{},
		attempts: map[attemptKey][]byte{}, written: map[board.UserID]int{}, sealings: map[uint64]sealing{}, turns: map[board.UserID][]recordedTurn{},
	}
}

// sealed checks that an attempt ID belongs to only one commit.
func (k *checker) sealed(n *simNode, instance coreInstance, c *store.Commit) {
	if _, twice := k.sealers[c.Head.Attempt]; twice {
		k.w.fail("commits", "%v: attempt %x sealed twice", c.Partition, c.Head.Attempt)
	}
	k.sealers[c.Head.Attempt] = instance
	k.sealings[c.Head.Attempt] = sealing{k.w.nowMs, n.skewMs, n.comparedClocks}
	k.attempts[attemptKey{c.Partition, c.Head.Attempt}] = commitBytes(c)
}

func commitBytes(c *store.Commit) []byte {
	b := slices.Clone(c.Head.State)
	for _, r := range c.Rows {
		b = append(append(b, r.Key...), r.Value...)
	}
	return b
}

// applied checks a commit at the moment the store applies it.
func (k *checker) applied(c *store.Commit) {
	if want, ok := k.attempts[attemptKey{c.Partition, c.Head.Attempt}]; ok && !bytes.Equal(want, commitBytes(c)) {
		k.w.fail("commits", "%v: the bytes of attempt %x changed after it was sealed", c.Partition, c.Head.Attempt)
	}
	switch c.Partition.Class {
	case store.ClassSettings:
		r, err := store.DecodeSettings(c.Rows[0].Value)
		if err != nil || r.Version != c.Head.Version {
			k.w.fail("I9", "settings version %d holds version %d: %v", c.Head.Version, r.Version, err)
		}
		k.rules = k.rules.Next(r)
		k.records[r.Version] = &r
	case store.ClassShard:
		k.shardApplied(c)
	case store.ClassBlock:
		k.blockApplied(c)
	}
}

func (k *checker) shard(index int) *shardModel {
	if k.shards[index] == nil {
		k.shards[index] = &shardModel{rows: map[board.UserID]store.UserRow{}}
	}
	return k.shards[index]
}

func (k *checker) shardApplied(c *store.Commit) {
	w, index := k.w, int(c.Partition.Index)
	seen := k.shard(index)
	state, err := store.DecodeShardState(index, c.Head.State)
	if err != nil {
		w.fail("I2", "%v: %v", c.Partition, err)
	}
	if len(state.Outbox) > shard.UnconfirmedMax {
		w.fail("I7", "%v: %d pending placements in the head", c.Partition, len(state.Outbox))
	}
	if state.LastAtMs < seen.state.LastAtMs || c.Head.Owner.SettingsVersion < seen.version {
		w.fail("I1", "%v: time or settings went back", c.Partition)
	}
	rows := map[board.UserID]store.UserRow{}
	for _, r := range c.Rows {
		if index == board.OpsShard {
			continue
		}
		row, err := store.DecodeUserRow(r.Value)
		if err != nil {
			w.fail("I2", "%v row %s: %v", c.Partition, r.Key, err)
		}
		userID := board.UserID(r.Key)
		k.rowApplied(userID, seen.rows[userID], row)
		rows[userID] = row
		k.written[userID]++
	}
	k.outbox(c, seen, &state, rows)
	maps.Copy(seen.rows, rows)
	seen.state, seen.version = state, c.Head.Owner.SettingsVersion
}

// rowApplied checks how one user's row changed.
func (k *checker) rowApplied(userID board.UserID, old, row store.UserRow) {
	w := k.w
	switch {
	case row.Turn < old.Turn || row.Turn > old.Turn+1:
		w.fail("I3", "row of %s: turn %d after %d", userID, row.Turn, old.Turn)
	case row.Turn == old.Turn && (row.Nonce != old.Nonce || row.At != old.At || row.AtMs != old.AtMs):
		w.fail("I3", "row of %s: turn %d is another placement now", userID, row.Turn)
	case row.Turn == old.Turn && old.Sequence != 0 && row.Sequence != old.Sequence:
		w.fail("I3", "row of %s: sequence %d after %d", userID, row.Sequence, old.Sequence)
	case row.Turn == old.Turn+1 && old.Turn > 0 && row.AtMs < old.AtMs+k.minGap(old.SettingsVersion, row.SettingsVersion):
		w.fail("I1", "row of %s: recorded at %d after %d", userID, row.AtMs, old.AtMs)
	case row.Turn == old.Turn && row.SavedMs != old.SavedMs:
		w.fail("I1", "row of %s: turn %d has saved %d ms, and %d ms before", userID, row.Turn, row.SavedMs, old.SavedMs)
	case row.Turn == old.Turn+1 && old.BannedUntilMs > row.AtMs && row.BannedUntilMs > row.AtMs:
		w.fail("ban", "row of %s: recorded at %d, banned until %d", userID, row.AtMs, row.BannedUntilMs)
	}
	newest := userTurn{userID, row.Turn}
	if row.Sequence == 0 && row.Turn > 0 {
		newest.turn--
	}
	if want := k.commitOfTurn[newest]; row.LastApplied != want {
		w.fail("I6", "row of %s: turn %d, newest placement in %+v, want %+v", userID, row.Turn, row.LastApplied, want)
	}
	if row.BannedUntilMs == old.BannedUntilMs {
		return
	}
	if row.BanNote != nil {
		number := row.BanNote.AtMs // the simulation stores the ban's number there
		if b := w.bans[number-1]; b.user == userID && b.untilMs == row.BannedUntilMs && b.copies > 0 {
			b.applied = true
			b.copies--
			return
		}
	}
	w.fail("ban", "row of %s: banned until %d after %d, which nobody asked for", userID, row.BannedUntilMs, old.BannedUntilMs)
}

// mayHaveWrittenBan reports whether a commit may have written the ban without a visible change: it was there already, or another ban in the same commit
// replaced it.
func (k *checker) mayHaveWrittenBan(b *simBan) bool { return k.written[b.user] > b.writesBefore }

// recordedTurn is a user's placement, as I1 sees it.
type recordedTurn struct {
	atMs    int64
	version uint64 // of the settings
	sealing sealing
}

// throttle checks I1 without board.Throttle, for every period that ends with a new placement. The period begins with the turns that a user can
// hold, which is one for a newcomer. Each further placement needs a cooldown, at least the shortest of the period.
func (k *checker) throttle(entry store.OutboxRecord, attempt uint64) {
	turns := append(k.turns[entry.User], recordedTurn{entry.AtMs, entry.SettingsVersion, k.sealings[attempt]})
	k.turns[entry.User] = turns
	for i, first := range turns {
		held := 1
		if i > 0 {
			held = max(k.records[first.version].SavedTurns, 1)
		}
		period := turns[i:]
		if len(period) <= held {
			continue
		}
		wantMs := int64(len(period)-held) * k.minCooldown(first.version, entry.SettingsVersion)
		if gotMs := entry.AtMs - first.atMs; gotMs < wantMs {
			k.w.fail("I1", "%s placed %d tiles in %d ms with at most %d turns in hand, want at least %d ms", entry.User, len(period), gotMs, held, wantMs)
		}
		k.trueCooldown(entry.User, period, wantMs)
	}
}

// minGap returns the least time between a user's placements under the settings versions a and b. A saved turn needs no wait.
func (k *checker) minGap(a, b uint64) int64 {
	if k.records[a].SavesTurns() {
		return 0
	}
	return k.minCooldown(a, b)
}

// minCooldown returns the smallest cooldown of the settings versions from a to b (I1).
func (k *checker) minCooldown(a, b uint64) int64 {
	least := k.records[a].CooldownMs
	for v := a; v <= b; v++ {
		least = min(least, k.records[v].CooldownMs)
	}
	return least
}

// outbox checks the outbox of a commit: new entries are legal and complete, and none is removed before it is on the board.
func (k *checker) outbox(c *store.Commit, seen *shardModel, state *store.ShardState, rows map[board.UserID]store.UserRow) {
	w := k.w
	inOutbox, users := map[board.Ticket]bool{}, map[board.UserID]bool{}
	for i := range state.Outbox {
		entry := state.Outbox[i]
		if entry.Kind == board.KindUser && users[entry.User] {
			w.fail("I3", "%v: two pending placements of %s", c.Partition, entry.User)
		}
		inOutbox[entry.Ticket], users[entry.User] = true, true
		key := placementKey{entry.User, entry.Turn, entry.Nonce}
		if entry.Ticket.Commit != c.Head.Version {
			if k.recorded[key] != entry {
				w.fail("I2", "%v: pending placement changed: %+v", c.Partition, entry)
			}
			continue
		}
		if _, twice := k.recorded[key]; twice {
			w.fail("I3", "%v: recorded twice: %+v", c.Partition, entry)
		}
		k.recorded[key] = entry
		if entry.SettingsVersion != c.Head.Owner.SettingsVersion || entry.AtMs != state.LastAtMs {
			w.fail("I1", "%v: placement under settings %d at %d in a commit of %d at %d", c.Partition, entry.SettingsVersion, entry.AtMs,
				c.Head.Owner.SettingsVersion, state.LastAtMs)
		}
		if entry.Kind != board.KindUser {
			continue
		}
		k.throttle(entry, c.Head.Attempt)
		if row := rows[entry.User]; row.Turn != entry.Turn || row.Nonce != entry.Nonce || row.AtMs != entry.AtMs || row.At != entry.At {
			w.fail("I3", "%v: placement %+v without its row: %+v", c.Partition, entry, row)
		}
		if code := k.records[entry.SettingsVersion].CheckPlacement(entry.At, entry.Colour); code != board.CodeOK {
			w.fail("I1", "%v: placement %+v is refused by its own settings: %v", c.Partition, entry, code)
		}
	}
	for _, entry := range seen.state.Outbox {
		if _, ok := k.placed[placementKey{entry.User, entry.Turn, entry.Nonce}]; !ok && !inOutbox[entry.Ticket] {
			w.fail("I2", "%v: removed from the outbox before it was applied: %+v", c.Partition, entry)
		}
	}
}

func (k *checker) blockApplied(c *store.Commit) {
	w, id := k.w, board.BlockID(c.Partition.Index)
	commit, err := store.DecodeBlockCommit(c.Rows[0].Value)
	if err != nil {
		w.fail("I2", "%v: %v", c.Partition, err)
	}
	full := k.blocks[id]
	if full == nil {
		full = store.NewBlockState()
		k.blocks[id] = full
	}
	previous := map[board.Point]uint64{}
	for i := range commit.Placements {
		p := commit.Placements[i]
		k.placement(board.CommitRef{Block: id, Version: c.Head.Version}, full, previous, p)
		previous[p.Point()] = c.Head.Version
		k.placements++
	}
	if err := full.Apply(c.Head.Version, &commit); err != nil {
		w.fail("I4", "%v: %v", c.Partition, err)
	}
}

// placement checks one record of a journal.
func (k *checker) placement(in board.CommitRef, full *store.BlockState, previous map[board.Point]uint64, p board.Placement) {
	w, id := k.w, in.Block
	key := placementKey{p.User, p.Turn, p.Nonce}
	if p.Chunk.Block() != id {
		w.fail("I4", "block %v holds %+v", id, p)
	}
	if _, twice := k.placed[key]; twice || k.tickets[p.Ticket] {
		w.fail("I3", "placed twice: %+v", p)
	}
	if t := full.Shards[p.Ticket.Shard]; t != nil && p.Ticket.Commit < t.LowWater { // Verify relies on it
		w.fail("I3", "placed below the low-water mark %d: %+v", t.LowWater, p)
	}
	entry, ok := k.recorded[key]
	if !ok || entry.Ticket != p.Ticket || entry.At != p.Point() || entry.Colour != p.Colour || entry.AtMs != p.AtMs || entry.Kind != p.Kind ||
		entry.SettingsVersion != p.SettingsVersion || entry.Node != p.Node {
		w.fail("I2", "placement %+v differs from its outbox entry: %+v", p, entry)
	}
	want := previous[p.Point()]
	if chunk := full.Chunks[p.Chunk.IndexInBlock()]; want == 0 && chunk != nil {
		want = chunk.Versions.At(int(p.Tile))
	}
	if p.PreviousVersion != want {
		w.fail("I6", "placement %+v: want previous version %d", p, want)
	}
	k.placed[key], k.tickets[p.Ticket] = p, true
	if p.Kind != board.KindUser {
		if p.UserPrevious != (board.CommitRef{}) {
			w.fail("I6", "an operator's placement %+v links to a user's history", p)
		}
		return
	}
	if want := k.commitOfTurn[userTurn{p.User, p.Turn - 1}]; p.UserPrevious != want {
		w.fail("I6", "placement %+v: want the user's previous placement in %+v", p, want)
	}
	k.commitOfTurn[userTurn{p.User, p.Turn}] = in
	r := k.requests[p.Nonce]
	if r == nil || r.user != p.User || r.at != p.Point() || r.colour != p.Colour || r.turn != 0 && r.turn != p.Turn {
		w.fail("I3", "placement %+v differs from its request: %+v", p, r)
	}
	before, hasPlaced := k.newest[p.User]
	if p.Turn != before.Turn+1 {
		w.fail("I3", "turn %d of %s after %d", p.Turn, p.User, before.Turn)
	}
	if hasPlaced && p.AtMs < before.AtMs+k.minGap(before.SettingsVersion, p.SettingsVersion) {
		w.fail("I1", "%s placed at %d and at %d, want at least %d ms between them", p.User, before.AtMs, p.AtMs,
			k.minGap(before.SettingsVersion, p.SettingsVersion))
	}
	k.newest[p.User] = p
}

func (k *checker) settingsAnswered(base uint64, r board.SettingsRecord) {
	if r.Version != base+1 {
		k.w.fail("I9", "settings %d made on top of %d", r.Version, base)
	}
	if stored := k.records[r.Version]; stored == nil || stored.By != r.By || stored.CooldownMs != r.CooldownMs || stored.Width != r.Width {
		k.w.fail("I8", "settings %d answered, but not durable", r.Version)
	}
}

func (k *checker) jobDurable(j *simJob) {
	if _, ok := k.w.stored.Row(store.Shard(board.OpsShard), j.id); !ok {
		k.w.fail("I8", "job %s answered, but not durable", j.id)
	}
}

// settingsReported checks that a shard reports only settings under which it has committed (I8).
func (k *checker) settingsReported(shard int, version uint64) {
	if stored := k.shard(shard).version; stored < version {
		k.w.fail("I8", "shard %d says that settings %d are active, the store has %d", shard, version, stored)
	}
}

// conflict checks that no core conflicts with itself: a retry must repeat the sealed commit.
func (k *checker) conflict(instance coreInstance, attempt uint64, r store.Result) {
	if !r.Applied && r.Head.Attempt != attempt && k.sealers[r.Head.Attempt] == instance {
		k.w.fail("commits", "version %d was lost to attempt %x of the same core", r.Head.Version, r.Head.Attempt)
	}
}

// diverged reports a mirror whose hashes differ from a heartbeat.
func (k *checker) diverged(m *simMirror) {
	what := ""
	m.each(func(id board.ChunkID, c *simChunk) {
		if image := m.s.n.chunk(id); image.Sequence != c.held || image.Tiles != nil && *image.Tiles != c.tiles {
			what += fmt.Sprintf(" chunk %v: held %d, position %d, tick %d, the node is at %d;", id, c.held, c.position, c.tick, image.Sequence)
		}
	})
	k.w.fail("I5", "session %d of %s on %s differs from its node's heartbeat:%s", m.s.id, m.s.c.id, m.s.n.node.Address, what)
}

// snapshot checks that a snapshot decodes and has the right version. Its state is compared when the run ends (I6).
func (k *checker) snapshot(id board.BlockID, s store.Snapshot) {
	state, err := store.DecodeBlockState(s.Data)
	if err != nil || state.Version != s.Version {
		k.w.fail("I6", "snapshot of block %v: version %d: %v", id, s.Version, err)
	}
}

// bounds checks the limits of all running nodes (I7).
func (k *checker) bounds(w *world) {
	for _, n := range w.nodes {
		if !n.up {
			continue
		}
		awaiting, taken := n.sys.router.Awaiting(), n.sys.store.Slots().Taken
		if awaiting > router.AwaitingSettingsMax || taken > w.scenario.slotsMax || taken < 0 {
			w.fail("I7", "%s keeps %d messages for newer settings, and uses %d slots", n.node.Address, awaiting, taken)
		}
	}
}

// handled checks an actor after each message: its bounds (I7), and what it has reported.
func (k *checker) handled(a *simActor) {
	var err error
	switch shell := a.shell.(type) {
	case *shardActor:
		k.settingsReported(shell.index, shell.node.Shards.Get(shell.index).Version)
		err = shell.core.Check()
	case *userActor:
		err = shell.core.Check()
	case *regionActor:
		for _, b := range shell.blocks {
			err = errors.Join(err, b.Check())
		}
	case *subscriberActor:
		err = shell.core.Check()
	case *settingsActor:
		err = shell.core.Check()
	}
	if err != nil {
		k.w.fail("I7", "%s: %v", a.mailbox.name, err)
	}
}
