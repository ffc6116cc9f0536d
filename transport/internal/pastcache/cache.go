// Package pastcache encodes the past boards that the public sees, and keeps them as files, so that each is drawn once.
// The files are derived from the store, so one that is missing or damaged only costs time.
//
// Terms:
//
//   - The rule decides which placements are public. A job, such as a rollback, gives it a new version.
//   - A block's fingerprint is a number that changes if the block's picture may have changed.
//   - A drawing is an encoded board with the fingerprints of its blocks. Each file holds one.
//   - A board is settled once no placement of its time can still arrive.
//
// When the rule has a new version, the cache compares a file's fingerprints before it serves the file again.
// It then draws only the blocks that differ. A PNG or a scaled-down board is drawn again as a whole.
//
// Begin with Cache.Draw in draw.go.
package pastcache

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"maps"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/transport/internal/picture"
)

// Bounds of the folder. Beyond them, the cache deletes boards in evictionOrder.
const (
	bytesMax = 1 << 30
	filesMax = 1024
)

const (
	// openFilesMax is how many boards are served from their files at once. Beyond it, Open fails.
	// So slow clients cannot use up the file descriptors.
	openFilesMax = 128
	// minuteBonus is how much longer a board counts as recently used if its time is a whole minute.
	// The page's slider stops at those.
	minuteBonus = time.Hour
)

var errTooManyOpen = errors.New("pastboard: too many files are open")

// Source has the pictures of the past. Times are Unix milliseconds.
type Source interface {
	// SettingsAt returns the settings that were active at a time.
	SettingsAt(ctx context.Context, atMs int64) (board.Settings, error)
	// RuleVersion returns the version of the rule. It is quick.
	// It changes with each job, and when a change of the area that players see may change what is public.
	RuleVersion(ctx context.Context) (int, error)
	// Fingerprints returns the fingerprints of the painted blocks that overlap an area.
	Fingerprints(
		ctx context.Context, atMs int64, area board.Rect,
	) (fingerprints map[board.BlockID]uint64, settled bool, err error)
	// BlocksAt visits the public picture of some of those blocks, in any order. Calls of visit never overlap.
	BlocksAt(
		ctx context.Context, atMs int64, ids []board.BlockID,
		visit func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk),
	) error
}

// Folder is where a cache keeps its files.
type Folder interface {
	// BoardsDir returns its path, or "" if the node keeps no files. It belongs to one epoch.
	BoardsDir() string
	// HasSpace reports whether the disk has room for more files, besides what placements need.
	HasSpace(ctx context.Context) bool
}

// Key identifies a past board.
type Key struct {
	AtMs   int64
	View   picture.View // as the request has it
	Format Format
}

// Info describes an encoded board.
type Info struct {
	Hash    uint64 // of its bytes, so it changes only if the picture does
	Bytes   int64
	Shrink  int  // the side of a pixel, in tiles
	Settled bool // only a job can still change it
}

// Board is an encoded board. Its body is a gzip stream if Format.Gzipped says so.
type Board struct {
	Info
	Body []byte
}

// entry is what the cache remembers of a file.
type entry struct {
	Info
	fileBytes int64
	rule      int // the version of the rule when its fingerprints were last compared, or unchecked
	usedAt    time.Time
}

// unchecked stands for no version of the rule. A file that an earlier process has written begins with it.
const unchecked = -1

// Cache draws past boards, one at a time and with less than one processor. It is safe for concurrent use.
type Cache struct {
	source   Source
	folder   Folder
	epoch    func() uint64
	warnings *filewarn.Warnings
	bytesMax int64
	filesMax int

	working      sync.Mutex // held while a board is drawn, or the folder changes; guards pace and caughtUpRule
	pace         pacer
	caughtUpRule int // the version of the rule at the last reading of fingerprints

	drawCalls atomic.Int32  // calls of Draw that run or wait
	openFiles chan struct{} // has an element for each body that is being served

	mu      sync.Mutex // guards entries
	entries map[Key]entry
}

// New returns a cache with the files that are in the folder already.
func New(source Source, folder Folder, epoch func() uint64, log *slog.Logger) *Cache {
	return &Cache{
		source:       source,
		folder:       folder,
		epoch:        epoch,
		warnings:     filewarn.New(log, "cannot save past boards, so they load slowly"),
		bytesMax:     bytesMax,
		filesMax:     filesMax,
		caughtUpRule: unchecked,
		openFiles:    make(chan struct{}, openFilesMax),
		entries:      listFiles(folder.BoardsDir()),
	}
}

