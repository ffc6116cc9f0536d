// Package user is the cooldown actor: one [User] for each person decides whether that person may place a tile.
//
// Begin with user.go: a [User] enforces the cooldown and answers retries. rule.go decides whether a person may place a
// certain tile now. A placement that passes goes to the user's parent, the shard, which records it (package shard).
//
// User is a core: it reads no clock and does no I/O. It takes a message and the wall time (wallMs, in Unix
// milliseconds), and returns effects. The returned slice is valid until the next call.
// The shell, actors/user_actor.go, carries out the effects.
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
// ARCHITECTURE.md defines the project's terms, such as turn and outbox. It also lists the invariants, such as I3.
// This package adds:
//
//	row         what the store keeps about a user: the last placement and the ban
//	rules       one version of the settings, with the cooldowns of all earlier versions
//	saved turn  the right to place one tile without waiting; a user earns one for each cooldown, up to a limit
//	generation  a number that grows when the shard forgets its state; messages of an earlier generation are ignored
//	instance    a number that tells a user's successive cores apart; actors stop when idle, and restart after a panic
package user
