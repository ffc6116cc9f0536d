// Package history answers questions about the past from the journals of a board. It needs a store, and no actors. Times are Unix milliseconds.
//
//	OfTile, OfUser     the placements of one tile or one user, newest first
//	Placements         all placements of an area and a period, in time order; PublicPlacements without the hidden ones
//	BoardAt, BoardNow  one picture, for programs that ask only once; a node uses package past
//	HeatMaps           where people have painted in a period
//	Painters           who has painted in an area
//	Changes            what players have painted in an area, and over what
//	Recent             the placements of the last minutes, on the whole board
//	Follower, Stream   all placements in one order: the writer of the event journal, and its public reader
//	Ranker             rankings of players and groups
//	Rollback           which tiles a rollback has to write
//
// Begin with OfTile, which is the simplest. Then read Rule, which says what is public after rollbacks, clears and undos.
// Visibility adds hidden events and open areas to it. Origin names the history that a derived file came from.
package history
