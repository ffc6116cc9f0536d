package groups

import (
	"fmt"

	"github.com/placed-board/placed/board"
)

// Limits of one player or group. A change that exceeds one is refused.
const (
	// foundedMax is how many groups a player may be the founder of before they found another.
	// Taking over a group can exceed it.
	foundedMax = 3
	// groupPictureBytesMax bounds the compressed pictures that one group stores during an event,
	// because blobs are never deleted.
	groupPictureBytesMax = 4 << 20
	// pictureBytesMin is the least that a picture counts as.
	pictureBytesMin = 4 << 10
)

// Limits of the whole board. A change that exceeds one is refused, and Service.Warnings tells the operator.
const (
	groupsMax       = 10_000
	followersMax    = 1_000_000
	pictureBytesMax = 1 << 30 // during an event
	// changesMax bounds the changes during an event. At the limit, one can still leave, dissolve, remove and erase.
	changesMax = 5_000_000
	// allChangesMax does the same for all events together. It bounds the journal, which each node reads at its start.
	allChangesMax = 4 * changesMax
)

// warnings describes the limits of the whole board that are reached.
func (st *state) warnings() []string {
	var warnings []string
	warn := func(limit int, format string) { warnings = append(warnings, fmt.Sprintf(format, limit)) }
	if len(st.shown) >= groupsMax {
		warn(groupsMax, "The board has %d groups, so nobody can found another. "+
			"Remove some: see placed ctl groups list.")
	}
	if st.followers >= followersMax {
		warn(followersMax, "%d players follow a group, so no further player can. Removing a group makes room.")
	}
	const largestPictureBytes = 2 * board.TemplateTilesMax
	if st.pictureBytes+largestPictureBytes > pictureBytesMax {
		warn(pictureBytesMax>>20, "Templates have used up their %d MiB, "+
			"so new pictures are refused until the next event.")
	}
	if st.changes >= changesMax {
		warn(changesMax, "Groups have had %d changes, so further edits and follows are refused until the next event.")
	}
	if st.allChanges >= allChangesMax {
		warn(allChangesMax, "Groups have had %d changes over all events, so edits and follows are refused. "+
			"Only a reset makes room.")
	}
	return warnings
}
