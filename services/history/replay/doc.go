// Package replay draws the board as it was at any time, without what moderators have taken back.
// It derives checkpoints and files from the journals, so that no request has to read a long one.
//
// Each block is handled by itself. These terms describe what the block really showed:
//   - A checkpoint has the block's tiles after every 2,048 placements. The store keeps it for ever.
//   - A segment is the commits between two checkpoints. The tail is the commits after the last one.
//   - A clip has the checkpoint before a segment, and the time, tile and colour of each placement in it.
//     Playing a clip up to a time draws the block at that time.
//   - An origin is a hash of a journal up to some entry, or of some jobs. It reveals files of another history.
//
// These terms describe what the public may see:
//   - A job is a rollback, a clear, a stamp (which paints a picture), or the undo of a job.
//   - The rule (history.Rule) decides from the jobs which placements are public, and which are hidden.
//   - A patch gives a tile's public colour for a period in which the tile really showed a hidden placement.
//   - A tile is stale if its patches must be computed again, as after a job.
//   - An anchor is a placement from which that computation can begin, instead of the tile's newest one.
//
// So a past board is one clip for each block, with the patches of that time on top. A job changes only patches
// (ADR 0024). Clips and patches are kept in the node's cache folder, so a restart replays nothing.
//
// Two more terms help callers to cache past boards:
//   - A time is settled if no placement of that time can still arrive. The watermark says which times are.
//   - A fingerprint is a hash that changes when a block's public picture of some time changes.
//
// Times are Unix milliseconds. Begin with Past.BoardAt.
package replay
