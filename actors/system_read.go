package actors

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// feedTimeout is how long a reader waits for the feed.
const feedTimeout = 2 * time.Second

// bodyCache holds the newest encoded board body, made at most once a tick and only when somebody reads.
type bodyCache struct {
	mu     sync.Mutex // held by the one reader that asks the feed
	newest atomic.Pointer[cachedBody]
}

// cachedBody is an encoded board. Its settings have at least this version.
type cachedBody struct {
	feed.PublishedBody
	version uint64
}

// BoardBody returns the encoded board body (package wire, BoardBody) as of the newest frame, and that frame's tick. Nobody
// may change it. It is nil until every block is loaded, and when the feed does not answer.
func (s *System) BoardBody() (body []byte, tick uint64) {
	if b := s.newestBody(); b != nil {
		return b.Body, b.Tick
	}
	if s.blocksLoading() > 0 {
		return nil, 0
	}
	s.body.mu.Lock()
	defer s.body.mu.Unlock()
	if b := s.newestBody(); b != nil {
		return b.Body, b.Tick
	}
	version := s.feedSettingsVersion.Load()
	answer := make(chan feed.PublishedBody, 1)
	s.router.toFeed(feed.GetBody{Reply: func(b feed.PublishedBody) { offer(answer, b) }})
	select {
	case b := <-answer:
		s.body.newest.Store(&cachedBody{b, version})
		return b.Body, b.Tick
	case <-time.After(feedTimeout):
		return nil, 0
	}
}

// newestBody returns the cached body if it is still current.
func (s *System) newestBody() *cachedBody {
	if b := s.body.newest.Load(); b != nil && b.Tick == s.frameNumber.Load() && b.version == s.feedSettingsVersion.Load() {
		return b
	}
	return nil
}

// Loaded reports whether every block is loaded. Until then, BoardBody returns nil.
func (s *System) Loaded() bool { return s.blocksLoading() == 0 }

func (s *System) blocksLoading() int {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	return len(s.state.missingBlocks)
}

// recordFrame records the tick and the settings of the newest frame. New settings can change the body without a new tick.
func (s *System) recordFrame(f *feed.Feed) {
	s.feedSettingsVersion.Store(f.SettingsVersion())
	s.frameNumber.Store(f.FrameNumber())
}

// chunk returns a chunk as the feed has it.
func (s *System) chunk(ctx context.Context, c board.ChunkID) (region.ChunkImage, bool) {
	answer := make(chan region.ChunkImage, 1)
	s.router.toFeed(feed.GetTiles{Chunk: c, Reply: func(i region.ChunkImage) { offer(answer, i) }})
	select {
	case i := <-answer:
		return i, true
	case <-ctx.Done():
	case <-time.After(feedTimeout):
	}
	return region.ChunkImage{}, false
}

// ChunkImage returns a chunk's sequence and packed image; false when the chunk is off the board or the feed does not
// answer.
func (s *System) ChunkImage(c board.ChunkID) (sequence uint64, width board.Width, image []byte, ok bool) {
	settings := s.router.rules.Load().Settings()
	if !c.Valid() || !settings.HasChunk(c) {
		return 0, 0, nil, false
	}
	found, ok := s.chunk(context.Background(), c)
	if !ok {
		return 0, 0, nil, false
	}
	tiles := found.Tiles
	if tiles == nil {
		tiles = new(board.Tiles)
	}
	width = settings.ColourWidth()
	return found.Sequence, width, tiles.AppendImage(nil, width), true
}

// ErrBounds says that a tile does not lie on the board.
var ErrBounds = errors.New("actors: tile outside the board")

// Tile returns who placed a tile and when. The block knows the commit that placed it last, and the journal holds that commit, so the answer
// never contradicts the board (I6).
func (s *System) Tile(ctx context.Context, p board.Point) (board.TileDetails, error) {
	details := board.TileDetails{X: p.X, Y: p.Y}
	tile, err := s.tileState(ctx, p)
	if err != nil {
		return details, err
	}
	details.Colour = tile.Colour
	if tile.Version == 0 {
		return details, nil
	}
	placement, err := placementAt(ctx, s.store, p, tile.Version)
	if err != nil {
		s.storeIO.failed("read_tile", store.Block(p.Block()).String(), err)
		return details, fmt.Errorf("actors: tile %v: %w", p, err)
	}
	details.Placed, details.User, details.AtMs = true, placement.User, placement.AtMs
	details.Kind, details.Sequence = placement.Kind.String(), placement.Sequence
	return details, nil
}

// tileState asks the tile's block for its colour and the commit that placed it last.
func (s *System) tileState(ctx context.Context, p board.Point) (region.TileState, error) {
	if !s.router.rules.Load().Settings().Bounds().Contains(p) {
		return region.TileState{}, ErrBounds
	}
	if s.ownerUnreachable() {
		return region.TileState{}, errOwnerUnreachable
	}
	answer := make(chan region.TileState, 1)
	s.router.toBlock(p.Block(), region.GetTile{At: p, Reply: func(k region.TileState) { offer(answer, k) }})
	select {
	case tile := <-answer:
		if !tile.OK {
			return tile, fmt.Errorf("actors: tile %v: block is not loaded", p)
		}
		return tile, nil
	case <-ctx.Done():
		return region.TileState{}, ctx.Err()
	}
}

// placementAt returns the last placement of a tile in one commit of its block.
func placementAt(ctx context.Context, st store.Store, p board.Point, version uint64) (*board.Placement, error) {
	for commit, err := range store.Commits(ctx, st, p.Block(), version) {
		if err != nil {
			return nil, err
		}
		for i := len(commit.Placements) - 1; i >= 0; i-- {
			if c := &commit.Placements[i]; c.Point() == p {
				return c, nil
			}
		}
		break
	}
	return nil, fmt.Errorf("commit %d does not place the tile: %w", version, store.ErrCorrupt)
}

// watchers holds the callbacks of WatchPlacements.
type watchers struct {
	mu  sync.RWMutex // guards all
	all []func(placed []board.PlacedTile, lost bool)
}

func (w *watchers) any() bool {
	w.mu.RLock()
	defer w.mu.RUnlock()
	return len(w.all) > 0
}

func (w *watchers) tell(e feed.TellWatchers) {
	w.mu.RLock()
	defer w.mu.RUnlock()
	for _, notify := range w.all {
		notify(e.Placed, e.Lost)
	}
}

// WatchPlacements calls notify with the placements of each new frame, until the system stops. They are ordered within each chunk, and
// BoardBody already shows them. If the feed has missed some placements, notify gets each changed tile once, without a user. If lost is true,
// read the whole board again.
//
// notify runs in the feed actor. It must not block, ask for the board, or keep the slice.
func (s *System) WatchPlacements(notify func(placed []board.PlacedTile, lost bool)) {
	s.watchers.mu.Lock()
	s.watchers.all = append(s.watchers.all, notify)
	s.watchers.mu.Unlock()
	s.env.Send(s.router.feed, watchFeed{})
}

// Settings returns the newest settings of this node.
func (s *System) Settings() board.SettingsRecord { return s.router.rules.Load().Record }

// Epoch returns the board's epoch.
func (s *System) Epoch() uint64 { return s.meta.Epoch }

// Incarnation returns the random ID of this process.
func (s *System) Incarnation() uint64 { return s.node.Incarnation }

// Online returns how many people are connected to all nodes. A user counts once for each node, a spectator once for each connection.
func (s *System) Online() int {
	online := s.people.count()
	s.eachPeerStatus(func(_ string, peer *peerStatus) { online += peer.Online })
	return online
}
