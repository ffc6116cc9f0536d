package store_test

import (
	"bytes"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"unicode"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

func drawPoint(t *rapid.T) board.Point {
	side := rapid.IntRange(0, board.SideMax-1)
	return board.Point{X: side.Draw(t, "x"), Y: side.Draw(t, "y")}
}

func drawUser(t *rapid.T) board.UserID {
	return board.UserID(rapid.StringN(-1, -1, board.UserBytesMax).Draw(t, "user"))
}

func drawEntry(t *rapid.T) board.CommitRef {
	if rapid.Bool().Draw(t, "no entry") {
		return board.CommitRef{}
	}
	grid := rapid.IntRange(0, board.SideMax/board.BlockSize-1)
	return board.CommitRef{Block: board.NewBlockID(grid.Draw(t, "col"), grid.Draw(t, "row")), Version: rapid.Uint64Min(1).Draw(t, "version")}
}

func drawUserRow(t *rapid.T) store.UserRow {
	return store.UserRow{
		Turn: rapid.Uint64().Draw(t, "turn"), Nonce: rapid.Uint64().Draw(t, "nonce"), At: drawPoint(t),
		Colour: board.Colour(rapid.Byte().Draw(t, "colour")), AtMs: rapid.Int64().Draw(t, "at"),
		SettingsVersion: rapid.Uint64().Draw(t, "settings"), Node: rapid.Uint64().Draw(t, "node"),
		Sequence: rapid.Uint64().Draw(t, "sequence"), LastApplied: drawEntry(t), Ban: drawBan(t), SavedMs: rapid.Int64().Draw(t, "saved"),
	}
}

func drawBan(t *rapid.T) store.Ban {
	ban := store.Ban{BannedUntilMs: rapid.Int64().Draw(t, "banned")}
	if rapid.Bool().Draw(t, "noted") {
		text := rapid.StringOfN(rapid.RuneFrom(nil, unicode.L, unicode.N, unicode.P, unicode.Zs), -1, -1, board.WhyBytesMax/2-1)
		ban.BanNote = &store.BanNote{By: drawUser(t), Why: text.Draw(t, "why"), Reason: text.Draw(t, "reason"), AtMs: rapid.Int64().Draw(t, "banned at")}
	}
	return ban
}

// TestOlderNodesKeepReasons: a node that does not know of reasons reads one as a part of the note, and writes the same bytes again.
func TestOlderNodesKeepReasons(t *testing.T) {
	row := store.UserRow{Ban: store.Ban{BannedUntilMs: 5, BanNote: &store.BanNote{By: "op", Why: "third time", Reason: "Be kind.", AtMs: 1}}}
	older := row
	older.BanNote = &store.BanNote{By: "op", Why: row.BanNote.Texts(), AtMs: 1}
	if got, want := older.AppendTo(nil), row.AppendTo(nil); !bytes.Equal(got, want) {
		t.Errorf("an older node writes\n%x, this one\n%x", got, want)
	}
	if got, err := store.DecodeUserRow(older.AppendTo(nil)); err != nil || !reflect.DeepEqual(got, row) {
		t.Errorf("got %+v, %v, want %+v", got, err, row)
	}
}

func drawPending(t *rapid.T, shard int) store.OutboxRecord {
	return store.OutboxRecord{
		Ticket: board.Ticket{Shard: uint8(shard), Commit: rapid.Uint64().Draw(t, "commit"), Index: rapid.Uint16().Draw(t, "index")},
		User:   drawUser(t), Turn: rapid.Uint64().Draw(t, "turn"), Nonce: rapid.Uint64().Draw(t, "nonce"), At: drawPoint(t),
		Colour: board.Colour(rapid.Byte().Draw(t, "colour")), Kind: board.Kind(rapid.Uint8Range(0, uint8(board.KindImport)).Draw(t, "kind")),
		AtMs: rapid.Int64().Draw(t, "at"), SettingsVersion: rapid.Uint64().Draw(t, "settings"), Node: rapid.Uint64().Draw(t, "node"),
		SavedMs: rapid.Int64().Draw(t, "saved"), UserPrevious: drawEntry(t),
	}
}

func drawChunk(t *rapid.T) board.ChunkID {
	grid := rapid.IntRange(0, board.SideMax/board.ChunkSize-1)
	return board.NewChunkID(grid.Draw(t, "col"), grid.Draw(t, "row"))
}

func drawPlacement(t *rapid.T) board.Placement {
	return board.Placement{
		Chunk: drawChunk(t), Sequence: rapid.Uint64().Draw(t, "sequence"), Tile: rapid.Uint16Range(0, board.ChunkTiles-1).Draw(t, "tile"),
		Colour: board.Colour(rapid.Byte().Draw(t, "colour")), Kind: board.Kind(rapid.Uint8Range(0, uint8(board.KindImport)).Draw(t, "kind")),
		User: drawUser(t), Turn: rapid.Uint64().Draw(t, "turn"), Nonce: rapid.Uint64().Draw(t, "nonce"), AtMs: rapid.Int64().Draw(t, "at"),
		SettingsVersion: rapid.Uint64().Draw(t, "settings"), Node: rapid.SampledFrom([]uint64{0, 1, math.MaxUint64}).Draw(t, "node"),
		Ticket: board.Ticket{
			Shard: rapid.Uint8Range(0, board.Shards-1).Draw(t, "shard"), Commit: rapid.Uint64().Draw(t, "commit"), Index: rapid.Uint16().Draw(t, "index"),
		},
		PreviousVersion: rapid.Uint64().Draw(t, "previous"), UserPrevious: drawEntry(t),
	}
}

func drawLowWater(t *rapid.T) store.LowWater {
	return store.LowWater{Shard: rapid.Uint8Range(0, board.Shards-1).Draw(t, "shard"), Commit: rapid.Uint64().Draw(t, "commit")}
}

// drawSlice returns nil for an empty slice, as the decoders do.
func drawSlice[T any](t *rapid.T, maxLen int, one func(*rapid.T) T) []T {
	var out []T
	for range rapid.IntRange(0, maxLen).Draw(t, "length") {
		out = append(out, one(t))
	}
	return out
}

func TestRecordsRoundTrip(t *testing.T) {
	t.Run("UserRow", func(t *testing.T) {
		rapid.Check(t, func(t *rapid.T) {
			want := drawUserRow(t)
			if got, err := store.DecodeUserRow(want.AppendTo(nil)); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("got %+v, %v, want %+v", got, err, want)
			}
		})
	})
	t.Run("ShardState", func(t *testing.T) {
		rapid.Check(t, func(t *rapid.T) {
			shard := rapid.IntRange(0, board.Shards-1).Draw(t, "shard")
			want := store.ShardState{LastAtMs: rapid.Int64().Draw(t, "last"), Outbox: drawSlice(t, 8, func(t *rapid.T) store.OutboxRecord { return drawPending(t, shard) })}
			if got, err := store.DecodeShardState(shard, want.AppendTo(nil)); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("got %+v, %v, want %+v", got, err, want)
			}
		})
	})
	t.Run("EventRow", func(t *testing.T) {
		rapid.Check(t, func(t *rapid.T) {
			want := store.EventRow{Reached: drawSlice(t, 4, drawEntry)}
			sizeMax := store.EventRowHeaderBytesMax + len(want.Reached)*store.EventReachedBytesMax
			for _, p := range drawSlice(t, 8, drawPlacement) {
				kept := board.Placement{Chunk: p.Chunk, Sequence: p.Sequence, Tile: p.Tile, Colour: p.Colour, Kind: p.Kind, User: p.User, AtMs: p.AtMs}
				if p.Kind != board.KindUser {
					kept.Nonce = p.Nonce
				}
				want.Placements, sizeMax = append(want.Placements, kept), sizeMax+store.EventBytesMax+len(p.User)
			}
			b := want.AppendTo(nil)
			if got, err := store.DecodeEventRow(b); err != nil || !reflect.DeepEqual(got, want) || len(b) > sizeMax {
				t.Fatalf("got %+v in %d bytes, %v, want %+v in at most %d", got, len(b), err, want, sizeMax)
			}
		})
	})
	t.Run("BlockCommit", func(t *testing.T) {
		rapid.Check(t, func(t *rapid.T) {
			want := store.BlockCommit{LowWaters: drawSlice(t, 4, drawLowWater), Placements: drawSlice(t, 8, drawPlacement)}
			if got, err := store.DecodeBlockCommit(want.AppendTo(nil)); err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("got %+v, %v, want %+v", got, err, want)
			}
		})
	})
}

