package backup

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// This file makes the copy of a live board consistent (ADR 0028). The shards are read first, and the journals end later, at the cut.
// Then the shards are rolled forward to the cut, from the placements in the journals.

// cutTries is how often takeCut tries to find a moment at which no job begins or ends. Then the copy fails.
const cutTries = 100

// shardCut is a shard on its way to the cut.
type shardCut struct {
	version    uint64
	state      store.ShardState
	recentFrom uint64                         // the copied rows may lack the placements from this commit of the shard on
	users      map[board.UserID]store.UserRow // the rows to correct, with the newest of those placements if the user has one
	jobs       []store.Row                    // the rows of the ops shard
}

// readShard reads a shard's head before and after readRows. The rows have every placement that had left the outbox before.
// Every placement in the rows is in the later outbox, or in a journal.
func (c *copier) readShard(ctx context.Context, shard int, readRows func() error) error {
	s := &c.shards[shard]
	readHead := func() error {
		head, err := c.from.Head(ctx, store.Shard(shard))
		if err == nil {
			s.version = head.Version
			s.state, err = store.DecodeShardState(shard, head.State)
		}
		return err
	}
	if err := readHead(); err != nil {
		return err
	}
	s.recentFrom, s.users = s.version+1, map[board.UserID]store.UserRow{}
	if len(s.state.Outbox) > 0 {
		s.recentFrom = s.state.Outbox[0].Ticket.Commit
	}
	if err := readRows(); err != nil {
		return err
	}
	return readHead()
}

// takeCut reads the jobs, and then the heads of the journals. It starts again if a job has begun or ended meanwhile.
// So the copy has the job of every placement. Only the running job may have written tiles beyond its stored cursor.
func (c *copier) takeCut(ctx context.Context) error {
	ops := &c.shards[board.OpsShard]
	for range cutTries {
		var after []store.Row
		err := retry(ctx, func() error {
			return c.readShard(ctx, board.OpsShard, func() (err error) { ops.jobs, err = c.readJobs(ctx); return err })
		})
		if err == nil {
			err = c.readHeads(ctx)
		}
		if err == nil {
			err = retry(ctx, func() (err error) { after, err = c.readJobs(ctx); return err })
		}
		if err != nil || slices.EqualFunc(ops.jobs, after, sameStage) {
			return err
		}
	}
	return fmt.Errorf("%w: clears or rollbacks keep beginning and ending. Try again when placed ctl jobs shows fewer", store.ErrBusy)
}

