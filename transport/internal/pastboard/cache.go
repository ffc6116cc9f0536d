// Package pastboard encodes the public's past boards, and keeps them as files, so that each is drawn once. Begin with Cache.Draw.
//
// A file has the fingerprint of each block that it shows: a number that changes if the block's picture may have changed.
// After a job, the cache compares the fingerprints before it serves the file again. It then draws only the blocks that differ.
// The files are derived from the store, so one that is missing or damaged only costs time.
package pastboard

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
)

// Bounds of the folder. Beyond them, the cache deletes the boards that are least likely to be needed; see evictionOrder.
const (
	bytesMax = 1 << 30
	filesMax = 1024
)

const (
	// openFilesMax is how many boards are served from their files at once. Open then fails, so slow clients cannot use up the file descriptors.
	openFilesMax = 128
	// minuteBonus is how much longer a board of a whole minute counts as recently used. The page's slider stops at those.
	minuteBonus = time.Hour
)

var errTooManyOpen = errors.New("pastboard: too many files are open")

// Source has the pictures of the past. Times are Unix milliseconds.
type Source interface {
	// SettingsAt returns the settings that were active at a time.
	SettingsAt(ctx context.Context, atMs int64) (board.Settings, error)
	// RuleVersion returns a number that changes whenever a job or an open area may have changed what is public.
	// It is quick.
	RuleVersion(ctx context.Context) (int, error)
	// Fingerprints returns those of the painted blocks that overlap an area. settled reports that no placement of that time can still arrive.
	Fingerprints(ctx context.Context, atMs int64, area board.Rect) (_ map[board.BlockID]uint64, settled bool, err error)
	// BlocksAt visits the public picture of some of those blocks, in any order. Calls of visit never overlap.
	BlocksAt(ctx context.Context, atMs int64, ids []board.BlockID, visit func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk)) error
}

// Folder is where a cache keeps its files.
type Folder interface {
	// BoardsDir returns its path, or "" if the node keeps no files. It belongs to one epoch.
	BoardsDir() string
	// HasSpace reports whether placements can spare disk space.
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
	Shrink  int  // see picture.View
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
	rule      int // the version with which its fingerprints were last compared, or unchecked
	usedAt    time.Time
}

// unchecked is the rule of a file that an earlier process has written.
const unchecked = -1

// Cache draws past boards, one at a time and with about half a processor at most. It is safe for concurrent use.
type Cache struct {
	source   Source
	folder   Folder
	epoch    func() uint64
	bytesMax int64
	filesMax int

	working      sync.Mutex // held while a board is drawn, or the folder changes; guards pace and caughtUpRule
	pace         pacer
	caughtUpRule int // with which fingerprints were last read

	openFiles chan struct{} // has an element for each body that is being served

	mu         sync.Mutex // guards the fields below
	entries    map[Key]entry
	writeError error // of the last write
}

// New returns a cache with the files that are in the folder already.
func New(source Source, folder Folder, epoch func() uint64) *Cache {
	c := &Cache{source: source, folder: folder, epoch: epoch, bytesMax: bytesMax, filesMax: filesMax, caughtUpRule: unchecked}
	c.openFiles = make(chan struct{}, openFilesMax)
	c.entries = listFiles(folder.BoardsDir())
	return c
}

// Find returns a stored board that is settled, and current for a version of the rule. It does no I/O.
func (c *Cache) Find(key Key, rule int) (_ Info, ok bool) {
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

// Open returns the body of a board that Find has returned. If that fails, call Draw: it replaces a file that is gone or damaged.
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
	return &openBody{io.NewSectionReader(file, 0, info.Bytes), file, c.openFiles}, nil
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

func (c *Cache) entry(key Key) (_ entry, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.entries[key]
	return e, ok
}

// remember replaces a board's entry. A board that only the worker has updated keeps the time of its last use.
func (c *Cache) remember(key Key, d *drawing, info Info, rule int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries[key] = entry{Info: info, fileBytes: fileBytes(d), rule: rule, usedAt: cmp.Or(c.entries[key].usedAt, time.Now())}
}

// store replaces a board's file. If it cannot write the new one, it still deletes the old one. The caller holds working.
func (c *Cache) store(ctx context.Context, key Key, d *drawing, info Info, rule int) {
	if c.folder.BoardsDir() == "" || !c.folder.HasSpace(ctx) {
		c.delete(key)
		return
	}
	if old, ok := c.entry(key); ok {
		_ = os.Remove(c.path(key, old.Info)) // the worker tries again
	}
	err := writeFile(c.path(key, info), d)
	c.mu.Lock()
	c.writeError = err
	c.mu.Unlock()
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
		_ = os.Remove(c.path(key, e.Info)) // the worker tries again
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
	count := 0
	for bytes > c.bytesMax || len(keys)-count > c.filesMax {
		bytes -= c.entries[keys[count]].fileBytes
		count++
	}
	return keys[:count]
}

// evictionOrder puts the least recently used board first. Because of minuteBonus, a visitor who asks for every second evicts
// few boards that others need. The caller holds mu.
func (c *Cache) evictionOrder(a, b Key) int {
	usedAt := func(key Key) time.Time {
		if key.AtMs%time.Minute.Milliseconds() == 0 {
			return c.entries[key].usedAt.Add(minuteBonus)
		}
		return c.entries[key].usedAt
	}
	return usedAt(a).Compare(usedAt(b))
}
