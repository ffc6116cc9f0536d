// Package score counts the tiles of players and groups, and ranks them. It reads no store and no clock;
// package ranking does that.
//
// The package uses these terms:
//   - A player owns a tile if they gave it its colour. The tile stands for them while it lies within the board.
//   - A measure is a way to count: the tiles that stand, or all that were placed; in the event, or in its last hour.
//   - A player follows at most one group. The player's tiles then count for that group too.
//   - Contestants are all players, or all groups. Each has a number, which indexes the arrays.
//   - Banned players and groups that are not shown are excluded: their tiles are counted, but they have no rank.
//
// Each change updates the scores, the ranks and the top lists in place. There may be millions of players.
// So players and tiles are kept in arrays without pointers, which the garbage collector need not scan.
//
// Times are Unix milliseconds. Begin with Counts.Add.
package score
