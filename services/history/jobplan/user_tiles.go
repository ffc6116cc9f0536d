package jobplan

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// userPageLength is how many placements of a user's history are read at once.
// After a failure, the next plan resumes after the last complete page.
const userPageLength = 64

// userTiles finds the tiles on which a rollback's users have placed, within its rectangle and period.
type userTiles struct {
	job    *store.Job
	unread []userWalk // the users whose histories are not completely read

	mu     sync.Mutex // guards chunks during read
	chunks map[board.ChunkID]*tileSet
}

// userWalk is a walk through a user's history, from the newest placement back.
type userWalk struct {
	user    board.UserID
	started bool
	done    bool
	next    board.HistoryCursor
}

// tileSet is a set of the tiles of a chunk, with one bit for each.
type tileSet [(board.ChunkTiles + 63) / 64]uint64

func (s *tileSet) add(tile int)           { s[tile/64] |= 1 << (tile % 64) }
func (s *tileSet) contains(tile int) bool { return s[tile/64]&(1<<(tile%64)) != 0 }

func newUserTiles(job *store.Job) *userTiles {
	u := &userTiles{job: job, chunks: map[board.ChunkID]*tileSet{}}
	for _, user := range job.Users {
		u.unread = append(u.unread, userWalk{user: user})
	}
	return u
}

// read reads the users' histories. After an error, the next call continues. After a success, it does nothing.
func (u *userTiles) read(ctx context.Context, st history.Reader) error {
	err := journal.ForUsers(len(u.unread), func(i int) error { return u.readUser(ctx, st, &u.unread[i]) })
	u.unread = slices.DeleteFunc(u.unread, func(walk userWalk) bool { return walk.done })
	return err
}

func (u *userTiles) readUser(ctx context.Context, st history.Reader, walk *userWalk) error {
	if !walk.started {
		row, err := store.ReadUserRow(ctx, st, walk.user)
		if err != nil {
			return fmt.Errorf("user %q: %w", walk.user, err)
		}
		if row.Turn > 0 { // the row has the user's last placement, which may not be in a journal yet
			u.add(row.At, row.AtMs)
		}
		walk.started = true
		walk.next = board.NewestIn(row.LastApplied)
	}
	for !walk.done {
		page, next, err := history.OfUser(ctx, st, walk.user, walk.next, userPageLength)
		if err != nil {
			return err
		}
		for i := range page {
			u.add(page[i].Point(), page[i].AtMs)
		}
		walk.next = next
		// A user's timestamps never decrease, so the first one that is too old ends the walk.
		walk.done = next.End() || page[len(page)-1].AtMs < u.job.SinceMs
	}
	return nil
}

// add adds the tile of a placement, if the job covers that placement.
func (u *userTiles) add(at board.Point, atMs int64) {
	if !u.job.Covers(at, atMs) {
		return
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	tiles := u.chunks[at.Chunk()]
	if tiles == nil {
		tiles = new(tileSet)
		u.chunks[at.Chunk()] = tiles
	}
	tiles.add(at.Tile())
}

func (u *userTiles) contains(at board.Point) bool {
	tiles := u.chunks[at.Chunk()]
	return tiles != nil && tiles.contains(at.Tile())
}

// blocks returns the blocks in which a rectangle may have some of the tiles, in order.
func (u *userTiles) blocks(rect board.Rect) []board.BlockID {
	var blocks []board.BlockID
	for chunk := range u.chunks {
		if chunk.Rect().Overlaps(rect) {
			blocks = append(blocks, chunk.Block())
		}
	}
	slices.Sort(blocks)
	return slices.Compact(blocks)
}
