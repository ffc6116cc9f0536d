package load

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// watcherBoard is what a watcher knows of the board. The board keeps its size and epoch. It is safe for concurrent use.
type watcherBoard struct {
	keepsTiles bool

	mu       sync.Mutex // guards the fields below
	cols     int
	chunks   []watchedChunk // row by row
	mirror   *client.Mirror // only with keepsTiles
	loadedAt time.Time
}

type watchedChunk struct {
	held, known uint64    // sequences: of the tiles, and the highest that the node has named
	advances    []advance // only with keepsTiles
}

// advance is when a chunk reached a sequence.
type advance struct {
	sequence uint64
	at       time.Time
}

func (b *watcherBoard) reset(epoch uint64, settings *board.Settings) {
	b.mu.Lock()
	defer b.mu.Unlock()
	cols, rows := board.ChunkGrid(settings.Width, settings.Height)
	b.cols, b.chunks = cols, make([]watchedChunk, cols*rows)
	if b.keepsTiles {
		b.mirror = client.NewMirror(epoch, settings)
	}
}

func (b *watcherBoard) chunk(id board.ChunkID) *watchedChunk {
	return &b.chunks[id.Row()*b.cols+id.Col()]
}

// reach notes a change that takes a chunk from one sequence to another. A chunk below the first cannot use it.
func (b *watcherBoard) reach(id board.ChunkID, from, to uint64) {
	c := b.chunk(id)
	c.known = max(c.known, to)
	if c.held < from || c.held >= to {
		return
	}
	c.held = to
	if b.keepsTiles {
		c.advances = append(c.advances, advance{to, time.Now()})
	}
}

func (b *watcherBoard) apply(s *wire.Second) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, at := range s.Chunks {
		b.reach(at.Chunk, at.Sequence, at.Sequence)
	}
	if s.Frame == nil {
		return
	}
	if b.keepsTiles {
		b.mirror.ApplyFrame(s.Frame)
	}
	for i := range s.Frame.Sections {
		switch section := &s.Frame.Sections[i]; section.Kind {
		case wire.SectionSet:
			b.reach(section.Chunk, 0, section.Sequence)
		case wire.SectionRun:
			b.reach(section.Chunk, section.Sequence, section.Sequence+uint64(len(section.Tiles)))
		case wire.SectionPatch:
			b.reach(section.Chunk, section.Sequence, section.Sequence+section.Advance)
		}
	}
}

// load takes the images of a fetched board or chunk.
func (b *watcherBoard) load(body *wire.BoardBody) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.loadedAt.IsZero() {
		b.loadedAt = time.Now()
	}
	for i := range body.Chunks {
		b.reach(body.Chunks[i].Chunk, 0, body.Chunks[i].Sequence)
	}
	if b.keepsTiles {
		return b.mirror.ApplyBody(body)
	}
	return nil
}

// behind returns the chunks that lack placements, and whether the board has been loaded.
func (b *watcherBoard) behind() (ids []board.ChunkID, loaded bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i := range b.chunks {
		if b.chunks[i].held < b.chunks[i].known {
			ids = append(ids, board.NewChunkID(i%b.cols, i/b.cols))
		}
	}
	return ids, !b.loadedAt.IsZero()
}

// diff says how the board differs from a fetched one. It returns "" if they are equal.
func (b *watcherBoard) diff(want *wire.BoardBody) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.loadedAt.IsZero() {
		return "no board yet"
	}
	for i := range want.Chunks {
		if c := &want.Chunks[i]; b.chunk(c.Chunk).held != c.Sequence {
			return fmt.Sprintf("chunk %d is at %d, want %d", c.Chunk, b.chunk(c.Chunk).held, c.Sequence)
		}
	}
	if b.keepsTiles {
		if ids := b.mirror.Diff(want); len(ids) > 0 {
			return fmt.Sprintf("the tiles of chunk %d differ", ids[0])
		}
	}
	return ""
}

// latency returns how long after it was sent a placement arrived. ok is false if it never did, or if the board was loaded after it was sent.
func (b *watcherBoard) latency(id board.ChunkID, sequence uint64, sent time.Time) (_ time.Duration, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.loadedAt.IsZero() || sent.Before(b.loadedAt) {
		return 0, false
	}
	advances := b.chunk(id).advances
	i := slices.IndexFunc(advances, func(a advance) bool { return a.sequence >= sequence })
	if i < 0 {
		return 0, false
	}
	return advances[i].at.Sub(sent), true
}