func TestAppendToAppends(t *testing.T) {
	before := []byte("before")
	for name, got := range map[string][]byte{
		"UserRow":     (&store.UserRow{}).AppendTo(before),
		"ShardState":  (&store.ShardState{}).AppendTo(before),
		"BlockCommit": (&store.BlockCommit{}).AppendTo(before),
		"BlockState":  store.NewBlockState().AppendTo(before),
	} {
		if !strings.HasPrefix(string(got), "before") || len(got) <= len(before) {
			t.Errorf("%s: got %q, want the prefix and then the record", name, got)
		}
	}
}

// example is an encoded record with its decoder.
type example struct {
	encoded []byte
	decode  func([]byte) error
}

func examples() map[string]example {
	row := store.UserRow{
		Turn: 300, Nonce: 7, At: board.Point{X: 999, Y: 1}, Colour: 5, AtMs: 1_700_000_000_000, SettingsVersion: 3, Node: 9,
		Sequence: 44, LastApplied: board.CommitRef{Block: 7, Version: 300}, Ban: store.Ban{BannedUntilMs: 1},
	}
	banned := row
	banned.BanNote = &store.BanNote{By: "operator", Why: "spam", AtMs: 1_700_000_000_001}
	state := store.ShardState{LastAtMs: 1_700_000_000_000, Outbox: []store.OutboxRecord{{
		Ticket: board.Ticket{Shard: 3, Commit: 70_000, Index: 300}, User: "ada", Turn: 2, Nonce: 8, At: board.Point{X: 5, Y: 6}, Colour: 1, AtMs: 1_699_999_999_000, Node: 1,
		UserPrevious: board.CommitRef{Block: 300, Version: 3},
	}}}
	commit := store.BlockCommit{LowWaters: []store.LowWater{{Shard: 3, Commit: 69_000}}, Placements: []board.Placement{
		{Chunk: 0, Sequence: 1, Tile: 2499, Colour: 3, User: "ada", Turn: 1, Nonce: 1, AtMs: 1_700_000_000_000, SettingsVersion: 1, Node: 1, Ticket: board.Ticket{Shard: 3, Commit: 70_000}},
		{Chunk: 1, Sequence: 1, Tile: 0, Colour: 200, User: "bob", Turn: 9, AtMs: 1_700_000_000_100, SettingsVersion: 1, Node: 1, Ticket: board.Ticket{Shard: 64, Commit: 1}},
	}}
	block := store.NewBlockState()
	if err := block.Apply(1, &commit); err != nil {
		panic(err)
	}
	events := store.EventRow{Reached: []board.CommitRef{{Block: 7, Version: 300}}, Placements: commit.Placements}
	savedRow, savedState := banned, store.ShardState{Outbox: slices.Concat(state.Outbox, state.Outbox)}
	savedRow.SavedMs, savedState.Outbox[1].SavedMs = 130_000, 130_000
	return map[string]example{
		"saved row":   {savedRow.AppendTo(nil), func(b []byte) error { _, err := store.DecodeUserRow(b); return err }},
		"saved state": {savedState.AppendTo(nil), func(b []byte) error { _, err := store.DecodeShardState(3, b); return err }},
		"EventRow":    {events.AppendTo(nil), func(b []byte) error { _, err := store.DecodeEventRow(b); return err }},
		"UserRow":     {row.AppendTo(nil), func(b []byte) error { _, err := store.DecodeUserRow(b); return err }},
		"banned":      {banned.AppendTo(nil), func(b []byte) error { _, err := store.DecodeUserRow(b); return err }},
		"ShardState":  {state.AppendTo(nil), func(b []byte) error { _, err := store.DecodeShardState(3, b); return err }},
		"BlockCommit": {commit.AppendTo(nil), func(b []byte) error { _, err := store.DecodeBlockCommit(b); return err }},
		"BlockState":  {block.AppendTo(nil), func(b []byte) error { _, err := store.DecodeBlockState(b); return err }},
	}
}

