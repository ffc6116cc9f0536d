package pebble

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

const (
	slowOperation      = 5 * time.Second // slower disk operations are logged
	slots              = 32              // commits in flight that keep the disk busy without waiting on each other
	memTables          = 4               // written memtables that may wait for their flush before writes wait too
	bloomBits          = 10              // per key: about 1% false positives
	compactionsMax     = 2
	journalPageEntries = 1000     // entries read at once
	journalPageGrowth  = 16       // growth factor; the first page has one entry
	journalPageBytes   = 64 << 10 // bytes after which a page ends: a merge of all journals holds one page of each
	rowsPerPage        = 1000     // rows read at once
)

// Store is a store.Store in a directory of this process.
type Store struct {
	config      Config
	db          *engine.DB
	lock        *engine.Lock
	guard       *guard
	diskMonitor io.Closer // stops the detector of slow disk operations
	failed      atomic.Bool
	exited      chan struct{} // closed when Config.Exit has returned; os.Exit never does
	closeMu     sync.RWMutex  // write-locked to set closed
	closed      bool
	calls       sync.WaitGroup // running calls, and commits that outlive their call
	writers     writers
	syncDelay   syncDelay
	witness     witness
	damage      atomic.Pointer[error] // the first damaged table that a read has found

	feed      atomic.Pointer[Feed]  // nil without a continuous backup
	watch     atomic.Pointer[watch] // likewise
	unchanged atomic.Bool           // the value of keyUnchanged

	metaMu       sync.Mutex // held by Meta, Create, Renew and ExcludeOldReleases
	checkpointMu sync.Mutex // held from FilesForBackup to its release
	namesScan    sync.Mutex // held while mayHaveName reads the keys of a partition
	partitions   sync.Map   // store.Partition -> *partition
	blocks       blockList
	snapshots    [64]sync.Mutex // striped by block ID
}

// partition is what the process knows of a partition. Its lock is a channel, so that waiting for it can be cancelled. A
// commit holds it until its outcome is on the disk.
type partition struct {
	lock   chan struct{}
	synced atomic.Pointer[uint64] // the newest version on the disk, or nil if it has to be read. Only the holder of the lock changes it
	// writing has the keys of the rows that the commit in flight changes, or is nil. Only the holder of the lock changes it.
	writing atomic.Pointer[[]string]
	named   namedUsers // only of store.Claims
}

// isSettled reports whether what the engine has of a row is on the disk, and no commit in flight is about to change it.
func (p *partition) isSettled(key string) bool {
	keys := p.writing.Load()
	return (keys == nil || !slices.Contains(*keys, key)) && p.synced.Load() != nil
}

var (
	_ store.Store        = (*Store)(nil)
	_ store.BackupSource = (*Store)(nil)
)

// Open opens the store in c.Dir, or makes a fresh one there. Errors: store.ErrLocked when another process uses it,
// store.ErrFormat when it has another format, store.ErrCorrupt when a file is damaged or missing.
func Open(c Config) (*Store, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	s := &Store{config: c, exited: make(chan struct{})}
	if err := s.open(); err != nil {
		return nil, fmt.Errorf("store/pebble: open: %w", err)
	}
	s.writers = startWriters()
	return s, nil
}

func (s *Store) open() (err error) {
	c := s.config
	if err := makeDir(c.FS, c.Dir); err != nil {
		return fmt.Errorf("make directory %s: %w", c.Dir, err)
	}
	if s.lock, err = lockDir(c.FS, c.Dir); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.lock.Close())
		}
	}()
	version, fresh, err := checkFormat(c.FS, c.Dir)
	if err != nil {
		return err
	}
	// An interrupted backup leaves these behind.
	s.warnOfLeftovers(errors.Join(s.checkpointDir(checkpointSuffix).Clear(), s.checkpointDir(feedSuffix).Clear()))
	options := s.options(version)
	options.ErrorIfNotExists = !fresh // after the loss of its manifest's marker, the engine would start anew
	var synced uint64
	if !fresh {
		synced, err = checkWitness(c.Dir, options)
	}
	if err == nil {
		s.db, err = openEngine(c.Dir, options)
	}
	if err == nil && s.hasFailed() {
		err = errors.New("the engine failed while it opened")
	}
	if err != nil {
		return errors.Join(err, s.diskMonitor.Close())
	}
	if fresh {
		if err := finishFormat(c.FS, c.Dir); err != nil {
			return errors.Join(err, s.db.Close(), s.diskMonitor.Close())
		}
	}
	if !c.ReadOnly {
		s.witness.begin(c.FS, c.Dir, synced)
	}
	s.readUnchanged()
	s.guard.active.Store(true)
	return nil
}

