package jobplan

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// Planner says what a job has to write.
type Planner interface {
	// Plan returns the changes within a chunk's rectangle, sorted by tile. jobs are all jobs of the board. It can be retried after an error.
	Plan(ctx context.Context, st history.Reader, jobs []store.Job, rect board.Rect) ([]store.Change, error)
}

// NewPlanner returns the planner of the stamp, rollback or undo with the given number.
func NewPlanner(jobs []store.Job, number uint64) Planner {
	if i := slices.IndexFunc(jobs, func(j store.Job) bool { return j.Number == number }); i >= 0 && jobs[i].Stamp != "" {
		return &stampPlanner{blob: jobs[i].Stamp, stamp: board.Stamp{Rect: jobs[i].Rect}}
	}
	return NewRollback(jobs, number)
}

// PutStamp stores a stamp's colours, and returns the ID for its job. They are compressed, because blobs are kept for ever.
func PutStamp(ctx context.Context, st store.CommitWriter, stamp *board.Stamp) (id string, _ error) {
	var blob bytes.Buffer
	w, _ := flate.NewWriter(&blob, flate.DefaultCompression) // only an invalid level fails
	if err := errors.Join(binary.Write(w, binary.LittleEndian, stamp.Colours), w.Close()); err != nil {
		return "", fmt.Errorf("history: encode a stamp: %w", err)
	}
	return store.PutBlob(ctx, st, blob.Bytes())
}

// ErrStampLost means that a stamp's colours are missing from the store, or damaged. Trying again does not help.
var ErrStampLost = errors.New("the stamp's picture is lost")

// stampPlanner plans every opaque tile of a stamp, even if the tile already has that colour. So the journals record all that the stamp covers.
type stampPlanner struct {
	blob  string
	stamp board.Stamp // has no colours until the blob was read
}

// Plan implements Planner.
func (s *stampPlanner) Plan(ctx context.Context, st history.Reader, _ []store.Job, rect board.Rect) (changes []store.Change, _ error) {
	if s.stamp.Colours == nil {
		if err := s.read(ctx, st); err != nil {
			return nil, fmt.Errorf("history: plan a stamp: %w", err)
		}
	}
	s.stamp.Each(rect, func(at board.Point, colour board.Colour) {
		changes = append(changes, store.Change{At: at, Colour: colour})
	})
	return changes, nil
}

func (s *stampPlanner) read(ctx context.Context, st history.Reader) error {
	blob, err := store.ReadBlob(ctx, st, s.blob)
	if err != nil && !errors.Is(err, store.ErrNotFound) && !errors.Is(err, store.ErrCorrupt) {
		return err
	}
	colours := make([]int16, s.stamp.Rect.Width*s.stamp.Rect.Height)
	if err == nil {
		err = binary.Read(flate.NewReader(bytes.NewReader(blob)), binary.LittleEndian, colours)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", ErrStampLost, err)
	}
	s.stamp.Colours = colours
	return nil
}
