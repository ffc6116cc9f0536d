package verify_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/verify"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// verifyBoard is a small valid board: two users, three placements in two blocks, cooldown 1000 ms lowered to 500 in version 2.
type verifyBoard struct {
	placements  []board.Placement
	rows        map[board.UserID]store.UserRow
	settings    []board.SettingsRecord
	served      map[board.ChunkID]board.Tiles
	sequences   map[board.ChunkID]uint64
	bufferBytes int  // Options.BufferBytes
	silent      bool // Options.Served fails
}

func newVerifyBoard() *verifyBoard {
	b := &verifyBoard{
		rows: map[board.UserID]store.UserRow{}, served: map[board.ChunkID]board.Tiles{}, sequences: map[board.ChunkID]uint64{},
	}
	for version, ms := range []int64{1000, 500} {
		s := board.DefaultSettings()
		s.Version, s.CooldownMs = uint64(version+1), ms
		b.settings = append(b.settings, board.SettingsRecord{Settings: s})
	}
	b.add("alice", 1, board.Point{X: 3, Y: 4}, 5, 10_000, 1)
	b.add("alice", 2, board.Point{X: 3, Y: 4}, 6, 10_500, 2) // the lower cooldown lets her place after 500 ms
	b.add("bob", 1, board.Point{X: 130, Y: 4}, 7, 10_000, 1)
	return b
}

func (b *verifyBoard) add(user board.UserID, turn uint64, at board.Point, colour board.Colour, atMs int64, version uint64) {
	chunk := at.Chunk()
	previous := uint64(0)
	for i, p := range b.placements {
		if p.Point() == at {
			previous = b.version(i)
		}
	}
	b.sequences[chunk]++
	b.placements = append(b.placements, board.Placement{
		Chunk: chunk, Sequence: b.sequences[chunk], Tile: uint16(at.Tile()), Colour: colour, User: user, Turn: turn, Nonce: turn * 7,
		AtMs: atMs, SettingsVersion: version, Ticket: board.Ticket{Shard: uint8(user.Shard()), Commit: uint64(len(b.placements) + 1)},
		PreviousVersion: previous, UserPrevious: b.rows[user].LastApplied,
	})
	tiles := b.served[chunk]
	tiles[at.Tile()] = colour
	b.served[chunk] = tiles
	b.rows[user] = store.UserRow{
		Turn: turn, Nonce: turn * 7, At: at, Colour: colour, AtMs: atMs, SettingsVersion: version, Sequence: b.sequences[chunk],
		LastApplied: board.CommitRef{Block: chunk.Block(), Version: b.version(len(b.placements) - 1)},
	}
}

// version returns the block commit that holds placement i: each placement is a commit of its own.
func (b *verifyBoard) version(i int) uint64 {
	n := uint64(0)
	for _, p := range b.placements[:i+1] {
		if p.Chunk.Block() == b.placements[i].Chunk.Block() {
			n++
		}
	}
	return n
}

