package auth

import "encoding/hex"

// roomIDBytes is the length of a room code's ID. Two codes share an ID once in four billion times.
const roomIDBytes = 4

// RoomID returns a public ID of the current room code, or "" if newcomers need no code. A projector compares it with
// the ID in its link, and so notices a new code. The ID is a keyed hash, so it does not help to guess the code.
func (n *Newcomers) RoomID() string {
	code := n.RoomCode()
	if code == "" {
		return ""
	}
	return hex.EncodeToString(n.signer.derive("room id", code)[:roomIDBytes])
}
