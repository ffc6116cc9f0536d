package revive_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/verify"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/revive"
)

// testStore is a store in memory that can replace entries, and fails after some writes.
type testStore struct {
	*mem.Store
	replaced   map[store.Partition]map[uint64][]byte
	roster     map[string][]byte
	epoch      uint64
	writesLeft int // negative for no limit
}

func (s *testStore) mayWrite() error {
	if s.writesLeft == 0 {
		return io.ErrUnexpectedEOF
	}
	s.writesLeft--
	return nil
}

func (s *testStore) PutRosterEntry(context.Context, string, []byte) error { return nil }
func (s *testStore) DeleteDerived(context.Context) error                  { return nil }

func (s *testStore) RosterEntries(context.Context) (map[string][]byte, int64, error) {
	return s.roster, 0, nil
}

func (s *testStore) SetEpoch(_ context.Context, epoch uint64) error {
	s.epoch = epoch
	return nil
}

func (s *testStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if err := s.mayWrite(); err != nil {
		return store.Result{}, err
	}
	return s.Store.Commit(ctx, c)
}

func (s *testStore) ReplaceEntry(_ context.Context, p store.Partition, entry store.JournalEntry) error {
	if err := s.mayWrite(); err != nil {
		return err
	}
	if s.replaced[p] == nil {
		s.replaced[p] = map[uint64][]byte{}
	}
	s.replaced[p][entry.Version] = entry.Value
	return nil
}

func (s *testStore) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for entry, err := range s.Store.Journal(ctx, p, from) {
			if value := s.replaced[p][entry.Version]; value != nil {
				entry.Value = value
			}
			if !yield(entry, err) {
				return
			}
		}
	}
}

// game makes the commits that the actors would make.
type game struct {
	commits  map[store.Partition][]*store.Commit
	rows     map[board.UserID]store.UserRow
	settings board.SettingsRecord
	tiles    int
}

func (g *game) commit(p store.Partition, state []byte, row store.Row) uint64 {
	version := uint64(len(g.commits[p]) + 1)
	head := store.Head{Version: version, Attempt: 1, Owner: store.Owner{SettingsVersion: g.settings.Version}, State: state}
	g.commits[p] = append(g.commits[p], &store.Commit{Partition: p, Head: head, Rows: []store.Row{row}})
	return version
}

func (g *game) changeSettings() {
	g.settings.Version++
	value, _ := store.EncodeSettings(g.settings)
	g.commit(store.Settings(), nil, store.Row{Value: value})
}

// place records a placement in its shard, puts it on a new tile of a block, and removes it from the outbox.
func (g *game) place(user board.UserID, blockColumn int) {
	g.tiles++
	shard, before := store.Shard(user.Shard()), g.rows[user]
	at := board.Point{X: blockColumn*board.BlockSize + g.tiles}
	record := store.OutboxRecord{
		Ticket: board.Ticket{Shard: uint8(user.Shard()), Commit: uint64(len(g.commits[shard]) + 1)},
		User:   user, Turn: before.Turn + 1, Nonce: uint64(g.tiles), At: at, Colour: 1, Kind: board.KindUser,
		AtMs: int64(1 + g.tiles/3), SettingsVersion: g.settings.Version, UserPrevious: before.LastApplied,
	}
	row, state := record.UserRow(), store.ShardState{LastAtMs: record.AtMs, Outbox: []store.OutboxRecord{record}}
	g.commit(shard, state.AppendTo(nil), store.Row{Key: string(user), Value: row.AppendTo(nil)})

	block := store.Block(at.Block())
	row.Sequence = uint64(len(g.commits[block]) + 1)
	commit := store.BlockCommit{Placements: []board.Placement{{
		Chunk: at.Chunk(), Tile: uint16(at.Tile()), Sequence: row.Sequence, Colour: 1, Kind: board.KindUser,
		User: user, Turn: record.Turn, Nonce: record.Nonce, AtMs: record.AtMs, Ticket: record.Ticket,
		SettingsVersion: record.SettingsVersion, UserPrevious: record.UserPrevious,
	}}}
	version := g.commit(block, nil, store.Row{Value: commit.AppendTo(nil)})

	row.LastApplied, state.Outbox = board.CommitRef{Block: at.Block(), Version: version}, nil
	g.commit(shard, state.AppendTo(nil), store.Row{Key: string(user), Value: row.AppendTo(nil)})
	g.rows[user] = row
}

