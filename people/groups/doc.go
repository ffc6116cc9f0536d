// Package groups keeps the groups of players: their editors, their templates and their followers (docs/groups.md, ADR 0032).
//
// Every change is an event in the journal store.Groups. Each node applies that journal to a state in its memory, and hears of other nodes'
// events within a second. The state decides whether a change is allowed; it does no I/O and reads no clock. Pictures are blobs.
//
// Names and templates have authors, and earlier versions (history.go). The journal of people says whose work is hidden,
// and who is no longer an editor (editors.go).
//
// Reservations are not stored. One node keeps them in memory.
//
// Begin with state.apply, then read Service.
package groups
