package client

import (
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// These tests cover steps of the syncer that random runs rarely reach.

func helloOf(epoch, incarnation uint64, s board.Settings) *wire.Hello {
	return &wire.Hello{Protocol: wire.Protocol, Epoch: epoch, Incarnation: incarnation, Settings: s, HeartbeatMs: 1000}
}

func frameOf(tick uint64, sections ...wire.Section) []byte {
	return wire.AppendServer(nil, &wire.Frame{Tick: tick, Sections: sections})
}

// sent returns the only message to send, as a T.
func sent[T wire.ClientMessage](t *testing.T, y *syncer) T {
	t.Helper()
	a := y.takeActions()
	if len(a.send) != 1 {
		t.Fatalf("%d messages to send, want one: %+v", len(a.send), a)
	}
	m, ok := a.send[0].(T)
	if !ok {
		t.Fatalf("sends %T %+v", a.send[0], a.send[0])
	}
	return m
}

// liveSyncer returns a syncer that is up to date with a tiny board at tick 10.
func liveSyncer(t *testing.T) *syncer {
	t.Helper()
	y := &syncer{whole: true}
	y.hello(helloOf(1, 1, tinySettings), 0)
	if m := sent[*wire.Subscribe](t, y); m.Resume != nil || !m.Whole {
		t.Fatalf("subscribes %+v", m)
	}
	y.base(&wire.Base{Tick: 10})
	if a := y.takeActions(); len(a.send) > 0 || a.fetch || y.state() != StateLive {
		t.Fatalf("an empty board needs nothing: %+v, %s", a, y.state())
	}
	return y
}

// A program that waits for StateLive must not read a board from before the outage.
func TestSyncCatchesUpOnAnotherNode(t *testing.T) {
	y := liveSyncer(t)
	_ = y.frame(frameOf(11, runOf(0, 1)))
	y.disconnected()
	hello := helloOf(1, 2, tinySettings)
	hello.Tick = 52
	y.hello(hello, 7*time.Second)
	if m := sent[*wire.Subscribe](t, y); m.Resume == nil || *m.Resume != *wire.ResumeAfter(1, 7000) {
		t.Fatalf("resume %+v, want one after 7 s", m.Resume)
	}
	y.base(&wire.Base{Tick: 50})
	_ = y.frame(frameOf(51, runOf(0, 1))) // the mirror has this placement already
	if y.state() != StateRepairing {
		t.Errorf("state %s before the last missed frame", y.state())
	}
	_ = y.frame(frameOf(52, runOf(0, 2)))
	if got, _ := y.mirror.Tile(board.Point{}); got != 2 || y.state() != StateLive || y.repairs != 0 {
		t.Errorf("tile %d, state %s, %d repairs; want tile 2, live and no repair", got, y.state(), y.repairs)
	}
}

func TestSyncResume(t *testing.T) {
	other := tinySettings
	other.Version = 9
	for _, c := range []struct {
		name   string
		hello  *wire.Hello
		before func(*syncer)
		resume bool
	}{
		{"same process", helloOf(1, 1, tinySettings), nil, true},
		{"another process", helloOf(1, 2, tinySettings), nil, false},
		{"another epoch", helloOf(2, 1, tinySettings), nil, false},
		{"other settings", helloOf(1, 1, other), nil, false},
		{"after a broken frame", helloOf(1, 1, tinySettings), func(y *syncer) {
			b := frameOf(12, runOf(0, 1), runOf(1, 1, 2))
			if y.frame(b[:len(b)-1]) == nil || y.takeActions().closeReason == "" {
				t.Error("a truncated frame was accepted")
			}
		}, false},
		{"between two rectangles", helloOf(1, 1, tinySettings), func(y *syncer) {
			y.watch(false, wire.ChunkRect{Cols: 1, Rows: 1})
			y.watch(true, wire.ChunkRect{})
			y.base(&wire.Base{Tick: 11, Chunks: []wire.ChunkAt{{Chunk: 0, Sequence: 1}}}) // says nothing of the others
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			y := liveSyncer(t)
			_ = y.frame(frameOf(11, runOf(0, 1)))
			if c.before != nil {
				c.before(y)
			}
			y.disconnected()
			y.hello(c.hello, 0)
			m := sent[*wire.Subscribe](t, y)
			if fromTick := m.Resume != nil && m.Resume.Incarnation != 0; c.resume != fromTick {
				t.Fatalf("resume %+v", m.Resume)
			}
			if c.resume && *m.Resume != (wire.Resume{Epoch: 1, Incarnation: 1, Tick: 10}) {
				t.Fatalf("resume %+v", m.Resume)
			}
			// Before the Base, frames are applied only on a resumed connection.
			if err := y.frame(frameOf(12, runOf(0, 2))); err != nil {
				t.Fatal(err)
			}
			if got, _ := y.mirror.Tile(board.Point{}); (got == 2) != c.resume {
				t.Fatalf("tile is %d", got)
			}
		})
	}
}

// TestSyncBaseOfReplacedSubscription: frames continue from every Base, even one for a replaced subscription. That is how a node
// reports skipped frames.
func TestSyncBaseOfReplacedSubscription(t *testing.T) {
	y := liveSyncer(t)
	_ = y.frame(frameOf(11, runOf(0, 1)))
	y.subscribe(nil)
	y.subscribe(nil)
	y.takeActions()
	y.base(&wire.Base{Tick: 14, Chunks: []wire.ChunkAt{{Chunk: 0, Sequence: 6}}}) // five placements are missed
	if a := y.takeActions(); len(a.send) > 0 {
		t.Fatalf("sent requests before the last Base: %+v", a.send)
	}
	_ = y.frame(frameOf(15, runOf(0, 2, 2)))
	y.base(&wire.Base{Tick: 15, Chunks: []wire.ChunkAt{{Chunk: 0, Sequence: 8}}})
	if m := sent[*wire.Repair](t, y); len(m.Chunks) != 1 || m.Chunks[0].Sequence != 1 {
		t.Fatalf("got %+v, want a repair from sequence 1", m)
	}
}

// TestSyncBuffer: frames that arrive while the board is fetched are applied after it, so that nothing needs a repair.
func TestSyncBuffer(t *testing.T) {
	b := newModelBoard(1, 1, 250, 250)
	for i := range 25 {
		b.place(board.NewChunkID(i%5, i/5).Origin(), 3)
	}
	b.publish()
	y := &syncer{whole: true}
	y.hello(helloOf(1, 1, b.settings), 0)
	y.takeActions()
	base := &wire.Base{Tick: b.tick}
	for _, id := range b.chunks() {
		base.Chunks = append(base.Chunks, wire.ChunkAt{Chunk: id, Sequence: b.sequence(id)})
	}
	y.base(base)
	if a := y.takeActions(); !a.fetch || len(a.send) > 0 || y.state() != StateLoading {
		t.Fatalf("unexpected actions %+v or state %s", a, y.state())
	}
	old := b.body()
	for range 3 {
		b.place(board.Point{X: 7}, 5)
		tick, _ := b.publish()
		_ = y.frame(wire.AppendServer(nil, (&modelSession{b: b, whole: true, pick: func(int) int { return 0 }}).frame(tick)))
	}
	if err := y.body(old); err != nil {
		t.Fatal(err)
	}
	if a := y.takeActions(); len(a.send) > 0 || y.state() != StateLive || y.repairs > 0 {
		t.Fatalf("unexpected actions %+v or state %s", a, y.state())
	}
	if d := y.mirror.Diff(b.body()); len(d) > 0 {
		t.Fatalf("chunks differ: %v", d)
	}
}

// TestSyncDropsBufferOnDisconnect: frames buffered on one connection are dropped with it.
func TestSyncDropsBufferOnDisconnect(t *testing.T) {
	y := &syncer{whole: true}
	s := tinySettings
	s.Width, s.Height = 250, 250
	base := &wire.Base{Tick: 10}
	for i := range 25 {
		base.Chunks = append(base.Chunks, wire.ChunkAt{Chunk: board.NewChunkID(i%5, i/5), Sequence: 1})
	}
	y.hello(helloOf(1, 1, s), 0)
	y.base(base)
	_ = y.frame(frameOf(11, runOf(0, 1)))
	y.disconnected()
	y.hello(helloOf(1, 2, s), 0)
	base.Tick = 3
	y.base(base)
	if err := y.body(bodyOf(1, setOf(0, 1, 7))); err != nil {
		t.Fatal(err)
	}
	if c := y.mirror.at(0); c.sent != 1 || c.held != 1 {
		t.Fatalf("held %d, sent %d: a frame of the connection before was applied", c.held, c.sent)
	}
}

// TestSyncRepairs: at most RepairChunksMax chunks in a message, one message at a time.
func TestSyncRepairs(t *testing.T) {
	y := &syncer{rect: wire.ChunkRect{Cols: 16, Rows: 15}}
	s := board.DefaultSettings()
	s.Width, s.Height = 3000, 3000 // too large to be fetched
	y.hello(helloOf(1, 1, s), 0)
	y.takeActions()
	base := &wire.Base{Tick: 10}
	for row := range 15 {
		for col := range 16 {
			base.Chunks = append(base.Chunks, wire.ChunkAt{Chunk: board.NewChunkID(col, row), Sequence: 1})
		}
	}
	y.base(base)
	for _, want := range []int{100, 100, 40} {
		m := sent[*wire.Repair](t, y)
		if len(m.Chunks) != want {
			t.Fatalf("a repair of %d chunks, want %d", len(m.Chunks), want)
		}
		f := &wire.Frame{Tick: 10, Repair: true}
		for _, at := range m.Chunks {
			f.Sections = append(f.Sections, runOf(at.Chunk, 1))
		}
		half := &wire.Frame{Tick: 10, Repair: true, Sections: f.Sections[:want/2]}
		_ = y.frame(wire.AppendServer(nil, half))
		if a := y.takeActions(); len(a.send) > 0 {
			t.Fatalf("sent a request before the repair was complete: %+v", a)
		}
		f.Sections = f.Sections[want/2:]
		_ = y.frame(wire.AppendServer(nil, f))
	}
	if a := y.takeActions(); len(a.send) > 0 || y.state() != StateLive {
		t.Fatalf("unexpected actions %+v or state %s", a, y.state())
	}
}

// TestSyncUnansweredRequest: a request that is unanswered for more than two heartbeats closes the connection.
func TestSyncUnansweredRequest(t *testing.T) {
	y := &syncer{whole: true}
	y.hello(helloOf(1, 1, tinySettings), 0)
	y.takeActions()
	for i := range 3 {
		if a := y.takeActions(); a.closeReason != "" {
			t.Fatalf("closed the connection after only %d heartbeats", i)
		}
		y.heartbeat(&wire.Heartbeat{})
	}
	if y.takeActions().closeReason == "" {
		t.Fatal("the connection is still open after three heartbeats")
	}
}

// TestSyncMissedSettings: after a skipped settings version, the client resubscribes.
func TestSyncMissedSettings(t *testing.T) {
	y := liveSyncer(t)
	next := tinySettings
	next.Version = 2
	y.settingsChanged(&wire.SettingsChanged{Tick: 10, Settings: next})
	if a := y.takeActions(); len(a.send) > 0 {
		t.Fatalf("got actions %+v, want none", a)
	}
	next.Version = 4
	y.settingsChanged(&wire.SettingsChanged{Tick: 10, Settings: next})
	sent[*wire.Subscribe](t, y)
	next.Version, next.Width = 3, 1
	y.settingsChanged(&wire.SettingsChanged{Tick: 10, Settings: next}) // late
	if y.mirror.settings.Version != 4 {
		t.Fatalf("went back to version %d", y.mirror.settings.Version)
	}
}

// TestSyncHashesOfAnEarlierSubscription: such hashes are ignored.
func TestSyncHashesOfAnEarlierSubscription(t *testing.T) {
	y := liveSyncer(t)
	_ = y.frame(frameOf(11, runOf(0, 1)))
	y.heartbeat(&wire.Heartbeat{Tick: 11})
	sent[*wire.GetHashes](t, y)
	y.watch(false, wire.ChunkRect{Cols: 2, Rows: 1})
	sent[*wire.Subscribe](t, y)
	y.hashes(&wire.ChunkHashes{Tick: 11, Chunks: []wire.ChunkHash{{Chunk: 0, Sequence: 9}}})
	y.base(&wire.Base{Tick: 11, Chunks: []wire.ChunkAt{{Chunk: 0, Sequence: 1}}})
	if a := y.takeActions(); len(a.send) > 0 || y.state() != StateLive {
		t.Fatalf("unexpected actions %+v or state %s", a, y.state())
	}
}

// TestSyncHealsItsOwnHash: when only the incremental hash is wrong, recomputing it is enough.
func TestSyncHealsItsOwnHash(t *testing.T) {
	y := liveSyncer(t)
	_ = y.frame(frameOf(11, runOf(0, 1)))
	right := y.mirror.Hashes()
	y.mirror.hashes.Tiles ^= 1
	if _, diverged := y.heartbeat(&wire.Heartbeat{Tick: 11, Hashes: right}); !diverged {
		t.Fatal("the wrong hash was not detected")
	}
	sent[*wire.GetHashes](t, y)
	y.hashes(&wire.ChunkHashes{Tick: 11, Chunks: []wire.ChunkHash{{Chunk: 0, Sequence: 1, Tiles: right.Tiles}}})
	if a := y.takeActions(); len(a.send) > 0 {
		t.Fatalf("requested a repair of correct tiles: %+v", a)
	}
	if _, diverged := y.heartbeat(&wire.Heartbeat{Tick: 11, Hashes: right}); diverged || y.state() != StateLive {
		t.Fatalf("not healed: %s", y.state())
	}
}
