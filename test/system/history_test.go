//go:build integration && unix

package system

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/load/ledger"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// Timing of the readers, which poll tiles during a storm.
const (
	readTimeout   = 10 * time.Second
	readPause     = 50 * time.Millisecond // between two rounds of a reader
	readsPerRound = 3                     // tile details of one round
	boardEvery    = 20                    // rounds
)

// readLag is how stale a read may be. Reads may lag, but must never contradict each other (I6). During and just after a fault,
// the lag counts from the start of the fault.
const readLag = 10 * time.Second

// tileRead is the result of reading one tile.
type tileRead struct {
	at               board.Point
	whole            bool   // from a whole board: sequence is the chunk's, else it is the tile's
	sequence         uint64 // 0: nobody has placed it
	colour           board.Colour
	called, returned time.Time
}

// startReaders reads the contested tiles from every node until the storm stops.
func (s *storm) startReaders(ctx context.Context) {
	for i, n := range s.nodes {
		s.placing.Go(func() { s.readLoop(ctx, n.api(), rand.New(rand.NewPCG(seed, 1<<32+uint64(i)))) })
	}
}

func (s *storm) readLoop(ctx context.Context, api *client.API, random *rand.Rand) {
	for round := 0; ctx.Err() == nil; round++ {
		if round%boardEvery == 0 {
			s.readBoard(ctx, api)
		}
		for range readsPerRound {
			s.readTile(ctx, api, s.contestedTile(random))
		}
		load.Sleep(ctx, readPause)
	}
}

func (s *storm) readTile(ctx context.Context, api *client.API, at board.Point) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	called := time.Now()
	d, err := api.Tile(ctx, at.X, at.Y)
	s.recorder.recordReads(err, tileRead{at: at, sequence: d.Sequence, colour: d.Colour, called: called, returned: time.Now()})
}

func (s *storm) readBoard(ctx context.Context, api *client.API) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	called := time.Now()
	body, err := api.Board(ctx)
	returned := time.Now()
	if err != nil {
		s.recorder.recordReads(err)
		return
	}
	chunks := chunksOf(s.t, body)
	var reads []tileRead
	for at := range s.contestedTiles {
		r := tileRead{at: at, whole: true, called: called, returned: returned}
		if c := chunks[at.Chunk()]; c != nil {
			r.sequence, r.colour = c.Sequence, c.Tiles[at.Tile()]
		}
		reads = append(reads, r)
	}
	s.recorder.recordReads(nil, reads...)
}

// contestedTiles yields the contested tiles.
func (s *storm) contestedTiles(yield func(board.Point) bool) {
	a := s.workload.area
	for y := a.Y; y < a.Y+a.Height; y++ {
		for x := a.X; x < a.X+a.Width; x++ {
			contested := x%board.BlockSize < s.workload.contested && y%board.BlockSize < s.workload.contested
			if contested && !yield(board.Point{X: x, Y: y}) {
				return
			}
		}
	}
}

// recordReads records the results of a read, or its failure.
func (r *recorder) recordReads(err error, reads ...tileRead) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.failedReads++
		return
	}
	r.reads = append(r.reads, reads...)
}

// span is a time during which a fault lasted.
type span struct{ from, to time.Time }

// histories holds the clients' operations for porcupine, with call and return times. An unanswered placement that is in the journals
// returns at the end of the history. The journals also serve as the final read.
type histories struct {
	users map[board.UserID][]porcupine.Operation
	tiles map[board.Point][]porcupine.Operation
	begin time.Time
	end   int64 // a time after everything, ns since begin
}

// historiesOf builds the histories from a ledger. The journals give the order of operations, so porcupine need not search for one.
func historiesOf(rec *recorder, j *journals, faults []span) *histories {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	h := &histories{users: map[board.UserID][]porcupine.Operation{}, tiles: map[board.Point][]porcupine.Operation{}, begin: rec.began}
	h.end = h.ns(time.Now())
	h.addUsers(rec, j)
	h.addTiles(rec, j, faults)
	return h
}

// ns converts t to nanoseconds since the start of the history.
func (h *histories) ns(t time.Time) int64 { return max(0, t.Sub(h.begin).Nanoseconds()) }

// interval returns an attempt's call and return times. Without an acceptance, it lasts until the end of the history.
func (h *histories) interval(p ledger.Placement) (call, ret int64) {
	return int64(p.Sent), cmp.Or(int64(p.AcceptedAt), h.end)
}

