package board

// TileChange is a player's placement, in the short form in which moderation looks for raids.
type TileChange struct {
	Tile   Point
	User   UserID
	AtMs   int64 // Unix milliseconds
	Colour Colour
	Before Colour // the tile's colour until then
	Covers bool   // it has replaced another colour that somebody else had painted
}

// RecentChanges is what players have placed on the whole board in the last minutes.
type RecentChanges struct {
	// PerMinute counts the placements of each minute, oldest first. It includes those that were rolled back.
	PerMinute []int
	// Changes are the newest public placements, roughly in time order. Before and Covers are not set.
	Changes []TileChange
	// RolledBack are the placements of the same period that were rolled back, in the same form.
	RolledBack []TileChange
	// Cut says that the board is too busy for Changes to cover their whole period.
	Cut bool
}

// RecentMs is the period that RecentChanges.Changes covers.
const RecentMs = 10 * 60_000
