package history

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/internal/journal"
	"github.com/placed-board/placed/store"
)

// PublicPlacements is like Placements, but yields only what the public may see (see Visibility).
// Replaying them gives the public past. If corrections is nil, no event is hidden.
//
// It may yield extra placements for tiles that a clear has skipped. These have no sequence number.
// It needs two more bytes of memory for each tile.
func PublicPlacements(
	ctx context.Context, st Reader, span Span, corrections Corrections,
) iter.Seq2[board.Placement, error] {
	return func(yield func(board.Placement, error) bool) {
		filter, err := openFilter(ctx, st, span.Rect, corrections)
		if err != nil {
			yield(board.Placement{}, err)
			return
		}
		more := true
		filter.emit = func(p *board.Placement) {
			if more && p.AtMs >= span.FromMs {
				more = yield(*p, nil)
			}
		}
		endMs := cmp.Or(span.ToMs, Never)
		replayed := Span{FromMs: span.FromMs, ToMs: span.ToMs, Rect: filter.actual.Rect}
		if filter.rule.HasClearBetween(span.FromMs-journal.LateMsMax, endMs) {
			replayed.FromMs = 0 // what a clear changes depends on the colours that earlier placements have left
		} else {
			filter.pendingClears = nil
		}
		for p, err := range Placements(ctx, st, replayed) {
			if err != nil {
				yield(p, err)
				return
			}
			filter.add(&p)
			if !more {
				return
			}
		}
		filter.applyClearsBefore(endMs)
	}
}

// publicFilter replays the placements of a rectangle, and passes on those that the public may see.
//
// It keeps two pictures because of clears. A clear skips the tiles that already have colour 0.
// If a hidden placement has set a tile to 0, the public picture still shows an older colour there.
// The filter then has to clear that tile itself.
type publicFilter struct {
	visibility    *Visibility
	rule          *Rule                  // visibility's rule, limited to the rectangle
	actual        *Picture               // what the board really showed
	public        *Picture               // what the public may see
	pendingClears []*store.Job           // the active clears that the replay has not reached, oldest first
	emit          func(*board.Placement) // gets each change of the public picture
}

// openFilter returns a filter whose pictures are blank. The zero rectangle stands for all blocks with placements.
func openFilter(ctx context.Context, st Reader, rect board.Rect, corrections Corrections) (*publicFilter, error) {
	if rect == (board.Rect{}) {
		blocks, err := st.Blocks(ctx)
		if err != nil {
			return nil, fmt.Errorf("history: list blocks: %w", err)
		}
		for _, block := range blocks {
			rect.Width = max(rect.Width, block.Rect().X+board.BlockSize)
			rect.Height = max(rect.Height, block.Rect().Y+board.BlockSize)
		}
	}
	visibility, err := ReadVisibility(ctx, st, corrections)
	if err != nil {
		return nil, err
	}
	rule := visibility.rule.Within(rect)
	oldestFirst := func(a, b *store.Job) int { return cmp.Compare(a.AtMs, b.AtMs) }
	return &publicFilter{
		visibility:    visibility,
		rule:          rule,
		actual:        NewPicture(rect),
		public:        NewPicture(rect),
		pendingClears: slices.SortedFunc(maps.Values(rule.clears), oldestFirst),
	}, nil
}

// add replays the next placement.
func (f *publicFilter) add(p *board.Placement) {
	f.applyClearsBefore(p.AtMs)
	f.actual.Set(p.Point(), p.Colour)
	if !f.rule.Public(p) {
		return
	}
	// A clear is always shown where the public sees a colour, even if the Visibility withholds that clear.
	// On blank tiles it stays withheld, because it would reveal the shape of a picture that was never public.
	clearsPublicTile := p.Kind == board.KindClear && f.public.At(p.Point()) != 0
	if clearsPublicTile || !f.visibility.withholds(p) {
		f.show(p)
	}
}

func (f *publicFilter) show(p *board.Placement) {
	f.public.Set(p.Point(), p.Colour)
	f.emit(p)
}

// applyClearsBefore applies the pending clears that began before a time.
func (f *publicFilter) applyClearsBefore(atMs int64) {
	for len(f.pendingClears) > 0 && f.pendingClears[0].AtMs < atMs {
		f.clearSkippedTiles(f.pendingClears[0])
		f.pendingClears = f.pendingClears[1:]
	}
}

// clearSkippedTiles clears the tiles that a clear has skipped, if the public picture has a colour there.
func (f *publicFilter) clearSkippedTiles(job *store.Job) {
	rect := job.Rect.Intersect(f.actual.Rect)
	for y := rect.Y; y < rect.Y+rect.Height; y++ {
		for x := rect.X; x < rect.X+rect.Width; x++ {
			at := board.Point{X: x, Y: y}
			skipped := f.actual.At(at) == 0
			if skipped && f.public.At(at) != 0 && f.rule.clearsTile(job, at) {
				f.show(&board.Placement{
					Chunk: at.Chunk(),
					Tile:  uint16(at.Tile()),
					Kind:  board.KindClear,
					User:  board.ModeratorName,
					AtMs:  job.AtMs,
				})
			}
		}
	}
}
