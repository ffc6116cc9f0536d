// Package fill writes long journals directly into the store of a stopped board, which is much faster than placing through a node. It is
// the only part of bench that may open placed's store.
package fill

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/cassandra"
)

// Sizes of commits, and limits for writing them.
const (
	perCommit     = 8      // placements per block commit, typical of a busy board on Cassandra
	rowsMax       = 128    // user rows per shard commit
	usersMax      = 20_000 // distinct users
	slots         = 64     // commits in flight
	commitTries   = 20     // attempts while a commit's outcome is unknown
	commitPause   = 200 * time.Millisecond
	progressEvery = 3 * time.Second
)

// Config says what to fill and how far.
type Config struct {
	Hosts      []string // of Cassandra, host or host:port
	Keyspace   string   // of a board that has been created and has no placement yet
	Width      int      // of the board, in tiles
	Height     int
	Colours    int // that may be placed
	Placements int64
	Seed       uint64
	Progress   func(done, total int64) // called every few seconds; may be nil
}

// Cassandra fills a board's journals and user rows. The placements have board.KindImport, so they need no turns.
func Cassandra(ctx context.Context, c Config) error {
	config := cassandra.DefaultConfig()
	config.Hosts, config.Keyspace, config.Slots = c.Hosts, c.Keyspace, slots
	st, err := cassandra.Open(ctx, config)
	if err != nil {
		return fmt.Errorf("fill: %w", err)
	}
	if err := errors.Join(fillStore(ctx, st, c), st.Close()); err != nil {
		return fmt.Errorf("fill: %w", err)
	}
	return nil
}

// filler is a fill in progress. It generates all placements first, so that blocks can be written concurrently.
type filler struct {
	config  Config
	store   store.Store
	journal map[board.BlockID][]board.Placement // of each block, perCommit to a commit
	newest  []board.CommitRef                   // of each user
	done    atomic.Int64
}

func fillStore(ctx context.Context, st store.Store, c Config) error {
	f := &filler{config: c, store: st, journal: map[board.BlockID][]board.Placement{}, newest: make([]board.CommitRef, min(usersMax, max(c.Placements, 1)))}
	f.generate()
	stop := f.reportProgress()
	defer stop()
	var tasks []func() error
	for block, placements := range f.journal {
		tasks = append(tasks, func() error { return f.writeBlock(ctx, block, placements) })
	}
	shards := make([][]store.Row, board.UserShards)
	for i, newest := range f.newest {
		if row := (store.UserRow{LastApplied: newest}); newest.Version > 0 {
			shard := userName(i).Shard()
			shards[shard] = append(shards[shard], store.Row{Key: string(userName(i)), Value: row.AppendTo(nil)})
		}
	}
	for shard, rows := range shards {
		tasks = append(tasks, func() error { return f.writeShard(ctx, shard, rows) })
	}
	return measure.Parallel(len(tasks), slots, func(i int) error { return tasks[i]() })
}

func userName(i int) board.UserID { return board.UserID(fmt.Sprintf("filled-%d", i)) }

// generate generates placements on random tiles, a millisecond apart and ending now. The users take turns.
func (f *filler) generate() {
	c := f.config
	rng := rand.New(rand.NewPCG(c.Seed, 0))
	sequences := map[board.ChunkID]uint64{}
	tiles := map[board.Point]uint64{}
	first := time.Now().UnixMilli() - c.Placements
	for i := range c.Placements {
		at := board.Point{X: rng.IntN(c.Width), Y: rng.IntN(c.Height)}
		chunk, block, user := at.Chunk(), at.Block(), int(i)%len(f.newest)
		version := uint64(len(f.journal[block])/perCommit) + 1
		sequences[chunk]++
		f.journal[block] = append(f.journal[block], board.Placement{
			Chunk: chunk, Sequence: sequences[chunk], Tile: uint16(at.Tile()), Colour: board.Colour(rng.IntN(c.Colours)), Kind: board.KindImport,
			User: userName(user), Nonce: uint64(i), AtMs: first + i, SettingsVersion: 1, PreviousVersion: tiles[at], UserPrevious: f.newest[user],
		})
		tiles[at], f.newest[user] = version, board.CommitRef{Block: block, Version: version}
	}
}

// writeBlock writes a block's journal.
func (f *filler) writeBlock(ctx context.Context, block board.BlockID, placements []board.Placement) error {
	var head store.Head
	for batch := range slices.Chunk(placements, perCommit) {
		commit := store.BlockCommit{Placements: batch}
		if err := f.commit(ctx, store.Block(block), &head, []store.Row{{Value: commit.AppendTo(nil)}}); err != nil {
			return err
		}
		f.done.Add(int64(len(batch)))
	}
	return nil
}

// writeShard writes the rows of a shard's users. The head is there already: a shard commits when it has loaded.
func (f *filler) writeShard(ctx context.Context, shard int, rows []store.Row) error {
	head, err := f.store.Head(ctx, store.Shard(shard))
	if err != nil {
		return err
	}
	if head.Version == 0 {
		head.State = (&store.ShardState{LastAtMs: time.Now().UnixMilli()}).AppendTo(nil)
	}
	for batch := range slices.Chunk(rows, rowsMax) {
		if err := f.commit(ctx, store.Shard(shard), &head, batch); err != nil {
			return err
		}
	}
	return nil
}

// commit writes the commit after head and advances head. It retries the same bytes while the outcome is unknown.
func (f *filler) commit(ctx context.Context, p store.Partition, head *store.Head, rows []store.Row) error {
	head.Version++
	head.Attempt = rand.Uint64() | 1
	c := &store.Commit{Partition: p, Head: *head, Rows: rows}
	for try := 1; ; try++ {
		r, err := f.store.Commit(ctx, c)
		switch {
		case err == nil && (r.Applied || r.Head.Version == head.Version && r.Head.Attempt == head.Attempt):
			return nil
		case err == nil:
			return fmt.Errorf("%v is at version %d before commit %d: the board is not empty, or a node is serving it", p, r.Head.Version, head.Version)
		case !errors.Is(err, store.ErrUnknown) || try == commitTries:
			return err
		}
		if !worker.Sleep(ctx, commitPause) {
			return ctx.Err()
		}
	}
}

// reportProgress reports progress until stop is called.
func (f *filler) reportProgress() (stop func()) {
	if f.config.Progress == nil {
		return func() {}
	}
	ended := make(chan struct{})
	var reporter sync.WaitGroup
	reporter.Go(func() {
		tick := time.NewTicker(progressEvery)
		defer tick.Stop()
		for {
			select {
			case <-ended:
				return
			case <-tick.C:
				f.config.Progress(f.done.Load(), f.config.Placements)
			}
		}
	})
	return func() {
		close(ended)
		reporter.Wait()
	}
}
