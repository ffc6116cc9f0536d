package transfer

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store/backup/replica"
)

// DeleteBackupCommand is placed delete-backup.
type DeleteBackupCommand struct {
	Place string `arg:"" help:"Folder or s3://BUCKET/PREFIX of a continuous backup."`
	Board string `env:"-" placeholder:"ID" help:"Board to delete. Without it, the command lists the boards."`
	Yes   bool   `env:"-" help:"Delete without asking."`

	readFlags `embed:""`
}

// Run deletes all copies of one board from a continuous backup.
func (c *DeleteBackupCommand) Run(ctx context.Context, s *terminal.Streams) error {
	place, err := CleanLocation(c.Place)
	if err != nil {
		return err
	}
	b, err := c.OpenBucket(place)
	if err != nil {
		return err
	}
	id := cleanBoardID(c.Board)
	confirm := func(board replica.Board, others int) error {
		if err := printBoards(s.Out, []replica.Board{board}); err != nil || c.Yes {
			return err
		}
		what := "All copies of this board will be deleted for ever."
		if others == 0 {
			what += " The backup has no other board."
		}
		return terminal.Confirm(ctx, s, what)
	}
	err = replica.Delete(ctx, b, replica.DeleteOptions{Board: id, Patience: c.patience(s.Err), Confirm: confirm})
	if err != nil {
		return adviseOnCopy(s.Err, err)
	}
	fmt.Fprintf(s.Out, "The board %s is deleted from %s. If its server still runs, it sends a new copy.\n", id, b)
	return nil
}
