// Package shard records placements durably, on their way from the user actors to the regions.
//
// Begin with shard.go: a [Shard] is the parent of many user actors. It commits their placements to its outbox, and
// resends each placement until its block confirms it (deliver.go). It also keeps its users' rows in memory (rows.go).
// One extra shard, the ops shard, has no users. It runs the operators' jobs, such as clears and rollbacks (jobs.go).
//
// Shard is a core: it reads no clock and does no I/O. It takes a message and the wall time (wallMs, in Unix
// milliseconds), and returns effects. The returned slice is valid until the next call.
// The shell, actors/shard_actor.go, carries out the effects.
//
// # The states of a placement
//
//	queued    waits for the shard's next commit, and can still be refused
//	sealed    is part of the commit in flight, which the store has not answered yet
//	pending   is recorded in the outbox, and waits for its block
//	applied   is on the board, as its block has confirmed
//	removing  is being removed from the outbox by a later commit
//	removed   has left the outbox
//
// A queued, sealed or pending placement is unconfirmed.
//
// # Terms
//
// ARCHITECTURE.md defines the project's terms, such as head, ticket and low-water mark. This package adds:
//
//	row         what the store keeps about a user or a job
//	store slot  permission to make one commit; a node limits its concurrent commits
//	conflict    the store's answer to a commit if another commit, usually of another node, has taken its version
//	yield       to forward requests for a while to the node that won a conflict
//	unload      to forget the state in memory, because the state may be outdated or the shard moves away
//	generation  a number that grows when a shard unloads; messages of an earlier generation are ignored
package shard
