package restore

// Protection is a kind of decision that protects people. Going back in time never undoes one.
// Protects recognises their commits, so that the continuous backup copies them at once.
type Protection int

// The protections.
const (
	Erasures Protection = iota
	Renames
	Bans
	Removals
	Rollbacks
	Undos
	RolesAndLinks
	GroupDecisions
	HiddenEvents
	RoomCode
	ClosedNetworks
	SignInMode
	Private
	Captcha
	GuestList
	BlockedWords
	NewcomerWait
	ReservedNames
	AddressLimits
	Pause
	ProtectedAreas
	GroupsOff
	RankingsOff
	Curtain
	ProjectorNamesOff
	CancelledPlans
	PlannedProtections
)

// protections describes each one. docs/what-survives.md lists the same names.
var protections = [...]struct {
	name    string
	setting *settingRule // nil unless the protection is a setting
}{
	Erasures:           {name: "erasures"},
	Renames:            {name: "renames"},
	Bans:               {name: "bans and unbans"},
	Removals:           {name: "removals"},
	Rollbacks:          {name: "rollbacks"},
	Undos:              {name: "undos"},
	RolesAndLinks:      {name: "changed roles, withdrawn links and sign-outs"},
	GroupDecisions:     {name: "decisions about groups"},
	HiddenEvents:       {name: "hidden or corrected events"},
	RoomCode:           {name: "changes of the room code"},
	ClosedNetworks:     {name: "closed networks"},
	SignInMode:         {name: "the sign-in mode", setting: &settingRule{tighten: keepSignInMode}},
	Private:            {name: "being private", setting: higherIsStricter("private")},
	Captcha:            {name: "the captcha", setting: higherIsStricter("captcha")},
	GuestList:          {name: "the need for an invite", setting: higherIsStricter("invites_only")},
	BlockedWords:       {name: "blocked words", setting: &settingRule{[]string{"blocked_words_id"}, keepBlockedWords}},
	NewcomerWait:       {name: "the wait for newcomers", setting: higherIsStricter("newcomer_wait_ms")},
	ReservedNames:      {name: "reserved names", setting: higherIsStricter("keep_names")},
	AddressLimits:      {name: "the limits per address", setting: lowerIsStricter(addressLimits...)},
	Pause:              {name: "a pause", setting: &settingRule{[]string{"frozen", "paused"}, keepPause}},
	ProtectedAreas:     {name: "protected areas", setting: &settingRule{[]string{"protected"}, keepAreas}},
	GroupsOff:          {name: "groups turned off", setting: higherIsStricter("groups_off")},
	RankingsOff:        {name: "rankings turned off", setting: higherIsStricter("rankings_off")},
	Curtain:            {name: "the curtain", setting: higherIsStricter("curtain")},
	ProjectorNamesOff:  {name: "names kept off the projector", setting: higherIsStricter("projector_names_off")},
	CancelledPlans:     {name: "cancelled plans to end a protection"},
	PlannedProtections: {name: "plans to begin a protection"},
}

var addressLimits = []string{"connections_per_address", "requests_per_second", "sign_ins_per_hour"}

// String returns the protection's name for operators.
func (p Protection) String() string { return protections[p].name }
