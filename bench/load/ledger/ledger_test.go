package ledger

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

const cooldownForTest = 100 * time.Millisecond

// fixture is a minimal correct server with a ledger: it assigns sequence numbers and sets tiles.
type fixture struct {
	ledger *Ledger
	before Board
	after  Board
	turns  map[int]uint64
	nonce  uint64
}

func newFixture() *fixture {
	f := &fixture{ledger: &Ledger{Cooldown: cooldownForTest}, before: Board{}, after: Board{}, turns: map[int]uint64{}}
	f.before[3] = &Chunk{Sequence: 5}
	f.before[3].Tiles[7] = 9
	copied := *f.before[3]
	f.after[3] = &copied
	return f
}

func (f *fixture) account(user int) *Account {
	return f.ledger.Account(board.UserID(strconv.Itoa(user)))
}

func (f *fixture) refuse(user int, o board.PlaceOutcome, code board.Code) {
	o.Verdict, o.Code = board.VerdictRefused, code
	f.account(user).Answered(o, 0)
}

// put applies a placement to the board and returns the acceptance that belongs to it.
func (f *fixture) put(user int, chunk board.ChunkID, tile int, colour board.Colour, sent time.Duration) board.PlaceOutcome {
	if f.after[chunk] == nil {
		f.after[chunk] = &Chunk{}
	}
	f.after[chunk].Sequence++
	f.after[chunk].Tiles[tile] = colour
	f.turns[user]++
	f.nonce++
	at := chunk.Point(tile)
	f.account(user).Sent(Placement{Nonce: f.nonce, At: at, Colour: colour, Copies: 1, Sent: sent})
	return board.PlaceOutcome{Turn: f.turns[user], Nonce: f.nonce, At: at, Colour: colour, Chunk: chunk, Sequence: f.after[chunk].Sequence}
}

func (f *fixture) place(user int, chunk board.ChunkID, tile int, colour board.Colour, sent, accepted time.Duration) board.PlaceOutcome {
	a := f.put(user, chunk, tile, colour, sent)
	f.account(user).Answered(a, accepted)
	return a
}

// storm is a valid run. Users place slightly slower than the cooldown allows, on few tiles, so many placements are overwritten.
func (f *fixture) storm() {
	rng := rand.New(rand.NewPCG(1, 2))
	for round := range 20 {
		for user := range 100 {
			sent := time.Duration(round)*(cooldownForTest+5*time.Millisecond) + time.Duration(rng.IntN(5))*time.Millisecond
			f.place(user, board.ChunkID(rng.IntN(5)), rng.IntN(40), board.Colour(rng.IntN(16)), sent, sent+time.Duration(1+rng.IntN(50))*time.Millisecond)
		}
	}
}

func (f *fixture) verdict(t *testing.T, sole bool, seen ...Seen) map[string]measure.Check {
	t.Helper()
	checks := map[string]measure.Check{}
	for _, check := range f.ledger.Verdict(Evidence{Before: f.before, After: f.after, Sole: sole, Seen: seen}) {
		checks[check.Name] = check
	}
	if len(checks) != 4 {
		t.Fatalf("checks %v, want four", checks)
	}
	return checks
}

// onlyFails asserts that exactly this check fails, with this count.
func onlyFails(t *testing.T, checks map[string]measure.Check, name, count string) {
	t.Helper()
	for _, check := range checks {
		switch {
		case check.Name == name && (check.Outcome != measure.Fail || check.Value != count || !check.Invariant):
			t.Errorf("%s: %s with %s (%s), want FAIL with %s", name, check.Outcome, check.Value, check.Detail, count)
		case check.Name != name && check.Outcome != measure.Pass:
			t.Errorf("%s: %s with %s (%s), want PASS", check.Name, check.Outcome, check.Value, check.Detail)
		}
	}
}

func TestValidRunPasses(t *testing.T) {
	f := newFixture()
	f.storm()
	onlyFails(t, f.verdict(t, true), "", "")
	if c := f.ledger.Counts(); c.Accepted != 2000 || c.Doubtful != 0 {
		t.Errorf("counts %+v, want 2000 accepted", c)
	}
}

