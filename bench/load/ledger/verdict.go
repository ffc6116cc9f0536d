package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// Chunk is a chunk as a board shows it.
type Chunk struct {
	Sequence uint64
	Tiles    board.Tiles
}

// Board is one view of the whole board; chunks without placements may be left out.
type Board map[board.ChunkID]*Chunk

// Evidence is what the run saw of the board, apart from answers.
type Evidence struct {
	Before Board // before the first placement of the run
	After  Board // fetched after all activity has stopped
	// Sole means that nobody else placed tiles during the run, so every sequence number must have an answer.
	Sole bool
	Seen []Seen // placements that a listener received, if it knew their sequence numbers
	// Stale has the accepted placements that After lacks, but the journals have. They do not count as lost.
	Stale map[Position]bool
}

// StaleCheck fails if the last board fetched was too old to show all accepted placements.
func (e Evidence) StaleCheck() measure.Check {
	return measure.Zero("acknowledgements missing from a stale board", len(e.Stale), "")
}

// Beyond returns the accepted placements whose sequences a board has not reached.
func (l *Ledger) Beyond(b Board) (missing []Placement) {
	for _, p := range l.All {
		if p.Sequence > b[p.At.Chunk()].sequence() {
			missing = append(missing, p)
		}
	}
	return missing
}

// Seen is one placement in a frame.
type Seen struct {
	Chunk    board.ChunkID
	Sequence uint64
	Tile     int // index in the chunk
	Colour   board.Colour
}

// acceptance is an accepted placement with its user.
type acceptance struct {
	User board.UserID
	Placement
}

// Position is a position in the order of a chunk.
type Position struct {
	Chunk    board.ChunkID
	Sequence uint64
}

// Verdict returns the checks of the invariants I1 to I4, in that order: extra tiles, lost acknowledgements, changed answers, sequence gaps.
func (l *Ledger) Verdict(e Evidence) []measure.Check {
	var extra, changed findings
	var all []acceptance
	for user, a := range l.locked {
		first := len(all)
		for _, p := range a.placements {
			if p.Accepted() {
				all = append(all, acceptance{user, p})
			}
		}
		extraTiles(all[first:], l.Cooldown, max(l.SavedTurns, 1), &extra)
		for _, what := range a.changed {
			changed.add("user %s: %s", user, what)
		}
	}
	var gaps, lost findings
	byPosition := indexByPosition(all, &gaps)
	for _, seen := range e.Seen {
		if a := byPosition[Position{seen.Chunk, seen.Sequence}]; a != nil && (a.At.Tile() != seen.Tile || a.Colour != seen.Colour) {
			gaps.add("chunk %d sequence %d was answered as tile %d colour %d and sent to listeners as tile %d colour %d",
				seen.Chunk, seen.Sequence, a.At.Tile(), a.Colour, seen.Tile, seen.Colour)
		}
	}
	lostAcknowledgements(all, byPosition, e, &lost)
	if e.Sole {
		unexplained(byPosition, l.Counts().Doubtful, e, &extra)
	}
	return []measure.Check{
		extra.check("extra tiles"), lost.check("lost acknowledgements"), changed.check("answers that changed"), gaps.check("sequence gaps"),
	}
}

// The server's clock truncates to clockStep, and may run faster than ours by one part in clockDrift.
const (
	clockStep  = time.Millisecond
	clockDrift = 2000
)

// extraTiles finds a user's acceptances that must have broken the cooldown. A placement takes effect between its first send and its
// acceptance. So the k-th later acceptance must arrive at least k cooldowns after that send, less one for each further saved turn.
// Each violation is one extra tile, and is ignored when checking later ones. A second placement in one turn is also an extra tile.
//
// The server uses a wall clock in whole milliseconds, so the check allows clockDrift and one clockStep in total.
func extraTiles(list []acceptance, cooldown time.Duration, savedTurns int, extra *findings) {
	slices.SortFunc(list, func(p, q acceptance) int {
		return cmp.Or(cmp.Compare(p.Turn, q.Turn), cmp.Compare(p.AcceptedAt, q.AcceptedAt))
	})
	counted, saved := 0, time.Duration(savedTurns-1)*cooldown
	latest := time.Duration(0) // the maximum of Sent - index*cooldown over the acceptances counted so far
	for i, a := range list {
		if i > 0 && a.Turn != 0 && a.Turn == list[i-1].Turn {
			extra.add("user %s placed twice in turn %d", a.User, a.Turn)
			continue
		}
		step := time.Duration(counted) * cooldown
		if early := latest - saved - (a.AcceptedAt + a.AcceptedAt/clockDrift + clockStep - step); counted > 0 && early > 0 {
			extra.add("user %s: turn %d was on the board %v too early at least", a.User, a.Turn, early)
			continue
		}
		if counted == 0 || a.Sent-step > latest {
			latest = a.Sent - step
		}
		counted++
	}
}

