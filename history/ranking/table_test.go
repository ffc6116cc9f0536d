package ranking

import (
	"fmt"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestRankingsAgreeWithANaiveRecount in package history covers the rules. These tests cover large numbers, and the board's settings.

var wholeBoard = board.Rect{Width: board.SideMax, Height: board.SideMax}

func TestRanksOfManyPlayers(t *testing.T) {
	// Two players have each count of tiles. The best have more than commonScores.
	const most = commonScores + 20
	var c Counts
	name := func(tiles, twin int) board.UserID { return board.UserID(fmt.Sprintf("%d-%d", tiles, twin)) }
	counts := []int{1, 2}
	for tiles := most - 60; tiles <= most; tiles++ {
		counts = append(counts, tiles)
	}
	for _, tiles := range counts {
		for i := range 2 * tiles {
			c.Add(Placement{User: name(tiles, 1-i%2)})
		}
	}
	table := c.Table(Moment{Bounds: wholeBoard})
	for i, tiles := range counts {
		if got, want := table.Own(name(tiles, 1)).Event.Placed, (board.Score{Tiles: tiles, Rank: 1 + 2*(len(counts)-1-i)}); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	var want []board.RankedPlayer
	for i := range board.RankedMax {
		want = append(want, board.RankedPlayer{User: name(most-i/2, i%2), Score: board.Score{Tiles: most - i/2, Rank: 1 + i/2*2}})
	}
	if got := table.Top().Event; !slices.Equal(got.Placed.Players, want) || got.Players != 2*len(counts) {
		t.Errorf("got %+v", got)
	}
}

// Requests read a table while the counting goes on.
func TestTableNeverChanges(t *testing.T) {
	var c Counts
	c.Add(Placement{User: "ann", Colour: 1, At: board.Point{X: 5}})
	table := c.Table(Moment{Bounds: wholeBoard})
	for x := range 9 {
		c.Add(Placement{User: board.UserID(fmt.Sprint(x)), Colour: 2, At: board.Point{X: (5 + x) % 9}})
	}
	if tiles, newcomer := table.Tiles("ann"), table.Own("0"); !slices.Equal(tiles, [][2]int{{5, 0}}) || newcomer.Event != (board.Scores{}) {
		t.Errorf("ann has %v, and a newcomer %+v", tiles, newcomer)
	}
}

func TestTilesOfABusyPlayerAreASample(t *testing.T) {
	var c Counts
	for i := range 3 * board.StandingTilesMax {
		c.Add(Placement{User: "bot", Colour: 1, At: board.Point{X: i % 100, Y: i / 100}})
	}
	tiles := c.Table(Moment{Bounds: wholeBoard}).Tiles("bot")
	if len(tiles) != board.StandingTilesMax || tiles[0][1] != 0 || tiles[len(tiles)-1][1] != 149 {
		t.Errorf("got %d tiles, from %v to %v", len(tiles), tiles[0], tiles[len(tiles)-1])
	}
}

func TestTilesOutsideAShrunkBoardDoNotStand(t *testing.T) {
	var c Counts
	for _, x := range []int{49, 50, 500} {
		c.Add(Placement{User: "ann", Colour: 1, At: board.Point{X: x}})
	}
	table := c.Table(Moment{Bounds: board.Rect{Width: 50, Height: 50}})
	if own := table.Own("ann"); own.Event.Placed.Tiles != 3 || own.Event.Standing.Tiles != 1 || own.Hour.Standing.Tiles != 1 || len(table.Tiles("ann")) != 1 {
		t.Errorf("got %+v", own)
	}
}

// Days after the board has closed, the short period shows the final hour.
func TestLastHourOfAClosedBoard(t *testing.T) {
	var c Counts
	for _, atMs := range []int64{hourMs, hourMs + 1, 2 * hourMs} {
		c.Add(Placement{User: "ann", AtMs: atMs})
	}
	for frozen, want := range map[bool]int{true: 2, false: 0} {
		if got := c.Table(Moment{AtMs: 100 * hourMs, Bounds: wholeBoard, Frozen: frozen}).Top().Hour.Placements; got != want {
			t.Errorf("frozen %v: got %d placements, want %d", frozen, got, want)
		}
	}
}
