// Package board defines the basic types and rules of a pixel board: points and grids, colours and images, hashes,
// settings, cooldowns, users, placements and refusals. Begin with Placement and Settings.
//
// Everything here is a pure value or a pure function: no goroutine, no clock, no context, no log, standard library only. Times are Unix
// milliseconds (int64), durations are milliseconds (int64), and their names end with Ms, except UserStatus.BannedUntil and BannedForever.
package board