func TestExtraTileBetweenTwoAnswers(t *testing.T) {
	f := newFixture()
	f.storm()
	f.place(150, 1, 1, 1, 0, 10*time.Millisecond)
	f.place(150, 1, 2, 1, 20*time.Millisecond, 98*time.Millisecond) // accepted 98 ms after the first was sent: impossible
	f.place(151, 1, 3, 1, 0, 90*time.Millisecond)
	f.place(151, 1, 4, 1, 91*time.Millisecond, 99*time.Millisecond) // just possible: the server's 100 ms may be a little over 99
	onlyFails(t, f.verdict(t, true), "extra tiles", "1")
}

// The allowance for truncated milliseconds applies once, not once per placement.
func TestClockStepDoesNotAddUp(t *testing.T) {
	f := newFixture()
	f.place(1, 0, 1, 1, 0, 90*time.Millisecond)
	f.place(1, 0, 2, 1, 99100*time.Microsecond, 99100*time.Microsecond)
	f.place(1, 0, 3, 1, 198200*time.Microsecond, 198200*time.Microsecond)
	f.place(1, 0, 4, 1, 297300*time.Microsecond, 297300*time.Microsecond)
	onlyFails(t, f.verdict(t, true), "extra tiles", "1")
}

// Slack must not add up: of ten answers each pair of neighbours looks possible, but only seven fit into the time.
func TestExtraTileOverManyAnswers(t *testing.T) {
	f := newFixture()
	for i := range 10 {
		sent := time.Duration(i) * 80 * time.Millisecond
		f.place(1, 0, i, 1, sent, sent+30*time.Millisecond)
	}
	onlyFails(t, f.verdict(t, true), "extra tiles", "3")
}

func TestExtraTileOfOneTurn(t *testing.T) {
	f := newFixture()
	first := f.place(1, 0, 1, 1, 0, time.Millisecond)
	second := f.put(1, 0, 2, 2, time.Second)
	second.Turn = first.Turn
	f.account(1).Answered(second, time.Second)
	onlyFails(t, f.verdict(t, true), "extra tiles", "1")
}

func TestSavedTurnsAreNoExtraTiles(t *testing.T) {
	f := newFixture()
	f.ledger.SavedTurns = 3
	for tile := range 3 {
		f.place(1, 0, tile, 1, 0, 1)
	}
	onlyFails(t, f.verdict(t, true), "", "")
	f.place(1, 0, 3, 1, 0, 1)
	onlyFails(t, f.verdict(t, true), "extra tiles", "1")
}

func TestRefusedPlacementOnTheBoard(t *testing.T) {
	f := newFixture()
	f.storm()
	f.refuse(150, f.put(150, 4, 1, 1, 0), board.CodeCooldown) // refused, and on the board all the same
	onlyFails(t, f.verdict(t, true), "extra tiles", "1")
	onlyFails(t, f.verdict(t, false), "", "") // it may be somebody else's
}

func TestPlacementInDoubtMayBeOnTheBoardOrNot(t *testing.T) {
	f := newFixture()
	f.storm()
	f.put(150, 4, 1, 1, 0)                               // sent, on the board, never answered
	f.account(151).Sent(Placement{Nonce: 99, Copies: 1}) // sent, not on the board, never answered
	refused := f.put(152, 4, 2, 1, 0)
	f.account(152).Sent(Placement{Nonce: refused.Nonce, Copies: 1})
	f.refuse(152, refused, board.CodeBusy) // one copy was refused, another was not
	onlyFails(t, f.verdict(t, true), "", "")
	if c := f.ledger.Counts(); c.Doubtful != 3 {
		t.Errorf("%d placements in doubt, want 3", c.Doubtful)
	}
}

func TestLostAcknowledgements(t *testing.T) {
	for name, lose := range map[string]func(f *fixture){
		"the chunk is shorter": func(f *fixture) { f.after[2].Sequence-- },
		"the chunk is missing": func(f *fixture) {
			f.place(150, 40, 1, 1, 0, 1)
			delete(f.after, 40)
		},
		"another colour": func(f *fixture) { f.after[3].Tiles[f.place(150, 3, 11, 5, 0, 1).At.Tile()] = 6 },
		"a sequence from before the run": func(f *fixture) {
			a := f.put(150, 3, 11, 5, 0)
			f.after[3].Sequence--
			f.after[3].Tiles[11] = f.before[3].Tiles[11]
			a.Sequence = 5
			f.account(150).Answered(a, 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture()
			for i := range 6 {
				f.place(i, 2, i, 3, 0, 1)
			}
			lose(f)
			onlyFails(t, f.verdict(t, true), "lost acknowledgements", "1")
		})
	}
}

