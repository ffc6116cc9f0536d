package pastboard

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/klauspost/compress/gzip"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/internal/picture"
)

const (
	// attemptsMax is how often Draw brings a board up to date, while jobs keep coming. It then returns ErrChanging.
	attemptsMax = 4
	// catchUpRestMax is the longest rest after the first reading of fingerprints since a job or a start.
	// That work is done once, however many visitors there are, and they all wait for it.
	catchUpRestMax = 100 * time.Millisecond
)

// ErrChanging says that jobs came faster than a board could be drawn.
var ErrChanging = errors.New("pastboard: the past keeps changing")

// drawing is an encoded board, with what is needed to update it.
type drawing struct {
	body         []byte
	settingsHash uint64 // see request.settingsHash
	blocks       map[board.BlockID]drawnBlock
}

// drawnBlock is a block of a drawing.
type drawnBlock struct {
	Fingerprint uint64
	Halves      [2]part // its upper and its lower chunks; zero unless the request is inParts
}

// request is a key with the settings of its time.
type request struct {
	Key
	view     picture.View // within the board
	settings board.Settings
	epoch    uint64
}

// settingsHash returns a hash of all that a board depends on, other than its key and its blocks.
func (r *request) settingsHash() uint64 {
	return xxhash.Sum64(fmt.Appendln(nil, r.epoch, r.view, r.settings.Bounds(), r.settings.Palette))
}

// inParts reports whether single blocks of the board can be replaced. The pixels of the other boards are compressed together.
func (r *request) inParts() bool { return r.Format == Packed && r.view.Shrink == 1 }

// Draw returns a board that is current, even if a job comes while it is drawn. It draws only what no stored board has, and stores the result.
// An error about the view is a problem.
func (c *Cache) Draw(ctx context.Context, key Key) (Board, error) {
	c.working.Lock()
	defer c.working.Unlock()
	c.pace.begin()
	defer c.pace.end()
	r, err := c.resolve(ctx, key)
	if err != nil {
		return Board{}, err
	}
	stored := c.load(r)
	d := stored
	rule, err := c.source.RuleVersion(ctx)
	if err != nil {
		return Board{}, err
	}
	for range attemptsMax {
		var settled bool
		if d, settled, err = c.update(ctx, r, d, rule); err != nil {
			return Board{}, err
		}
		before := rule
		if rule, err = c.source.RuleVersion(ctx); err != nil {
			return Board{}, err
		}
		if rule != before {
			continue
		}
		info := d.info(r, settled)
		if d == stored {
			c.remember(key, d, info, rule)
		} else {
			c.store(ctx, key, d, info, rule)
		}
		return Board{info, d.body}, nil
	}
	return Board{}, ErrChanging
}

func (c *Cache) resolve(ctx context.Context, key Key) (*request, error) {
	settings, err := c.source.SettingsAt(ctx, key.AtMs)
	if err != nil {
		return nil, err
	}
	view, err := key.Format.ViewWithin(key.View, &settings)
	return &request{Key: key, view: view, settings: settings, epoch: c.epoch()}, err
}

// load returns the stored drawing of a board. Without a usable one, it returns a drawing that has no body.
func (c *Cache) load(r *request) *drawing {
	if e, ok := c.entry(r.Key); ok {
		if d, err := readFile(c.path(r.Key, e.Info)); err == nil && d.settingsHash == r.settingsHash() {
			return d
		}
	}
	return &drawing{}
}

// update returns a current drawing. That is old itself if nothing has changed.
func (c *Cache) update(ctx context.Context, r *request, old *drawing, rule int) (_ *drawing, settled bool, _ error) {
	fingerprints, settled, err := c.fingerprints(ctx, r, rule)
	if err != nil || old.shows(fingerprints) {
		return old, settled, err
	}
	var d *drawing
	if r.inParts() {
		d, err = c.drawParts(ctx, r, old, fingerprints)
	} else {
		d, err = c.drawWhole(ctx, r, slices.Collect(maps.Keys(fingerprints)))
	}
	return d, settled, err
}

