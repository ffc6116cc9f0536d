package transport

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/wire"
)

// operations is what the server and moderation need of actors.Operator. Tests embed it to replace single methods.
type operations interface {
	admin.Operations
	moderation.Operator
}

// fakeSystem stands in for the actors and records their calls. It has few of the operators' methods: their tests use startReal.
type fakeSystem struct {
	sheds         atomic.Bool
	lacksSettings atomic.Bool
	outage        atomic.Bool
	lostDuties    atomic.Uint32 // a duty.Set

	operations
	operate.ClusterInfo

	mu           sync.Mutex
	conns        map[wire.SessionID]wire.Conn
	users        map[wire.SessionID]board.UserID
	received     []wire.ClientMessage
	connected    int
	disconnected []wire.SessionID
	placed       []board.PlaceRequest
	body         []byte
	tick         uint64
	bodyReads    int    // calls of BoardBody
	pastReads    int    // calls of BlocksAt
	pastChanges  uint64 // each gives all past boards another picture
	boardsDir    string
	pastBlock    chan struct{} // BlocksAt waits for it to be closed
	settings     board.SettingsRecord
	known        []board.UserID // nil: everybody
	notify       func(placed []board.PlacedTile, lost bool)
	jobs         []board.Job
	ready        board.Readiness

	othersServe atomic.Bool
	stalledAt   atomic.Int64 // the second that never ends, or 0
	seconds     sync.Map     // *wire.Second by number

	outcome func(ctx context.Context, r board.PlaceRequest) board.PlaceOutcome
	readErr error
	hello   wire.ServerMessage // sent on Connect unless nil
}

func newFakeSystem() *fakeSystem {
	f := &fakeSystem{
		conns: map[wire.SessionID]wire.Conn{}, users: map[wire.SessionID]board.UserID{},
		settings: board.SettingsRecord{Settings: board.DefaultSettings(), By: "placed"},
		ready:    board.Readiness{Ready: true, Reasons: []string{}},
		hello:    &wire.Hello{Protocol: wire.Protocol, Epoch: testEpoch, Settings: board.DefaultSettings()},
		outcome: func(_ context.Context, r board.PlaceRequest) board.PlaceOutcome {
			return board.PlaceOutcome{
				Verdict: board.VerdictAccepted, Turn: max(r.Turn, 1), Nonce: r.Nonce, At: r.At, Colour: r.Colour, Chunk: r.At.Chunk(),
				Sequence: 7, WaitMs: 300_000, NextTurn: max(r.Turn, 1) + 1,
			}
		},
	}
	f.publish(1)
	return f
}

// publish makes a new body with one chunk at the sequence.
func (f *fakeSystem) publish(sequence uint64) {
	var tiles board.Tiles
	for i := range tiles {
		tiles[i] = board.Colour((i + int(sequence)) % 16)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.tick++
	f.body = wire.AppendBoard(nil, &wire.BoardBody{
		Epoch: testEpoch, Incarnation: 1, Tick: f.tick, Width: f.settings.Width, Height: f.settings.Height, ColourWidth: board.Width4,
		Chunks: []wire.BodyChunk{{Chunk: board.NewChunkID(1, 0), Sequence: sequence, Image: tiles.AppendImage(nil, board.Width4)}},
	})
}

func (f *fakeSystem) WatchPlacements(notify func(placed []board.PlacedTile, lost bool)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.notify = notify
}

func (f *fakeSystem) Connect(conn wire.Conn, person player.Session) wire.SessionID {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.connected++
	id := wire.SessionID(f.connected)
	f.conns[id], f.users[id] = conn, person.User
	if f.hello != nil {
		conn.Send(wire.Prepare(f.hello))
	}
	return id
}

func (f *fakeSystem) Receive(id wire.SessionID, m wire.ClientMessage) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.conns[id]; !ok {
		panic("a message of a session that is not connected")
	}
	f.received = append(f.received, m)
}

func (f *fakeSystem) Shed(_ wire.SessionID, m *wire.Place) (board.PlaceOutcome, bool) {
	return board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeBusy, Nonce: m.Nonce}, f.sheds.Load()
}

func (f *fakeSystem) ReceivePlace(id wire.SessionID, m *wire.Place, sender player.Sender) {
	if sender.OnTurn != nil {
		sender.OnTurn(0, 0)
	}
	f.Receive(id, m)
}

func (f *fakeSystem) Disconnect(id wire.SessionID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if _, ok := f.conns[id]; !ok {
		panic("a session is disconnected twice")
	}
	delete(f.conns, id)
	f.disconnected = append(f.disconnected, id)
}

