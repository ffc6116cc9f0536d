package scene

import "github.com/placed-board/placed/board"

// Outcome is what has happened in a scene. Times are milliseconds from its start.
type Outcome struct {
	Bounds board.Rect
	// CooldownMs is the board's cooldown. If the script names none, it is the shortest pause of any shift.
	CooldownMs int64
	Changes    []board.TileChange // in time order
	Offends    []bool             // for each of Changes, whether it belongs to an attack
	Networks   map[board.UserID]string
	// AttackedMs has the time of each raider's first tile of an attack.
	AttackedMs map[board.UserID]int64
	Report     *Report // nil if nobody reports
}

// Report is a player's report about a tile. It may be mistaken or malicious.
type Report struct {
	About    board.TileChange
	Reporter board.UserID
	LookMs   int64 // when the host opens it
}

// IsInnocent reports whether somebody has broken no rule until a time.
func (o *Outcome) IsInnocent(user board.UserID, atMs int64) bool {
	attackedMs, attacks := o.AttackedMs[user]
	return !attacks || attackedMs > atMs
}

// Shown returns the newest placement of each painted tile at a time: those of an attack, and the others.
func (o *Outcome) Shown(atMs int64) (offending, innocent map[board.Point]board.TileChange) {
	offending, innocent = map[board.Point]board.TileChange{}, map[board.Point]board.TileChange{}
	for i, change := range o.Changes {
		if change.AtMs > atMs {
			break
		}
		if o.Offends[i] {
			offending[change.Tile] = change
			delete(innocent, change.Tile)
		} else {
			innocent[change.Tile] = change
			delete(offending, change.Tile)
		}
	}
	return offending, innocent
}
