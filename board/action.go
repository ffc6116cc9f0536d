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
	ActionRename  ActionKind = "rename"
	ActionErase   ActionKind = "erase"
	ActionNewLink ActionKind = "new_link"

	// These concern a finished event, whose number is in Action.Count.
	ActionRenameEvent ActionKind = "rename_event"
	ActionHideEvent   ActionKind = "hide_event"
	ActionShowEvent   ActionKind = "show_event"
)

// Action is an entry of the moderators' log: somebody changed invites, a player, a role or the room code.
// The room code is a shared password that new players need to join.
type Action struct {
	Kind    ActionKind
	AtMs    int64 // Unix milliseconds
	By, Why string
	Count   int    // how many entries changed
	Name    UserID // the user of the first of these entries, if it has one
	Role    Role   // with ActionRole: the new role
}
