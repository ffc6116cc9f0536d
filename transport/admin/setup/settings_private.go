package setup

import (
	"encoding/json"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// applyPrivacyOfHost completes the settings that a host's patch has led to, or refuses them.
//
// A guest list makes the board private, unless the patch says otherwise, because such a list has real names.
// The board records that the host has made it private. A host cannot publish what an operator has made private.
func applyPrivacyOfHost(current, next *board.Settings, patch json.RawMessage) error {
	beginsGuestList := next.InvitesOnly && !current.InvitesOnly
	if beginsGuestList && !setsPrivate(patch) {
		next.Private = true
	}
	if current.PrivateByOperator() && !next.Private {
		return problem.New(problem.Forbidden, "an operator has made this board private. Ask them to make it public")
	}
	next.PrivateByHost = next.Private && !current.PrivateByOperator()
	return nil
}

// setsPrivate reports whether a patch names the setting "private". An invalid patch is refused elsewhere.
func setsPrivate(encoded json.RawMessage) bool {
	patch, _ := decodePatch(encoded)
	return patch.Private != nil
}