// openEngine opens the engine; its panics (for example after a failed sync of the directory) become errors.
func openEngine(dir string, o *engine.Options) (db *engine.DB, err error) {
	defer func() {
		if r := recover(); r != nil {
			db, err = nil, fmt.Errorf("engine: %v", r)
		}
	}()
	db, err = engine.Open(dir, o)
	return db, openError(err)
}

func (s *Store) options(version engine.FormatMajorVersion) *engine.Options {
	c := s.config
	// Both events come from the goroutine that flushes, one after the other, under the engine's mutex.
	var flushError error
	listener := &engine.EventListener{
		FlushEnd: func(i engine.FlushInfo) { flushError = i.Err },
		BackgroundError: func(err error) {
			if err == flushError { // unflushed memtables would pile up
				s.fail(fmt.Sprintf("flush failed: %v", err))
				return
			}
			if !engine.IsCorruptionError(err) || s.Damage() == nil { // noteDamage has logged the rest
				c.Logger.Error("store: compaction failed, it will be tried again", "dir", c.Dir, "error", err)
			}
		},
		DataCorruption: s.noteDamage,
		DiskSlow: func(i engine.DiskSlowInfo) {
			c.Logger.Warn("store: disk is slow", "dir", c.Dir, "operation", i.String())
		},
		WriteStallBegin: func(i engine.WriteStallBeginInfo) {
			c.Logger.Warn("store: commits wait for the engine", "dir", c.Dir, "reason", i.Reason)
		},
	}
	slow, closer := vfs.WithDiskHealthChecks(c.FS, slowOperation, nil, func(i vfs.DiskSlowInfo) { listener.DiskSlow(i) })
	s.diskMonitor, s.guard = closer, newGuard(c, slow, s.fail)
	o := &engine.Options{
		FS: s.guard, Lock: s.lock, FormatMajorVersion: version, ReadOnly: c.ReadOnly,
		Logger: logger{s}, EventListener: listener,
		// The engine subtracts its memtables from the cache. It usually has two, and without room for them every read would miss.
		CacheSize: c.CacheBytes + 2*c.MemTableBytes, MemTableSize: uint64(c.MemTableBytes), MemTableStopWritesThreshold: memTables,
		WALMinSyncInterval:         s.syncDelay.next,
		MaxOpenFiles:               c.OpenFiles,
		CompactionConcurrencyRange: func() (int, int) { return 1, compactionsMax },
		// A burst of writes can outrun compactions. Accept slower reads before stalling commits.
		L0StopWritesThreshold: 24,
	}
	if c.NoUpkeep {
		o.DisableAutomaticCompactions, o.DisableTableStats, o.L0StopWritesThreshold = true, true, math.MaxInt32
	}
	useBloomFilters(o)
	return o
}

// useBloomFilters speeds up lookups of users that have no row yet. Point reads also skip the tables of other partitions.
func useBloomFilters(o *engine.Options) {
	for i := range o.Levels {
		o.Levels[i].FilterPolicy = bloom.FilterPolicy(bloomBits)
	}
}

// fail exits the process, because the state of the disk is unknown. Other calls block meanwhile, so that no caller
// exits before the cause is logged. In tests Exit returns, and calls then fail.
func (s *Store) fail(cause string) {
	if s.failed.Swap(true) {
		return
	}
	s.config.Logger.Error("the store failed, so the process ends. No accepted placement is lost: check the disk, then start placed again",
		"dir", s.config.Dir, "cause", cause)
	s.config.Exit(1)
	close(s.exited)
}

// hasFailed reports whether fail was called. If so, it blocks until Exit returns.
func (s *Store) hasFailed() bool {
	if !s.failed.Load() {
		return false
	}
	<-s.exited
	return true
}

// logger forwards the engine's log messages.
type logger struct{ s *Store }

// Infof implements engine.Logger.
func (l logger) Infof(f string, args ...any) {
	if l.s.config.Logger.Enabled(context.Background(), slog.LevelDebug) {
		l.s.config.Logger.Debug("store engine: " + fmt.Sprintf(f, args...))
	}
}

// Errorf implements engine.Logger.
func (l logger) Errorf(f string, args ...any) {
	l.s.config.Logger.Warn("store engine: " + fmt.Sprintf(f, args...))
}

// Fatalf implements engine.Logger: the engine cannot continue, as after a failed sync.
func (l logger) Fatalf(f string, args ...any) { l.s.fail(fmt.Sprintf(f, args...)) }

// begin registers a call, so that Close waits for it. Every successful begin needs s.calls.Done.
func (s *Store) begin(ctx context.Context) error {
	s.closeMu.RLock()
	defer s.closeMu.RUnlock()
	switch err := ctx.Err(); {
	case s.closed:
		return fmt.Errorf("store/pebble: %w", store.ErrClosed)
	case s.hasFailed():
		return errFailed
	case err != nil:
		return fmt.Errorf("store/pebble: not started: %w", err)
	}
	s.calls.Add(1)
	return nil
}

