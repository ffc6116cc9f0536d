package feed

import (
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
)

// Read-only views of the core, for the simulation.

// Check returns an error if the next frame would leave out a changed chunk, or a hash does not match the tiles. It
// reads the whole board.
func (f *Feed) Check() error {
	for id, c := range f.chunks {
		leftOut := !c.isDirty && c.sequence != c.received
		if leftOut || c.hash != c.tiles.Hash(id) {
			return fmt.Errorf("chunk %v has sequence %d of %d, and hash %x for %x",
				id, c.sequence, c.received, c.hash, c.tiles.Hash(id))
		}
	}
	table, hashes := f.buildTable()
	if hashes != f.hashes {
		return errors.New("the hashes of the chunks do not add up to those of the board")
	}
	if !slices.Equal(slices.Collect(table.All()), slices.Collect(f.table.All())) {
		return errors.New("the table does not match the chunks")
	}
	return nil
}

// Hashes returns the hashes of the board as of the newest frame.
func (f *Feed) Hashes() board.Hashes { return f.hashes }
