// Package roster has the routes by which the staff decides who takes part. They list, rename and erase people, make
// and revoke invites, give roles, and set the room code.
//
// The registry (package people) records all of that. An entry of the registry is an invite or a claimed name, and has
// its own ID. A personal link signs somebody in as the user of one entry. The page abbreviates the ID of an
// anonymous user, as in "anon xk67".
//
// Begin with room.go, which is short.
package roster
