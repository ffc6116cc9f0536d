package feed

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Bounds of a feed.
const (
	// TickMs is the time between frames. In a crowd it grows (see Fanout).
	TickMs = 100
	// chunkRecentMax is how many placements of a chunk are kept for repairs. A client that has missed more gets an
	// image.
	chunkRecentMax = 256
	// imagesRetryMs is how long the feed waits for BlockImages before it asks again.
	imagesRetryMs = 500
	// overtakenWaitMs is how long a chunk's image waits for the placements that it has overtaken. They normally come
	// with their node's next message, within TickMs. After the wait, they count as lost, and the image replaces them.
	overtakenWaitMs = 1000
	// earlyWindow is how far a placement may be ahead of its chunk's sequence. The feed drops a placement that is
	// further ahead, and gets its colour from an image.
	earlyWindow = 4096
	// observedTilesMax is how many tiles of one frame the feed lists for observers, if images have changed them. Beyond
	// that, it lists none and reports a loss.
	observedTilesMax = 65_536
)

// Feed holds the node's copy of the board, and encodes its changes as frames. It is the core of the feed actor.
//
// Regions send PlacementsPublished. At the next Tick, Feed applies the placements and gives one frame to all
// subscribers.
//
// A block that moves has two senders for a moment, so the new region's images and placements can overtake the old
// region's last placements. Feed puts the placements back in order. A gap in a chunk's sequence numbers may also mean a
// lost message, so Feed asks the region for the block's images. It uses an image only if the placements do not come,
// because an image has no users, and hides overwritten placements.
type Feed struct {
	epoch       uint64 // identifies the board
	incarnation uint64 // identifies this process
	restarted   bool   // an earlier Feed ran in this process, so clients may be ahead of this Feed

	rules     *partition.Rules
	nextRules *partition.Rules // newer settings that apply from the next frame on, or nil

	frameNumber uint64 // of the newest frame
	chunks      map[board.ChunkID]*chunkCopy
	dirty       []*chunkCopy            // chunks that have changed since the newest frame
	gaps        map[board.BlockID]int64 // blocks with missing placements, and when their images were last requested
	table       Table                   // as of the newest frame
	hashes      board.Hashes            // the XOR of the hashes of all chunks on the board

	ring            ring   // recent frames, for clients that reconnect
	oldestResumable uint64 // the lowest frame number that a client may resume from

	seconds  seconds        // recent changes, for clients that poll
	sections []wire.Section // scratch space for repairs

	watched bool               // Watch was called, so the feed records placements in the field placed
	placed  []board.PlacedTile // the placements of the frame that is being made, for TellObservers
	lost    bool               // the field placed lacks some placements

	out []Effect // the effects of the current call
}

// New returns the core of a feed with an empty board. frameNumber is 0, or the number of the last frame if the actor
// has restarted.
func New(epoch, incarnation, frameNumber uint64, rules *partition.Rules) *Feed {
	f := &Feed{
		epoch: epoch, incarnation: incarnation, frameNumber: frameNumber, rules: rules,
		chunks: map[board.ChunkID]*chunkCopy{}, gaps: map[board.BlockID]int64{},
	}
	if frameNumber > 0 {
		f.MarkRestarted()
	}
	return f
}

// MarkRestarted tells a new Feed that clients may hold sequences from an earlier Feed of this process. New calls it if
// frameNumber is above 0. The shell also calls it after every restart, because clients can hold sequences while
// frameNumber is still 0. Chunks outside the board cause no frame, but clients get their sequences when the board
// grows.
func (f *Feed) MarkRestarted() {
	f.restarted = true
	f.oldestResumable = f.frameNumber + 1
}

// FrameNumber returns the number of the newest frame.
func (f *Feed) FrameNumber() uint64 { return f.frameNumber }

// SettingsVersion returns the version of the settings that the feed uses now.
func (f *Feed) SettingsVersion() uint64 { return f.rules.Version() }