// TestDamagedRecords expects ErrCorrupt for records that are truncated, too long, or of an obsolete version.
func TestDamagedRecords(t *testing.T) {
	for name, r := range examples() {
		if err := r.decode(r.encoded); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		from := 0
		if name == "ShardState" || name == "saved state" {
			from = 1 // a shard without commits has an empty state
		}
		for n := from; n < len(r.encoded); n++ {
			if err := r.decode(r.encoded[:n]); !errors.Is(err, store.ErrCorrupt) {
				t.Errorf("%s: %d of %d bytes: got %v, want ErrCorrupt", name, n, len(r.encoded), err)
			}
		}
		if err := r.decode(append(slices.Clone(r.encoded), 0)); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%s: a byte too many: got %v, want ErrCorrupt", name, err)
		}
		older := append([]byte{1}, r.encoded[1:]...)
		if err := r.decode(older); !errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), "version 1") {
			t.Errorf("%s: a record version from before 0.1.0: got %v, want ErrCorrupt", name, err)
		}
	}
}

// TestNewerRecords: an old placed on a newer board asks for the newer placed, and does not report corruption.
func TestNewerRecords(t *testing.T) {
	for name, r := range examples() {
		if name == "UserRow" || name == "banned" || name == "ShardState" {
			continue // their next version is that of the examples with saved turns
		}
		newer := append([]byte{r.encoded[0] + 1}, "whatever it holds"...)
		err := r.decode(newer)
		if !errors.Is(err, store.ErrFormat) || errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), "start the newer placed") {
			t.Errorf("%s: got %v, want ErrFormat", name, err)
		}
	}
}

