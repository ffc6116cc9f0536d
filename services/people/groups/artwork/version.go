package artwork

import "github.com/placed-board/placed/board"

// Version is one version of a group's template, with the edits that decide whether moderation hides it.
type Version struct {
	Group     board.GroupID
	Template  board.Template
	Edits     []Edit // the edits that made this version, its picture and its title, in this order
	Deletions []Edit // later deletions of the template
}

// Edit says who changed a template, and when. Either Players or Staff is set.
type Edit struct {
	Players []board.UserID
	Staff   string
	AtMs    int64
}
