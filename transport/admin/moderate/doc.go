// Package moderate has the routes by which the staff moderates a board, and those by which players report a tile or a
// group. The handlers read requests and add names; package moderation has the rules.
//
// A job changes many tiles at once. A rollback is a job that reverts placements, and a stamp is one that paints a
// picture. A removal rolls back many users, and may ban them. A dry run changes nothing: it answers with a plan, which
// says what the request would do now. A painter is a user who has placed a tile.
//
// Begin with bans.go, and then read jobs.go.
package moderate
