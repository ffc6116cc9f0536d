// Package past draws the board as it was at any time, without what moderators have taken back. Begin with Past.BoardAt.
// Times are Unix milliseconds.
//
// The package uses three terms:
//   - A checkpoint has a block's tiles after every 2,048 placements. The store keeps it for ever.
//   - A clip has a checkpoint, and the time, tile and colour of each placement up to the next one. Playing a clip shows the block as it really was.
//   - A patch gives a tile's public colour for a period in which the tile really showed a hidden placement.
//
// So a past board is a clip for each block, with the patches of that time on top. A job changes only patches (ADR 0024).
// Clips and patches are kept in the node's cache folder, so a restart replays nothing.
package past
