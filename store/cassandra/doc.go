// Package cassandra keeps a board in Apache Cassandra (5.0 or later), for several placed nodes at once.
// It implements store.Store. Read package store first: it defines partitions, heads and commits.
//
// # Words
//
//   - A host is one server of Cassandra, and the ring is all hosts. Messages for operators also say "Cassandra node".
//     The coordinator is the host that receives a request. The driver is the library gocql.
//   - A conditional write has an IF clause. Cassandra orders the conditional writes of a partition with Paxos.
//     A serial read takes part in Paxos too, so it is linearizable with them. Other reads and writes are plain.
//   - A head holds a partition's version and its owner, which is the placed node that made the last commit.
//   - A shard is a partition with a head, and with rows that are replaced in place.
//   - A partition of claims has such rows too, for example the names that players have taken. It has no head.
//   - A journal is a partition with a head, and with one entry for each commit. An entry never changes.
//     A block is a square of the board. Each block has a journal of its placements.
//   - A bucket is a piece of a journal, with store.BucketCommits entries.
//
// # Commits
//
// Each shard, partition of claims and bucket is one Cassandra partition. A commit is one conditional batch in that
// partition. The batch raises the column head_version from n-1 to n and writes the rows, or it does nothing.
// For claims, the condition is on the commit's first row instead. A commit never deletes a row.
//
// If a request times out or its connection breaks, the commit may have been applied, or may be applied later.
// Commit then returns store.ErrUnknown, and the caller sends the same commit again until the outcome is known.
// The store itself never repeats a commit.
//
// # Files, in reading order
//
//   - Writing: schema.go has the tables. Go on with store.go, request.go, commit.go, batch.go and bucket.go.
//   - Reading: head.go, head_encoding.go, rows.go and journal.go.
//   - Other data: meta.go, blocks.go, snapshots.go and roster.go. load.go restores a backup.
//   - Starting: config.go, open.go, schema_*.go and replication.go.
//   - Connecting: connect.go, driver_config.go, host_list.go, dial.go and addresses.go.
//   - Whether Cassandra accepts writes: health.go and health_check.go.
//   - Avoiding a faulty host: host_probe.go measures, host_judge.go decides, and host_policy.go routes the requests.
package cassandra
