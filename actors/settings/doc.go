// Package settings commits new versions of the live settings, and carries out planned changes when they are due.
//
// Begin with [Writer.Receive], which takes a [Message] and returns each [Effect] to carry out. It reads no clock and does no I/O.
// Its shell is actors/settings_actor.go.
package settings