func (c *Cache) fingerprints(ctx context.Context, r *request, rule int) (_ map[board.BlockID]uint64, settled bool, _ error) {
	if rule != c.caughtUpRule {
		c.caughtUpRule = rule
		defer c.pace.limitRest(catchUpRestMax)
	}
	return c.source.Fingerprints(ctx, r.AtMs, r.view.Rect)
}

func (d *drawing) info(r *request, settled bool) Info {
	return Info{Hash: xxhash.Sum64(d.body), Bytes: int64(len(d.body)), Shrink: r.view.Shrink, Settled: settled}
}

// half returns a half of a block. It is empty if the drawing lacks the block.
func (d *drawing) half(id board.BlockID, row int) half {
	p := d.blocks[id].Halves[row]
	return half{id, row, compressed{p, d.body[p.Offset:][:p.Bytes]}}
}

// shows reports whether a drawing has exactly these blocks.
func (d *drawing) shows(fingerprints map[board.BlockID]uint64) bool {
	same := func(drawn drawnBlock, fingerprint uint64) bool { return drawn.Fingerprint == fingerprint }
	return d.body != nil && maps.EqualFunc(d.blocks, fingerprints, same)
}

// drawWhole draws every block of a board.
func (c *Cache) drawWhole(ctx context.Context, r *request, ids []board.BlockID) (*drawing, error) {
	d := &drawing{settingsHash: r.settingsHash(), blocks: map[board.BlockID]drawnBlock{}}
	canvas := picture.NewCanvas(r.view)
	err := c.source.BlocksAt(ctx, r.AtMs, ids, func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk) {
		d.blocks[id] = drawnBlock{Fingerprint: fingerprint}
		for _, chunk := range chunks {
			canvas.Add(chunk)
		}
		c.pace.rest()
	})
	if err != nil {
		return nil, err
	}
	if d.body, err = r.Format.Encode(canvas, &r.settings, r.epoch); err != nil || !r.Format.Gzipped() {
		return d, err
	}
	d.body = joinParts([]*compressed{new(newCompressor().compress(d.body))})
	return d, nil
}

// drawParts draws the blocks that old lacks or shows differently, and copies the others.
func (c *Cache) drawParts(ctx context.Context, r *request, old *drawing, fingerprints map[board.BlockID]uint64) (*drawing, error) {
	var halves []half
	var changed []board.BlockID
	d := &drawing{settingsHash: r.settingsHash(), blocks: map[board.BlockID]drawnBlock{}}
	for id, fingerprint := range fingerprints {
		drawn, ok := old.blocks[id]
		if !ok || drawn.Fingerprint != fingerprint {
			changed = append(changed, id)
			continue
		}
		d.blocks[id] = drawn
		halves = append(halves, old.half(id, 0), old.half(id, 1))
	}
	packer := newPacker(r)
	err := c.source.BlocksAt(ctx, r.AtMs, changed, func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk) {
		d.blocks[id] = drawnBlock{Fingerprint: fingerprint}
		halves = append(halves, packer.pack(old.half(id, 0), chunks), packer.pack(old.half(id, 1), chunks))
		c.pace.rest()
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(halves, func(a, b half) int { return cmp.Compare(a.firstChunk(), b.firstChunk()) })
	d.body = packer.join(halves)
	for _, h := range halves {
		drawn := d.blocks[h.block]
		drawn.Halves[h.row] = h.part
		d.blocks[h.block] = drawn
	}
	return d, nil
}

// Unpack returns a gzipped body as it was, for a client that does not take gzip. The time counts towards the cache's share of a processor.
func (c *Cache) Unpack(body []byte) ([]byte, error) {
	c.working.Lock()
	defer c.working.Unlock()
	c.pace.begin()
	defer c.pace.end()
	reader, err := gzip.NewReader(bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(reader)
}
