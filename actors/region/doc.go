// Package region puts placements in order and writes them to the journals. A region actor runs one [Block] for each 100x100 tiles of its region.
//
// Begin with [Block.Receive], which takes a [Message] and returns each [Effect] to carry out. handover.go handles conflicts and handovers
// between nodes. A block reads no clock and does no I/O. Its shell is actors/region_actor.go.
package region
