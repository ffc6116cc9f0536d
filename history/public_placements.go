package history

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// filter replays the journals of a rectangle, and keeps two pictures: what the board really showed, and what the public may see of it.
//
// It needs the actual picture for clears. A clear skips tiles that already have colour 0. If a hidden placement set a tile to 0,
// the public picture still shows an older colour there, and the filter has to clear that tile itself.
type filter struct {
	visibility     *Visibility
	rule           *Rule // that of visibility, for the rectangle only
	actual, public *Picture
	clears         []*store.Job           // the active clears that the replay has not reached, oldest first
	emit           func(*board.Placement) // gets each change of the public picture
}

// newFilter returns a filter for the empty rectangle.
func newFilter(v *Visibility, rect board.Rect) *filter {
	f := &filter{visibility: v, rule: v.rule.Within(rect), actual: NewPicture(rect), public: NewPicture(rect)}
	f.clears = slices.Collect(maps.Values(f.rule.clears))
	slices.SortFunc(f.clears, func(a, b *store.Job) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return f
}

// add replays the next placement.
func (f *filter) add(p *board.Placement) {
	f.clearUpTo(p.AtMs - 1)
	f.actual.Set(p.Point(), p.Colour)
	if f.rule.Public(p) && (!f.visibility.withholds(p) || f.clearsPublicTile(p)) {
		f.show(p)
	}
}

// clearsPublicTile reports whether a placement is a clear that the public picture needs.
// The other tiles of a withheld clear would reveal the shape of what it has cleared.
func (f *filter) clearsPublicTile(p *board.Placement) bool {
	return p.Kind == board.KindClear && f.public.At(p.Point()) != 0
}

func (f *filter) show(p *board.Placement) {
	f.public.Set(p.Point(), p.Colour)
	f.emit(p)
}

// clearUpTo applies the clears up to a time to the tiles that they skipped, if the public picture has a colour there.
func (f *filter) clearUpTo(atMs int64) {
	for ; len(f.clears) > 0 && f.clears[0].AtMs <= atMs; f.clears = f.clears[1:] {
		c := f.clears[0]
		r := c.Rect.Intersect(f.actual.Rect)
		for y := r.Y; y < r.Y+r.Height; y++ {
			for x := r.X; x < r.X+r.Width; x++ {
				if at := (board.Point{X: x, Y: y}); f.actual.At(at) == 0 && f.public.At(at) != 0 && !f.rule.RolledBack("", at, c.AtMs) {
					f.show(&board.Placement{Chunk: at.Chunk(), Tile: uint16(at.Tile()), Kind: board.KindClear, User: board.ModeratorName, AtMs: c.AtMs})
				}
			}
		}
	}
}

// PublicPlacements is like Placements, but yields only what the public may see (see Visibility).
// Replaying them gives the public past. If c is nil, no event is hidden.
// It may yield extra placements for tiles that a clear skipped; these have no sequence number. It needs two more bytes of memory per tile.
func PublicPlacements(ctx context.Context, j Reader, s Span, c Corrections) iter.Seq2[board.Placement, error] {
	return func(yield func(board.Placement, error) bool) {
		f, err := filterOf(ctx, j, s.Rect, c)
		if err != nil {
			yield(board.Placement{}, err)
			return
		}
		more := true
		f.emit = func(p *board.Placement) { more = more && (p.AtMs < s.FromMs || yield(*p, nil)) }
		for p, err := range Placements(ctx, j, Span{ToMs: s.ToMs, Rect: f.actual.Rect}) {
			if err != nil {
				yield(p, err)
				return
			}
			if f.add(&p); !more {
				return
			}
		}
		f.clearUpTo(cmp.Or(s.ToMs, math.MaxInt64) - 1)
	}
}

// filterOf returns a filter for the empty board. The zero rectangle stands for all blocks that have placements.
func filterOf(ctx context.Context, j Reader, rect board.Rect, c Corrections) (*filter, error) {
	if rect == (board.Rect{}) {
		blocks, err := j.Blocks(ctx)
		if err != nil {
			return nil, fmt.Errorf("history: list blocks: %w", err)
		}
		for _, b := range blocks {
			rect.Width, rect.Height = max(rect.Width, b.Rect().X+board.BlockSize), max(rect.Height, b.Rect().Y+board.BlockSize)
		}
	}
	v, err := ReadVisibility(ctx, j, c)
	if err != nil {
		return nil, err
	}
	return newFilter(v, rect), nil
}
