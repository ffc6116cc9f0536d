package artwork

import "github.com/placed-board/placed/board"

// Claim is one version of a group's template, with all that moderation needs to judge it later.
type Claim struct {
	Group     board.GroupID
	Template  board.Template
	Edits     []Edit // the one that made this version, then those that gave it its picture and its title
	Deletions []Edit // those of the template after this version
}

// Edit says who changed a template, and when. It has either players or a member of the staff.
type Edit struct {
	Players []board.UserID
	Staff   string
	AtMs    int64
}
