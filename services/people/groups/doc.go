// Package groups keeps the groups of players: their editors, their templates and their followers (docs/groups.md,
// ADR 0032). Every change is an event in the journal store.Groups, which each node applies to a state in its memory.
//
// A node hears of other nodes' events within a second. The state decides whether a change is allowed; it does no I/O
// and reads no clock. Pictures are blobs. Reservations of tiles are not stored: one node keeps them in memory.
//
// A template is a picture at a position on the board, which the group's followers paint. Editors change the templates.
// The founder is the editor who may also rename the group, choose its editors, and list it in the public directory.
//
// Names and templates have authors, and earlier versions, called revisions (history.go).
// "Moderation" means the removals of players and the undos that package bans keeps. It says whose work is hidden,
// and who is no longer an editor (editors.go). The staff's decisions about one group are events of this journal.
// A group is shown unless the staff has removed it, or moderation hides all that players have put into it.
//
// "The current event" and "the next event" mean periods of play on the board, and not events of the journal.
//
// Begin with state.apply, then read Service.
package groups
