// Package user decides who may place, and records placements durably.
//
// Begin with user.go: a [User] enforces one person's cooldown and answers retries. rule.go decides whether a person
// may place a certain tile now. Then read shard.go: a [Shard] is the parent of many users. The shard commits their
// placements to its outbox, and resends each placement until its block confirms it.
// It also keeps its users' rows in memory (shard_rows.go).
// One extra shard, the ops shard, runs the operators' jobs, such as clears and rollbacks (jobs.go).
//
// User and Shard are cores: they read no clock and do no I/O. A core takes a message and the wall time (wallMs, in
// Unix milliseconds), and returns effects. The returned slice is valid until the next call of that core.
// The shells, actors/user_actor.go and actors/shard_actor.go, carry out the effects.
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
// # The answers to a client
//
//	accepted  the placement is on the board
//	refused   the request had no effect; the reason "busy" asks the client to retry soon
//	charged   the placement is recorded and the cooldown runs, but the block is slow; "accepted" follows
//	unknown   the placement may or may not be recorded; a retry finds out
//
// # Terms
//
// ARCHITECTURE.md defines the project's terms, such as turn, head, ticket and low-water mark. It also lists the
// invariants, such as I3. This package adds:
//
//	row         what the store keeps about a user: the last placement and the ban. Each job has a row too
//	rules       one version of the settings, with the cooldowns of all earlier versions
//	saved turn  the right to place one tile without waiting; a user earns one for each cooldown, up to a limit
//	store slot  permission to make one commit; a node limits its concurrent commits
//	conflict    the store's answer to a commit if another commit, usually of another node, has taken its version
//	yield       to forward requests for a while to the node that won a conflict
//	unload      to forget a shard's state in memory, because the state may be outdated or the shard moves away
//	generation  a number that grows when a shard unloads; messages of an earlier generation are ignored
//	instance    a number that tells a user's successive cores apart; actors stop when idle, and restart after a panic
package user