// Warnings returns sentences for the status about files that were damaged or could not be written.
func (c *Cache) Warnings() []string { return c.warnings.Current() }

// Find describes a stored board, and marks it as used. It does no I/O.
// ok is false unless the board is settled, and current for this version of the rule.
func (c *Cache) Find(key Key, rule int) (info Info, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.entries[key]
	if !ok {
		return Info{}, false
	}
	e.usedAt = time.Now()
	c.entries[key] = e
	return e.Info, e.Settled && e.rule == rule
}

// Open returns the body of a board that Find has returned.
// If that fails, call Draw: it replaces a file that is gone or damaged.
func (c *Cache) Open(key Key, info Info) (io.ReadCloser, error) {
	select {
	case c.openFiles <- struct{}{}:
	default:
		return nil, errTooManyOpen
	}
	file, err := openChecked(c.path(key, info))
	if err != nil {
		<-c.openFiles
		return nil, err
	}
	return &openBody{Reader: io.NewSectionReader(file, 0, info.Bytes), file: file, openFiles: c.openFiles}, nil
}

// openBody reads a body from its file. It holds none of it in memory, so slow clients cost little.
type openBody struct {
	io.Reader
	file      *os.File
	openFiles chan struct{}
}

// Close implements io.Closer. Call it once.
func (b *openBody) Close() error {
	<-b.openFiles
	return b.file.Close()
}

func (c *Cache) entry(key Key) (entry, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.entries[key]
	return e, ok
}

// remember replaces a board's entry. It keeps the time of the last use, because an update is not a use.
func (c *Cache) remember(key Key, d *drawing, info Info, rule int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	usedAt := cmp.Or(c.entries[key].usedAt, time.Now())
	c.entries[key] = entry{Info: info, fileBytes: fileBytes(d), rule: rule, usedAt: usedAt}
}

// store replaces a board's file. If it cannot write the new one, it still deletes the old one.
// The caller holds working.
func (c *Cache) store(ctx context.Context, key Key, d *drawing, info Info, rule int) {
	if c.folder.BoardsDir() == "" || !c.folder.HasSpace(ctx) {
		c.delete(key)
		return
	}
	if old, ok := c.entry(key); ok {
		_ = os.Remove(c.path(key, old.Info)) // if this fails, the worker deletes it later
	}
	err := writeFile(c.path(key, info), d)
	c.warnings.NoteWrite(err)
	if err != nil {
		c.delete(key)
		return
	}
	c.remember(key, d, info, rule)
	for _, excess := range c.excess() {
		c.delete(excess)
	}
}

// delete removes a board's entry and file, if it has them. The caller holds working.
func (c *Cache) delete(key Key) {
	c.mu.Lock()
	e, ok := c.entries[key]
	delete(c.entries, key)
	c.mu.Unlock()
	if ok {
		_ = os.Remove(c.path(key, e.Info)) // if this fails, the worker deletes it later
	}
}

// excess returns the boards that have to go, so that the rest are within the bounds.
func (c *Cache) excess() []Key {
	c.mu.Lock()
	defer c.mu.Unlock()
	var bytes int64
	for _, e := range c.entries {
		bytes += e.fileBytes
	}
	if bytes <= c.bytesMax && len(c.entries) <= c.filesMax {
		return nil
	}
	keys := slices.SortedFunc(maps.Keys(c.entries), c.evictionOrder)
	evicted := 0
	for bytes > c.bytesMax || len(keys)-evicted > c.filesMax {
		bytes -= c.entries[keys[evicted]].fileBytes
		evicted++
	}
	return keys[:evicted]
}

// evictionOrder puts the least recently used board first. The caller holds mu.
// Because of minuteBonus, a visitor who asks for every second evicts few boards that others need.
func (c *Cache) evictionOrder(a, b Key) int {
	usedAt := func(key Key) time.Time {
		if key.AtMs%time.Minute.Milliseconds() == 0 {
			return c.entries[key].usedAt.Add(minuteBonus)
		}
		return c.entries[key].usedAt
	}
	return usedAt(a).Compare(usedAt(b))
}
