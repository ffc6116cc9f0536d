package board

// RemovalUsersMax is how many users a removal may name; more are refused.
const RemovalUsersMax = 5000

// RemovalScope says what a removal does to its users.
type RemovalScope struct {
	Rect          Rect   `json:"rect"`
	SinceMs       int64  `json:"since_ms"`           // it rolls back the placements from this time, in Unix milliseconds
	UntilMs       int64  `json:"until_ms,omitempty"` // it keeps the placements after this time; 0: no end
	BanUntilMs    int64  `json:"ban_until_ms,omitempty"`
	Reason        string `json:"reason,omitempty"`  // what the banned users read
	Network       string `json:"network,omitempty"` // the ID of a network to close to newcomers until ClosedUntilMs
	ClosedUntilMs int64  `json:"closed_until_ms,omitempty"`
}

// RemovalState is the progress of a removal or its undo.
type RemovalState string

// The states of a removal.
const (
	RemovalRunning RemovalState = "running"
	RemovalDone    RemovalState = "done"
	RemovalUndoing RemovalState = "undoing"
	RemovalUndone  RemovalState = "undone"
)

// Removal is one action that bans many users and rolls back their placements.
type Removal struct {
	ID     string   `json:"id"` // empty in a preview
	By     string   `json:"by"`
	Why    string   `json:"why"`
	AtMs   int64    `json:"at_ms"`
	Names  int      `json:"names"`  // how many users it removes
	Sample []UserID `json:"sample"` // the first few of them
	RemovalScope
	Placed   int          `json:"placed"` // tiles that it, or its undo, has changed so far
	State    RemovalState `json:"state"`
	UndoneBy string       `json:"undone_by,omitempty"`
}

// Preview shows what several jobs would do together.
type Preview struct {
	Tiles   int    `json:"tiles"`            // how many would change
	Picture Rect   `json:"picture"`          // the area that PNG shows
	PNG     []byte `json:"png,omitempty"`    // the result
	Shrink  int    `json:"shrink,omitempty"` // see RollbackPlan

	Events []EventEffect `json:"events,omitempty"` // see RollbackPlan
}

// RemovalSize compares a planned removal or rollback with the whole board. An undo and a stamp have the zero value.
type RemovalSize struct {
	Large          bool `json:"large"`           // it hits more than a third of the active painters, or of the art
	Painters       int  `json:"painters"`        // the active painters whom it would ban or roll back
	ActivePainters int  `json:"active_painters"` // everybody who has painted in the last RecentMs
	Tiles          int  `json:"tiles"`           // how many would change
	ArtTiles       int  `json:"art_tiles"`       // the tiles that are not blank now; at least Tiles
}

// RemovalPlan is the result of a dry run of a removal, or of its undo.
type RemovalPlan struct {
	Removal Removal      `json:"removal"`
	LeftOut []UserID     `json:"left_out"` // moderators and hosts among the users
	Hidden  int          `json:"hidden"`   // see RollbackPlan
	Groups  GroupChanges `json:"groups,omitzero"`
	Proxy   string       `json:"proxy,omitempty"` // the PainterGroup.Proxy of a network that it would close, or that several users share
	Size    RemovalSize  `json:"size,omitzero"`
	Preview
}

// Reversed counts what undoing a moderator reverses.
type Reversed struct {
	Jobs     int `json:"jobs"`             // rollbacks, clears and undos
	Removals int `json:"removals"`         // removals and undos of removals
	Bans     int `json:"bans"`             // bans that are lifted, or replaced by the previous ban
	Unbans   int `json:"unbans"`           // lifted or shortened bans that return
	Reports  int `json:"reports"`          // reports that are reopened
	Groups   int `json:"groups,omitempty"` // decisions about groups. If it is 0, the undo leaves all of them alone
}

// ModeratorUndo describes the reversal of everything that a user has done as a moderator since a time. Only a dry run fills Preview.
type ModeratorUndo struct {
	User    UserID `json:"user"`
	SinceMs int64  `json:"since_ms"`
	Reversed
	Preview
}

// BulkKind says what a BulkAction does. Its values are stored, and appear in the moderators' log.
type BulkKind string

// The kinds of bulk actions.
const (
	BulkRemoval       BulkKind = "removal"
	BulkUndoRemoval   BulkKind = "undo_removal"
	BulkUndoModerator BulkKind = "undo_moderator"
)

// BulkAction is a moderation action that takes many writes. A node stores it first, and then any node can carry it out (ADR 0025).
// A removal consists of one or more BulkActions with the same ID, called its parts.
type BulkAction struct {
	ID   string   `json:"id"`
	Kind BulkKind `json:"kind"`
	By   string   `json:"by"`
	Why  string   `json:"why,omitempty"`
	AtMs int64    `json:"at_ms"` // unique, and later than that of every earlier bulk action

	Users []UserID     `json:"users,omitempty"` // removal: the users of this part
	Names int          `json:"names,omitempty"` // removal: how many users the request had
	Scope RemovalScope `json:"scope,omitzero"`  // removal

	Removal string `json:"removal,omitempty"` // undo_removal: the removal's ID

	Moderator UserID   `json:"moderator,omitempty"` // undo_moderator, as are the next two
	SinceMs   int64    `json:"since_ms,omitempty"`
	Reversed  Reversed `json:"reversed,omitzero"`

	Finished bool  `json:"-"` // its bans are written, and its jobs have started
	UndoneMs int64 `json:"-"` // the AtMs of the newest action in effect that reverses it; 0 if there is none
}

// Reverses reports whether this action undoes an earlier action, given by its author and time.
// id is the earlier action's ID if it is a bulk action, and "" otherwise.
func (a *BulkAction) Reverses(id, by string, atMs int64) bool {
	switch {
	case atMs >= a.AtMs:
		return false
	case a.Kind == BulkUndoRemoval:
		return id == a.Removal
	}
	return a.Kind == BulkUndoModerator && by == string(a.Moderator) && atMs >= a.SinceMs
}