// play returns a store in which each partition has lost up to lossMax commits, and the placements that it still has.
func play(t *rapid.T, lossMax int) (_ *testStore, survivors []board.Placement) {
	g := &game{commits: map[store.Partition][]*store.Commit{}, rows: map[board.UserID]store.UserRow{}}
	g.settings.Settings = board.DefaultSettings()
	g.settings.Version, g.settings.CooldownMs = 0, 0
	g.changeSettings()
	for _, n := range rapid.SliceOfN(rapid.IntRange(0, 9), 1, 40).Draw(t, "steps") {
		if n == 9 {
			g.changeSettings()
		} else {
			g.place(board.UserID(fmt.Sprint("player", n%3)), n/3)
		}
	}
	st := &testStore{Store: mem.New(), replaced: map[store.Partition]map[uint64][]byte{}, writesLeft: -1}
	partitions := []store.Partition{store.Settings()}
	for i := range board.Shards {
		partitions = append(partitions, store.Shard(i), store.Block(board.BlockID(i)))
	}
	for _, p := range partitions {
		commits := g.commits[p]
		if len(commits) == 0 {
			continue
		}
		kept := max(len(commits)-rapid.IntRange(0, lossMax).Draw(t, p.String()), 0)
		if p == store.Settings() {
			kept = max(kept, 1)
		}
		for _, c := range commits[:kept] {
			st.Data().Commit(c)
			if p.Class == store.ClassBlock {
				commit, _ := store.DecodeBlockCommit(c.Rows[0].Value)
				survivors = append(survivors, commit.Placements...)
			}
		}
	}
	return st, survivors
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// TestAnyLossIsRevived: whatever is lost, and wherever a first run fails, the invariants hold again afterwards.
func TestAnyLossIsRevived(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		ctx := t.Context()
		st, survivors := play(t, 6)
		st.writesLeft = rapid.IntRange(-1, 10).Draw(t, "writes before a failure")
		if _, err := revive.Board(ctx, st); err != nil {
			st.writesLeft = -1
			must(revive.Board(ctx, st))
		}

		settings := func(ctx context.Context) ([]board.SettingsRecord, error) { return store.ReadSettings(ctx, st, 1) }
		report := must(verify.Board(ctx, st, verify.Options{Settings: settings}))
		if report.Count != 0 || report.Placements != uint64(len(survivors)) {
			t.Fatalf("got %d placements and %v, want %d", report.Placements, report.Violations, len(survivors))
		}
		for shard := range board.UserShards {
			checkShard(t, st, shard, survivors)
		}
	})
}

// checkShard checks what verify does not: that the shard can go on, and that its outbox continues the histories.
func checkShard(t *rapid.T, st store.Store, shard int, survivors []board.Placement) {
	head := must(st.Head(t.Context(), store.Shard(shard)))
	if head.Owner.SettingsVersion > must(st.Head(t.Context(), store.Settings())).Version {
		t.Fatalf("shard %d waits for lost settings", shard)
	}
	if slices.ContainsFunc(survivors, func(p board.Placement) bool {
		return int(p.Ticket.Shard) == shard && p.Ticket.Commit > head.Version
	}) {
		t.Fatalf("shard %d would issue a ticket again", shard)
	}
	for _, record := range must(store.DecodeShardState(shard, head.State)).Outbox {
		turn := uint64(1)
		for _, p := range survivors {
			if p.User == record.User {
				turn++
			}
		}
		if row := must(store.ReadUserRow(t.Context(), st, record.User)); record.Turn != turn || row != record.UserRow() {
			t.Fatalf("got %+v in the outbox and the row %+v, want turn %d", record, row, turn)
		}
	}
}

// TestHealthyBoardOnlyGetsANewEpoch: an operator who revives a board by mistake loses nothing.
func TestHealthyBoardOnlyGetsANewEpoch(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		st, _ := play(t, 0)
		st.writesLeft = 0
		st.roster = map[string][]byte{"node": {1}}
		if _, err := revive.Board(t.Context(), st); !errors.Is(err, revive.ErrRunning) || st.epoch != 0 {
			t.Fatalf("while a node runs: got %v and the epoch %d", err, st.epoch)
		}
		st.roster = nil
		if report, err := revive.Board(t.Context(), st); err != nil || report != (revive.Report{}) || st.epoch == 0 {
			t.Fatalf("got %+v, %v and the epoch %d", report, err, st.epoch)
		}
	})
}
