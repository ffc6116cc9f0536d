package moderation

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation/parties"
)

const black = 3

var (
	sceneBoard = board.Rect{Width: 150, Height: 150}
	flagRect   = board.Rect{X: 40, Y: 40, Width: 24, Height: 15}
)

// scene is twenty minutes of a board: artists paint a flag with a black stripe in the first five.
// Guests place four tiles a second anywhere else.
type scene struct {
	changes []board.TileChange
	random  *rand.Rand
}

func flagColour(tile board.Point) board.Colour { return board.Colour(black + (tile.Y-flagRect.Y)/5) }

func tileOf(r board.Rect, i int) board.Point {
	return board.Point{X: r.X + i%r.Width, Y: r.Y + i/r.Width%r.Height}
}

func newScene(seed uint64) *scene {
	s := &scene{random: rand.New(rand.NewPCG(seed, 1))}
	for i := range 4800 {
		if tile := s.tileIn(sceneBoard); !flagRect.Contains(tile) {
			s.add("guest", i%400, tile, board.Colour(6+i%9), i*250)
		}
	}
	for i := range flagRect.Width * flagRect.Height {
		tile := tileOf(flagRect, i)
		s.add("artist", i/9, tile, flagColour(tile), s.random.IntN(300_000)) // most artists use one colour
	}
	return s
}

func (s *scene) tileIn(r board.Rect) board.Point { return tileOf(r, s.random.IntN(r.Width*r.Height)) }

func (s *scene) add(kind string, number int, tile board.Point, colour board.Colour, atMs int) {
	user := board.UserID(fmt.Sprint(kind, " ", number))
	s.changes = append(s.changes, board.TileChange{Tile: tile, User: user, Colour: colour, AtMs: int64(atMs)})
}

// play sorts the changes, and notes what each has covered.
func (s *scene) play() []board.TileChange {
	slices.SortStableFunc(s.changes, func(a, b board.TileChange) int { return cmp.Compare(a.AtMs, b.AtMs) })
	shown := map[board.Point]board.TileChange{}
	for i := range s.changes {
		c := &s.changes[i]
		if below, painted := shown[c.Tile]; painted {
			c.Before, c.Covers = below.Colour, below.User != c.User && below.Colour != c.Colour
		}
		shown[c.Tile] = *c
	}
	return s.changes
}

func covers(c board.TileChange) bool { return c.Covers }

// partyOf returns the placements of a lead's party.
func partyOf(lead board.TileChange, changes []board.TileChange) []board.TileChange {
	return parties.Split(parties.Spot{Lead: lead, Changes: changes, CooldownMs: 30_000})[0].Changes
}

// countKinds counts the people of each kind.
func countKinds(changes []board.TileChange) map[string]int {
	counts := map[string]int{}
	for _, c := range firstOfEach(changes) {
		kind, _, _ := strings.Cut(string(c.User), " ")
		counts[kind]++
	}
	return counts
}

// One tap must choose the raid, and nobody who has made the picture below it.
// A passer-by may be in the party, because the host sees everybody's tiles before a ban.
func TestCrowdHasTheRaidersAndNoArtist(t *testing.T) {
	const raidMs = 900_000
	square := board.Rect{X: 46, Y: 38, Width: 12, Height: 10} // begins above the flag, and crosses its black stripe
	for _, raid := range []struct {
		name       string
		raiders    int
		sameColour bool
		paint      func(s *scene, raider int)
	}{
		{"an audience blacks out the flag", 120, true, func(s *scene, i int) {
			s.add("raider", i, tileOf(square, i), black, raidMs+i*500)
			if tile := tileOf(square, i); i >= 100 {
				s.add("defender", i, tile, flagColour(tile), raidMs+i*500+3000)
			}
		}},
		{"old names scribble in many colours", 60, false, func(s *scene, i int) {
			s.add("raider", i, board.Point{X: 100 + i%20, Y: 100 + i/20}, 9, 1000*i) // their honest work
			for turn := range 4 {
				tile, atMs := s.tileIn(flagRect), raidMs+i*400+turn*30_000
				s.add("raider", i, tile, board.Colour(6+s.random.IntN(9)), atMs)
				if i%3 == 0 && turn == 3 {
					s.add("defender", i, tile, flagColour(tile), atMs+2000)
				}
			}
		}},
		{"a drawing in many colours on empty tiles", 90, false, func(s *scene, i int) {
			tile := tileOf(board.Rect{X: 66, Y: 44, Width: 15, Height: 6}, i) // beside the flag
			s.add("raider", i, tile, board.Colour(16+i%9), raidMs+i*200)
		}},
		{"friends slowly write on empty tiles", 12, true, func(s *scene, i int) {
			s.add("raider", i, board.Point{X: 80 + 2*i, Y: 20}, black, raidMs+i*20_000)
		}},
	} {
		t.Run(raid.name, func(t *testing.T) {
			for seed := range uint64(3) {
				s := newScene(seed)
				for i := range raid.raiders {
					raid.paint(s, i)
				}
				changes := s.play()
				raids := keep(changes, func(c board.TileChange) bool {
					return strings.HasPrefix(string(c.User), "raider") && c.AtMs >= raidMs &&
						(c.Covers == flagRect.Contains(c.Tile) || raid.sameColour)
				})
				got := countKinds(partyOf(raids[s.random.IntN(len(raids))], changes))
				if 100*got["raider"] < 95*raid.raiders || got["artist"] > 0 {
					t.Errorf("seed %d: the crowd has %v, want 95 %% of %d raiders, and no artist", seed, got, raid.raiders)
				}
			}
		})
	}
}