func (f *fakeSystem) Place(ctx context.Context, r board.PlaceRequest, sender player.Sender) board.PlaceOutcome {
	if sender.OnTurn != nil {
		sender.OnTurn(0, 0)
	}
	f.mu.Lock()
	f.placed = append(f.placed, r)
	f.mu.Unlock()
	return f.outcome(ctx, r)
}

func (f *fakeSystem) UserStatus(_ context.Context, user board.UserID) (board.UserStatus, error) {
	status := board.UserStatus{User: user, Turn: 3, WaitMs: 1234}
	if user == "troll" {
		status.BannedUntil, status.BanReason = 9_000_000_000_000, "Be kind."
	}
	return status, nil
}

func (f *fakeSystem) PlayerStatus(ctx context.Context, user board.UserID, _ player.Facts) (board.UserStatus, error) {
	return f.UserStatus(ctx, user)
}

func (f *fakeSystem) BoardBody() ([]byte, uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.bodyReads++
	return f.body, f.tick
}

func (f *fakeSystem) Loaded() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.body != nil
}

func (f *fakeSystem) FrameNumber() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.tick
}

// EachChunk visits the chunks of the body.
func (f *fakeSystem) EachChunk(_ context.Context, _ board.Rect, visit func(board.PastChunk)) error {
	encoded, _ := f.BoardBody()
	body, err := wire.DecodeBoard(encoded)
	for i := 0; err == nil && i < len(body.Chunks); i++ {
		c := board.PastChunk{Chunk: body.Chunks[i].Chunk, Sequence: body.Chunks[i].Sequence, Tiles: new(board.Tiles)}
		err = c.Tiles.SetImage(body.Chunks[i].Image, body.ColourWidth)
		visit(c)
	}
	return err
}

func (f *fakeSystem) ChunkImage(c board.ChunkID) (uint64, board.Width, []byte, bool) {
	return 9, board.Width4, make([]byte, board.Width4.ImageBytes()), true
}

// Seconds follows the clock, unless the test has stalled the feed.
func (f *fakeSystem) Seconds() (oldest, open int64) {
	open = cmp.Or(f.stalledAt.Load(), time.Now().Unix())
	if !f.Loaded() {
		return open, open
	}
	return open - wire.SecondsKept, open
}

func (f *fakeSystem) Second(ctx context.Context, n int64) *wire.Second {
	ended := time.After(time.Until(time.Unix(n+1, 0)))
	if at := f.stalledAt.Load(); at != 0 && n >= at {
		ended = nil
	}
	select {
	case <-ended:
		second, _ := f.seconds.LoadOrStore(n, &wire.Second{Second: n, SettingsVersion: f.Settings().Version})
		return second.(*wire.Second)
	case <-ctx.Done():
		return nil
	}
}

func (f *fakeSystem) Tile(_ context.Context, p board.Point) (board.TileDetails, error) {
	return board.TileDetails{X: p.X, Y: p.Y, Colour: 5, Placed: true, User: "ann", AtMs: 99, Kind: "user", Sequence: 3}, f.readErr
}

// TileHistory knows five placements, whose versions are 5 to 1.
func (f *fakeSystem) TileHistory(_ context.Context, p board.Point, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error) {
	from, limit := query.From, query.Limit
	if from.End() {
		from = board.NewestIn(board.CommitRef{Block: p.Block(), Version: 5})
	}
	if from.Version > 5 || from.Block != p.Block() {
		return nil, from, fmt.Errorf("fake: %w", board.ErrCursor)
	}
	items := []board.HistoryItem{}
	for ; from.Version > 0 && len(items) < limit; from.Version-- {
		items = append(items, board.HistoryItem{X: p.X, Y: p.Y, Colour: 5, User: "ann", AtMs: int64(from.Version), Kind: "user", Sequence: from.Version})
	}
	return items, from, f.readErr
}

func (f *fakeSystem) UserHistory(ctx context.Context, _ board.UserID, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error) {
	return f.TileHistory(ctx, board.Point{X: 1, Y: 2}, query)
}

// Span returns the times of two fixed placements.
func (f *fakeSystem) Span(context.Context) (firstMs, lastMs int64, ok bool, err error) {
	return 4000, 6000, true, f.readErr
}

func (f *fakeSystem) SettingsAt(context.Context, int64) (board.Settings, error) {
	return f.Settings().Settings, nil
}

// Fingerprints has one block; it is settled before the year 2001.
func (f *fakeSystem) Fingerprints(_ context.Context, atMs int64, _ board.Rect) (map[board.BlockID]uint64, bool, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return map[board.BlockID]uint64{0: 1 + f.pastChanges}, atMs < 978_307_200_000, f.readErr
}