func (b *verifyBoard) run(t *testing.T, snapshot *store.Snapshot) board.VerifyReport {
	t.Helper()
	f := storetest.NewWriter(t, mem.New())
	for i := range b.placements {
		p := &b.placements[i]
		one := store.BlockCommit{Placements: []board.Placement{*p}}
		f.Commit(store.Block(p.Chunk.Block()), store.Row{Value: one.AppendTo(nil)})
	}
	for user, row := range b.rows {
		f.Commit(store.Shard(user.Shard()), store.Row{Key: string(user), Value: row.AppendTo(nil)})
	}
	if snapshot != nil {
		if err := f.Store.PutSnapshot(t.Context(), 0, *snapshot); err != nil {
			t.Fatal(err)
		}
	}
	report, err := verify.Board(t.Context(), f.Store, verify.Options{
		BufferBytes: b.bufferBytes,
		Settings:    func(context.Context) ([]board.SettingsRecord, error) { return b.settings, nil },
		Served: func(c board.ChunkID) (uint64, *board.Tiles, bool) {
			tiles := b.served[c]
			return b.sequences[c], &tiles, !b.silent
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func TestVerifyPassesAValidBoard(t *testing.T) {
	report := newVerifyBoard().run(t, nil)
	if report.Count != 0 || report.Placements != 3 || report.Users != 2 || report.Blocks != 2 || report.Commits != 3 {
		t.Errorf("got %+v, want no violations, 3 placements, 2 users, 2 blocks and 3 commits", report)
	}
}

func TestVerifyCountsSavedTurns(t *testing.T) {
	for name, c := range map[string]struct {
		burst      uint64
		rowSavedMs int64
		violations int
	}{"all saved turns": {3, 0, 0}, "one more": {4, 0, 1}, "one is left": {2, 500, 0}, "the row has too much": {2, 501, 1}} {
		b := newVerifyBoard()
		b.settings[1].SavedTurns = 3
		for i := range c.burst {
			b.add("bob", 2+i, board.Point{X: 130, Y: 4}, 7, 90_000, 2)
		}
		row := b.rows["bob"]
		row.SavedMs = c.rowSavedMs
		b.rows["bob"] = row
		if report := b.run(t, nil); report.Count != c.violations || c.violations > 0 && report.Violations[0].Invariant != "I1" {
			t.Errorf("%s: got %+v, want %d violations of I1", name, report.Violations, c.violations)
		}
	}
}

func TestVerifyFindsEveryViolation(t *testing.T) {
	for name, c := range map[string]struct {
		want     string // invariant and a part of the message
		damage   func(*verifyBoard)
		snapshot *store.Snapshot
	}{
		"early":              {want: "I1 alice", damage: func(b *verifyBoard) { b.placements[1].AtMs--; b.rows["alice"] = alicesRow(b) }},
		"longer cooldown":    {want: "I1 alice", damage: func(b *verifyBoard) { b.settings[1].CooldownMs = 700 }},
		"version goes back":  {want: "I1 alice", damage: func(b *verifyBoard) { b.placements[0].SettingsVersion = 2; b.placements[1].SettingsVersion = 1 }},
		"missing turn":       {want: "I2 alice", damage: func(b *verifyBoard) { b.placements[1].Turn = 3; b.rows["alice"] = alicesRow(b) }},
		"newest turn lost":   {want: "I2 ends at 1", damage: func(b *verifyBoard) { b.placements = slices.Delete(b.placements, 1, 2) }},
		"only turn lost":     {want: "I2 ends at 0", damage: func(b *verifyBoard) { b.placements = b.placements[:2] }},
		"turn overwritten":   {want: "I2 bob", damage: func(b *verifyBoard) { b.placements[2].User = "carol" }},
		"turn twice":         {want: "I3 alice", damage: func(b *verifyBoard) { b.placements[1].Turn = 1 }},
		"settings unknown":   {want: "I1 version 3", damage: func(b *verifyBoard) { b.placements[1].SettingsVersion = 3 }},
		"ticket twice":       {want: "I3 ticket", damage: func(b *verifyBoard) { b.placements[1].Ticket = b.placements[0].Ticket }},
		"sequence gap":       {want: "I4 sequence", damage: func(b *verifyBoard) { b.placements[1].Sequence = 3 }},
		"served differs":     {want: "I5 served", damage: func(b *verifyBoard) { b.served[0] = board.Tiles{} }},
		"served ahead":       {want: "I5 served", damage: func(b *verifyBoard) { b.sequences[0] = 9 }},
		"history chain":      {want: "I6 previous", damage: func(b *verifyBoard) { b.placements[1].PreviousVersion = 0 }},
		"user's chain":       {want: "I6 links back to", damage: func(b *verifyBoard) { b.placements[1].UserPrevious.Version = 7 }},
		"first one linked":   {want: "I6 walk back", damage: func(b *verifyBoard) { b.placements[0].UserPrevious = b.rows["bob"].LastApplied }},
		"row's chain":        {want: "I6 walk back", damage: func(b *verifyBoard) { r := b.rows["alice"]; r.LastApplied.Version = 1; b.rows["alice"] = r }},
		"pending row's link": {want: "I6 placement before turn", damage: func(b *verifyBoard) { r := b.rows["alice"]; r.Sequence = 0; b.rows["alice"] = r }},
		"clear in a chain":   {want: "I6 kind clear", damage: func(b *verifyBoard) { b.placements[1].Kind = board.KindClear }},
		"row behind":         {want: "I6 row", damage: func(b *verifyBoard) { r := b.rows["alice"]; r.Turn = 1; b.rows["alice"] = r }},
		"row differs":        {want: "I6 row", damage: func(b *verifyBoard) { r := b.rows["bob"]; r.Nonce++; b.rows["bob"] = r }},
		"row missing":        {want: "I6 no row", damage: func(b *verifyBoard) { delete(b.rows, "bob") }},
		"snapshot differs":   {want: "I6 snapshot", snapshot: emptySnapshot(1)},
		"snapshot corrupt":   {want: "I6 does not decode", snapshot: &store.Snapshot{Version: 1, Data: []byte{2}}},
		"snapshot ahead":     {want: "I6 ahead", snapshot: emptySnapshot(9)},
	} {
		t.Run(name, func(t *testing.T) {
			b := newVerifyBoard()
			if c.damage != nil {
				c.damage(b)
			}
			report := b.run(t, c.snapshot)
			b.bufferBytes = 1
			if again := b.run(t, c.snapshot); again.Count != report.Count || again.Users != report.Users {
				t.Errorf("with a temporary file there are %d violations of %d users, without it %d of %d", again.Count, again.Users, report.Count, report.Users)
			}
			invariant, part, _ := strings.Cut(c.want, " ")
			for _, v := range report.Violations {
				if v.Invariant == invariant && strings.Contains(v.What, part) {
					return
				}
			}
			t.Errorf("no %s with %q among %+v", invariant, part, report.Violations)
		})
	}
}

// importInto empties the board and imports a history, then alice places a tile.
func importInto(b *verifyBoard) {
	b.placements, b.rows = nil, map[board.UserID]store.UserRow{}
	b.served, b.sequences = map[board.ChunkID]board.Tiles{}, map[board.ChunkID]uint64{}
	for i, at := range []board.Point{{X: 3, Y: 4}, {X: 130, Y: 4}, {X: 130, Y: 4}, {X: 3, Y: 4}} {
		b.add([]board.UserID{"alice", "bob", "alice", "alice"}[i], 1, at, board.Colour(i+1), int64(i), 1)
	}
	for i := range b.placements {
		p := &b.placements[i]
		p.Kind, p.Turn, p.Nonce, p.Ticket = board.KindImport, 0, 0, board.Ticket{}
	}
	for user, row := range b.rows {
		b.rows[user] = store.UserRow{LastApplied: row.LastApplied}
	}
	b.add("alice", 1, board.Point{X: 4, Y: 4}, 5, 10_000, 1)
}

func TestVerifyFollowsImports(t *testing.T) {
	for name, c := range map[string]struct {
		change     func(*verifyBoard)
		violations int
	}{
		"with a chain": {func(*verifyBoard) {}, 0},
		"without a chain": {func(b *verifyBoard) {
			for i := range b.placements {
				b.placements[i].UserPrevious = board.CommitRef{}
			}
			delete(b.rows, "bob")
		}, 0},
		"one is lost":  {func(b *verifyBoard) { b.placements[2].UserPrevious = board.CommitRef{} }, 1},
		"wrong newest": {func(b *verifyBoard) { b.rows["bob"] = store.UserRow{LastApplied: board.CommitRef{Version: 1}} }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := newVerifyBoard()
			importInto(b)
			c.change(b)
			if r := b.run(t, nil); r.Count != c.violations || r.Users != 2 {
				t.Errorf("got %d violations and %d users, want %d and 2: %+v", r.Count, r.Users, c.violations, r.Violations)
			}
		})
	}
}

func alicesRow(b *verifyBoard) store.UserRow {
	p := &b.placements[1]
	return store.UserRow{Turn: p.Turn, Nonce: p.Nonce, At: p.Point(), Colour: p.Colour, AtMs: p.AtMs, SettingsVersion: p.SettingsVersion}
}

// emptySnapshot is a snapshot of an empty block that claims to be at a version.
func emptySnapshot(version uint64) *store.Snapshot {
	state := store.NewBlockState()
	state.Version = version
	return &store.Snapshot{Version: version, Data: state.AppendTo(nil)}
}

func TestVerifyKeepsItsReportShort(t *testing.T) {
	b := newVerifyBoard()
	for i := range 300 {
		b.add(board.UserID(fmt.Sprintf("user-%d", i)), 2, board.Point{X: i, Y: 9}, 1, 20_000, 2)
	}
	report := b.run(t, nil)
	if len(report.Violations) != verify.ViolationsMax || report.Count != 300 {
		t.Errorf("%d violations listed of %d, want %d of 300", len(report.Violations), report.Count, verify.ViolationsMax)
	}
}

// TestVerifyFindsCycles: a user's two placements must not share a commit if another block has one between them. The history would
// loop, although the sums of userChain match.
func TestVerifyFindsCycles(t *testing.T) {
	here, there := board.Point{X: 1, Y: 1}, board.Point{X: 501, Y: 1}
	place := func(at board.Point, sequence uint64, previous board.CommitRef) board.Placement {
		return board.Placement{
			Chunk: at.Chunk(), Tile: uint16(at.Tile() + int(sequence)), Sequence: sequence, User: "ada", AtMs: int64(sequence),
			SettingsVersion: 1, Kind: board.KindImport, UserPrevious: previous,
		}
	}
	first, second := board.CommitRef{Block: here.Block(), Version: 1}, board.CommitRef{Block: there.Block(), Version: 1}
	f := storetest.NewWriter(t, mem.New())
	commit := func(b board.BlockID, placements ...board.Placement) {
		f.Commit(store.Block(b), store.Row{Value: (&store.BlockCommit{Placements: placements}).AppendTo(nil)})
	}
	commit(here.Block(), place(here, 1, board.CommitRef{}), place(here, 2, second))
	commit(there.Block(), place(there, 1, first))
	row := store.UserRow{LastApplied: first}
	f.Commit(store.Shard(board.UserID("ada").Shard()), store.Row{Key: "ada", Value: row.AppendTo(nil)})
	report, err := verify.Board(t.Context(), f.Store, verify.Options{Settings: crowdSettings})
	if err != nil || report.Count != 1 || !strings.Contains(report.Violations[0].What, "between them") {
		t.Fatalf("got %+v, %v, want one violation for the cycle", report, err)
	}
}

// TestVerifyFindsOldTickets: a block forgets tickets below the low-water mark of their shard. Board must still notice if one of them
// is applied again.
func TestVerifyFindsOldTickets(t *testing.T) {
	f := storetest.NewWriter(t, mem.New())
	b := store.Block(board.Point{}.Block())
	for i, again := range []uint64{4, 5, 4} {
		c := store.BlockCommit{Placements: []board.Placement{{
			Sequence: uint64(i + 1), Tile: uint16(i), Kind: board.KindClear, User: "ops", Ticket: board.Ticket{Shard: board.OpsShard, Commit: again},
		}}}
		if i == 1 {
			c.LowWaters = []store.LowWater{{Shard: board.OpsShard, Commit: 5}}
		}
		f.Commit(b, store.Row{Value: c.AppendTo(nil)})
	}
	report, err := verify.Board(t.Context(), f.Store, verify.Options{Settings: crowdSettings})
	if err != nil || report.Count != 1 || !strings.Contains(report.Violations[0].What, "ticket (64, 4, 0) is on the board twice") {
		t.Errorf("got %+v, %v, want one violation for the repeated ticket", report, err)
	}
}

// TestVerifySaysWhatItSkipped: "no violations" must not hide that a check was not made.
func TestVerifySaysWhatItSkipped(t *testing.T) {
	for want, change := range map[string]func(*verifyBoard){
		"[]":                          func(*verifyBoard) {},
		"[8 chunks were not compared": func(b *verifyBoard) { b.silent = true },
		"[1 journals were replayed":   func(b *verifyBoard) { b.placements[0].Sequence = 5 },
	} {
		b := newVerifyBoard()
		change(b)
		if got := fmt.Sprint(b.run(t, nil).Skipped); !strings.HasPrefix(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
