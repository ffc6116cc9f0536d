// Package people records who has which name, link and role. Its Service also hands out the services of the packages
// reports, bans, room and corrections, because all of them store their events in one journal.
//
// The rest of a node knows a user only by a board.UserID, which never changes. This package adds these terms:
//
//   - An entry (board.NameEntry) records that a user owns a name. It begins as an invite, which a host makes,
//     or as a claim, which a player makes.
//   - A link is an entry's ID. Package auth derives the user's secret sign-in URL from it.
//   - The short form of a name is its beginning, of at most 48 bytes. The protocols have no room for more.
//   - A sign-in mode is external if names come from an identity provider or a proxy.
//   - A generated ID is a user ID that placed has made up, such as "anon-4fpc". Any other ID was the user's first name.
//   - A proof lets a player claim their own name again: an account, a password or, for a bot, a network address.
//   - The staff are the moderators, hosts and operators.
//
// Entries are stored in two places (ADR 0023):
//
//   - Rows hold what players claim, and the names of invites (internal/rows). So an erasure can remove those names.
//     Nodes read rows on demand, so their number has no limit.
//     On Cassandra, each node knows which users may have a row (internal/named), and reads none for the others.
//     The oldest boards also have claims in the journal, and older invites have their names there.
//   - The journal holds everything else (internal/event). Every node applies its events to a registry in memory
//     (internal/registry), and hears of new events within a second.
//
// The journal overrides the rows. So a cached row never needs to be invalidated.
// Only sign-ins without a token, and changes by the staff, bypass the cache and read the row from the store.
//
// Begin with Service, then read Names.Claim.
package people