// crossScene has a thin X in the colours 6 and 15. 45 raiders draw it over and beyond a flag that is 30 seconds old.
func crossScene(seed uint64, stepMs int) []board.TileChange {
	s := newScene(seed)
	for i := range s.changes {
		if c := &s.changes[i]; isKind("artist")(*c) {
			c.AtMs = 290_000 + c.AtMs/30 // so fast that they are a burst themselves
		}
	}
	for i := range 128 {
		tile := board.Point{X: 36 + i/4 + i/2%2, Y: []int{63 - i/4, 32 + i/4}[i%2]}
		s.add("raider", i%45, tile, []board.Colour{15, 6, 6}[i%3], 330_000+i*stepMs)
	}
	return keep(s.play(), func(c board.TileChange) bool { return c.AtMs < 600_000 })
}

func isKind(kind string) func(board.TileChange) bool {
	return func(c board.TileChange) bool { return strings.HasPrefix(string(c.User), kind) }
}

// One removal must take the whole drawing, whether the reported tile is on the flag or beside it.
func TestThinDrawingInTwoColoursIsOneCrowd(t *testing.T) {
	for _, pace := range []struct{ stepMs, raidersMin int }{{60, 45}, {1000, 44}} {
		changes := crossScene(2, pace.stepMs)
		raid := keep(changes, isKind("raider"))
		for _, i := range []int{0, 40, 63, 127} {
			got := countKinds(partyOf(raid[i], changes))
			if got["artist"] > 0 || got["raider"] < pace.raidersMin {
				t.Errorf("a tile every %d ms: the crowd of %+v has %v, want the raiders, and no artist",
					pace.stepMs, raid[i], got)
			}
		}
	}
}

// A moderator who has removed a raid, or a part of it, must not be led to the artists next.
func TestBurstsLeaveOutTheVictimsOfARaid(t *testing.T) {
	changes := crossScene(1, 60)
	for _, removed := range [][]board.Colour{{}, {6}, {15}, {6, 15}} {
		isRemoved := func(c board.TileChange) bool { return isKind("raider")(c) && slices.Contains(removed, c.Colour) }
		public := slices.DeleteFunc(slices.Clone(changes), isRemoved)
		got := findBursts(public, keep(changes, isRemoved), sceneBoard, nil, covers)
		if slices.ContainsFunc(got, func(b Burst) bool { return b.SinceMs < 300_000 }) {
			t.Errorf("without the colours %v, the bursts %+v have the artists", removed, got)
		}
		if len(removed) == 0 && len(got) != 1 {
			t.Errorf("the bursts are %+v, want the raid", got)
		}
	}
}

// A burst must point at the people who have just covered a picture, and not at a class or an ordinary evening.
func TestBursts(t *testing.T) {
	recent := func(s *scene) []board.TileChange {
		return keep(s.play(), func(c board.TileChange) bool { return c.AtMs >= 600_000 })
	}
	s := newScene(1)
	if got := findBursts(recent(s), nil, sceneBoard, nil, covers); len(got) != 0 {
		t.Errorf("guests who paint anywhere give the bursts %+v", got)
	}
	classroom, isNew := board.Rect{X: 98, Y: 98, Width: 6, Height: 5}, map[board.UserID]bool{}
	for i := range 120 {
		s.add("raider", i, s.tileIn(flagRect), 9, 900_000+i*100)
		if i%3 == 0 {
			isNew[s.changes[len(s.changes)-1].User] = true
		}
	}
	for i := range 30 {
		s.add("pupil", i, tileOf(classroom, i), 5, 1_000_000+i*300)
		isNew[s.changes[len(s.changes)-1].User] = true
	}
	got := findBursts(recent(s), nil, sceneBoard, isNew, covers)
	if len(got) != 1 {
		t.Fatalf("got %+v, want only the raid", got)
	}
	if raid := got[0]; raid.Names < 110 || raid.Names > 125 || raid.NewNames != 40 || !raid.Rect.Overlaps(flagRect) {
		t.Errorf("the burst is %+v, want about 120 names on the flag, 40 of them new", raid)
	}
}
