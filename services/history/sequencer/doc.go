// Package sequencer puts the placements of all blocks into one order, for the event stream (ADR 0027).
// Follower writes that order into the event journal, and Reader and Recent read it.
//
// The package uses these terms:
//   - The event journal is a journal whose entries are called rows. A row has copies of some commits of blocks.
//     It also says up to which version those blocks are now copied.
//   - A table is a run of rows without placements. It says for every block up to which version it is copied.
//   - The feed is the node's copy of the board. It tells the follower which blocks have changed.
//   - An outside block lies beyond the board's edge, because the board has shrunk. The feed does not see it.
//
// Times are Unix milliseconds. Begin with Follower.Worker.
package sequencer
