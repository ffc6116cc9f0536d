package baseline

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/bench/measure"
)

// The load is about what a board of 1000x1000 tiles asks of its store.
const (
	pebbleShards     = 64
	pebbleBlocks     = 100
	pebbleCommitRows = 256 // placements in one commit at most
	pebbleUserRow    = 64  // bytes of a user's row
	pebbleOutbox     = 96  // bytes of an outbox record in a shard's head
	pebbleHead       = 64  // bytes of a head without its outbox
	pebblePlacement  = 64  // bytes of a placement in a block's journal
	pebbleCache      = 64 << 20
	pebbleMemTable   = 32 << 20
	pebbleUsers      = 1 << 20 // distinct user rows
)

// PebbleConfig describes one run of Pebble.
type PebbleConfig struct {
	Dir      string // an existing directory on the disk to measure; files are made and removed in it
	InFlight int    // placements in flight at once, in a closed loop
	Slots    int    // commits in flight at once
	Warmup   time.Duration
	Duration time.Duration
	Seed     uint64
}

// PebbleResult is the result of Pebble.
type PebbleResult struct {
	PerSecond           float64         // placements
	CommitsPerSecond    float64         // of shards and blocks together
	PlacementsPerCommit float64         // placements in one commit, on average
	Latency             measure.Summary // of one placement: both commits and the waits for their slots
}

// Pebble measures placements that cost two synced commits each: one in the partition of a random shard, then one in
// that of a random block. A partition has one commit in flight, with the placements that waited when it got a slot.
func Pebble(ctx context.Context, config PebbleConfig) (PebbleResult, error) {
	dir, err := os.MkdirTemp(config.Dir, "bench-pebble-")
	if err != nil {
		return PebbleResult{}, fmt.Errorf("pebble baseline: %w", err)
	}
	defer os.RemoveAll(dir)
	cache := pebble.NewCache(pebbleCache)
	defer cache.Unref()
	options := &pebble.Options{Cache: cache, MemTableSize: pebbleMemTable, Logger: quietLogger{pebble.DefaultLogger}}
	db, err := pebble.Open(dir, options)
	if err != nil {
		return PebbleResult{}, fmt.Errorf("pebble baseline: %w", err)
	}
	p := newPebbleLoad(db)
	result, err := p.run(ctx, config)
	return result, errors.Join(err, db.Close())
}

// quietLogger drops Pebble's routine messages.
type quietLogger struct{ pebble.Logger }

func (quietLogger) Infof(string, ...any) {}

// pebbleLoad is one run. Writers queue placements in partitions, and slots commit them.
type pebbleLoad struct {
	db      *pebble.DB
	shards  []*pebblePartition
	blocks  []*pebblePartition
	ready   chan *pebblePartition // partitions with waiting placements; each is in it at most once
	commits atomic.Int64
	rows    atomic.Int64 // placements in those commits
	latency *measure.Recorder
}

type pebblePartition struct {
	kind    byte // 's' or 'b'
	number  uint16
	version uint64 // touched only by the slot that holds the partition

	mu      sync.Mutex
	waiting []chan<- error // guarded by mu
	queued  bool           // guarded by mu: in ready, or held by a slot
}

func newPebbleLoad(db *pebble.DB) *pebbleLoad {
	p := &pebbleLoad{db: db, latency: measure.NewRecorder()}
	p.ready = make(chan *pebblePartition, pebbleShards+pebbleBlocks)
	for i := range pebbleShards {
		p.shards = append(p.shards, &pebblePartition{kind: 's', number: uint16(i)})
	}
	for i := range pebbleBlocks {
		p.blocks = append(p.blocks, &pebblePartition{kind: 'b', number: uint16(i)})
	}
	return p
}

