package datadir

import (
	"errors"
	"fmt"

	"github.com/placed-board/placed/store"
)

// ExplainDamage adds the way to restore to an error that wraps store.ErrCorrupt. It returns other errors as they are.
func ExplainDamage(dir string, err error) error {
	if !errors.Is(err, store.ErrCorrupt) {
		return err
	}
	return fmt.Errorf("the board in %s is damaged. To bring it back from a backup, stop placed "+
		"and run placed restore with the backup's bucket, folder or archive. The cause: %w", dir, err)
}