// indexByPosition indexes the acceptances by chunk and sequence, and reports sequences that were assigned twice.
func indexByPosition(all []acceptance, gaps *findings) map[Position]*acceptance {
	byPosition := make(map[Position]*acceptance, len(all))
	for i := range all {
		a := &all[i]
		at := Position{a.At.Chunk(), a.Sequence}
		if other := byPosition[at]; other != nil {
			gaps.add("chunk %d sequence %d was given to user %s and to user %s", a.At.Chunk(), a.Sequence, other.User, a.User)
			continue
		}
		byPosition[at] = a
	}
	return byPosition
}

// lostAcknowledgements finds acceptances that the board does not show. It checks colours only above a chunk's highest unacknowledged
// sequence, since that placement may have overwritten earlier ones.
func lostAcknowledgements(all []acceptance, byPosition map[Position]*acceptance, e Evidence, lost *findings) {
	for _, a := range all {
		after := e.After[a.At.Chunk()]
		switch before := e.Before[a.At.Chunk()]; {
		case e.Stale[Position{a.At.Chunk(), a.Sequence}]: // StaleCheck counts it
		case after == nil || after.Sequence < a.Sequence:
			lost.add("chunk %d sequence %d of user %s is not on the board, which ends at %d", a.At.Chunk(), a.Sequence, a.User, after.sequence())
		case a.Sequence <= before.sequence():
			lost.add("chunk %d sequence %d of user %s had been given before the run", a.At.Chunk(), a.Sequence, a.User)
		}
	}
	for chunk, after := range e.After {
		shown := map[int]bool{}
		for sequence := after.Sequence; sequence > e.Before[chunk].sequence(); sequence-- {
			a := byPosition[Position{chunk, sequence}]
			if a == nil {
				break // this unknown placement may have overwritten earlier ones
			}
			if shown[a.At.Tile()] {
				continue
			}
			shown[a.At.Tile()] = true
			if got := after.Tiles[a.At.Tile()]; got != a.Colour {
				lost.add("tile %v shows colour %d instead of %d, placed last by user %s", a.At, got, a.Colour, a.User)
			}
		}
	}
}

// unexplained counts sequence numbers without an acceptance, minus the unanswered placements that may account for them.
func unexplained(byPosition map[Position]*acceptance, doubtful int, e Evidence, extra *findings) {
	holes := 0
	example := ""
	for chunk, after := range e.After {
		for sequence := e.Before[chunk].sequence() + 1; sequence <= after.Sequence; sequence++ {
			if byPosition[Position{chunk, sequence}] == nil {
				holes++
				example = fmt.Sprintf("chunk %d sequence %d", chunk, sequence)
			}
		}
	}
	for range holes - doubtful {
		extra.add("the board shows more placements than there are answers, such as %s", example)
	}
}

func (c *Chunk) sequence() uint64 {
	if c == nil {
		return 0
	}
	return c.Sequence
}

// Divergence describes the first difference of two boards, "" for none.
func Divergence(a, b Board) string {
	for _, boards := range [2][2]Board{{a, b}, {b, a}} {
		for chunk, one := range boards[0] {
			other := boards[1][chunk]
			switch {
			case one.sequence() != other.sequence():
				return fmt.Sprintf("chunk %d is at sequence %d and at %d", chunk, a[chunk].sequence(), b[chunk].sequence())
			case other != nil && one.Tiles != other.Tiles:
				return fmt.Sprintf("chunk %d at sequence %d has other tiles", chunk, one.Sequence)
			}
		}
	}
	return ""
}

// examplesMax is how many findings a verdict line spells out.
const examplesMax = 3

// findings counts what is wrong and keeps the first examples.
type findings struct {
	count    int
	examples []string
}

func (f *findings) add(format string, args ...any) {
	if f.count++; len(f.examples) < examplesMax {
		f.examples = append(f.examples, fmt.Sprintf(format, args...))
	}
}

func (f *findings) check(name string) measure.Check {
	return measure.Zero(name, f.count, strings.Join(f.examples, "; "))
}