func TestRecordsOutOfRange(t *testing.T) {
	placement := func(change func(*board.Placement)) []byte {
		p := board.Placement{Sequence: 1}
		change(&p)
		return (&store.BlockCommit{Placements: []board.Placement{p}}).AppendTo(nil)
	}
	for name, b := range map[string][]byte{
		"tile":                 placement(func(p *board.Placement) { p.Tile = board.ChunkTiles }),
		"chunk":                placement(func(p *board.Placement) { p.Chunk = board.NewChunkID(200, 0) }),
		"shard":                placement(func(p *board.Placement) { p.Ticket.Shard = board.Shards }),
		"user":                 placement(func(p *board.Placement) { p.User = board.UserID(strings.Repeat("u", board.UserBytesMax+1)) }),
		"low-water shard":      (&store.BlockCommit{LowWaters: []store.LowWater{{Shard: board.Shards}}}).AppendTo(nil),
		"many low-water marks": (&store.BlockCommit{LowWaters: make([]store.LowWater, board.Shards+1)}).AppendTo(nil),
	} {
		if c, err := store.DecodeBlockCommit(b); !errors.Is(err, store.ErrCorrupt) {
			t.Errorf("%s: got %+v, %v, want ErrCorrupt", name, c, err)
		}
	}
	row := store.UserRow{LastApplied: board.CommitRef{Block: board.NewBlockID(100, 0), Version: 1}}
	if got, err := store.DecodeUserRow(row.AppendTo(nil)); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("an entry of a block beyond every board: got %+v, %v, want ErrCorrupt", got, err)
	}
	row = store.UserRow{At: board.Point{X: board.SideMax}}
	if got, err := store.DecodeUserRow(row.AppendTo(nil)); !errors.Is(err, store.ErrCorrupt) {
		t.Errorf("x beyond every board: got %+v, %v, want ErrCorrupt", got, err)
	}
}

func TestPlacementBytesMax(t *testing.T) {
	largest := board.Placement{
		Chunk: board.NewChunkID(199, 199), Sequence: math.MaxUint64, Tile: board.ChunkTiles - 1, Colour: 255, Kind: board.KindImport,
		User: board.UserID(strings.Repeat("u", board.UserBytesMax)), Turn: math.MaxUint64, Nonce: math.MaxUint64, AtMs: math.MinInt64,
		SettingsVersion: 1 << 63, Node: math.MaxUint64, Ticket: board.Ticket{Shard: board.OpsShard, Commit: math.MaxUint64, Index: math.MaxUint16},
		PreviousVersion: math.MaxUint64, UserPrevious: board.CommitRef{Block: board.NewBlockID(99, 99), Version: math.MaxUint64},
	}
	empty := len((&store.BlockCommit{}).AppendTo(nil))
	if got := len((&store.BlockCommit{Placements: []board.Placement{largest}}).AppendTo(nil)) - empty; got != store.PlacementBytesMax {
		t.Fatalf("the largest placement takes %d bytes, PlacementBytesMax is %d", got, store.PlacementBytesMax)
	}
	rapid.Check(t, func(t *rapid.T) {
		p := []board.Placement{drawPlacement(t), drawPlacement(t)}
		one := len((&store.BlockCommit{Placements: p[:1]}).AppendTo(nil))
		if got := len((&store.BlockCommit{Placements: p}).AppendTo(nil)) - one; got > store.PlacementBytesMax {
			t.Fatalf("%+v takes %d bytes", p[1], got)
		}
	})
}

