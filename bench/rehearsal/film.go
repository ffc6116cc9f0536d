package rehearsal

import (
	"context"
	"io"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/client"
)

// The host asks for the film after this share of the time, when the outage is over.
const filmAfter = 2 * killAfter

// downloadFilm lets the host download a film of the whole event.
func (r *run) downloadFilm(ctx context.Context) error {
	if err := measure.TimerWait(ctx, r.start.Add(time.Duration(filmAfter*float64(r.Duration)))); err != nil {
		return err
	}
	_ = r.timed("a film", func() error {
		_, err := r.admin.Export(ctx, client.ExportQuery{Format: "gif"}, io.Discard)
		return err
	})
	return nil
}