// addUsers adds each user's turns: those in the journals, and any that were accepted but lost.
func (h *histories) addUsers(rec *recorder, j *journals) {
	turns := map[board.UserID][]turnTaken{}
	inJournal, count := map[attempt]bool{}, map[board.UserID]uint64{}
	for i := range j.placements {
		p := &j.placements[i]
		if p.Kind != board.KindUser {
			continue
		}
		key := attempt{p.User, p.Nonce}
		t := turnTaken{turn: p.Turn, version: p.SettingsVersion}
		t.call, t.ret = h.interval(rec.placement(key))
		turns[p.User] = append(turns[p.User], t)
		inJournal[key] = true
		count[p.User]++
	}
	for user, p := range rec.All {
		if p.Accepted() && !inJournal[attempt{user, p.Nonce}] {
			t := turnTaken{turn: p.Turn}
			t.call, t.ret = h.interval(p)
			turns[user] = append(turns[user], t)
		}
	}
	for user, list := range turns {
		slices.SortFunc(list, func(a, b turnTaken) int { return cmp.Or(cmp.Compare(a.turn, b.turn), cmp.Compare(a.call, b.call)) })
		for i, t := range list {
			if i > 0 {
				t.wait = leastCooldown(j.settings, list[i-1].version, cmp.Or(t.version, 1<<62)) * int64(time.Millisecond)
			}
			h.users[user] = append(h.users[user], porcupine.Operation{Input: t, Call: t.call, Return: t.ret})
		}
	}
	for _, c := range rec.claims {
		at := h.ns(c.at)
		h.users[c.user] = append(h.users[c.user], porcupine.Operation{Input: turnNamed(c.nextTurn), Call: at, Return: at})
	}
	for user := range h.users {
		last := porcupine.Operation{Input: turnsAtEnd(count[user]), Call: h.end + 1, Return: h.end + 1}
		h.users[user] = append(h.users[user], last)
	}
}

// addTiles adds the writes and reads of every tile that was read.
func (h *histories) addTiles(rec *recorder, j *journals, faults []span) {
	readsByTile := map[board.Point][]tileRead{}
	for _, r := range rec.reads {
		readsByTile[r.at] = append(readsByTile[r.at], r)
	}
	writes, onBoard := map[board.Point][]tileWrite{}, map[board.Point]int{}
	inJournal := map[attempt]bool{}
	for i := range j.placements {
		p := &j.placements[i]
		key := attempt{p.User, p.Nonce}
		inJournal[key] = true
		if readsByTile[p.Point()] == nil {
			continue
		}
		w := tileWrite{sequence: p.Sequence, colour: p.Colour}
		w.call, w.ret = h.interval(rec.placement(key))
		writes[p.Point()] = append(writes[p.Point()], w)
		onBoard[p.Point()]++
	}
	for user, p := range rec.All {
		if p.Accepted() && !inJournal[attempt{user, p.Nonce}] && readsByTile[p.At] != nil {
			w := tileWrite{sequence: p.Sequence, colour: p.Colour}
			w.call, w.ret = h.interval(p)
			writes[p.At] = append(writes[p.At], w)
		}
	}
	for at, reads := range readsByTile {
		h.tiles[at] = h.tile(writes[at], reads, onBoard[at], faults)
	}
}

// tile puts the operations on one tile in the order that their sequence numbers give: after each write come the reads that
// saw it, by the time of their call.
func (h *histories) tile(writes []tileWrite, reads []tileRead, onBoard int, faults []span) []porcupine.Operation {
	slices.SortFunc(writes, func(a, b tileWrite) int { return cmp.Compare(a.sequence, b.sequence) })
	readsAfter := make([][]tileSeen, len(writes)+1)
	var ops []porcupine.Operation
	for i := range reads {
		r := &reads[i]
		seen := tileSeen{colour: r.colour, call: h.ns(earliestValid(r, faults)), ret: h.ns(r.returned)}
		after, exact := slices.BinarySearchFunc(writes, r.sequence, func(w tileWrite, s uint64) int { return cmp.Compare(w.sequence, s) })
		if exact {
			after++
		} else if !r.whole && r.sequence > 0 {
			seen.unknownWrite = true
		}
		readsAfter[after] = append(readsAfter[after], seen)
	}
	for i, list := range readsAfter {
		slices.SortFunc(list, func(a, b tileSeen) int { return cmp.Compare(a.call, b.call) })
		for rank, seen := range list {
			seen.writes, seen.rank = i, rank
			ops = append(ops, porcupine.Operation{Input: seen, Call: seen.call, Return: seen.ret})
		}
		if i < len(writes) {
			w := writes[i]
			w.writes, w.reads = i, len(list)
			ops = append(ops, porcupine.Operation{Input: w, Call: w.call, Return: w.ret})
		}
	}
	return append(ops, porcupine.Operation{Input: tileAtEnd(onBoard), Call: h.end + 1, Return: h.end + 1})
}

// earliestValid is the earliest time at which the answer to a read may have been right.
func earliestValid(r *tileRead, faults []span) time.Time {
	earliest := r.called.Add(-readLag)
	for _, f := range faults {
		if f.from.Before(r.returned) && (f.to.IsZero() || f.to.After(r.called.Add(-readLag))) {
			if before := f.from.Add(-readLag); before.Before(earliest) {
				earliest = before
			}
		}
	}
	return earliest
}