// run records the placements that begin in the measured time. If a stall covers all of that time, each writer records
// its next one.
func (p *pebbleLoad) run(ctx context.Context, config PebbleConfig) (PebbleResult, error) {
	var slots, writers sync.WaitGroup
	for slot := range config.Slots {
		slots.Go(func() { p.slot(rand.New(rand.NewPCG(config.Seed, uint64(slot)))) })
	}
	start := time.Now()
	measureFrom, end := start.Add(config.Warmup), start.Add(config.Warmup+config.Duration)
	errs := make([]error, config.InFlight)
	for writer := range config.InFlight {
		writers.Go(func() {
			rng := rand.New(rand.NewPCG(config.Seed, 1<<32+uint64(writer)))
			done := make(chan error, 1)
			for sent, recorded := time.Now(), false; (sent.Before(end) || !recorded) && ctx.Err() == nil; {
				errs[writer] = p.place(rng, done)
				if errs[writer] != nil {
					return
				}
				answered := time.Now()
				recorded = !sent.Before(measureFrom)
				if recorded {
					p.latency.Record(writer, answered.Sub(sent))
				}
				sent = answered
			}
		})
	}
	_ = measure.TimerWait(ctx, measureFrom) // ctx is checked below
	commitsBefore, rowsBefore := p.commits.Load(), p.rows.Load()
	_ = measure.TimerWait(ctx, end)
	commits, rows := p.commits.Load()-commitsBefore, p.rows.Load()-rowsBefore
	writers.Wait()
	close(p.ready)
	slots.Wait()
	if err := errors.Join(append(errs, ctx.Err())...); err != nil {
		return PebbleResult{}, fmt.Errorf("pebble baseline: %w", err)
	}
	result := PebbleResult{Latency: p.latency.Summary()}
	result.PerSecond = float64(result.Latency.Count) / config.Duration.Seconds()
	result.CommitsPerSecond = float64(commits) / config.Duration.Seconds()
	if commits > 0 {
		result.PlacementsPerCommit = float64(rows) / float64(commits)
	}
	return result, nil
}

func (p *pebbleLoad) place(rng *rand.Rand, done chan error) error {
	shard, block := p.shards[rng.IntN(pebbleShards)], p.blocks[rng.IntN(pebbleBlocks)]
	for _, partition := range []*pebblePartition{shard, block} {
		p.submit(partition, done)
		if err := <-done; err != nil {
			return err
		}
	}
	return nil
}

func (p *pebbleLoad) submit(partition *pebblePartition, done chan<- error) {
	partition.mu.Lock()
	defer partition.mu.Unlock()
	partition.waiting = append(partition.waiting, done)
	if !partition.queued {
		partition.queued = true
		p.ready <- partition
	}
}

// slot commits one partition after another.
func (p *pebbleLoad) slot(rng *rand.Rand) {
	for partition := range p.ready {
		partition.mu.Lock()
		sealed := slices.Clone(partition.waiting[:min(len(partition.waiting), pebbleCommitRows)])
		partition.waiting = append(partition.waiting[:0], partition.waiting[len(sealed):]...)
		partition.mu.Unlock()

		err := p.commit(rng, partition, len(sealed))
		p.commits.Add(1)
		p.rows.Add(int64(len(sealed)))

		partition.mu.Lock()
		partition.queued = len(partition.waiting) > 0
		if partition.queued {
			p.ready <- partition
		}
		partition.mu.Unlock()
		for _, done := range sealed {
			done <- err
		}
	}
}

func (p *pebbleLoad) commit(rng *rand.Rand, partition *pebblePartition, placements int) error {
	partition.version++
	batch := p.db.NewBatch()
	defer batch.Close()
	prefix := binary.BigEndian.AppendUint16([]byte{partition.kind}, partition.number)
	var err error
	set := func(key []byte, size int) {
		value := make([]byte, size)
		binary.BigEndian.PutUint64(value, partition.version)
		for i := 8; i+8 <= size; i += 8 { // incompressible, as attempt ids and nonces are
			binary.BigEndian.PutUint64(value[i:], rng.Uint64())
		}
		err = errors.Join(err, batch.Set(key, value, nil))
	}
	if partition.kind == 's' {
		set(append(prefix, 'h'), pebbleHead+placements*pebbleOutbox)
		for range placements {
			set(binary.BigEndian.AppendUint64(append(prefix, 'u'), rng.Uint64N(pebbleUsers)), pebbleUserRow)
		}
	} else {
		set(append(prefix, 'h'), pebbleHead)
		set(binary.BigEndian.AppendUint64(append(prefix, 'j'), partition.version), placements*pebblePlacement)
	}
	if err != nil {
		return err
	}
	return batch.Commit(pebble.Sync)
}
