package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"

	"github.com/placed-board/placed/internal/diskspace"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// ErrNoNewerCopy means that a backup has no copy that is newer than the restored one, or none that can be read.
var ErrNoNewerCopy = errors.New("no newer copy")

// Unpacker writes the board of a backup into an empty directory. It calls confirm first, which can abort with an error.
type Unpacker func(dir string, confirm func(*Manifest) error) (Manifest, error)

// Archive returns the Unpacker of an archive.
func Archive(r io.Reader) Unpacker {
	return func(dir string, confirm func(*Manifest) error) (Manifest, error) { return extract(r, dir, confirm) }
}

// Unpack checks a backup, and writes its board to dir. The board gets a new epoch, so that clients discard their copies.
// If confirm is not nil, it gets the manifest before any file is written, and can abort with an error.
func (d DataDir) Unpack(
	ctx context.Context, from Unpacker, dir string, log *slog.Logger, confirm func(*Manifest) error,
) (Manifest, error) {
	m, err := from(dir, func(m *Manifest) error {
		if confirm != nil {
			if err := confirm(m); err != nil {
				return err
			}
		}
		return d.CheckSpace(m)
	})
	if err != nil {
		return m, err
	}
	return m, WithBoard(dir, log, func(st *pebble.Store) error {
		if err := st.EndRuns(ctx); err != nil {
			return err
		}
		return st.Renew(ctx, rand.Uint64())
	})
}

// CheckSpace returns store.ErrFull if the disk has no space for the files of a backup.
func (d DataDir) CheckSpace(m *Manifest) error {
	free, err := diskspace.Free(d.Dir)
	if err == nil && free < uint64(m.Bytes()) {
		return fmt.Errorf("%w: %d MiB are needed, %d MiB are free", store.ErrFull, m.Bytes()>>20, free>>20)
	}
	return nil // if free space is unknown, a full disk shows up as a write error
}