// BlocksAt draws the board with one chunk.
func (f *fakeSystem) BlocksAt(ctx context.Context, atMs int64, _ []board.BlockID, visit func(board.BlockID, uint64, []board.PastChunk)) error {
	f.mu.Lock()
	f.pastReads++
	block, changes := f.pastBlock, f.pastChanges
	f.mu.Unlock()
	if block != nil {
		select {
		case <-block:
		case <-ctx.Done():
		}
	}
	tiles := new(board.Tiles)
	tiles[3] = board.Colour((uint64(atMs/1000) + changes) % 16)
	visit(0, 1+changes, []board.PastChunk{{Sequence: 7, Tiles: tiles}})
	return f.readErr
}

func (f *fakeSystem) BoardsDir() string             { return f.boardsDir }
func (f *fakeSystem) HasSpace(context.Context) bool { return true }

func (f *fakeSystem) UnfilteredBoardAt(ctx context.Context, atMs int64, _ board.Rect, visit func(board.PastChunk)) (bool, error) {
	return true, f.BlocksAt(ctx, atMs, nil, func(_ board.BlockID, _ uint64, chunks []board.PastChunk) { visit(chunks[0]) })
}

func (f *fakeSystem) FilmTimes(_ context.Context, _, _ int64, limit int) ([]int64, error) {
	if limit == fineTimesMax {
		return []int64{3900, 4100, 4900, 5500}, f.readErr
	}
	return []int64{4100, 4900, 5500}, f.readErr
}

func (f *fakeSystem) RuleVersion(context.Context) (int, error) { return 0, nil }

func (f *fakeSystem) Heat(_ context.Context, fromMs, toMs int64, _ board.Rect, _ int) (*board.Heat, error) {
	h := &board.Heat{Width: 3, Height: 1, Counts: []uint32{0, 1, uint32(toMs-fromMs) / 60_000}}
	return h, f.readErr
}

func (f *fakeSystem) Settings() board.SettingsRecord {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.settings
}

func (f *fakeSystem) Epoch() uint64              { return testEpoch }
func (f *fakeSystem) Online() int                { return 17 }
func (f *fakeSystem) ShareWatchers(func() int)   {}
func (f *fakeSystem) OtherWatchers() int         { return 0 }
func (f *fakeSystem) Readiness() board.Readiness { return f.ready }

func (*fakeSystem) Cluster(context.Context) board.ClusterReport { return board.ClusterReport{} }

func (*fakeSystem) PlanBalance(context.Context, board.ClusterReport) (board.BalancePlan, error) {
	return board.BalancePlan{Changes: []board.RegionChange{}, Nodes: []board.NodeLoad{}}, nil
}

func (f *fakeSystem) AwaitCurrent(_ context.Context, needed duty.Set) bool {
	return f.Duties().Has(needed) && !f.lacksSettings.Load()
}

func (*fakeSystem) SetAccessCheck(func()) {}

func (*fakeSystem) SetDemand(func() duty.Demand) {}

func (f *fakeSystem) Outage() bool { return f.outage.Load() }

func (f *fakeSystem) Duties() duty.Set { return duty.All &^ duty.Set(f.lostDuties.Load()) }

// state returns counts that tell whether anything reached the board.
func (f *fakeSystem) state() (received, placed int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.received), len(f.placed)
}

// changeSettings gives the board other settings, as an operator does.
func (f *fakeSystem) changeSettings(change func(*board.Settings)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change(&f.settings.Settings)
}

func (f *fakeSystem) ChangeSettings(_ context.Context, base uint64, next board.Settings, by, why string) (board.SettingsRecord, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if base != f.settings.Version {
		return board.SettingsRecord{}, board.ErrConflict
	}
	next.Version = base + 1
	f.settings = board.SettingsRecord{Settings: next, By: by, Why: why, AtMs: 1}
	return f.settings, nil
}

// KnownUser reports true for everybody, unless the test sets known.
func (f *fakeSystem) KnownUser(_ context.Context, user board.UserID) (bool, error) {
	return f.known == nil || slices.Contains(f.known, user), nil
}

func (f *fakeSystem) Status(context.Context) board.Status {
	return board.Status{Version: "test", Readiness: f.ready}
}

func (f *fakeSystem) OthersServe() bool { return f.othersServe.Load() }

func (f *fakeSystem) Clear(_ context.Context, rect board.Rect, by, why string) (board.Job, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	job := board.Job{ID: "1", Kind: "clear", By: by, Why: why, Rect: rect}
	f.jobs = append(f.jobs, job)
	return job, nil
}

func (f *fakeSystem) Jobs(context.Context) ([]board.Job, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.jobs, nil
}

// pastReadCount returns how often BlocksAt has been called.
func (f *fakeSystem) pastReadCount() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.pastReads
}
