// Package fill writes a painted board directly into the store of a stopped node, which is much faster than placing through it.
// It is the only part of bench that may open placed's store. Begin with History and Paint.
package fill

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/replay"
	"github.com/placed-board/placed/store"
)

// eventsPerRow is how many placements a row of the event journal gets. That is about half a second of a busy board.
const eventsPerRow = 256

// Paint writes a history as a node would have stored it: journals, snapshots, checkpoints, the event journal, and the players' rows and
// networks. The board must exist and have no placement. Paint calls progress before each step.
// cacheDir is the cache folder of the node, or empty.
func Paint(ctx context.Context, st store.Loader, h *History, cacheDir string, progress func(step string)) error {
	blocks, err := st.Blocks(ctx)
	if err != nil {
		return fmt.Errorf("fill: %w", err)
	}
	if len(blocks) > 0 {
		return errors.New("fill: the board is not empty")
	}
	p := &painter{store: st, history: h, newest: make([]newestPlacement, h.Players)}
	steps := []struct {
		name string
		run  func(context.Context) error
	}{
		{"the blocks' journals", p.writeBlocks},
		{"the event journal", p.writeEvents},
		{"the players' rows", p.writeUsers},
		{"the players' networks", p.writeNetworks},
		{"the checkpoints", func(ctx context.Context) error { return replay.WriteCheckpoints(ctx, st, cacheDir) }},
	}
	for _, step := range steps {
		progress(step.name)
		if err := step.run(ctx); err != nil {
			return fmt.Errorf("fill %s: %w", step.name, err)
		}
	}
	return nil
}

// painter writes the partitions one by one, each in the order of its keys. So the embedded store hardly has to compact.
type painter struct {
	store   store.Loader
	history *History
	newest  []newestPlacement // of each player; writeEvents sets it
}

// newestPlacement is what a player's row needs. Its sequence is 0 if the player has not placed.
type newestPlacement struct {
	number   int64
	sequence uint64
}

// writeBlocks writes each block's journal and snapshot.
func (p *painter) writeBlocks(ctx context.Context) error {
	states := map[board.BlockID]*store.BlockState{}
	for _, block := range slices.Sorted(maps.Keys(p.history.positions)) {
		if p.history.Commits(block) == 0 {
			continue
		}
		states[block] = store.NewBlockState()
		if err := p.writeBlock(ctx, block, states[block]); err != nil {
			return err
		}
	}
	for block, state := range states {
		if err := p.store.PutSnapshot(ctx, block, store.Snapshot{Version: state.Version, Data: state.AppendTo(nil)}); err != nil {
			return err
		}
	}
	return nil
}

// writeBlock writes a block's journal, and applies it to state.
func (p *painter) writeBlock(ctx context.Context, block board.BlockID, state *store.BlockState) error {
	journal := newPartWriter(p.store, store.Block(block), store.Head{})
	for version := uint64(1); version <= p.history.Commits(block); version++ {
		placement := p.history.placement(p.history.numberOf(block, version))
		placement.Sequence = 1
		if chunk := state.Chunks[placement.Chunk.IndexInBlock()]; chunk != nil {
			placement.Sequence, placement.PreviousVersion = chunk.Sequence+1, chunk.Versions.At(int(placement.Tile))
		}
		commit := store.BlockCommit{
			LowWaters:  []store.LowWater{{Shard: placement.Ticket.Shard, Commit: placement.Ticket.Commit}},
			Placements: []board.Placement{placement},
		}
		if err := state.Apply(version, &commit); err != nil {
			return err
		}
		if err := journal.add(ctx, store.Row{Value: commit.AppendTo(make([]byte, 0, store.PlacementBytesMax))}); err != nil {
			return err
		}
	}
	return journal.flush(ctx)
}

// writeEvents appends all placements to the event journal. Its last row tells the node that nothing is left to copy.
func (p *painter) writeEvents(ctx context.Context) error {
	head, err := p.store.Head(ctx, store.Events())
	if err != nil {
		return err
	}
	journal := newPartWriter(p.store, store.Events(), head)
	sequences := map[board.ChunkID]uint64{}
	var row store.EventRow
	for n := range p.history.Placements {
		placement := p.history.placement(n)
		sequences[placement.Chunk]++
		placement.Sequence = sequences[placement.Chunk]
		p.newest[p.history.playerOf(n)] = newestPlacement{n, placement.Sequence}
		if len(row.Placements) == eventsPerRow {
			if err := journal.add(ctx, store.Row{Value: row.AppendTo(nil)}); err != nil {
				return err
			}
			row.Placements = row.Placements[:0]
		}
		row.Placements = append(row.Placements, placement)
	}
	for block := range p.history.positions {
		if commits := p.history.Commits(block); commits > 0 {
			row.Reached = append(row.Reached, board.CommitRef{Block: block, Version: commits})
		}
	}
	return errors.Join(journal.add(ctx, store.Row{Value: row.AppendTo(nil)}), journal.flush(ctx))
}

