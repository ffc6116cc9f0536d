// Package bans keeps each user's history of bans, and the staff's bulk actions. It stores both as events in the
// journal of package people, and package moderation carries them out.
//
// A bulk action (board.BulkAction) is a removal, the undo of a removal, or the undo of all that a moderator has done.
// A removal bans users, rolls back their tiles, and hides their groups and reports. A large removal is stored as
// several actions with one ID, called its parts. An action is in effect unless an undo that is in effect reverses it.
//
// A removal's period is the time whose placements it rolls back. An action is finished once it has been carried out.
// The board's epoch changes with each reset or restore.
//
// A single ban is one that no removal has made. A user's row is the record that the actors keep of a user.
// It has only the ban that is in force, which is why an undo needs the history.
//
// Begin with State.Apply. History, Bulk and Hiding are the three services that share the State.
package bans
