package score

import (
	"encoding/gob"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

// Saved counts are a savedHeader, then its savedPages, then its blocks. They lack the bans, and which groups are shown.
// Each is a gob message of its own, so saving and loading need little memory.

type savedHeader struct {
	NewestMs, HourStartMs int64
	Bounds                board.Rect
	Pages, Blocks         int
	Groups                []idPage
}

// savedPage is a page of players.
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
	pages := c.players.ids.pages
	header := savedHeader{c.newestMs, c.hourStartMs, c.bounds, len(pages), len(c.blocks), c.groups.ids.pages}
	if err := out.Encode(header); err != nil {
		return err
	}
	var saved savedPage
	player := nobody
	for _, page := range pages {
		saved.IDs, saved.Follows = page, saved.Follows[:0]
		for m := range measures {
			saved.Tiles[m] = saved.Tiles[m][:0]
		}
		for range page.Ends {
			player++
			saved.Follows = append(saved.Follows, uint32(c.follows.get(player)))
			for m := range measures {
				saved.Tiles[m] = append(saved.Tiles[m], c.players.scores[m].tiles.get(player))
			}
		}
		if err := out.Encode(&saved); err != nil {
			return err
		}
	}
	for _, b := range c.blocks {
		if err := out.Encode(b); err != nil {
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
	c.newestMs, c.hourStartMs, c.bounds = header.NewestMs, header.HourStartMs, header.Bounds
	c.groups.ids.load(header.Groups)
	for group := range c.groups.ids.count {
		c.groups.exclude(number(group+1), true)
	}
	player := nobody
	for range header.Pages {
		var saved savedPage
		if err := in.Decode(&saved); err != nil {
			return nil, err
		}
		c.players.ids.pages = append(c.players.ids.pages, saved.IDs)
		for i, group := range saved.Follows {
			player++
			c.follows.set(player, number(group))
			for m := range measures {
				if tiles := saved.Tiles[m][i]; tiles != 0 {
					c.credit(m, player, tiles)
				}
			}
		}
	}
	steps := []func() error{ // each takes seconds with ten million players
		func() error { return c.loadBlocks(in, header.Blocks) },
		func() error {
			c.players.ids.load(c.players.ids.pages)
			return nil
		},
	}
	if err := worker.InParallel(len(steps), len(steps), func(i int) error { return steps[i]() }); err != nil {
		return nil, err
	}
	return c, nil
}

func (c *Counts) loadBlocks(in *gob.Decoder, count int) error {
	for range count {
		b := &block{}
		if err := in.Decode(b); err != nil {
			return err
		}
		b.Recent = slices.Grow(b.Recent, len(b.Recent)/8) // otherwise the next round would copy all of them
		c.blocks[b.ID] = b
	}
	return nil
}
