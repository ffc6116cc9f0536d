package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// Limits of the loader.
const (
	commitPlacements = (store.CommitRowBytesMax - 32) / store.PlacementBytesMax // placements that always fit into a commit
	writerCount      = 8                                                        // goroutines that commit, each for its share of the blocks
	writerQueue      = 16                                                       // sealed commits queued per goroutine; a full queue blocks the merge
	commitTries      = 20                                                       // attempts while a commit's outcome is unknown; then the import fails and can be resumed
	commitPause      = 500 * time.Millisecond                                   // between them
)

// importOwner is the owner in the heads that an import makes.
const importOwner = "import"

// loader turns sorted placements into commits. One goroutine builds them, and tracks every block and each user's newest
// placement. Worker goroutines write the finished (sealed) commits, in order for each block.
//
// Its output is deterministic, apart from attempt IDs. After an interruption it builds the same commits again, skips
// those that a block's journal already has, and compares the last of them byte by byte.
type loader struct {
	ctx     context.Context
	cancel  context.CancelCauseFunc
	im      *importer
	blocks  map[board.BlockID]*blockBuilder
	newest  []board.CommitRef // of each user
	queues  [writerCount]chan sealedCommit
	writers sync.WaitGroup
}

// blockBuilder is a block that is being filled.
type blockBuilder struct {
	id      board.BlockID
	state   *store.BlockState
	written uint64 // version of the journal when the import began
	pending []board.Placement
	bloom   [64]uint64 // Bloom filter of the users in pending
}

// hasPending reports whether the block's pending commit has a placement of the user.
func (b *blockBuilder) hasPending(user uint32, name board.UserID) bool {
	if b.bloom[user/64%64]&(1<<(user%64)) == 0 {
		return false
	}
	return slices.ContainsFunc(b.pending, func(p board.Placement) bool { return p.User == name })
}

// sealedCommit is a finished commit that waits to be written.
type sealedCommit struct {
	block   board.BlockID
	version uint64
	commit  store.BlockCommit
	exists  bool // the last one of an earlier run: compare instead of committing
}

func newLoader(ctx context.Context, im *importer) *loader {
	l := &loader{im: im, blocks: map[board.BlockID]*blockBuilder{}, newest: make([]board.CommitRef, len(im.users))}
	l.ctx, l.cancel = context.WithCancelCause(ctx)
	for i := range l.queues {
		l.queues[i] = make(chan sealedCommit, writerQueue)
		l.writers.Go(func() { l.writeLoop(l.queues[i]) })
	}
	return l
}

// load writes all blocks, their snapshots and the users' rows.
func (l *loader) load(records *merge) error {
	err := l.merge(records)
	for _, q := range l.queues {
		close(q)
	}
	if err != nil {
		l.cancel(err)
	}
	l.writers.Wait()
	if err := context.Cause(l.ctx); err != nil {
		return err
	}
	defer l.cancel(nil)
	l.im.report.Blocks = len(l.blocks)
	for _, b := range l.blocks {
		if err := l.im.store.PutSnapshot(l.ctx, b.id, store.Snapshot{Version: b.state.Version, Data: b.state.AppendTo(nil)}); err != nil {
			return err
		}
	}
	return l.writeUserRows()
}

