package score

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
)

// TestRankingsAgreeWithANaiveRecount in package ranking covers the rules. These tests cover large numbers, and the board's settings.

var wholeBoard = board.Everywhere()

// userNumber returns a generated ID for most numbers. The others only look like one.
func userNumber(n int) board.UserID {
	if n%10 == 0 {
		return board.UserID(fmt.Sprintf("%s%016d", names.AnonymousPrefix, n))
	}
	return names.GeneratedID(fmt.Appendf(nil, "%x..........", uint32(n)*2654435761))
}

func reloaded(t *testing.T, c *Counts) *Counts {
	var saved bytes.Buffer
	if err := c.Save(gob.NewEncoder(&saved)); err != nil {
		t.Fatal(err)
	}
	c, err := Load(gob.NewDecoder(&saved))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// The players need several pages, some counts need more than a byte, and leaders fall out of the last hour and are banned.
func TestRanksOfManyPlayers(t *testing.T) {
	const players, perStep = 2 * pageLength, 8000
	r, c := rand.New(rand.NewPCG(1, 1)), New()
	var authors, banned []board.UserID
	for step := range int64(8) {
		for range perStep {
			user := userNumber(r.IntN([]int{3, 1000, players, players}[r.IntN(4)]) + int(step/3)*1000)
			authors = append(authors, user)
			c.Add(Placement{User: user, AtMs: step * hourMs / 2})
		}
		if step == 5 {
			c = reloaded(t, c)
		}
		c.SetMoment(Moment{Bounds: wholeBoard, Banned: banned})
		tiles := map[board.UserID]int{}
		for _, user := range authors[max(len(authors)-2*perStep, 0):] {
			tiles[user]++
		}
		for _, user := range banned {
			delete(tiles, user)
		}
		best := slices.SortedFunc(maps.Keys(tiles), func(a, b board.UserID) int { return cmp.Or(tiles[b]-tiles[a], cmp.Compare(a, b)) })
		top, want := c.Top().Hour, board.Score{}
		for i, user := range best {
			if tiles[user] != want.Tiles {
				want = board.Score{Tiles: tiles[user], Rank: i + 1}
			}
			wantEntry := board.RankedPlayer{User: user, Score: want, Placed: want.Tiles}
			listed := i >= board.RankedMax || top.Placed.Players[i] == wantEntry
			if got := c.Own(user).Hour.Placed; got != want || !listed || top.Players != len(best) {
				t.Fatalf("step %d: %s has %+v, want %+v and place %d in %+v", step, user, got, want, i+1, top)
			}
		}
		banned = best[:step%2*leadersMax]
	}
}

// Without these counts, a podium would drop winners silently.
func TestFullListCountsTheRestOfItsLastTie(t *testing.T) {
	const full = board.RankedMax
	for _, test := range []struct{ withTwoTiles, withOneTile, banned, want int }{
		{0, 0, 0, 0},
		{10, 5, 0, 0},
		{full, 5, 0, 0},
		{full + 1, 5, 0, 1},
		{2, full + 5, 0, 7},
		{leadersMax + full, 5, 3, leadersMax - 3},
	} {
		c := New()
		moment := Moment{Bounds: wholeBoard}
		for i := range test.withTwoTiles + test.withOneTile {
			user, group := userNumber(i), board.GroupID(fmt.Sprint(i))
			c.Follow(user, group)
			moment.Groups = append(moment.Groups, Group{ID: group})
			c.Add(Placement{User: user, Colour: 1, At: board.Point{X: i}})
			if i < test.withTwoTiles {
				c.Add(Placement{User: user, Colour: 1, At: board.Point{X: i, Y: 1}})
			}
			if i < test.banned {
				moment.Banned = append(moment.Banned, user)
			}
		}
		c.SetMoment(moment)
		got := c.Top().Event.Standing
		if got.MoreTiedPlayers != test.want || got.MoreTiedGroups != test.want {
			t.Errorf("%+v: got %d more players and %d more groups", test, got.MoreTiedPlayers, got.MoreTiedGroups)
		}
	}
}

func TestTilesOfABusyPlayerAreASample(t *testing.T) {
	c := New()
	for i := range 3 * board.StandingTilesMax {
		c.Add(Placement{User: "bot", Colour: 1, At: board.Point{X: i % 100, Y: i / 100}})
	}
	c.SetMoment(Moment{Bounds: wholeBoard})
	tiles := c.Tiles("bot")
	if len(tiles) != board.StandingTilesMax || tiles[0][1] != 0 || tiles[len(tiles)-1][1] != 149 {
		t.Errorf("got %d tiles, from %v to %v", len(tiles), tiles[0], tiles[len(tiles)-1])
	}
}

func TestTilesOutsideAShrunkBoardDoNotStand(t *testing.T) {
	c := New()
	for _, x := range []int{49, 50, 500} {
		c.Add(Placement{User: "ann", Colour: 1, At: board.Point{X: x}})
	}
	for _, size := range []struct{ width, stand int }{{50, 1}, {501, 3}, {51, 2}, {50, 1}} {
		c.SetMoment(Moment{Bounds: board.Rect{Width: size.width, Height: 50}})
		own, want := c.Own("ann"), size.stand
		if own.Event.Placed.Tiles != 3 || own.Event.Standing.Tiles != want || own.Hour.Standing.Tiles != want || len(c.Tiles("ann")) != want {
			t.Errorf("width %d: got %+v", size.width, own)
		}
	}
}

// Days after the board has closed, the short period shows the final hour.
func TestLastHourOfAClosedBoard(t *testing.T) {
	c := New()
	for _, atMs := range []int64{hourMs, 2 * hourMs, hourMs + 1} {
		c.Add(Placement{User: "ann", AtMs: atMs})
	}
	for _, frozen := range []bool{false, true, false} {
		c.SetMoment(Moment{AtMs: 100 * hourMs, Bounds: wholeBoard, Frozen: frozen})
		if got, want := c.Top().Hour.Placements, map[bool]int{true: 2}[frozen]; got != want {
			t.Errorf("frozen %v: got %d placements, want %d", frozen, got, want)
		}
	}
}
