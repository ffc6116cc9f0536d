package demo

import (
	"context"
	"iter"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/transport/auth"
)

const (
	// eventAge is how long the event has run when the demo starts. A million tiles take that long at 333 a second.
	eventAge = 50 * time.Minute
	// plotTime is the longest time that the painters of the history need for a plot.
	plotTime = 15 * time.Minute
	// paintersPerBlock is how many painters of the history work in each block. They stay in their block,
	// because the import has to begin a new commit whenever a painter returns to one.
	paintersPerBlock = 30
	// firstPainter is the number of the history's first painter. The crowd has lower numbers,
	// because nobody may sign in under an imported name.
	firstPainter = 1000
)

// Import creates the board of a Crowd in an empty store. It invents a history that ends now and paints the mural,
// and imports it as placed import does. dir is a folder for temporary files. Call Import before the crowd paints.
func (m *Mural) Import(ctx context.Context, st store.Store, dir string) error {
	now := time.Now()
	settings := board.DefaultSettings()
	settings.Width, settings.Height = MuralSize, MuralSize
	settings.Title, settings.CooldownMs = Title, crowdCooldown.Milliseconds()
	settings.KeepNames, settings.SignIn = true, string(auth.Open)
	_, err := archive.Import(ctx, st, archive.ImportConfig{
		Rows: m.history(now), Settings: settings, By: "demo", NowMs: now.UnixMilli(), TempDir: dir,
	})
	return err
}

// history yields the placements of an event in which one plot after another is begun. The import sorts them by time.
func (m *Mural) history(end time.Time) iter.Seq[archive.Row] {
	const blocksAcross = MuralSize / board.BlockSize
	painters := make([]board.UserID, blocksAcross*blocksAcross*paintersPerBlock)
	for i := range painters {
		painters[i] = board.UserID(numberedName(firstPainter + i))
	}
	blank := func(board.Point) board.Colour { return 0 }
	return func(yield func(archive.Row) bool) {
		for i, p := range m.plots {
			start := end.Add(-eventAge + (eventAge-plotTime)*time.Duration(i)/time.Duration(len(m.plots)))
			for _, s := range m.strokes(p, blank) {
				block := s.at.Block().Row()*blocksAcross + s.at.Block().Col()
				row := archive.Row{
					AtMs:   start.UnixMilli() + int64(s.progress*float64(plotTime.Milliseconds())),
					User:   painters[block*paintersPerBlock+m.random.IntN(paintersPerBlock)],
					Colour: s.colour,
					Area:   archive.Area{Rect: board.Rect{X: s.at.X, Y: s.at.Y, Width: 1, Height: 1}},
				}
				if !yield(row) {
					return
				}
			}
		}
	}
}
