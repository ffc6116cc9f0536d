package history

import "github.com/placed-board/placed/board"

// InUserHistory reports whether a user has made a placement, here or on the board that it was imported from.
// All other placements were written by jobs.
func InUserHistory(p *board.Placement) bool {
	return p.Kind == board.KindUser || p.Kind == board.KindImport
}

// ImportedArea is a bit in the nonce of an imported placement. It is set if the placement is part of a moderator's
// rectangle or circle. The other bits are the position of the placement's row in the imported files.
const ImportedArea = 1 << 63

// ByPlayer reports whether a placement counts in rankings and totals.
// An imported picture or area counts for nobody, like a stamp.
func ByPlayer(p *board.Placement) bool {
	if p.Kind == board.KindImport {
		return p.User != board.PictureUser && p.Nonce&ImportedArea == 0
	}
	return p.Kind == board.KindUser
}
