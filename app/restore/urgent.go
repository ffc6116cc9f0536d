package restore

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/store"
)

// Protects reports whether a valid commit may store a protection. A single server sends such a commit to the bucket at
// once. A cluster asks only about the journals of the settings, the people and the groups, and makes an urgent copy.
// Every change of the settings and every new job counts, even if a restore would not keep it.
//
// Some protections take several commits. Protects selects the commit after which a restored board has the protection,
// or can complete the protection by itself. That is enough, because each copy in the bucket includes all earlier
// commits too.
func Protects(c *store.Commit) bool {
	switch c.Partition.Class {
	case store.ClassSettings:
		return true
	case store.ClassPeople:
		return people.Protects(c.Rows[0].Value)
	case store.ClassGroups:
		return groups.Protects(c.Rows[0].Value)
	case store.ClassClaims:
		return networks.Protects(c)
	case store.ClassShard:
		// Only jobs count here. A ban also writes to a shard, but then makes a commit of ClassPeople, which counts.
		return c.Partition.Index == board.OpsShard && slices.ContainsFunc(c.Rows, beginsJob)
	}
	return false
}

// beginsJob reports whether a row belongs to a job that has changed no tile yet.
// A restored board finishes its jobs, so a job's later commits need not reach the bucket at once.
func beginsJob(row store.Row) bool {
	job, err := store.DecodeJobRow(row)
	return err == nil && job.Placed == 0
}
