// Package user decides who may place, and records placements durably.
//
// Begin with user.go: a [User] enforces one person's cooldown and answers retries. Then read shard.go: a [Shard] is the parent of many users.
// It commits their placements to its outbox, and delivers them until the blocks confirm them. One extra shard, the ops shard, runs the
// operators' clears and rollbacks (jobs.go).
// A placement is recorded once it is in the committed outbox, and pending from then until its block confirms it. A confirmed placement is
// applied: it is on the board, and its user hears "accepted".
//
// Both cores take a message and the time, and return effects. They read no clock and do no I/O. Their shells are actors/user_actor.go and
// actors/shard_actor.go.
package user
