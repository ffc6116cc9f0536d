package ranking

import (
	"bytes"
	"cmp"
	"iter"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
)

// Moment is what a Table depends on besides the placements.
type Moment struct {
	AtMs   int64
	Bounds board.Rect // of the board. Tiles outside it do not stand
	Frozen bool       // the last hour then ends with the last placement
	Banned []board.UserID
	Groups []Group
}

// Group is a group with the followers whose tiles count for it.
type Group struct {
	ID        board.GroupID
	Name      board.Name
	Followers []board.UserID
}

// Table has the scores of all players and groups at one moment. It is safe for concurrent use.
type Table struct {
	atMs        int64
	bounds      board.Rect
	players     players
	owners      map[board.BlockID]owners
	groups      []Group
	groupOf     map[board.UserID]int // an index into groups
	event, hour period
}

// period has the scores for the placements of one period.
type period struct{ standing, placed measure }

// measure has the scores by one way of counting.
type measure struct{ players, groups *scores }

// Table ranks all players and groups. Its time grows with the players, the painted tiles and the placements of the last hour.
func (c *Counts) Table(m Moment) *Table {
	t := &Table{atMs: m.AtMs, bounds: m.Bounds, players: c.players.snapshot(), owners: map[board.BlockID]owners{}, groups: m.Groups, groupOf: map[board.UserID]int{}}
	hourStartMs := max(m.AtMs, c.newestMs) - hourMs
	if m.Frozen {
		hourStartMs = c.newestMs - hourMs
	}
	count := t.players.count()
	standing, placed, hourStanding, hourPlaced := make([]uint32, count), make([]uint32, count), make([]uint32, count), make([]uint32, count)
	copy(placed, c.placed)
	for id, b := range c.blocks {
		b.dropUpTo(c.newestMs - hourMs)
		t.owners[id], b.shared = b.owners, true
		var uncovered [board.BlockSize * board.BlockSize]bool // the tile has an owner, and the loop below has not come to their placement yet
		for tile, owner := range t.standingIn(id) {
			standing[owner]++
			uncovered[tile] = true
		}
		for _, p := range slices.Backward(b.recent) {
			if p.atMs > hourStartMs {
				hourPlaced[p.player]++
				if uncovered[p.tile] && !p.repeats {
					hourStanding[p.player]++
				}
			}
			uncovered[p.tile] = uncovered[p.tile] && p.repeats
		}
	}
	rank := t.measurer(m.Banned)
	t.event, t.hour = period{rank(standing), rank(placed)}, period{rank(hourStanding), rank(hourPlaced)}
	return t
}

// standingIn yields the tiles of a block that show a player's placement, and these players.
func (t *Table) standingIn(b board.BlockID) iter.Seq2[tile, player] {
	return func(yield func(tile, player) bool) {
		o, inside := t.owners[b], t.bounds.Intersect(b.Rect()) == b.Rect()
		for i, owner := range o.players {
			if owner != nobody && (inside || t.bounds.Contains(o.tiles[i].in(b))) && !yield(o.tiles[i], owner) {
				return
			}
		}
	}
}

// measurer fills groupOf. It returns a function that ranks players and groups by the players' counts of tiles.
func (t *Table) measurer(banned []board.UserID) func(tiles []uint32) measure {
	excluded := []player{nobody}
	for _, user := range banned {
		excluded = append(excluded, t.players.find(user))
	}
	followers := make([][]player, len(t.groups))
	for i, g := range t.groups {
		for _, user := range g.Followers {
			t.groupOf[user], followers[i] = i, append(followers[i], t.players.find(user))
		}
	}
	return func(tiles []uint32) measure {
		for _, p := range excluded {
			tiles[p] = 0
		}
		sums := make([]uint32, len(followers))
		for i := range followers {
			for _, p := range followers[i] {
				sums[i] += tiles[p]
			}
		}
		return measure{newScores(tiles), newScores(sums)}
	}
}

// Top returns the top lists and the totals. Equals are in the order of their IDs. The caller may change the result.
func (t *Table) Top() board.Rankings {
	ofPeriod := func(p period) board.PeriodRankings {
		all := p.placed.players
		return board.PeriodRankings{Players: all.above[0], Placements: all.total, Standing: t.topLists(p.standing), Placed: t.topLists(p.placed)}
	}
	return board.Rankings{AtMs: t.atMs, Event: ofPeriod(t.event), Hour: ofPeriod(t.hour)}
}

func (t *Table) topLists(m measure) board.TopLists {
	lists := board.TopLists{Players: []board.RankedPlayer{}, Groups: []board.RankedGroup{}}
	id := func(i int) []byte { return t.players.id(player(i)) }
	for _, i := range m.players.top(func(a, b int) int { return bytes.Compare(id(a), id(b)) }) {
		lists.Players = append(lists.Players, board.RankedPlayer{User: board.UserID(id(i)), Score: m.players.of(i)})
	}
	for _, i := range m.groups.top(func(a, b int) int { return cmp.Compare(t.groups[a].ID, t.groups[b].ID) }) {
		lists.Groups = append(lists.Groups, board.RankedGroup{ID: t.groups[i].ID, Name: t.groups[i].Name, Score: m.groups.of(i)})
	}
	return lists
}

// Own returns the scores of a user and of their group.
func (t *Table) Own(user board.UserID) board.OwnRanks {
	ofPlayer := func(p period) board.Scores {
		i := int(t.players.find(user))
		return board.Scores{Standing: p.standing.players.of(i), Placed: p.placed.players.of(i)}
	}
	own := board.OwnRanks{AtMs: t.atMs, Event: ofPlayer(t.event), Hour: ofPlayer(t.hour)}
	if i, follows := t.groupOf[user]; follows {
		ofGroup := func(p period) board.Scores {
			return board.Scores{Standing: p.standing.groups.of(i), Placed: p.placed.groups.of(i)}
		}
		own.Group = &board.GroupRanks{ID: t.groups[i].ID, Name: t.groups[i].Name, Event: ofGroup(t.event), Hour: ofGroup(t.hour)}
	}
	return own
}

// Tiles returns x and y of a user's standing tiles, or an even sample of board.StandingTilesMax. It searches all painted tiles.
func (t *Table) Tiles(user board.UserID) (tiles [][2]int) {
	p := t.players.find(user)
	total, found := int(t.event.standing.players.tiles[p]), 0
	for _, b := range slices.Sorted(maps.Keys(t.owners)) {
		if found == total {
			break
		}
		for tile, owner := range t.standingIn(b) {
			if owner != p {
				continue
			}
			if found++; found*board.StandingTilesMax/total > len(tiles) {
				at := tile.in(b)
				tiles = append(tiles, [2]int{at.X, at.Y})
			}
		}
	}
	return tiles
}
