package store

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// turnsReadMin is the least number of placements that a userCheck reads from a block at once. All blocks together hold about UsersMax/4,
// which limits the memory.
const turnsReadMin = 64

// userCheck checks the placements of the users of some shards, in the order in which they were made. Each placement
// links to the commit with the user's previous one. userCheck reads all journals side by side, and checks the linked
// commit first. So it keeps only the newest placement of each user.
type userCheck struct {
	*verifier
	first, end int // range of shards; end shrinks when there are too many users
	shards     [board.UserShards]userShard
	count      int // users
	journals   map[board.BlockID]*turnReader
	cooldowns  cooldownRange
}

// userShard holds the users of a shard and their violations.
type userShard struct {
	users map[board.UserID]*userState
	violations
}

// userState is what a userCheck knows of a user after the placements read so far.
type userState struct {
	newest turn // turn 0: the user has only imported placements
	chain  userChain
	row    bool // the user has a row
}

// turn is a user's placement as a userCheck needs it.
type turn struct {
	user    board.UserID
	turn    uint64
	atMs    int64
	nonce   uint64
	version uint64 // of the settings
	chunk   board.ChunkID
	tile    uint16
	colour  board.Colour
	// The commits of this placement and of the user's previous one.
	entry, previous entryKey
}

// turnReader reads the turns of one block.
type turnReader struct {
	block board.BlockID
	next  uint64 // the first commit that has not been read
	turns []turn // of the commits that were read last
	done  int    // how many of them have been checked
	busy  bool   // waits for another journal
}

// users checks the placements of all users, of as many shards at a time as there is memory for.
func (v *verifier) users(ctx context.Context, blocks []board.BlockID) error {
	for first := 0; first < board.UserShards; {
		c := &userCheck{verifier: v, first: first, end: board.UserShards, journals: map[board.BlockID]*turnReader{}}
		for i, b := range blocks {
			head, err := v.store.Head(ctx, Block(b))
			if err == nil {
				err = c.upTo(ctx, c.journal(b), head.Version)
			}
			if err != nil {
				return err
			}
			v.progress(len(blocks)*(board.UserShards+c.first)+(c.end-c.first)*(i+1), 2*len(blocks)*board.UserShards)
		}
		if err := c.rows(ctx); err != nil {
			return err
		}
		v.report.Users += c.count
		for shard := first; shard < c.end; shard++ {
			v.join(&c.shards[shard].violations)
		}
		first = c.end
	}
	return nil
}

// journal returns the reader of a block, or nil if there is no such block.
func (c *userCheck) journal(b board.BlockID) *turnReader {
	r := c.journals[b]
	if r == nil && b.Valid() {
		r = &turnReader{block: b, next: 1}
		c.journals[b] = r
	}
	return r
}

// upTo checks the turns of a block up to a commit. It checks each turn's predecessors first.
func (c *userCheck) upTo(ctx context.Context, r *turnReader, version uint64) error {
	r.busy = true
	defer func() { r.busy = false }()
	for {
		t, err := c.turn(ctx, r, version)
		if t == nil || err != nil {
			return err
		}
		if t.previous != 0 {
			if before := c.journal(t.previous.block()); before != nil && !before.busy {
				if err := c.upTo(ctx, before, t.previous.version()); err != nil {
					return err
				}
			}
		}
		if err := c.check(ctx, t); err != nil {
			return err
		}
		r.done++
	}
}

// turn returns the block's first turn that has not been checked, or nil if there is none up to a commit.
func (c *userCheck) turn(ctx context.Context, r *turnReader, version uint64) (*turn, error) {
	for r.done == len(r.turns) && r.next <= version {
		from := r.next
		if err := c.read(ctx, r); err != nil {
			return nil, fmt.Errorf("%v: %w", Block(r.block), err)
		}
		if r.next == from {
			return nil, nil // the journal ends before that commit
		}
	}
	if r.done == len(r.turns) || r.turns[r.done].entry.version() > version {
		return nil, nil
	}
	return &r.turns[r.done], nil
}

// read reads the next part of a block's journal.
func (c *userCheck) read(ctx context.Context, r *turnReader) error {
	r.turns, r.done = r.turns[:0], 0
	for commit, err := range Commits(ctx, c.store, r.block, r.next) {
		if err != nil {
			return err
		}
		for i := range commit.Placements {
			p := &commit.Placements[i]
			entry, previous := keyOf(board.Entry{Block: r.block, Version: commit.Version}), keyOf(p.UserPrevious)
			switch p.Kind {
			case board.KindImport:
				if u := c.user(p.User); u != nil {
					u.chain.add(p.Kind, entry, previous)
				}
			case board.KindUser:
				if shard := p.User.Shard(); shard >= c.first && shard < c.end {
					r.turns = append(r.turns, turn{
						user: p.User, turn: p.Turn, atMs: p.AtMs, nonce: p.Nonce, version: p.SettingsVersion,
						chunk: p.Chunk, tile: p.Tile, colour: p.Colour, entry: entry, previous: previous,
					})
				}
			}
		}
		r.next = commit.Version + 1
		if len(r.turns) >= max(c.options.UsersMax/4/c.report.Blocks, turnsReadMin) {
			break
		}
	}
	return nil
}

