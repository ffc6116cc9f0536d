// Package user decides who may place, and records placements durably.
//
// Begin with user.go: a [User] enforces one person's cooldown and answers retries. Then read shard.go: a [Shard] is the parent of many users.
// It commits their placements to its outbox, and delivers them until the blocks confirm them. One extra shard, the ops shard, runs the
// operators' clears and rollbacks (jobs.go).
//
// A placement passes through these states:
//
//	queued    waits for the shard's next commit, and can still be refused
//	sealed    is part of the commit in flight
//	pending   is recorded in the outbox, and waits for its block; after a second of waiting, the client gets "charged"
//	applied   is on the board, and its block has confirmed that; the client gets "accepted"
//	removing  is being removed from the outbox by a later commit
//	removed   has left the outbox
//
// In the first three states, a placement is unconfirmed.
//
// A user's row is what the store keeps about a user: the last placement and the ban.
//
// Both cores take a message and the time, and return effects. They read no clock and do no I/O. Their shells are actors/user_actor.go and
// actors/shard_actor.go.
package user
