// Package cassandra keeps a board in Apache Cassandra (5.0 or later), for several placed nodes at once.
//
// A partition of package store is one Cassandra partition with the head in static columns, and a commit is one
// conditional batch in it: it moves head_version from n-1 to n and writes the rows, or does nothing, and Paxos orders
// it among all others. A journal continues in a new Cassandra partition, its next bucket, every store.BucketCommits
// commits, so that none grows without bound. bucket.go explains why that is safe with two owners. Heads and rows are
// read serially, which is linearizable with the commits. A journal's entries never change, so a plain read is enough for them.
// Nothing is ever deleted. A partition of claims has no head, and the condition of its batches is on their first row.
//
// When a request times out or its connection breaks, the commit may have been applied, or may be later: Commit returns
// store.ErrUnknown, and the caller sends the same commit again until the outcome is known. The store itself never
// repeats one.
//
// Begin with the tables in schema.go, then read commit.go. host_judge.go decides which Cassandra hosts to avoid.
package cassandra