// user returns the state of a user, or nil if the user belongs to another pass over the journals.
func (c *userCheck) user(id board.UserID) *userState {
	shard := id.Shard()
	if shard < c.first || shard >= c.end {
		return nil
	}
	if u := c.shards[shard].users[id]; u != nil {
		return u
	}
	for c.count >= c.options.UsersMax && c.end > c.first+1 { // leave the last shard to the next pass
		c.end--
		c.count -= len(c.shards[c.end].users)
		c.shards[c.end] = userShard{}
	}
	if shard >= c.end {
		return nil
	}
	if c.shards[shard].users == nil {
		c.shards[shard].users = map[board.UserID]*userState{}
	}
	u := new(userState)
	c.shards[shard].users[id] = u
	c.count++
	return u
}

// check checks I1, I2, I3 and the chain of the user's history between a placement and the one before.
func (c *userCheck) check(ctx context.Context, t *turn) error {
	u := c.user(t.user)
	if u == nil {
		return nil
	}
	s := &c.shards[t.user.Shard()]
	u.chain.add(board.KindUser, t.entry, t.previous)
	before := u.newest
	if t.turn <= before.turn {
		s.violate("I3", "user %q: turn %d is on the board twice", t.user, t.turn)
		return nil
	}
	u.newest = *t
	if t.turn != before.turn+1 {
		s.violate("I2", "user %q: turn %d follows turn %d: placements between are not on the board", t.user, t.turn, before.turn)
	}
	if before.turn == 0 {
		return nil
	}
	if before.turn+1 == t.turn && t.previous != before.entry {
		s.violate("I6", "user %q: turn %d names %v as the user's placement before, turn %d is in %v", t.user, t.turn, t.previous, before.turn, before.entry)
	}
	least, ok, err := c.cooldowns.least(ctx, c.options.Settings, before.version, t.version)
	switch {
	case err != nil:
		return fmt.Errorf("read settings: %w", err)
	case !ok:
		s.violate("I1", "user %q: turn %d is under settings version %d, after version %d", t.user, t.turn, t.version, before.version)
	case t.atMs < before.atMs+least:
		s.violate("I1", "user %q: turn %d at %d ms comes %d ms after turn %d, the cooldown was %d ms",
			t.user, t.turn, t.atMs, t.atMs-before.atMs, before.turn, least)
	}
	return nil
}

// rows compares each user's row with the journals. The row must be at the newest turn or later.
func (c *userCheck) rows(ctx context.Context) error {
	for shard := c.first; shard < c.end; shard++ {
		s := &c.shards[shard]
		for row, err := range c.store.Rows(ctx, Shard(shard)) {
			if err != nil {
				return fmt.Errorf("%v: %w", Shard(shard), err)
			}
			r, err := DecodeUserRow(row.Value)
			if err != nil {
				return fmt.Errorf("row of user %q: %w", row.Key, err)
			}
			user := board.UserID(row.Key)
			if user.Shard() != shard {
				s.violate("I6", "user %q: row in shard %d, want %d", user, shard, user.Shard())
			} else if u := s.users[user]; u != nil { // others are banned, or their first placement is not on the board yet
				u.row = true
				s.compareRow(user, &r, &u.newest)
				s.compareChain(user, &r, u)
			}
		}
		for user, u := range s.users {
			if !u.row && u.newest.turn > 0 {
				s.violate("I6", "user %q has placements and no row", user)
			}
		}
	}
	return nil
}

func (s *userShard) compareRow(user board.UserID, r *UserRow, t *turn) {
	switch {
	case r.Turn < t.turn:
		s.violate("I6", "user %q: row at turn %d, the board has turn %d", user, r.Turn, t.turn)
	case r.Turn > t.turn:
	case r.Nonce != t.nonce || r.AtMs != t.atMs || r.At != t.chunk.Point(int(t.tile)) || r.Colour != t.colour:
		s.violate("I6", "user %q: row and journal differ at turn %d", user, r.Turn)
	}
}

// cooldownRange computes and caches the smallest cooldown of a range of settings versions.
type cooldownRange struct {
	ms     []int64 // by version - 1
	sought uint64  // the newest version that the settings were read for
	known  map[[2]uint64]int64
}

// least returns the smallest cooldown of the versions from..to, in milliseconds; ok is false when there is no such range.
func (c *cooldownRange) least(ctx context.Context, read func(context.Context) ([]board.SettingsRecord, error), from, to uint64) (ms int64, ok bool, err error) {
	if to > uint64(len(c.ms)) && to > c.sought {
		records, err := read(ctx)
		if err != nil {
			return 0, false, err
		}
		c.ms, c.sought, c.known = c.ms[:0], to, map[[2]uint64]int64{}
		for i := range records {
			c.ms = append(c.ms, records[i].CooldownMs)
		}
	}
	if from < 1 || from > to || to > uint64(len(c.ms)) {
		return 0, false, nil
	}
	key := [2]uint64{from, to}
	least, ok := c.known[key]
	if !ok {
		least = slices.Min(c.ms[from-1 : to])
		c.known[key] = least
	}
	return least, true, nil
}
