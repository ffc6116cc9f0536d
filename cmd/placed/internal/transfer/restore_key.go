package transfer

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

// reportSessionKey says if a node with this data directory would lack the restored board's session key.
func (c *RestoreCommand) reportSessionKey(ctx context.Context, s *terminal.Streams, st store.Store) error {
	hash, err := app.ReadKeyHash(ctx, st)
	if err != nil {
		return fmt.Errorf("the board is restored, but its session key cannot be checked: %w", err)
	}
	var key []byte
	if datadir.HasSessionKeyFile(c.DataDir) || os.Getenv("PLACED_SESSION_KEY") != "" {
		key, _ = datadir.SessionKey(c.DataDir) // a key that cannot be read counts as missing
	}
	switch {
	case key == nil:
		fmt.Fprintf(s.Out, "The session key is missing in %s. To keep people signed in, first copy the board's file %s into it, "+
			"or set PLACED_SESSION_KEY.\n", c.DataDir, datadir.SessionKeyFile)
	case hash == nil:
		fmt.Fprintf(s.Out, "This backup is too old to check the session key. Make sure that the file %s or PLACED_SESSION_KEY "+
			"is the board's, or players are locked out of their names.\n", datadir.SessionKeyFile)
	case hash.Rejects(key):
		fmt.Fprintf(s.Out, "WARNING: the session key here is not the backup's. With it, %s\n", hash.Advice())
	}
	return nil
}

// reportEmbeddedSessionKey is reportSessionKey for the board in the data directory, which the caller has locked.
func (c *RestoreCommand) reportEmbeddedSessionKey(ctx context.Context, s *terminal.Streams) error {
	config := pebble.DefaultConfig(backup.DataDir{Dir: c.DataDir}.Board())
	config.Logger, config.ReadOnly = datadir.QuietLog(s.Err), true
	st, err := pebble.Open(config)
	if err != nil {
		return err
	}
	return errors.Join(c.reportSessionKey(ctx, s, st), st.Close())
}
