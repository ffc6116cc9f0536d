package board

import "errors"

// ErrCursor means that a cursor does not belong to the history.
var ErrCursor = errors.New("no such place in this history")

// HistoryItem is one placement in the history of a tile or of a user.
type HistoryItem struct {
	X        int    `json:"x"`
	Y        int    `json:"y"`
	Colour   Colour `json:"colour"`
	User     UserID `json:"user"` // of a clear or a roll-back: the operator
	AtMs     int64  `json:"at_ms"`
	Kind     string `json:"kind"`
	Sequence uint64 `json:"sequence"` // of the placement in its chunk
}

// HistoryCursor is a position in a history: the last placement of the tile or user in a commit, up to an index. The zero value means the end.
// Passed in, it means the newest placement.
type HistoryCursor struct {
	Entry
	Index uint16
}

// NewestIn returns the cursor at the newest record of an entry.
func NewestIn(e Entry) HistoryCursor {
	if e.Version == 0 {
		return HistoryCursor{}
	}
	return HistoryCursor{Entry: e, Index: 1<<16 - 1}
}

// End reports whether the cursor is past the oldest placement.
func (c HistoryCursor) End() bool { return c.Version == 0 }

// HistoryItem converts the placement to an item of a history.
func (p *Placement) HistoryItem() HistoryItem {
	at := p.Point()
	return HistoryItem{X: at.X, Y: at.Y, Colour: p.Colour, User: p.User, AtMs: p.AtMs, Kind: p.Kind.String(), Sequence: p.Sequence}
}

// TileDetails describes who placed a tile and when.
type TileDetails struct {
	X        int    `json:"x"`
	Y        int    `json:"y"`
	Colour   Colour `json:"colour"`
	Placed   bool   `json:"placed"` // false: nobody has placed this tile
	User     UserID `json:"user,omitempty"`
	AtMs     int64  `json:"at_ms,omitempty"`
	Kind     string `json:"kind,omitempty"`
	Sequence uint64 `json:"sequence,omitempty"` // of the placement in its chunk
}
