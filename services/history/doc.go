// Package history reads what has happened on a board from its journals, and decides what the public may see of it.
// It needs a store, and no actors. Times are Unix milliseconds.
//
// These terms are used here and in the packages below:
//   - A job is a change of many tiles by the staff. A clear sets them to colour 0, and a stamp puts a picture on them.
//     These two are said to paint. A rollback takes placements back, and an undo takes a job back.
//   - The ops shard (board.OpsShard) has no users. Its rows are the jobs.
//   - A placement is public unless a job has taken it back. It is then hidden. Rule decides that.
//   - An event is one round of painting, from an empty board to its end. A board can host several in a row.
//   - The board is open while players can place. Otherwise it is frozen: paused, or closed.
//   - The open area is the part of the board that players see and paint (board.Settings.Shown).
//   - An imported placement was made on another board, and loaded from files.
//   - The history of a tile or of a user is a linked list in the journals: each placement names the commit
//     of the previous one.
//
// Begin with OfTile, which is the simplest reader. Then read Rule, and Visibility, which builds on it.
//
//	OfTile, OfUser            the placements of one tile or one user, newest first
//	Placements                all placements of an area and a period, in time order
//	PublicPlacements          the same, without what the public may not see
//	BoardAt, BoardNow         one picture, for programs that ask only once; a node uses package replay
//	AffectedBy, CountChanged  what a job changes in the public past
//	Bookmark                  whether the public past has changed since something was derived from it
//	Sampler                   the times of a film's frames
//	Origin, Witness           whether something was derived from this store's history, or from another
//
// The packages below build on this one:
//
//	replay     the board at any time
//	heat       heat maps
//	painters   who has painted in an area, for moderators
//	timing     how regularly a player places, which tells bots from people
//	sequencer  all placements in one order, for the event stream
//	ranking    rankings of players and groups
//	jobplan    the tiles that a rollback, an undo or a stamp has to write
//	verify     the check of the invariants
package history