// Receive handles one message at wall time wallMs (Unix milliseconds) and returns what to do. The result is valid until
// the next call.
func (f *Feed) Receive(wallMs int64, message Message) []Effect {
	clear(f.out) // frees the frames and repairs of the previous call
	f.out = f.out[:0]
	switch m := message.(type) {
	case PlacementsPublished:
		f.placementsPublished(wallMs, m)
	case BlockImages:
		f.blockImages(wallMs, m)
	case Tick:
		f.onTick(wallMs, m)
	case SettingsChanged:
		if m.Rules.Version() > max(f.rules.Version(), f.nextRules.Version()) {
			f.nextRules = m.Rules
		}
	case GetRepair:
		prepared := f.repair(m.Chunks)
		reply := RepairReply{Session: m.Session, RepairID: m.RepairID, Chunks: m.Chunks, Prepared: prepared}
		f.emit(ToSubscriber{m.Subscriber, reply})
	case GetResume:
		f.emit(ToSubscriber{m.Subscriber, ResumeReply{Session: m.Session, Messages: f.resume(m.From, m.OpenedAtMs)}})
	case GetSequences:
		reply := SequencesReply{Tick: f.frameNumber, Rules: f.rules, Table: f.table, Hashes: f.hashes}
		f.emit(ToSubscriber{m.Subscriber, reply})
	case GetColour:
		f.emit(ToSubscriber{m.Subscriber, f.colour(m)})
	case GetBody:
		m.Reply(f.body())
	case GetTiles:
		m.Reply(f.latestImage(m.Chunk))
	case GetArea:
		m.Reply(f.latestImages(m.Area))
	case BlocksCounted:
		f.compareCounts(wallMs, m.Blocks)
	case CountBlocks:
		m.Reply(f.Counts())
	}
	return f.out
}

func (f *Feed) emit(e Effect) { f.out = append(f.out, e) }

func (f *Feed) ensureChunk(id board.ChunkID) *chunkCopy {
	c := f.chunks[id]
	if c == nil {
		c = &chunkCopy{id: id}
		f.chunks[id] = c
	}
	return c
}

func (f *Feed) markDirty(c *chunkCopy) {
	if !c.isDirty {
		c.isDirty = true
		f.dirty = append(f.dirty, c)
	}
}

// placementsPublished keeps placements for the next frame. If some are missing, it asks for the block's images.
func (f *Feed) placementsPublished(wallMs int64, m PlacementsPublished) {
	for _, t := range m.Tiles {
		c := f.ensureChunk(t.Chunk)
		c.addPlacement(t)
		if c.received > c.sequence {
			f.markDirty(c)
		}
		if t.Sequence > c.received { // a gap: an earlier placement is missing
			c.highestSeen = max(c.highestSeen, t.Sequence)
			f.requestImages(wallMs, m.Block)
		}
	}
}

// onTick does the feed's periodic work, and makes a frame if a chunk has changed.
func (f *Feed) onTick(wallMs int64, m Tick) {
	f.ring.trim(wallMs)
	f.retryGaps(wallMs)
	if f.nextRules != nil {
		f.applySettings()
	}
	if due := f.takeDue(wallMs, m.Live); len(due) > 0 {
		for _, c := range due {
			f.recordChanges(c)
		}
		f.makeFrame(wallMs, due)
		f.tellObservers()
	}
}

// takeDue removes the chunks for the next frame from f.dirty, and returns them. While the node is live, it leaves each
// chunk whose image still waits for placements.
func (f *Feed) takeDue(wallMs int64, live bool) (due []*chunkCopy) {
	f.dirty = slices.DeleteFunc(f.dirty, func(c *chunkCopy) bool {
		if live && c.replacement != nil && !partition.Elapsed(wallMs, c.overtakenAtMs, overtakenWaitMs) {
			return false
		}
		c.isDirty = false
		due = append(due, c)
		return true
	})
	return due
}

// makeFrame applies the waiting changes of the chunks, and sends them to the subscribers as one frame.
func (f *Feed) makeFrame(wallMs int64, chunks []*chunkCopy) {
	slices.SortFunc(chunks, func(a, b *chunkCopy) int { return cmp.Compare(a.id, b.id) })
	sections := make([]wire.Section, 0, len(chunks))
	versions := make([]ChunkVersion, 0, len(chunks))
	for _, c := range chunks {
		oldSequence, oldHash := c.sequence, c.hash
		section := c.apply()
		if oldSequence == 0 && f.restarted {
			// Clients may have this chunk from the earlier Feed. Only an image is right whatever sequence they hold.
			section = c.imageSection()
		}
		if !f.rules.Settings().HasChunk(c.id) {
			continue // the board has shrunk; clients get this chunk if the board grows again
		}
		// XOR removes the chunk's old hashes from the board's hashes, and adds the new ones.
		f.hashes.Tiles ^= oldHash ^ c.hash
		f.hashes.Sequences ^= board.SequenceHash(c.id, oldSequence) ^ board.SequenceHash(c.id, c.sequence)
		f.seconds.recordChange(c.id, oldSequence)
		sections = append(sections, section)
		version := ChunkVersion{Chunk: c.id, Before: oldSequence, Sequence: c.sequence, TilesHash: c.hash}
		versions = append(versions, version)
	}
	if len(sections) == 0 {
		return
	}
	f.frameNumber++
	f.table = f.table.with(versions)
	prepared := wire.Prepare(&wire.Frame{Tick: f.frameNumber, Sections: sections})
	f.ring.add(wallMs, prepared, f.wholeBase)
	f.emit(ToSubscribers{FramePublished{
		Tick: f.frameNumber, Whole: prepared, Sections: sections, Versions: versions, Table: f.table, Hashes: f.hashes,
	}})
}

