package replica

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// A tile is a number that no other tile of the simulation has.
type tile uint32

type tiles map[tile]bool

func encodeTiles(list []tile) []byte {
	data := []byte{}
	for _, t := range list {
		data = binary.BigEndian.AppendUint32(data, uint32(t))
	}
	return data
}

// lacking returns a tile of want that the set lacks, or 0.
func (set tiles) lacking(want tiles) tile {
	for _, t := range slices.Sorted(maps.Keys(want)) {
		if !set[t] {
			return t
		}
	}
	return 0
}

// simDisk is the embedded store of a simulated server. The world's mutex guards it.
type simDisk struct {
	world      *simWorld
	family     int // disks of one family descend from the same new board
	epoch      uint64
	position   uint64
	lineage    []pebble.Ancestor
	unchanged  bool
	restoredAt time.Time
	wentBack   bool // it was restored from an earlier time

	tables    []simTable
	unflushed []tile
	files     int // the number of the last file
	feed      *simFeed
	process   *simProcess   // the last one that has run on it
	watcher   chan struct{} // of that process
}

type simTable struct {
	name    string
	tiles   []tile
	written time.Time
}

func (d *simDisk) tiles() tiles {
	all := tiles{}
	for _, table := range append(slices.Clone(d.tables), simTable{tiles: d.unflushed}) {
		for _, t := range table.tiles {
			all[t] = true
		}
	}
	return all
}

func (d *simDisk) clone() *simDisk {
	c := *d
	c.lineage, c.tables, c.unflushed, c.feed = slices.Clone(d.lineage), slices.Clone(d.tables), slices.Clone(d.unflushed), nil
	return &c
}

// write writes some keys, which may hold tiles.
func (d *simDisk) write(keys uint64, painted ...tile) {
	d.position += keys
	d.unflushed = append(d.unflushed, painted...)
	d.unchanged = d.unchanged && len(painted) == 0
	if d.feed != nil {
		d.feed.tiles = append(d.feed.tiles, painted...)
	}
}

// flush makes a table of the new tiles. Every fourth table replaces the two before it, as a compaction would.
func (d *simDisk) flush() {
	if len(d.unflushed) == 0 {
		return
	}
	d.files++
	table := simTable{fmt.Sprintf("%06d.sst", d.files), d.unflushed, time.Now()}
	if keep := len(d.tables) - 2; d.files%4 == 0 && keep >= 0 {
		table.tiles = slices.Concat(d.tables[keep].tiles, d.tables[keep+1].tiles, table.tiles)
		d.tables = d.tables[:keep:keep]
	}
	d.tables, d.unflushed = append(d.tables, table), nil
}

// endRuns is pebble.Store.EndRuns.
func (d *simDisk) endRuns() {
	for i, a := range d.lineage {
		if a.End == 0 && epochOf(a.Run) == formatEpoch(d.epoch) {
			d.lineage[i].End = d.position
		}
	}
}

func (d *simDisk) Blocks(context.Context) ([]board.BlockID, error) {
	defer d.world.lock()()
	return make([]board.BlockID, min(1, len(d.tables)+len(d.unflushed))), nil
}

func (d *simDisk) Unchanged() bool {
	defer d.world.lock()()
	return d.unchanged
}

func (d *simDisk) Lineage(context.Context) ([]pebble.Ancestor, error) {
	defer d.world.lock()()
	return slices.Clone(d.lineage), nil
}

func (d *simDisk) SetLineage(ctx context.Context, lineage []pebble.Ancestor) error {
	defer d.world.lock()()
	if ctx.Err() == nil {
		d.lineage = slices.Clone(lineage)
		d.write(1)
	}
	return ctx.Err()
}

func (d *simDisk) Position(context.Context) (uint64, error) {
	defer d.world.lock()()
	return d.position, nil
}

func (d *simDisk) Follow(context.Context, int) (Feed, error) {
	defer d.world.lock()()
	d.feed = &simFeed{disk: d, process: d.process, taken: d.position}
	return d.feed, nil
}

func (d *simDisk) Watch(func(*store.Commit) bool) <-chan struct{} {
	d.watcher = make(chan struct{}, 1)
	return d.watcher
}

type simFeed struct {
	disk       *simDisk
	process    *simProcess
	taken      uint64
	tiles      []tile
	overflowed bool
}

func (f *simFeed) Pending() bool {
	defer f.disk.world.lock()()
	return f.disk.position > f.taken
}

func (f *simFeed) Take(context.Context) (pebble.Changes, error) {
	defer f.disk.world.lock()()
	changes := pebble.Changes{From: f.taken, To: f.disk.position}
	if changes.To == changes.From {
		return changes, nil
	}
	if f.overflowed {
		return changes, pebble.ErrOverflow
	}
	f.process.madeLog()
	changes.Data = encodeTiles(append(f.tiles, 0)) // never empty
	f.taken, f.tiles = changes.To, nil
	return changes, nil
}

// Checkpoint takes a second, so that tiles are painted between its two positions.
func (f *simFeed) Checkpoint(_ context.Context, begun func()) (pebble.Checkpoint, error) {
	begun()
	d := f.disk
	unlock := d.world.lock()
	c := pebble.Checkpoint{From: d.position, Release: func() error { return nil }}
	d.flush()
	for _, table := range append(slices.Clone(d.tables), simTable{"MANIFEST", []tile{0}, time.Now()}) {
		data := encodeTiles(table.tiles)
		open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(data)), nil }
		c.Files = append(c.Files, store.BackupFile{Name: table.name, Size: int64(len(data)), Written: table.written, Open: open})
	}
	unlock()
	time.Sleep(time.Second)
	defer d.world.lock()()
	c.To = d.position
	return c, nil
}

// simTarget receives a restore.
type simTarget struct {
	mu      sync.Mutex // guards files
	files   map[string][]byte
	tiles   tiles
	lineage []pebble.Ancestor
}

var simDecoder, _ = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1))

func (s *simTarget) write(name string, _ bool, fill func(io.Writer) error) error {
	var content bytes.Buffer
	err := fill(&content)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.files[name] = content.Bytes()
	return err
}

func (s *simTarget) remove(name string) { delete(s.files, name) }

func (s *simTarget) replay(_ context.Context, _ []object, lineage []pebble.Ancestor) (err error) {
	s.tiles, s.lineage = tiles{}, lineage
	for name, data := range s.files {
		if strings.HasPrefix(name, logsDir) {
			if data, err = simDecoder.DecodeAll(data, nil); err != nil {
				return err
			}
		}
		for number := range slices.Chunk(data, 4) {
			s.tiles[tile(binary.BigEndian.Uint32(number))] = true
		}
	}
	delete(s.tiles, 0)
	return nil
}