func TestAStaleBoardIsNoLossButStillFails(t *testing.T) {
	f := newFixture()
	for i := range 6 {
		f.place(i, 2, i, 3, 0, 1)
	}
	evidence := Evidence{Before: f.before, After: f.after}
	if missing := f.ledger.Beyond(f.after); len(missing) > 0 || evidence.StaleCheck().Outcome != measure.Pass {
		t.Fatalf("a current board lacks %v, or counts as stale", missing)
	}
	evidence.Stale = map[Position]bool{{2, f.after[2].Sequence}: true}
	f.after[2].Sequence -= 2 // the journals lack one of the two
	lost, stale := f.ledger.Verdict(evidence)[1], evidence.StaleCheck()
	if lost.Value != "1" || stale.Value != "1" || stale.Outcome != measure.Fail || len(f.ledger.Beyond(f.after)) != 2 {
		t.Errorf("got %+v and %+v, want one of each", lost, stale)
	}
}

func TestColourUnderAnUnknownPlacementIsNotChecked(t *testing.T) {
	f := newFixture()
	f.place(1, 3, 11, 5, 0, 1)
	f.put(2, 3, 11, 6, 0) // in doubt, and painted over it
	f.place(3, 3, 12, 7, 0, 1)
	onlyFails(t, f.verdict(t, true), "", "")
}

func TestAnswersThatChange(t *testing.T) {
	for name, change := range map[string]func(o *board.PlaceOutcome){
		"another sequence": func(o *board.PlaceOutcome) { o.Sequence++ },
		"another chunk":    func(o *board.PlaceOutcome) { o.Chunk++ },
		"another turn":     func(o *board.PlaceOutcome) { o.Turn++ },
		"another tile":     func(o *board.PlaceOutcome) { o.At.X++ },
		"another colour":   func(o *board.PlaceOutcome) { o.Colour++ },
		"never sent":       func(o *board.PlaceOutcome) { o.Nonce++ },
		"refused later":    func(o *board.PlaceOutcome) { o.Verdict, o.Code = board.VerdictRefused, board.CodeCooldown },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture()
			f.storm()
			a := f.place(150, 0, 1, 1, 0, 1)
			change(&a)
			f.account(150).Answered(a, 1)
			onlyFails(t, f.verdict(t, true), "answers that changed", "1")
		})
	}
	f := newFixture()
	a := f.place(150, 0, 1, 1, 0, 1)
	f.account(150).Sent(Placement{Nonce: a.Nonce, Copies: 3}) // a late retry
	f.account(150).Answered(a, 1)
	f.refuse(150, a, board.CodeSuperseded)
	f.refuse(150, a, board.CodeBusy)
	onlyFails(t, f.verdict(t, true), "", "")
	if c := f.ledger.Counts(); c.Accepted != 1 || c.Doubtful != 0 {
		t.Errorf("counts %+v after retries, want one placement", c)
	}
}

func TestSequenceGivenTwice(t *testing.T) {
	f := newFixture()
	f.storm()
	a := f.place(150, 0, 1, 1, 0, 1)
	f.after[0].Sequence = a.Sequence - 1
	f.place(151, 0, 1, 1, 0, 1)
	onlyFails(t, f.verdict(t, true), "sequence gaps", "1")
}

func TestAnswerAndFrameMustAgree(t *testing.T) {
	f := newFixture()
	f.storm()
	a := f.place(150, 0, 1, 1, 0, 1)
	seen := Seen{Chunk: a.Chunk, Sequence: a.Sequence, Tile: 1, Colour: 1}
	onlyFails(t, f.verdict(t, true, seen), "", "")
	seen.Colour++
	onlyFails(t, f.verdict(t, true, seen), "sequence gaps", "1")
}

func TestDivergence(t *testing.T) {
	a, b := Board{1: {Sequence: 4}}, Board{1: {Sequence: 4}, 2: {}}
	if what := Divergence(a, b); what != "" {
		t.Errorf("equal boards differ: %s", what)
	}
	b[1].Tiles[2499] = 1
	if what := Divergence(a, b); !strings.Contains(what, "other tiles") {
		t.Errorf("other tiles: %q", what)
	}
	for _, pair := range [][2]Board{{a, Board{}}, {Board{}, a}, {a, Board{1: {Sequence: 5}}}} {
		if what := Divergence(pair[0], pair[1]); !strings.Contains(what, "sequence") {
			t.Errorf("other sequences: %q", what)
		}
	}
}