var errFailed = errors.New("store/pebble: the store has failed and the process is ending")

// acquire returns the partition, locked and loaded.
func (s *Store) acquire(ctx context.Context, id store.Partition) (*partition, error) {
	v, ok := s.partitions.Load(id)
	if !ok {
		v, _ = s.partitions.LoadOrStore(id, &partition{lock: make(chan struct{}, 1)})
	}
	p := v.(*partition)
	select {
	case p.lock <- struct{}{}:
	case <-ctx.Done():
		return nil, fmt.Errorf("store/pebble: not started: %w", ctx.Err())
	}
	if s.hasFailed() { // what a read would show now may not be on the disk
		p.release()
		return nil, errFailed
	}
	if p.synced.Load() == nil {
		h, err := s.readHead(id)
		if err != nil {
			p.release()
			return nil, err
		}
		p.synced.Store(&h.Version)
	}
	return p, nil
}

func (p *partition) release() { <-p.lock }

// syncedVersion returns the newest version of a partition that is on the disk, without waiting for a commit in flight.
func (s *Store) syncedVersion(ctx context.Context, id store.Partition) (uint64, error) {
	if v, ok := s.partitions.Load(id); ok {
		if version := v.(*partition).synced.Load(); version != nil {
			return *version, nil
		}
	}
	p, err := s.acquire(ctx, id)
	if err != nil {
		return 0, err
	}
	defer p.release()
	return *p.synced.Load(), nil
}

// get returns a copy of the value, or nil when there is none.
func (s *Store) get(key []byte) ([]byte, error) {
	v, closer, err := s.db.Get(key)
	if errors.Is(err, engine.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, readError(err)
	}
	out := append(make([]byte, 0, len(v)), v...)
	return out, closer.Close()
}

// set writes one key.
func (s *Store) set(key, value []byte, options *engine.WriteOptions) error {
	b := s.db.NewBatch()
	if err := b.Set(key, value, nil); err != nil {
		return err
	}
	return s.apply(b, options)
}

// readError wraps a read error of the engine, and maps corruption to store.ErrCorrupt.
func readError(err error) error {
	if engine.IsCorruptionError(err) {
		return fmt.Errorf("store/pebble: %w: %w", store.ErrCorrupt, err)
	}
	return fmt.Errorf("store/pebble: read: %w", err)
}

func (s *Store) readHead(p store.Partition) (store.Head, error) {
	v, err := s.get(headKey(p))
	if v == nil || err != nil {
		return store.Head{}, err
	}
	h, err := decodeHead(v)
	if err != nil {
		return store.Head{}, fmt.Errorf("store/pebble: %s: %w", p, err)
	}
	return h, nil
}

// Health reports how much space is left, and why commits wait.
func (s *Store) Health(context.Context) store.Health {
	free, known := s.guard.free()
	h := store.Health{FreeBytes: free, LowSpace: known && free < uint64(s.config.MinFreeBytes), Err: s.guard.shortageError()}
	if s.hasFailed() {
		h.Err = errFailed
	}
	h.LowSpace = h.LowSpace || errors.Is(h.Err, store.ErrFull)
	return h
}

// Capabilities describes the embedded store.
func (s *Store) Capabilities() store.Capabilities {
	return store.Capabilities{Name: "pebble", Slots: slots}
}

// Close waits for running calls, flushes memtables so that the next Open is quick, and unlocks the directory. On a full disk it does not wait
// for space: the process then ends as after a failed sync.
func (s *Store) Close() error {
	s.closeMu.Lock()
	if s.closed {
		s.closeMu.Unlock()
		return nil
	}
	s.closed = true
	s.closeMu.Unlock()
	s.guard.stop()
	s.calls.Wait()
	close(s.writers)
	s.witness.close()
	var err error
	if s.hasFailed() {
		return errors.Join(s.diskMonitor.Close(), s.lock.Close()) // even closing a failed engine is unsafe
	}
	// Flushed data makes the next start quicker; the log has it all anyway. With little space, the engine could fail to
	// create a new log and panic.
	if !s.guard.lowSpace() && !s.config.ReadOnly {
		if err = s.db.Flush(); err != nil {
			err = fmt.Errorf("flush: %w", err)
		}
	}
	if s.hasFailed() {
		return errors.Join(err, s.diskMonitor.Close(), s.lock.Close())
	}
	if err = errors.Join(err, s.db.Close(), s.diskMonitor.Close(), s.lock.Close()); err != nil {
		return fmt.Errorf("store/pebble: close: %w", err)
	}
	return nil
}