func (c *copier) readJobs(ctx context.Context) (rows []store.Row, _ error) {
	for row, err := range c.from.Rows(ctx, store.Shard(board.OpsShard), "") {
		if err != nil {
			return nil, err
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// sameStage reports whether two rows have the same job, in the same walk, and agree on whether it is done.
func sameStage(a, b store.Row) bool {
	x, _ := store.DecodeJobRow(a) // a row that does not decode is no job
	y, _ := store.DecodeJobRow(b)
	return a.Key == b.Key && x.Done == y.Done && len(x.Opened) == len(y.Opened)
}

// readHeads sets the cut. Each journal is read before those that it refers to: placements refer to settings, and settings and groups need the
// board's format, which is in the journal of people.
func (c *copier) readHeads(ctx context.Context) error {
	blocks, err := c.listBlocks(ctx)
	if err != nil {
		return err
	}
	readHead := func(ctx context.Context, p store.Partition) error {
		head, err := c.from.Head(ctx, p)
		c.mu.Lock()
		defer c.mu.Unlock()
		c.cut[p] = head.Version
		return err
	}
	err = forEach(ctx, blocks, func(ctx context.Context, b board.BlockID) error { return readHead(ctx, store.Block(b)) })
	for _, p := range []store.Partition{store.Groups(), store.Settings(), store.People()} {
		if err == nil {
			err = retry(ctx, func() error { return readHead(ctx, p) })
		}
	}
	return err
}

// noteCommit rolls the shards forward by a commit of a block. Noting it twice does no harm.
func (c *copier) noteCommit(ref board.CommitRef, value []byte) error {
	commit, err := store.DecodeBlockCommit(value)
	if err != nil {
		return fmt.Errorf("commit %d: %w", ref.Version, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, mark := range commit.LowWaters { // the block would ignore new tickets below the mark
		s := &c.shards[mark.Shard]
		s.version = max(s.version, max(mark.Commit, 1)-1)
	}
	for i := range commit.Placements {
		p := &commit.Placements[i]
		s := &c.shards[p.Ticket.Shard]
		if p.Kind == board.KindImport || p.Ticket.Commit < s.recentFrom {
			continue
		}
		s.version, s.state.LastAtMs = max(s.version, p.Ticket.Commit), max(s.state.LastAtMs, p.AtMs)
		s.state.Outbox = slices.DeleteFunc(s.state.Outbox, func(r store.OutboxRecord) bool { return r.Ticket == p.Ticket })
		// The user's previous placement may be in a block whose head was read too early.
		previous := store.Block(p.UserPrevious.Block)
		c.cut[previous] = max(c.cut[previous], p.UserPrevious.Version)
		if p.Kind == board.KindUser && p.Turn > s.users[p.User].Turn {
			s.users[p.User] = store.UserRow{
				Turn: p.Turn, Nonce: p.Nonce, At: p.Point(), Colour: p.Colour, AtMs: p.AtMs, SettingsVersion: p.SettingsVersion, Node: p.Node,
				Sequence: p.Sequence, LastApplied: ref,
			}
		}
	}
	return nil
}

// finishShards loads the rows that have changed since copyUsers, the jobs, and the heads.
// It reads the bans again, because the journal of people may record a ban that is newer than the copied row.
func (c *copier) finishShards(ctx context.Context) error {
	var banned map[board.UserID]bool
	if err := retry(ctx, func() (err error) { banned, _, err = store.ReadBanIndex(ctx, c.from); return err }); err != nil {
		return err
	}
	for user := range banned {
		if s := &c.shards[user.Shard()]; s.users[user].Turn == 0 {
			s.users[user] = store.UserRow{}
		}
	}
	return forEach(ctx, upTo(board.Shards), func(ctx context.Context, shard int) error {
		s := &c.shards[shard]
		rows, err := c.changedRows(ctx, s)
		if err != nil {
			return err
		}
		part := newPartBuilder(store.Shard(shard))
		for _, row := range slices.Concat(s.jobs, rows) {
			if part.add(row) {
				if err := part.load(ctx, c.to, store.Head{}); err != nil {
					return err
				}
			}
		}
		if s.version == 0 && len(rows) == 0 {
			return nil // the shard has never had a commit
		}
		head := copiedHead(max(s.version, 1))
		head.State = s.state.AppendTo(nil)
		return part.load(ctx, c.to, head)
	})
}

// changedRows returns the rows of a shard's users that differ from the copied ones.
func (c *copier) changedRows(ctx context.Context, s *shardCut) (rows []store.Row, _ error) {
	for _, r := range s.state.Outbox { // what is left there has not reached its block
		if r.Kind == board.KindUser {
			s.users[r.User] = r.UserRow()
		}
	}
	for _, user := range slices.Sorted(maps.Keys(s.users)) {
		began := time.Now()
		copied, err := store.ReadUserRow(ctx, c.to, user)
		var current store.UserRow
		if err == nil {
			current, err = store.ReadUserRow(ctx, c.from, user)
		}
		if err != nil {
			return nil, fmt.Errorf("user %q: %w", user, err)
		}
		worker.Pause(ctx, began)
		row := s.users[user]
		if row.Turn == 0 {
			row = copied
		}
		row.Ban = current.Ban
		for _, known := range []store.UserRow{copied, current} { // journals lack the saved time. If the user has placed again, it stays 0
			if known.Turn == row.Turn {
				row.SavedMs = known.SavedMs
			}
		}
		if value := row.AppendTo(nil); !bytes.Equal(value, copied.AppendTo(nil)) {
			rows = append(rows, store.Row{Key: string(user), Value: value})
		}
	}
	return rows, nil
}