// merge seals the commits of all blocks, in the order of time.
func (l *loader) merge(records *merge) error {
	for n := int64(0); ; n++ {
		if n%progressRows == 0 {
			l.im.progress(PhaseWrite, n, l.im.report.Placements)
			if err := l.ctx.Err(); err != nil {
				return context.Cause(l.ctx)
			}
		}
		r, err := records.next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		b, err := l.block(r.at().Block())
		if err != nil {
			return err
		}
		if l.newest[r.user()].Block != b.id && b.hasPending(r.user(), l.im.users[r.user()]) {
			// The user has placed here, elsewhere and here again. History links point to commits, not to placements (ADR 0010).
			// With both placements in one commit, the links would form a cycle.
			if err := l.seal(b); err != nil {
				return err
			}
		}
		l.place(b, &r)
		if len(b.pending) == commitPlacements {
			if err := l.seal(b); err != nil {
				return err
			}
		}
	}
	l.im.progress(PhaseWrite, l.im.report.Placements, l.im.report.Placements)
	for _, b := range l.blocks {
		if len(b.pending) > 0 {
			if err := l.seal(b); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *loader) block(id board.BlockID) (*blockBuilder, error) {
	if b := l.blocks[id]; b != nil {
		return b, nil
	}
	head, err := l.im.store.Head(l.ctx, store.Block(id))
	if err != nil {
		return nil, err
	}
	b := &blockBuilder{id: id, state: store.NewBlockState(), written: head.Version}
	l.blocks[id] = b
	return b, nil
}

// place adds a placement to the block's pending commit and to its state.
func (l *loader) place(b *blockBuilder, r *record) {
	at, version := r.at(), b.state.Version+1
	p := board.Placement{
		Chunk: at.Chunk(), Tile: uint16(at.Tile()), Colour: r.colour(), Kind: board.KindImport, User: l.im.users[r.user()],
		Nonce: r.nonce(), AtMs: r.atMs(), SettingsVersion: 1, UserPrevious: l.newest[r.user()],
	}
	l.newest[r.user()] = board.CommitRef{Block: b.id, Version: version}
	b.bloom[r.user()/64%64] |= 1 << (r.user() % 64)
	chunk := b.state.Chunks[p.Chunk.IndexInBlock()]
	if chunk == nil {
		chunk = new(store.ChunkState)
		b.state.Chunks[p.Chunk.IndexInBlock()] = chunk
	}
	chunk.Sequence++
	p.Sequence, p.PreviousVersion = chunk.Sequence, chunk.Versions.At(int(p.Tile))
	chunk.Tiles[p.Tile] = p.Colour
	chunk.Versions.Set(int(p.Tile), version)
	if b.pending == nil {
		b.pending = make([]board.Placement, 0, commitPlacements)
	}
	b.pending = append(b.pending, p)
}

// seal finishes the block's pending commit and queues it for writing.
func (l *loader) seal(b *blockBuilder) error {
	b.state.Version++
	clear(b.bloom[:])
	s := sealedCommit{block: b.id, version: b.state.Version, commit: store.BlockCommit{Placements: b.pending}, exists: b.state.Version == b.written}
	if b.state.Version < b.written {
		b.pending = b.pending[:0]
		return nil
	}
	b.pending = nil
	select {
	case l.queues[(b.id.Row()*31+b.id.Col())%writerCount] <- s:
		return nil
	case <-l.ctx.Done():
		return context.Cause(l.ctx)
	}
}

// writeLoop writes sealed commits until the queue is closed. After a failure it discards them.
func (l *loader) writeLoop(queue <-chan sealedCommit) {
	var value []byte
	for s := range queue {
		if l.ctx.Err() != nil {
			continue
		}
		value = s.commit.AppendTo(value[:0])
		err := l.write(&s, value)
		if err != nil {
			l.cancel(fmt.Errorf("%v commit %d: %w", store.Block(s.block), s.version, err))
		}
	}
}

func (l *loader) write(s *sealedCommit, value []byte) error {
	if s.exists {
		for entry, err := range l.im.store.Journal(l.ctx, store.Block(s.block), s.version) {
			if err != nil {
				return err
			}
			if !bytes.Equal(entry.Value, value) {
				return ErrOtherImport
			}
		}
		return nil
	}
	return commit(l.ctx, l.im.store, &store.Commit{Partition: store.Block(s.block), Head: importHead(s.version, 1), Rows: []store.Row{{Value: value}}})
}

// writeUserRows writes each user's row, with turn 0 and a link to the newest placement.
func (l *loader) writeUserRows() error {
	byShard := make([][]uint32, board.UserShards)
	for number, user := range l.im.users {
		byShard[user.Shard()] = append(byShard[user.Shard()], uint32(number))
	}
	done := int64(0)
	for shard, users := range byShard {
		head, err := l.im.store.Head(l.ctx, store.Shard(shard))
		if err != nil {
			return err
		}
		for version := uint64(1); len(users) > 0; version++ {
			batch := users[:min(len(users), store.CommitRowsMax)]
			users = users[len(batch):]
			done += int64(len(batch))
			l.im.progress(PhaseUsers, done, l.im.report.Users)
			if version <= head.Version {
				continue
			}
			if err := commit(l.ctx, l.im.store, l.userCommit(shard, version, batch)); err != nil {
				return fmt.Errorf("%v commit %d: %w", store.Shard(shard), version, err)
			}
		}
	}
	return nil
}

func (l *loader) userCommit(shard int, version uint64, users []uint32) *store.Commit {
	c := &store.Commit{Partition: store.Shard(shard), Head: importHead(version, 1)}
	for _, number := range users {
		row := store.UserRow{LastApplied: l.newest[number]}
		c.Rows = append(c.Rows, store.Row{Key: string(l.im.users[number]), Value: row.AppendTo(nil)})
	}
	return c
}

// importHead returns the head of an import's commit, with a new attempt ID.
func importHead(version, settingsVersion uint64) store.Head {
	owner := store.Owner{Address: importOwner, SettingsVersion: settingsVersion}
	return store.Head{Version: version, Attempt: max(rand.Uint64(), 1), Owner: owner}
}

// commit writes c, and retries while its outcome is unknown.
func commit(ctx context.Context, st store.Store, c *store.Commit) error {
	for try := 1; ; try++ {
		result, err := st.Commit(ctx, c)
		switch {
		case err == nil && (result.Applied || result.Head.Attempt == c.Head.Attempt):
			return nil
		case err == nil:
			return errors.New("another process is writing to this board")
		case !errors.Is(err, store.ErrUnknown) || try == commitTries || ctx.Err() != nil:
			return err
		}
		worker.Sleep(ctx, commitPause)
	}
}
