package restore

import "slices"

// Protection is a kind of decision that protects people. A restore keeps such decisions, unless Request.Exact is set.
// setting_rules.go has the exceptions for settings.
// The function Protects recognises the commits that store protections.
type Protection int

// The protections. Those from SignInMode to ProjectorNamesOff are settings (see protectingSettings).
const (
	Erasures Protection = iota // a user's name was deleted
	Renames                    // the staff have changed a user's name
	Bans
	Removals
	Rollbacks
	Undos
	RolesAndLinks  // a link is a URL with which a person signs in
	GroupDecisions // what the staff have decided about groups, such as removing a group
	HiddenEvents
	RoomCode       // the shared code that players enter to join
	ClosedNetworks // networks from which no new user may join
	SignInMode
	Private
	Captcha
	InvitesOnly
	BlockedWords
	NewcomerWait   // a new user must wait before the first tile
	KeepNames      // each name is reserved for its first user
	AddressLimits  // limits for each IP address
	Pause          // placing is stopped for a while; the same setting can close the board, which is not a protection
	ProtectedAreas // rectangles in which players cannot place tiles
	GroupsOff
	RankingsOff
	Curtain           // projectors, the big screens at a venue, do not show the board
	ProjectorNamesOff // projectors do not show the players' names
	Plans             // the plans that change any of the settings above
)

// protectionNames has the names for operators. docs/what-survives.md lists the same names.
var protectionNames = [...]string{
	Erasures:          "erasures",
	Renames:           "renames",
	Bans:              "bans and unbans",
	Removals:          "removals",
	Rollbacks:         "rollbacks",
	Undos:             "undos",
	RolesAndLinks:     "changed roles, withdrawn links and sign-outs",
	GroupDecisions:    "decisions about groups",
	HiddenEvents:      "hidden or corrected events",
	RoomCode:          "changes of the room code",
	ClosedNetworks:    "closed networks",
	SignInMode:        "the sign-in mode",
	Private:           "being private",
	Captcha:           "the captcha",
	InvitesOnly:       "the need for an invite",
	BlockedWords:      "blocked words",
	NewcomerWait:      "the wait for newcomers",
	KeepNames:         "reserved names",
	AddressLimits:     "the limits per address",
	Pause:             "a pause",
	ProtectedAreas:    "protected areas",
	GroupsOff:         "groups turned off",
	RankingsOff:       "rankings turned off",
	Curtain:           "the curtain",
	ProjectorNamesOff: "names kept off the projector",
	Plans:             "new, cancelled or completed plans for protections",
}

// String returns the protection's name for operators.
func (p Protection) String() string { return protectionNames[p] }

func (p Protection) isSetting() bool {
	return slices.ContainsFunc(protectingSettings, func(s setting) bool { return s.protection == p })
}