// Watch makes the feed report every placement from now on, with the effect TellObservers. Package transport/place2017,
// which imitates Reddit's API of 2017, needs each placement's user, and frames have no users.
func (f *Feed) Watch() { f.watched = true }

// recordChanges adds to f.placed what the next frame changes in a chunk. Of lost placements, only the colours in the
// chunk's image are known.
func (f *Feed) recordChanges(c *chunkCopy) {
	if !f.watched {
		return
	}
	inImage, after := c.ready()
	if c.replacement != nil {
		f.recordPlacements(inImage)
		f.recordImageChanges(c, inImage)
	}
	f.recordPlacements(after)
}

func (f *Feed) recordPlacements(placements []region.PublishedTile) {
	for _, t := range placements {
		at := t.Chunk.Point(int(t.Tile))
		f.placed = append(f.placed, board.PlacedTile{At: at, Colour: t.Colour, Kind: t.Kind, User: t.User})
	}
}

// recordImageChanges adds the tiles that a chunk's image changes to f.placed, apart from those that the known
// placements explain. It sets f.lost instead if there are too many, as when the board loads. So does a restarted feed
// that has nothing of the chunk yet, because it does not know which tiles were reported before the restart.
func (f *Feed) recordImageChanges(c *chunkCopy, known []region.PublishedTile) {
	if f.lost || f.restarted && c.sequence == 0 {
		f.lost = true
		return
	}
	before := paint(c.tiles, known)
	for i, colour := range c.replacement {
		if colour != before[i] {
			f.placed = append(f.placed, board.PlacedTile{At: c.id.Point(i), Colour: colour})
		}
	}
	if len(f.placed) > observedTilesMax {
		f.placed, f.lost = f.placed[:0], true
	}
}

func (f *Feed) tellObservers() {
	if len(f.placed) > 0 || f.lost {
		f.emit(TellObservers{Placed: f.placed, Lost: f.lost})
	}
	f.placed, f.lost = f.placed[:0], false
}

// buildTable computes the table and the board's hashes from all chunks.
func (f *Feed) buildTable() (Table, board.Hashes) {
	var versions []ChunkVersion
	var hashes board.Hashes
	for id, c := range f.chunks {
		if c.sequence == 0 || !f.rules.Settings().HasChunk(id) {
			continue
		}
		hashes.Tiles ^= c.hash
		hashes.Sequences ^= board.SequenceHash(id, c.sequence)
		versions = append(versions, ChunkVersion{Chunk: id, Sequence: c.sequence, TilesHash: c.hash})
	}
	slices.SortFunc(versions, func(a, b ChunkVersion) int { return cmp.Compare(a.Chunk, b.Chunk) })
	return Table{}.with(versions), hashes
}

// applySettings switches to f.nextRules, and tells the subscribers. The board's size may have changed, so it also
// recomputes the table and the hashes.
func (f *Feed) applySettings() {
	old := f.rules.Settings()
	f.rules, f.nextRules = f.nextRules, nil
	f.table, f.hashes = f.buildTable()
	f.seconds.recordReappeared(f.table, old)
	prepared := wire.Prepare(&wire.SettingsChanged{Tick: f.frameNumber, Settings: f.rules.Record.Public()})
	// The ring holds only frames, so a client that resumed from an earlier frame would miss the new settings.
	f.oldestResumable = f.frameNumber + 1
	// A rewind needs no settings, because wire.Hello has the newest. But the ring's bases fit only one size of the board.
	if f.rules.Settings().Bounds() != old.Bounds() {
		f.ring = ring{}
	}
	f.emit(ToSubscribers{SettingsPublished{
		Tick: f.frameNumber, Rules: f.rules, Prepared: prepared, Table: f.table, Hashes: f.hashes,
	}})
}
