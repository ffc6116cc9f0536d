package migrate

import (
	"context"
	"os"

	"github.com/placed-board/placed/store"
)

// With PLACED_NEXT_FORMAT set, this program stands for a later release. It has one more step, which writes a row.
func init() {
	if os.Getenv("PLACED_NEXT_FORMAT") == "" {
		return
	}
	convert := func(ctx context.Context, st store.Store) error {
		row := store.ClaimKey{Partition: store.Claims(0), Key: "made-up"}
		_, err := row.Update(ctx, st, nil, store.Insert([]byte("converted")))
		return err
	}
	steps = append(steps, step{format: Newest() + 1, adds: "a test", convert: convert})
}
