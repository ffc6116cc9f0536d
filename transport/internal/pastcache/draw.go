package pastcache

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
	// catchUpRestMax caps the pacer's rest after the first reading of fingerprints under a new version of the rule.
	// That reading is slow, but is done only once, and all visitors wait for it.
	catchUpRestMax = 100 * time.Millisecond
)

// ErrChanging says that jobs came faster than a board could be drawn.
var ErrChanging = errors.New("pastboard: the past keeps changing")

// drawing is an encoded board, with what is needed to update it.
type drawing struct {
	body         []byte
	settingsHash uint64 // of the epoch, view, bounds and palette with which it was drawn
	blocks       map[board.BlockID]drawnBlock
}

// drawnBlock is a block of a drawing.
type drawnBlock struct {
	Fingerprint uint64
	Halves      [2]part // where its upper and its lower chunks are in the body; only for a board in parts
}

// request is a key with the settings of its time.
type request struct {
	Key
	view     picture.View // Key.View, cut to the board of that time
	settings board.Settings
	epoch    uint64
}

// settingsHash returns a hash of all that a board depends on, other than its key and its blocks.
func (r *request) settingsHash() uint64 {
	return xxhash.Sum64(fmt.Appendln(nil, r.epoch, r.view, r.settings.Bounds(), r.settings.Palette))
}

// inParts reports whether the board is compressed in parts, so that single blocks can be replaced (parts.go).
// Other boards are compressed as a whole.
func (r *request) inParts() bool { return r.Format == Packed && r.view.Shrink == fullSize }

// Draw returns a board that is current, even if a job comes while it is drawn.
// It draws only what the stored board lacks, and stores the result.
// If the view does not fit the board, the error comes from package problem, and is meant for the client.
func (c *Cache) Draw(ctx context.Context, key Key) (Board, error) {
	c.drawCalls.Add(1)
	defer c.drawCalls.Add(-1)
	c.working.Lock()
	defer c.working.Unlock()
	c.pace.begin()
	defer c.pace.end()
	r, err := c.resolve(ctx, key)
	if err != nil {
		return Board{}, err
	}
	stored := c.load(r)
	rule, err := c.source.RuleVersion(ctx)
	if err != nil {
		return Board{}, err
	}
	current := stored
	for range attemptsMax {
		var settled bool
		current, settled, err = c.update(ctx, r, current, rule)
		if err != nil {
			return Board{}, err
		}
		ruleAfter, err := c.source.RuleVersion(ctx)
		if err != nil {
			return Board{}, err
		}
		if ruleAfter != rule { // a job has come meanwhile
			rule = ruleAfter
			continue
		}
		info := current.info(r, settled)
		if current == stored {
			c.remember(key, current, info, rule)
		} else {
			c.store(ctx, key, current, info, rule)
		}
		return Board{Info: info, Body: current.body}, nil
	}
	return Board{}, ErrChanging
}

// resolve completes a key with the settings of its time.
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
	e, ok := c.entry(r.Key)
	if !ok {
		return &drawing{}
	}
	path := c.path(r.Key, e.Info)
	d, err := readFile(path)
	if errors.Is(err, errDamaged) {
		c.warnings.NoteUnusable(path, err)
	}
	if err != nil || d.settingsHash != r.settingsHash() {
		return &drawing{}
	}
	return d
}

// update returns a current drawing. That is old itself if nothing has changed.
func (c *Cache) update(ctx context.Context, r *request, old *drawing, rule int) (d *drawing, settled bool, err error) {
	current, settled, err := c.readFingerprints(ctx, r, rule)
	if err != nil || old.shows(current) {
		return old, settled, err
	}
	if r.inParts() {
		d, err = c.drawParts(ctx, r, old, current)
	} else {
		d, err = c.drawWhole(ctx, r, slices.Collect(maps.Keys(current)))
	}
	return d, settled, err
}

// fingerprints holds the fingerprint of each painted block of a board.
type fingerprints map[board.BlockID]uint64

// readFingerprints returns the current fingerprints of a board. The caller holds working.
func (c *Cache) readFingerprints(ctx context.Context, r *request, rule int) (_ fingerprints, settled bool, _ error) {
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
	bytes := d.body[p.Offset : p.Offset+p.Bytes]
	return half{block: id, row: row, compressed: compressed{part: p, bytes: bytes}}
}

// shows reports whether a drawing has exactly these blocks, with these fingerprints.
func (d *drawing) shows(wanted fingerprints) bool {
	same := func(drawn drawnBlock, fingerprint uint64) bool { return drawn.Fingerprint == fingerprint }
	return d.body != nil && maps.EqualFunc(d.blocks, wanted, same)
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
	d.body, err = r.Format.Encode(canvas, &r.settings, r.epoch)
	if err != nil {
		return nil, err
	}
	if r.Format.Gzipped() {
		whole := newCompressor().compress(d.body)
		d.body = joinParts([]*compressed{&whole})
	}
	return d, nil
}

// drawParts draws the blocks that old lacks or shows differently, and copies the others.
func (c *Cache) drawParts(ctx context.Context, r *request, old *drawing, wanted fingerprints) (*drawing, error) {
	var halves []half
	var changed []board.BlockID
	d := &drawing{settingsHash: r.settingsHash(), blocks: map[board.BlockID]drawnBlock{}}
	for id, fingerprint := range wanted {
		drawn, ok := old.blocks[id]
		if !ok || drawn.Fingerprint != fingerprint {
			changed = append(changed, id)
			continue
		}
		d.blocks[id] = drawn
		halves = append(halves, old.half(id, upperRow), old.half(id, lowerRow))
	}
	packer := newPacker(r)
	packBlock := func(id board.BlockID, fingerprint uint64, chunks []board.PastChunk) {
		d.blocks[id] = drawnBlock{Fingerprint: fingerprint}
		halves = append(halves, packer.pack(old.half(id, upperRow), chunks))
		halves = append(halves, packer.pack(old.half(id, lowerRow), chunks))
		c.pace.rest()
	}
	if err := c.source.BlocksAt(ctx, r.AtMs, changed, packBlock); err != nil {
		return nil, err
	}
	slices.SortFunc(halves, func(a, b half) int { return cmp.Compare(a.firstChunk(), b.firstChunk()) })
	d.body = packer.join(halves)
	for _, h := range halves { // join has given them new offsets
		drawn := d.blocks[h.block]
		drawn.Halves[h.row] = h.part
		d.blocks[h.block] = drawn
	}
	return d, nil
}

// Unpack decompresses a body, for a client that does not take gzip.
// The time counts towards the cache's share of a processor.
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
