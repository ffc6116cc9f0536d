// Package people records who has which name, link and role. Its Service also hands out the services of the packages
// reports, bans, room, corrections and level, because all of them store their events in one journal.
//
// The rest of a node knows a user only by a board.UserID, which never changes. This package adds these terms:
//
//   - An entry (board.NameEntry) records that a user owns a name. It begins as an invite, which a host makes,
//     or as a claim, which a player makes.
//   - A link is an entry's ID. Package auth derives the user's secret sign-in URL from it.
//   - The short form of a name is its first 48 bytes, because the protocols have no room for more (board.Name).
//   - A sign-in mode is external if names come from an identity provider or a proxy.
//
// Entries are stored in two places (ADR 0023):
//
//   - Rows hold what players claim (internal/rows). Nodes read them on demand, so their number has no limit.
//   - The journal holds everything else (internal/event). Every node applies its events to a registry in memory
//     (internal/registry), and hears of new events within a second.
//
// The journal overrides the rows. So a cached row never needs to be invalidated.
// Only sign-ins without a token, and changes by the staff, read it again.
//
// Begin with Service, then read Names.Claim.
package people
