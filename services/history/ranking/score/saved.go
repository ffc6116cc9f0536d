package score

import (
	"encoding/gob"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

// Saved counts are a savedHeader, then a savedPage for each page of players, then the blocks.
// Each is a gob message of its own, so saving and loading need little memory.
// The bans, and which groups are shown, are not saved. The next Moment brings them.

type savedHeader struct {
	NewestMs    int64
	HourStartMs int64
	Bounds      board.Rect
	Pages       int // how many follow
	Blocks      int // how many follow
	Groups      []idPage
}

// savedPage is a page of players. Tiles and Follows have an element for each of them.
type savedPage struct {
	IDs     idPage
	Tiles   [measures][]int32
	Follows []uint32
}

// Size returns how many players, tiles and placements Save would write.
func (c *Counts) Size() int {
	size := c.players.ids.count
	for _, b := range c.blocks {
		size += len(b.Painted) + len(b.Recent)
	}
	return size
}

// Save writes the counts.
func (c *Counts) Save(out *gob.Encoder) error {
	header := savedHeader{
		NewestMs:    c.newestMs,
		HourStartMs: c.hourStartMs,
		Bounds:      c.bounds,
		Pages:       len(c.players.ids.pages),
		Blocks:      len(c.blocks),
		Groups:      c.groups.ids.pages,
	}
	if err := out.Encode(header); err != nil {
		return err
	}
	if err := c.savePlayers(out); err != nil {
		return err
	}
	for _, b := range c.blocks {
		if err := out.Encode(b); err != nil {
			return err
		}
	}
	return nil
}

func (c *Counts) savePlayers(out *gob.Encoder) error {
	var saved savedPage // all pages reuse its arrays
	player := number(1)
	for _, page := range c.players.ids.pages {
		saved.IDs = page
		saved.Follows = saved.Follows[:0]
		for m := range measures {
			saved.Tiles[m] = saved.Tiles[m][:0]
		}
		for range page.Ends {
			saved.Follows = append(saved.Follows, uint32(c.follows.get(player)))
			for m := range measures {
				saved.Tiles[m] = append(saved.Tiles[m], c.players.scores[m].tiles.get(player))
			}
			player++
		}
		if err := out.Encode(&saved); err != nil {
			return err
		}
	}
	return nil
}

// Load reads what Save has written. The caller must have checked that it is not damaged.
func Load(in *gob.Decoder) (*Counts, error) {
	var header savedHeader
	if err := in.Decode(&header); err != nil {
		return nil, err
	}
	c := New()
	c.newestMs = header.NewestMs
	c.hourStartMs = header.HourStartMs
	c.bounds = header.Bounds
	c.groups.ids.load(header.Groups)
	for group := number(1); int(group) <= c.groups.ids.count; group++ {
		c.groups.exclude(group)
	}
	if err := c.loadPlayers(in, header.Pages); err != nil {
		return nil, err
	}
	// These steps run in parallel, because each takes seconds with ten million players.
	steps := []func() error{
		func() error { return c.loadBlocks(in, header.Blocks) },
		func() error {
			c.players.ids.load(c.players.ids.pages)
			return nil
		},
	}
	err := worker.InParallel(len(steps), len(steps), func(i int) error { return steps[i]() })
	if err != nil {
		return nil, err
	}
	return c, nil
}

// loadPlayers reads the pages of players. It does not fill the hash tables of their IDs.
func (c *Counts) loadPlayers(in *gob.Decoder, pages int) error {
	player := number(1)
	for range pages {
		var saved savedPage
		if err := in.Decode(&saved); err != nil {
			return err
		}
		c.players.ids.pages = append(c.players.ids.pages, saved.IDs)
		for i, group := range saved.Follows {
			c.follows.set(player, number(group))
			for m := range measures {
				if tiles := saved.Tiles[m][i]; tiles != 0 {
					c.credit(m, player, tiles)
				}
			}
			player++
		}
	}
	return nil
}

func (c *Counts) loadBlocks(in *gob.Decoder, count int) error {
	for range count {
		b := &block{}
		if err := in.Decode(b); err != nil {
			return err
		}
		spare := len(b.Recent) / 8 // without spare capacity, the next placement would copy them all
		b.Recent = slices.Grow(b.Recent, spare)
		c.blocks[b.ID] = b
	}
	return nil
}
