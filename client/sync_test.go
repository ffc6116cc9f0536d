package client

import (
	"bytes"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

type failer interface{ Fatalf(string, ...any) }

// link is a syncer and a model session with the messages in flight between them.
type link struct {
	t            failer
	b            *modelBoard
	s            *modelSession
	y            *syncer
	toNode       [][]byte // from the client
	fetching     bool
	cachedBodies [][]byte // board bodies that a cache may still hold
	closeReasons []string // why the client closed connections
}

func newLink(t failer, b *modelBoard, pick func(int) int, whole bool, rect wire.ChunkRect) *link {
	l := &link{t: t, b: b, y: &syncer{whole: whole, rect: rect}}
	l.s = &modelSession{b: b, pick: pick}
	return l
}

func (l *link) performActions() {
	a := l.y.takeActions()
	for _, m := range a.send {
		if r, ok := m.(*wire.Repair); ok && len(r.Chunks) > wire.RepairChunksMax {
			l.t.Fatalf("a repair of %d chunks", len(r.Chunks))
		}
		l.toNode = append(l.toNode, wire.AppendClient(nil, m))
	}
	l.fetching = l.fetching || a.fetch
	if a.closeReason != "" {
		l.closeReasons = append(l.closeReasons, a.closeReason)
		l.disconnect()
		l.connect()
	}
}

func (l *link) connect() {
	if l.y.connected {
		return
	}
	l.y.hello(l.s.hello(), 0)
	l.performActions()
}

// disconnect ends the connection and drops the messages in flight.
func (l *link) disconnect() {
	l.y.disconnected()
	l.toNode, l.fetching = nil, false
	l.s = &modelSession{b: l.b, pick: l.s.pick}
}

// deliverToClient delivers the next message of the node.
func (l *link) deliverToClient() bool {
	if !l.y.connected || len(l.s.out) == 0 {
		return false
	}
	b := l.s.out[0]
	l.s.out = l.s.out[1:]
	l.deliver(b)
	return true
}

func (l *link) deliver(b []byte) {
	if wire.IsFrame(b) {
		if err := l.y.frame(slices.Clone(b)); err != nil {
			l.t.Fatalf("frame: %v", err)
		}
		l.performActions()
		return
	}
	m, err := wire.DecodeServer(b)
	if err != nil {
		l.t.Fatalf("decode: %v", err)
	}
	switch m := m.(type) {
	case *wire.Base:
		l.y.base(m)
	case *wire.Heartbeat:
		l.y.heartbeat(m)
	case *wire.SettingsChanged:
		l.y.settingsChanged(m)
	case *wire.ChunkHashes:
		l.y.hashes(m)
	default:
		l.t.Fatalf("unexpected %T", m)
	}
	l.performActions()
}

// deliverToNode delivers the client's next message.
func (l *link) deliverToNode() bool {
	if len(l.toNode) == 0 {
		return false
	}
	b := l.toNode[0]
	l.toNode = l.toNode[1:]
	l.s.receive(b)
	return true
}

// fetched delivers a board body, if the syncer is waiting for one.
func (l *link) fetched(b []byte) bool {
	if !l.fetching {
		return false
	}
	body, err := wire.DecodeBoard(b)
	if err != nil {
		l.t.Fatalf("body: %v", err)
	}
	if l.y.body(body) == nil {
		l.fetching = false
		l.performActions()
	}
	return true
}

// deliverAll delivers everything until nothing is in flight.
func (l *link) deliverAll() {
	for l.deliverToClient() || l.deliverToNode() || l.fetched(wire.AppendBoard(nil, l.b.body())) {
	}
}

// converge ends all faults and gives the session some heartbeats.
func (l *link) converge() {
	l.connect()
	if t, ok := l.b.publish(); ok {
		l.s.published(t)
	}
	for range 12 {
		l.s.endLag()
		l.deliverAll()
		l.s.heartbeat()
		l.deliverAll()
	}
}

// check compares the mirror with the board, bit for bit.
func (l *link) check() {
	m := l.y.mirror
	if !m.Settled() || l.y.state() != StateLive {
		chunks, unsettled, behind := m.Counts()
		l.t.Fatalf("not live: %s, %d chunks, %d not settled, %d behind", l.y.state(), chunks, unsettled, behind)
	}
	want := l.b.body()
	want.Chunks = slices.DeleteFunc(want.Chunks, func(c wire.BodyChunk) bool { return !l.s.sees(c.Chunk) })
	if d := m.Diff(want); len(d) > 0 {
		l.t.Fatalf("chunks differ: %v", d)
	}
	if got, h := m.Hashes(), l.b.hashes(l.s.sees); got != h {
		l.t.Fatalf("hashes %x, want %x", got, h)
	}
	got := m.Body()
	got.Incarnation, got.Tick = want.Incarnation, want.Tick
	if !bytes.Equal(wire.AppendBoard(nil, got), wire.AppendBoard(nil, want)) {
		l.t.Fatalf("boards differ")
	}
}

// TestConverge: any interleaving of frames, lags, repeats, losses, bodies of any age, repairs, subscriptions, changes
// of settings and restarts ends in the node's board (I5), and no heartbeat finds a mismatch meanwhile.
func TestConverge(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		pick := func(n int) int { return rapid.IntRange(0, n-1).Draw(rt, "pick") }
		converge(rt, pick, rapid.IntRange(0, 60).Draw(rt, "steps"), false)
	})
}

// TestSimConverge is the same over longer runs. PLACED_SIM_SEEDS says how many.
func TestSimConverge(t *testing.T) { simulate(t, false) }

