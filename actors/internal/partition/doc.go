// Package partition has the commit logic that shards, blocks and the settings writer share.
//
// Each of the three is a core: the logic of an actor, without I/O. Each core writes to a partition: a part of the store
// with its own version. A commit is a conditional write that replaces version n-1 by version n. The head is the
// partition's current version, with the node that wrote it. A node limits its concurrent commits, so a shard or block
// must first get permission to commit, called a slot.
//
// Begin with [Committer], which keeps one commit in flight and interprets the store's answer. If two nodes commit the
// same version, [Conflict] makes the loser leave the partition alone for a while. [HeadCheck] schedules checks for
// commits of other nodes. [Rules] are the settings that a commit uses.
//
// Nothing here reads a clock or does I/O. Callers pass the time as wallMs, in Unix milliseconds.
package partition
