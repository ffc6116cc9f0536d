package transfer

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

// sessionKeyOf returns the session key that a node would use with a data directory. It is nil if it is missing or cannot be read.
func sessionKeyOf(dir string) (key []byte) {
	if datadir.HasSessionKeyFile(dir) || os.Getenv("PLACED_SESSION_KEY") != "" {
		key, _ = datadir.SessionKey(dir)
	}
	return key
}

// restoreKeys puts a backup's keys into the data directory, and says if a node would still lack the restored board's session key.
// replaced is the folder of the replaced board, or "".
func (c *RestoreCommand) restoreKeys(ctx context.Context, s *terminal.Streams, st store.Store, keys map[string][]byte, replaced string) error {
	hash, err := app.ReadKeyHash(ctx, st)
	if err != nil {
		return fmt.Errorf("the board is restored, but its session key cannot be checked: %w", err)
	}
	// The board's own keys stay, because they may be newer than the backup. Those of an empty board that started too early do not.
	key := sessionKeyOf(c.DataDir)
	overwrite := !c.inCassandra() && (key == nil || hash == nil || hash.Rejects(key))
	written, err := datadir.WriteKeys(c.DataDir, keys, overwrite, replaced)
	if err != nil {
		return fmt.Errorf("the board is restored, but its keys are not: %w. Run the same command again", err)
	}
	if key != nil && replaced != "" && slices.Contains(written, datadir.SessionKeyFile) {
		fmt.Fprintf(s.Out, "The backup's session key replaces the one that is now in %s. "+
			"If you had given up the backup's key because it has leaked, replace it again.\n", replaced)
	}
	if len(written) > 0 {
		fmt.Fprintf(s.Out, "The backup's keys are now in %s: %s.\n", c.DataDir, strings.Join(written, ", "))
		key = sessionKeyOf(c.DataDir)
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
		if !overwrite && keys[datadir.SessionKeyFile] != nil {
			return c.setKeysAside(s, keys)
		}
	}
	return nil
}

// setKeysAside saves a backup's keys without replacing those of the data directory, which another keyspace may need.
func (c *RestoreCommand) setKeysAside(s *terminal.Streams, keys map[string][]byte) error {
	dir, err := os.MkdirTemp(c.DataDir, "restored-keys-")
	if err == nil {
		err = safefile.SyncDir(c.DataDir)
	}
	if err == nil {
		_, err = datadir.WriteKeys(dir, keys, true, "")
	}
	if err != nil {
		return fmt.Errorf("the board is restored, but its keys are not: %w", err)
	}
	fmt.Fprintf(s.Out, "The backup's file %s is in %s.\n", datadir.SessionKeyFile, dir)
	return nil
}

// restoreEmbeddedKeys is restoreKeys for the board in the data directory, which the caller has locked.
func (c *RestoreCommand) restoreEmbeddedKeys(ctx context.Context, s *terminal.Streams, keys map[string][]byte, replaced string) error {
	config := pebble.DefaultConfig(backup.DataDir{Dir: c.DataDir}.Board())
	config.Logger, config.ReadOnly = datadir.QuietLog(s.Err), true
	st, err := pebble.Open(config)
	if err != nil {
		return err
	}
	return errors.Join(c.restoreKeys(ctx, s, st, keys, replaced), st.Close())
}
