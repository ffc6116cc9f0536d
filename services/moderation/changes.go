package moderation

import "github.com/placed-board/placed/board"

// This file filters and sums up lists of placements.

// keep returns the changes for which a condition holds, in a new list.
func keep(changes []board.TileChange, condition func(board.TileChange) bool) (kept []board.TileChange) {
	for _, c := range changes {
		if condition(c) {
			kept = append(kept, c)
		}
	}
	return kept
}

// share returns the fraction of some changes for which a condition holds. The list must not be empty.
func share(changes []board.TileChange, condition func(board.TileChange) bool) float64 {
	return float64(len(keep(changes, condition))) / float64(len(changes))
}

// firstOfEach returns each user's first change.
func firstOfEach(changes []board.TileChange) []board.TileChange {
	seen := map[board.UserID]bool{}
	return keep(changes, func(c board.TileChange) bool {
		isFirst := !seen[c.User]
		seen[c.User] = true
		return isFirst
	})
}

// byTile groups changes by their tile.
func byTile(changes []board.TileChange) map[board.Point][]board.TileChange {
	groups := map[board.Point][]board.TileChange{}
	for _, c := range changes {
		groups[c.Tile] = append(groups[c.Tile], c)
	}
	return groups
}

func setOf(users []board.UserID) map[board.UserID]bool {
	set := map[board.UserID]bool{}
	for _, user := range users {
		set[user] = true
	}
	return set
}

// usersIn returns the people who have made some changes, in the order of their first ones.
func usersIn(changes []board.TileChange) (users []board.UserID) {
	for _, first := range firstOfEach(changes) {
		users = append(users, first.User)
	}
	return users
}

// madeBy returns the changes of one person.
func madeBy(user board.UserID, changes []board.TileChange) []board.TileChange {
	return keep(changes, func(c board.TileChange) bool { return c.User == user })
}
