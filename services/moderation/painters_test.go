package moderation

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
)

// slowNetworks takes three seconds for each batch.
type slowNetworks struct{ Networks }

func (slowNetworks) AddNetworks(ctx context.Context, _ []*board.Painter) error {
	select {
	case <-time.After(3 * time.Second):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// On a slow store, the moderator must get an answer, and it must cover the raid that is on the board now.
func TestExaminationEndsInTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, painters := New(Config{Networks: slowNetworks{}}), make([]*board.Painter, 20*examinedAtOnce)
		for i := range painters {
			painters[i] = &board.Painter{Tiles: i % 2, LastMs: int64(i)}
		}
		for left, batches := range map[time.Duration]int{time.Minute: 3, 8 * time.Second: 1, time.Second: 0} {
			ctx, cancel := context.WithTimeout(t.Context(), left)
			found, examined, err := s.examine(ctx, painters, board.PaintersQuery{})
			if want := batches * examinedAtOnce; examined != want || len(found) != want || (err != nil) != (want == 0) || ctx.Err() != nil {
				t.Errorf("with %v left: %d examined, %v; want %d", left, examined, err, want)
			}
			for _, p := range found {
				if p.Tiles == 0 || p.LastMs < int64(len(painters)-2*examined) {
					t.Fatalf("%+v came before a more recent painter with visible tiles", p)
				}
			}
			cancel()
		}
	})
}
