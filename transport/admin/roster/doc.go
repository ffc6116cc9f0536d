// Package roster has the routes for people, invites, roles and the room code.
package roster
