package jobplan

import (
	"bytes"
	"compress/flate"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// ErrStampLost means that a stamp's colours are missing from the store, or damaged. Trying again does not help.
var ErrStampLost = errors.New("the stamp's picture is lost")

// PutStamp stores a stamp's colours as a blob, and returns the blob's ID for the stamp's job.
// It compresses them, because blobs are kept for ever.
func PutStamp(ctx context.Context, st store.CommitWriter, stamp *board.Stamp) (string, error) {
	var blob bytes.Buffer
	compressor, _ := flate.NewWriter(&blob, flate.DefaultCompression) // only an invalid level fails
	writeErr := binary.Write(compressor, binary.LittleEndian, stamp.Colours)
	if err := errors.Join(writeErr, compressor.Close()); err != nil {
		return "", fmt.Errorf("history: encode a stamp: %w", err)
	}
	return store.PutBlob(ctx, st, blob.Bytes())
}

// stampPlanner plans every opaque tile of a stamp, even if the tile already has that colour.
// So the journals record all that the stamp covers.
// It leaves out the tiles that a later clear or rollback has removed while they waited for their area to open.
type stampPlanner struct {
	job   *store.Job
	stamp board.Stamp // it has no colours until the blob is read
}

// Plan implements Planner.
func (s *stampPlanner) Plan(
	ctx context.Context, st history.Reader, jobs []store.Job, rect board.Rect,
) ([]store.Change, error) {
	if s.stamp.Colours == nil {
		if err := s.readColours(ctx, st); err != nil {
			return nil, fmt.Errorf("history: plan a stamp: %w", err)
		}
	}
	rule := history.NewRuleWithin(jobs, rect)
	var changes []store.Change
	s.stamp.Each(rect, func(at board.Point, colour board.Colour) {
		if !rule.Removed(s.job, at) {
			changes = append(changes, store.Change{At: at, Colour: colour})
		}
	})
	return changes, nil
}

func (s *stampPlanner) readColours(ctx context.Context, st history.Reader) error {
	blob, err := store.ReadBlob(ctx, st, s.job.Stamp)
	if errors.Is(err, store.ErrNotFound) || errors.Is(err, store.ErrCorrupt) {
		return fmt.Errorf("%w: %w", ErrStampLost, err)
	}
	if err != nil {
		return err
	}
	colours := make([]int16, s.stamp.Rect.Width*s.stamp.Rect.Height)
	decompressor := flate.NewReader(bytes.NewReader(blob))
	if err := binary.Read(decompressor, binary.LittleEndian, colours); err != nil {
		return fmt.Errorf("%w: %w", ErrStampLost, err)
	}
	s.stamp.Colours = colours
	return nil
}
