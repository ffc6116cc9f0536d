package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/cassandra"
)

// errOldKeyspaceAway wraps a temporary failure. A restore that went on would lose protections that still exist.
var errOldKeyspaceAway = errors.New("the restore has stopped, because it cannot read the newest protections just now")

// oldKeyspace finds the keyspace that a restore replaces, for its protections.
//
// That is the one with the epoch of the backup's newest copy. Another keyspace of the board may be a trial restore or
// another event, whose roles and unbans must not reach this board. It may also be the real board, if a trial restore
// has sent the newest copy. So the restore names it, but does not read it.
type oldKeyspace struct {
	flags  storeFlags
	target *cassandra.Store
	from   *source // gets the warnings
	stderr io.Writer
	abort  context.CancelCauseFunc // stops the restore

	name string // "" unless open has opened it
}

// open implements restore.Request.Replaced.
func (k *oldKeyspace) open(ctx context.Context, newest backup.Manifest, createdAtMs int64) store.Store {
	boards, err := k.target.OtherBoards(ctx)
	if err != nil {
		k.cannot("look for the old keyspace", err)
		return nil
	}
	name := k.choose(boards, newest, createdAtMs)
	if name == "" {
		return nil
	}
	flags := k.flags
	flags.CassandraKeyspace, flags.CreateSchema = name, false
	st, err := flags.openCassandra(ctx, k.stderr)
	if err != nil {
		k.cannot("read the old keyspace "+name, err)
		return nil
	}
	k.name = name
	return k.watch(st)
}

// choose returns the name of the old keyspace, or "". It warns about other keyspaces that may have protections.
func (k *oldKeyspace) choose(boards []cassandra.OtherBoard, newest backup.Manifest, createdAtMs int64) (name string) {
	var unreadable []cassandra.OtherBoard
	for _, b := range boards {
		switch {
		case b.Err != nil:
			unreadable = append(unreadable, b)
		case fmt.Sprintf("%016x", b.Epoch) == newest.Epoch:
			name = b.Keyspace
		case b.CreatedAtMs == createdAtMs:
			k.from.unreadf("Keyspace %s also has this board. The restore has not read it.", b.Keyspace)
		}
	}
	if name == "" {
		for _, b := range unreadable {
			k.cannot("tell whether keyspace "+b.Keyspace+" is the old one", b.Err)
		}
	}
	return name
}

// watch lets a temporary failure of any read stop the restore. Package restore would take it for damage, and go on.
func (k *oldKeyspace) watch(st store.Store) store.Store {
	return watchedStore{st, func(err error) { k.abortIfTemporary("read the old keyspace "+k.name, err) }}
}

// cannot warns about an action that has failed, and stops the restore if another try may succeed.
func (k *oldKeyspace) cannot(action string, err error) {
	k.from.unreadf("The restore cannot %s: %v.", action, err)
	k.abortIfTemporary(action, err)
}

func (k *oldKeyspace) abortIfTemporary(action string, err error) {
	if cassandra.IsTemporary(err) {
		k.abort(fmt.Errorf("%w. It cannot %s: %w. Run the same command again when Cassandra is healthy. "+
			"To restore with only the backup's protections, drop the old keyspace first. "+
			"To restore without any newer protections, add --exact and name a new keyspace",
			errOldKeyspaceAway, action, err))
	}
}

// describe says where the restored board has its protections from.
func (k *oldKeyspace) describe(report *restore.Report) string {
	switch {
	case k.name == "":
		return "The restore has found no old keyspace that it can read, so the protections are those of the backup."
	case len(report.Lost) > 0 || len(k.from.unread) > 0:
		return fmt.Sprintf("The restore has read what it could from the old keyspace %s. "+
			"Keep that keyspace until you have dealt with the warning below.", k.name)
	}
	return fmt.Sprintf("The restore has read the newest protections from the old keyspace %s. "+
		"Drop that keyspace when you no longer need it, unless this is a trial restore. "+
		"After dropping it, run on every Cassandra node: nodetool clearsnapshot --all -- %[1]s", k.name)
}