// TestSimHeal: a node that loses frames without knowing, and mirrors with wrong tiles. Hashes show it.
func TestSimHeal(t *testing.T) { simulate(t, true) }

func simulate(t *testing.T, faults bool) {
	seeds := 500
	if n, err := strconv.Atoi(os.Getenv("PLACED_SIM_SEEDS")); err == nil {
		seeds = n
	}
	for seed := range uint64(seeds) {
		r := rand.New(rand.NewPCG(seed, 0))
		converge(seeded{t, seed}, r.IntN, 150, faults)
	}
}

// seeded adds the seed to failure messages.
type seeded struct {
	*testing.T
	seed uint64
}

func (s seeded) Fatalf(format string, a ...any) {
	s.Helper()
	s.T.Fatalf("seed %d: "+format, append([]any{s.seed}, a...)...)
}

// scenario is one random sequence of events for a session.
type scenario struct {
	*link
	pick func(n int) int
}

func converge(t failer, pick func(n int) int, steps int, faults bool) {
	b := newModelBoard(7, 1, 250, 240) // 25 chunks
	r := &scenario{newLink(t, b, pick, pick(2) == 0, wire.ChunkRect{Col: 1, Row: 0, Cols: 2, Rows: 3}), pick}
	for range pick(40) {
		r.place()
	}
	r.publish()
	actions := []func(){
		r.publish, r.publish, r.publish, r.publish, r.heartbeat, r.heartbeat, r.deliverAll, r.connect, r.connect, r.connect,
		func() { r.deliverToClient() }, func() { r.deliverToClient() }, func() { r.deliverToClient() }, func() { r.deliverToNode() }, func() { r.deliverToNode() },
		r.disconnect, func() { r.s.lag() }, func() { r.s.lag() }, func() { r.s.endLag() }, func() { r.s.endLag() },
		r.cache, r.oldBody, r.oldBody, r.fetchFailed, r.fullBuffer, r.repeat, r.resize, r.subscribe, r.restart, r.newEpoch,
	}
	if faults {
		actions = append(actions, r.drop, r.wrongTile)
	}
	for range steps {
		actions[pick(len(actions))]()
	}
	r.converge()
	r.check()
	if !faults && (r.y.divergences > 0 || len(r.closeReasons) > 0) {
		t.Fatalf("%d heartbeats found a mismatch, connections closed: %q", r.y.divergences, r.closeReasons)
	}
}

func (r *scenario) place() {
	for range 1 + r.pick(8) {
		r.b.place(board.Point{X: r.pick(6) * 49, Y: r.pick(6) * 47}, board.Colour(r.pick(4)))
	}
}

func (r *scenario) publish() {
	r.place()
	if tick, ok := r.b.publish(); ok {
		r.s.published(tick)
	}
}

// heartbeat first delivers all messages in flight, since real heartbeats are far apart.
func (r *scenario) heartbeat() {
	for r.deliverToClient() || r.deliverToNode() {
	}
	r.s.heartbeat()
}

// cache keeps a board body for later.
func (r *scenario) cache() {
	if len(r.cachedBodies) < 8 {
		r.cachedBodies = append(r.cachedBodies, wire.AppendBoard(nil, r.b.body()))
	}
}

func (r *scenario) oldBody() {
	if len(r.cachedBodies) > 0 {
		r.fetched(r.cachedBodies[r.pick(len(r.cachedBodies))])
	}
}

func (r *scenario) fetchFailed() {
	if r.fetching {
		r.y.fetchFailed()
		r.fetching = false
		r.performActions()
	}
}

func (r *scenario) fullBuffer() {
	if r.y.loading && !r.y.unbuffered {
		r.y.bufferSize = loadBufferBytesMax
	}
}

// repeat duplicates the newest frame in flight.
func (r *scenario) repeat() {
	if n := len(r.s.out); n > 0 && wire.IsFrame(r.s.out[n-1]) {
		r.s.out = append(r.s.out, r.s.out[n-1])
	}
}

func (r *scenario) resize() {
	before := r.b.settings
	r.s.resize(r.b.resize(1+r.pick(300), 1+r.pick(300)), before)
}

func (r *scenario) subscribe() {
	r.y.watch(r.pick(2) == 0, wire.ChunkRect{Col: r.pick(3), Row: r.pick(3), Cols: 1 + r.pick(4), Rows: 1 + r.pick(4)})
	r.performActions()
}

func (r *scenario) restart() {
	r.b.restart(r.b.incarnation+1, uint64(r.pick(5)))
	r.disconnect()
}

func (r *scenario) newEpoch() {
	r.b.epoch++
	r.b.restart(r.b.incarnation+1, 0)
	clear(r.b.log)
	r.disconnect()
}

// drop loses a frame on its way: a fault of the node that only hashes show.
func (r *scenario) drop() {
	if n := len(r.s.out); n > 0 && wire.IsFrame(r.s.out[n-1]) {
		r.s.out = r.s.out[:n-1]
	}
}

func (r *scenario) wrongTile() {
	m := r.y.mirror
	if m == nil || len(m.chunks) == 0 {
		return
	}
	i := r.pick(len(m.chunks))
	if c := &m.chunks[i]; c.tiles != nil {
		m.hashes.Tiles ^= c.tileHash(m.id(i))
		c.tiles[r.pick(board.ChunkTiles)] ^= 3
		m.hashes.Tiles ^= c.tileHash(m.id(i))
	}
}
