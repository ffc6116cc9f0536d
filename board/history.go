package board

import (
	"errors"
	"math"
)

// ErrCursor means that a cursor does not belong to the history.
var ErrCursor = errors.New("the cursor does not belong to this history")

// ErrRollbacksUnknown means that a node cannot read the list of rollbacks at the moment. It then refuses to show past placements.
var ErrRollbacksUnknown = errors.New("cannot check for new rollbacks")

// HistoryItem is one placement in the history of a tile or of a user.
type HistoryItem struct {
	X        int    `json:"x"`
	Y        int    `json:"y"`
	Colour   Colour `json:"colour"`
	User     UserID `json:"user"` // who placed it; for a clear, a stamp or a rollback, the operator
	AtMs     int64  `json:"at_ms"`
	Kind     string `json:"kind"`
	Sequence uint64 `json:"sequence"` // the placement's number in its chunk

	DisplayName Name `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	Hidden      bool `json:"hidden,omitempty"`       // only the staff sees it: it was rolled back, or a rollback wrote it
}

// HistoryCursor says where the next page of a history starts. Histories are read from newest to oldest.
// In a request, the zero value asks for the first page. In a reply, it means that no page follows.
type HistoryCursor struct {
	CommitRef        // the commit to read next
	Index     uint16 // skip that commit's placements with a higher index
}

// HistoryQuery selects a page of a history.
type HistoryQuery struct {
	From       HistoryCursor
	Limit      int
	WithHidden bool // also the placements that only the staff may see
}

// NewestIn returns a cursor that starts at the last placement of a commit. The zero CommitRef gives the zero cursor.
func NewestIn(e CommitRef) HistoryCursor {
	if e.Version == 0 {
		return HistoryCursor{}
	}
	return HistoryCursor{CommitRef: e, Index: math.MaxUint16}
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
	Sequence uint64 `json:"sequence,omitempty"` // the placement's number in its chunk

	DisplayName Name `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	// Painter is the player's placement that the tile shows again after a rollback or an undo. It is nil for other kinds.
	Painter *HistoryItem `json:"painter,omitempty"`
	// Group is the listed group that the painter follows, if its picture has this tile in this colour.
	Group *GroupLabel `json:"group,omitempty"`
}

// ByPlayer returns the player's placement that the tile shows, also after a rollback has restored it. ok is false if there is none.
func (d *TileDetails) ByPlayer() (item HistoryItem, ok bool) {
	if d.Painter != nil {
		return *d.Painter, true
	}
	item = HistoryItem{X: d.X, Y: d.Y, Colour: d.Colour, User: d.User, AtMs: d.AtMs, Kind: d.Kind, Sequence: d.Sequence, DisplayName: d.DisplayName}
	return item, d.User != "" && (d.Kind == KindUser.String() || d.Kind == KindImport.String())
}

// ModeratorName stands for every moderator, host and operator in public answers.
const ModeratorName = "moderator"
