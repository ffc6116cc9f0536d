package board

// ActionKind says what an Action did.
type ActionKind string

// The kinds of actions.
const (
	ActionInvite  ActionKind = "invite"
	ActionRevoke  ActionKind = "revoke"
	ActionRole    ActionKind = "role"
	ActionRoomOn  ActionKind = "room_on"
	ActionRoomOff ActionKind = "room_off"
)

// Action is a change of invites, roles or the room code by a host or an operator, for the moderators' log.
type Action struct {
	Kind    ActionKind
	AtMs    int64 // Unix milliseconds
	By, Why string
	Count   int    // entries changed
	Name    UserID // of the first entry, if it has one
	Role    Role   // with ActionRole: the new role
}
