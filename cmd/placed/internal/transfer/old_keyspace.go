package transfer

import (
	"context"
	"fmt"
	"io"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/cassandra"
)

// oldKeyspace finds the keyspace that a restore replaces, for its protections.
//
// That is the one with the epoch of the backup's newest copy. A keyspace from a later restore may be a rehearsal or
// another event, whose roles and unbans must not reach this board. So the restore only names it.
type oldKeyspace struct {
	flags  storeFlags
	target *cassandra.Store
	from   *source // gets the warnings
	stderr io.Writer

	name string // "" unless open has opened it
}

// open implements restore.Request.Replaced.
func (k *oldKeyspace) open(ctx context.Context, newest backup.Manifest, createdAtMs int64) store.Store {
	boards, err := k.target.OtherBoards(ctx)
	if err != nil {
		k.from.unreadf("The restore cannot look for the old keyspace: %v.", err)
		return nil
	}
	var name string
	var unreadable []cassandra.OtherBoard
	for _, b := range boards {
		switch {
		case b.Err != nil:
			unreadable = append(unreadable, b)
		case fmt.Sprintf("%016x", b.Epoch) == newest.Epoch:
			name = b.Keyspace
		case b.CreatedAtMs == createdAtMs && b.Since.After(newest.At()):
			k.from.unreadf("Keyspace %s has this board from another restore. This restore has not read it.", b.Keyspace)
		}
	}
	if name == "" {
		for _, b := range unreadable {
			k.from.unreadf("The restore cannot tell whether keyspace %s is the old one: %v.", b.Keyspace, b.Err)
		}
		return nil
	}
	flags := k.flags
	flags.CassandraKeyspace, flags.CreateSchema = name, false
	st, err := flags.openCassandra(ctx, k.stderr)
	if err != nil {
		k.from.unreadf("The restore cannot read the old keyspace %s: %v.", name, err)
		return nil
	}
	k.name = name
	return st
}

// describe says where the restored board has its protections from.
func (k *oldKeyspace) describe() string {
	if k.name == "" {
		return "The restore has found no old keyspace that it can read, so the protections are those of the backup."
	}
	return fmt.Sprintf("The restore has read the newest protections from the old keyspace %s. "+
		"Drop that keyspace when you no longer need it.", k.name)
}