// writeUsers writes the shards. Each gets a version above that of all tickets in the history.
func (p *painter) writeUsers(ctx context.Context) error {
	byShard := p.playersBy(func(user board.UserID) store.Partition { return store.Shard(user.Shard()) })
	for shard := range board.UserShards {
		head, err := p.store.Head(ctx, store.Shard(shard))
		if err != nil {
			return err
		}
		head.Version, head.Attempt = head.Version+uint64(p.history.Placements)+1, 1
		head.State = (&store.ShardState{LastAtMs: p.history.EndMs}).AppendTo(nil)
		if err := p.writeRows(ctx, store.Shard(shard), head, byShard[store.Shard(shard)], p.userRow); err != nil {
			return err
		}
	}
	return nil
}

func (p *painter) userRow(player int) store.Row {
	newest := p.newest[player]
	last := p.history.placement(newest.number)
	row := store.UserRow{
		Turn: last.Turn, Nonce: last.Nonce, At: last.Point(), Colour: last.Colour, AtMs: last.AtMs, Node: last.Node,
		SettingsVersion: last.SettingsVersion, Sequence: newest.sequence, LastApplied: p.history.commitOf(newest.number),
	}
	return store.Row{Key: string(last.User), Value: row.AppendTo(nil)}
}

// writeNetworks gives each player a network of their own, in the released format of package services/people/networks.
// Without these rows, every player would cost the node as much as a newcomer.
func (p *painter) writeNetworks(ctx context.Context) error {
	// The first placement has made the salt. If the history is very long, another has replaced it.
	const saltAgeMax = 20 * 24 * time.Hour
	saltMs := max(p.history.AtMs(0)-1, time.Now().Add(-saltAgeMax).UnixMilli())
	state := store.ClaimKey{Partition: store.Claims(0), Key: store.NetworkPrefix + "state"}
	salts := fmt.Appendf(nil, `{"salts":[{"random":"bench","made_ms":%d}]}`, saltMs)
	if _, err := state.Update(ctx, p.store, nil, func([]byte) []byte { return salts }); err != nil {
		return err
	}
	record := func(player int) store.Row {
		const format = `{"network":"%016x","salt_ms":%d,"arrived_ms":%d}`
		return store.Row{Key: networkKey(User(player)).Key, Value: fmt.Appendf(nil, format, mix(uint64(player)), saltMs, p.history.AtMs(0))}
	}
	byPartition := p.playersBy(func(user board.UserID) store.Partition { return networkKey(user).Partition })
	for index := range 1 << 8 {
		partition := store.Claims(uint8(index))
		if err := p.writeRows(ctx, partition, store.Head{}, byPartition[partition], record); err != nil {
			return err
		}
	}
	return nil
}

func networkKey(user board.UserID) store.ClaimKey {
	return store.ClaimKey{Partition: store.ClaimsOf(string(user)), Key: store.NetworkPrefix + "of/" + string(user)}
}

// playersBy groups the players who have placed.
func (p *painter) playersBy(partitionOf func(board.UserID) store.Partition) map[store.Partition][]int {
	players := map[store.Partition][]int{}
	for player, newest := range p.newest {
		if newest.sequence > 0 {
			partition := partitionOf(User(player))
			players[partition] = append(players[partition], player)
		}
	}
	return players
}

// writeRows writes a row for each player into a partition that is no journal, and then its head.
func (p *painter) writeRows(ctx context.Context, to store.Partition, head store.Head, players []int, rowOf func(int) store.Row) error {
	if len(players) == 0 && head.Version == 0 {
		return nil // Cassandra refuses an empty part
	}
	rows := make([]store.Row, len(players))
	for i, player := range players {
		rows[i] = rowOf(player)
	}
	slices.SortFunc(rows, func(a, b store.Row) int { return strings.Compare(a.Key, b.Key) })
	for len(rows) > store.PartRowsMax {
		if err := p.store.Load(ctx, &store.Part{Partition: to, Rows: rows[:store.PartRowsMax]}); err != nil {
			return err
		}
		rows = rows[store.PartRowsMax:]
	}
	return p.store.Load(ctx, &store.Part{Partition: to, Head: head, Rows: rows})
}

// partWriter appends entries to a journal, many at a time.
type partWriter struct {
	store store.Loader
	part  store.Part
	bytes int // of the part's rows
}

func newPartWriter(st store.Loader, journal store.Partition, head store.Head) *partWriter {
	head.Attempt = 1
	return &partWriter{store: st, part: store.Part{Partition: journal, Head: head}}
}

func (w *partWriter) add(ctx context.Context, entry store.Row) error {
	w.part.Rows = append(w.part.Rows, entry)
	w.part.Head.Version++
	w.bytes += len(entry.Value)
	if w.bytes < store.PartBytesMax && w.part.Head.Version%store.PartRowsMax != 0 {
		return nil
	}
	return w.flush(ctx)
}

func (w *partWriter) flush(ctx context.Context) error {
	if len(w.part.Rows) == 0 {
		return nil
	}
	err := w.store.Load(ctx, &w.part)
	w.part.Rows, w.bytes = nil, 0
	return err
}