// TestShardStateFitsTheHead fills a shard with a full outbox. The values are as large as they can get in a thousand
// years: commits up to 2^42, turns up to 2^28, placements up to ten years old.
func TestShardStateFitsTheHead(t *testing.T) {
	const outboxMax, tenYearsMs = 512, 10 * 366 * 24 * 3600 * 1000
	s := store.ShardState{LastAtMs: 1 << 45}
	for range outboxMax {
		s.Outbox = append(s.Outbox, store.OutboxRecord{
			Ticket: board.Ticket{Shard: 64, Commit: 1<<42 - 1, Index: math.MaxUint16}, User: board.UserID(strings.Repeat("u", board.UserBytesMax)),
			Turn: 1<<28 - 1, Nonce: math.MaxUint64, At: board.Point{X: board.SideMax - 1, Y: board.SideMax - 1}, Colour: 255,
			Kind: board.KindImport, AtMs: s.LastAtMs - tenYearsMs, SettingsVersion: 1 << 28, Node: math.MaxUint64, SavedMs: board.SavedTurnsMax * board.CooldownMsMax,
			UserPrevious: board.CommitRef{Block: board.NewBlockID(99, 99), Version: 1<<42 - 1},
		})
	}
	b := s.AppendTo(nil)
	if len(b) > store.HeadStateBytesMax {
		t.Fatalf("%d pending placements take %d bytes, a head's state may have %d", outboxMax, len(b), store.HeadStateBytesMax)
	}
	if got, err := store.DecodeShardState(64, b); err != nil || len(got.Outbox) != outboxMax {
		t.Fatalf("got %d placements, %v, want %d", len(got.Outbox), err, outboxMax)
	}
}

// fuzzRecord checks that a decoder never panics, fails only with ErrCorrupt or ErrFormat, and returns values that round-trip.
func fuzzRecord[T any](f *testing.F, name string, decode func([]byte) (T, error), encode func(T) []byte) {
	f.Add(examples()[name].encoded)
	f.Add([]byte{})
	f.Add([]byte{1})
	f.Fuzz(func(t *testing.T, b []byte) {
		v, err := decode(b)
		if err != nil {
			if !errors.Is(err, store.ErrCorrupt) && !errors.Is(err, store.ErrFormat) {
				t.Fatalf("%v is neither ErrCorrupt nor ErrFormat", err)
			}
			return
		}
		again, err := decode(encode(v))
		if err != nil || !reflect.DeepEqual(v, again) {
			t.Fatalf("round trip: got %+v, %v, want %+v", again, err, v)
		}
	})
}

func FuzzDecodeUserRow(f *testing.F) {
	fuzzRecord(f, "UserRow", store.DecodeUserRow, func(r store.UserRow) []byte { return r.AppendTo(nil) })
}

func FuzzDecodeShardState(f *testing.F) {
	decode := func(b []byte) (store.ShardState, error) { return store.DecodeShardState(3, b) }
	fuzzRecord(f, "ShardState", decode, func(s store.ShardState) []byte { return s.AppendTo(nil) })
}

func FuzzDecodeBlockCommit(f *testing.F) {
	fuzzRecord(f, "BlockCommit", store.DecodeBlockCommit, func(c store.BlockCommit) []byte { return c.AppendTo(nil) })
}

func FuzzDecodeEventRow(f *testing.F) {
	fuzzRecord(f, "EventRow", store.DecodeEventRow, func(r store.EventRow) []byte { return r.AppendTo(nil) })
}

func FuzzDecodeBlockState(f *testing.F) {
	fuzzRecord(f, "BlockState", store.DecodeBlockState, func(s *store.BlockState) []byte { return s.AppendTo(nil) })
}
