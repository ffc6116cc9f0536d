package baseline

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/placed-board/placed/internal/measure"
)

const (
	fsyncSamples     = 400
	fsyncAppendBytes = 512
)

// Fsync measures what one durable append costs on the disk of dir: a few hundred bytes added to a file, then a sync of
// its data.
func Fsync(ctx context.Context, dir string) (measure.Summary, error) {
	file, err := os.CreateTemp(dir, "bench-fsync-")
	if err != nil {
		return measure.Summary{}, fmt.Errorf("measure fsync: %w", err)
	}
	defer os.Remove(file.Name())
	defer file.Close()
	recorder := measure.NewRecorder()
	block := make([]byte, fsyncAppendBytes)
	for i := range fsyncSamples {
		if err := ctx.Err(); err != nil {
			return measure.Summary{}, err
		}
		start := time.Now()
		if _, err := file.Write(block); err != nil {
			return measure.Summary{}, fmt.Errorf("measure fsync: %w", err)
		}
		if err := syncData(file); err != nil {
			return measure.Summary{}, fmt.Errorf("measure fsync: %w", err)
		}
		recorder.Record(i, time.Since(start))
	}
	return recorder.Summary(), nil
}
