package board

// This file says who may see a board, and who may paint on it. Four switches decide that together: being private,
// the sign-in mode, the guest list and the room code. Other code asks Settings.Access, and does not combine them.

// Access says who may see a board, and who may paint on it. It ignores bans, the captcha, and opening times.
type Access struct {
	Private bool     `json:"private"` // only the players may see the board; otherwise everybody may
	Players Audience `json:"players"`
}

// Audience describes the people who are signed in, or can sign in.
type Audience string

// The audiences. All but AudienceExternal include the invited guests.
const (
	AudienceAnybody            Audience = "anybody"
	AudienceAccounts           Audience = "accounts"
	AudienceRoomCode           Audience = "room_code"
	AudienceAccountsWithCode   Audience = "accounts_with_code"
	AudienceInvitedAndVisitors Audience = "invited_and_visitors" // a guest list; all who came before it stay
	AudienceInvitedAndNamed    Audience = "invited_and_named"    // a guest list; earlier players stay if they have a name
	AudienceInvited            Audience = "invited"
	AudienceExternal           Audience = "external" // an identity provider or a proxy decides
)

// barrier is what a stranger needs to see a board. A higher barrier keeps more people out.
type barrier int

const (
	needsNothing barrier = iota
	needsAccount         // which may be easy to get
	needsRoomCode
	needsApproval // by a host, or by the operator's sign-in service
)

// audiences has the barrier of each audience on a private board, and its words in a sentence.
var audiences = map[Audience]struct {
	barrier barrier
	words   string
}{
	AudienceAnybody:            {needsNothing, "anybody"},
	AudienceAccounts:           {needsAccount, "invited guests and people with an account"},
	AudienceRoomCode:           {needsRoomCode, "invited guests, earlier visitors and people with the room code"},
	AudienceAccountsWithCode:   {needsRoomCode, "invited guests, earlier players and account holders with the room code"},
	AudienceInvitedAndVisitors: {needsApproval, "invited guests and earlier visitors"},
	AudienceInvitedAndNamed:    {needsApproval, "invited guests and earlier players with a name"},
	AudienceInvited:            {needsApproval, "invited guests"},
	AudienceExternal:           {needsApproval, "users of the operator's sign-in service"},
}

// Access returns who may see the board, and who may paint. The room code is stored apart from the settings.
// A private board that anybody could join needs a room code, even if the host has set none.
func (s *Settings) Access(hasRoomCode bool) Access {
	return Access{Private: s.Private, Players: s.audience(hasRoomCode)}
}

func (s *Settings) audience(hasRoomCode bool) Audience {
	usesAccounts := s.SignIn == "accounts"
	switch {
	case s.SignIn == "jwt" || s.SignIn == "proxy":
		return AudienceExternal
	case s.SignIn == "invite":
		return AudienceInvited
	case s.InvitesOnly && (s.Private || usesAccounts):
		return AudienceInvitedAndNamed
	case s.InvitesOnly:
		return AudienceInvitedAndVisitors
	case usesAccounts && hasRoomCode:
		return AudienceAccountsWithCode
	case usesAccounts:
		return AudienceAccounts
	case hasRoomCode || s.Private:
		return AudienceRoomCode
	}
	return AudienceAnybody
}

// PrivateByOperator reports whether the board is private, and only an operator may publish it.
func (s *Settings) PrivateByOperator() bool { return s.Private && !s.PrivateByHost }

// HasGuestList reports whether the setting InvitesOnly is on, in a sign-in mode in which it has an effect.
func (a Access) HasGuestList() bool {
	return a.Players == AudienceInvitedAndVisitors || a.Players == AudienceInvitedAndNamed
}

// NeedsRoomCode reports whether newcomers without an invite need the room code.
func (a Access) NeedsRoomCode() bool {
	return a.Players == AudienceRoomCode || a.Players == AudienceAccountsWithCode
}

// ShutsOutAnonymous reports whether a visitor without a name counts as a stranger, despite an earlier sign-in.
// The board has no record of most such visitors, so a host could not sign them out one by one.
func (a Access) ShutsOutAnonymous(gaveRoomCode bool) bool {
	lacksCode := a.Private && a.Players == AudienceRoomCode && !gaveRoomCode
	return lacksCode || a.Players == AudienceInvitedAndNamed
}

// IsWiderThan reports whether a stranger needs less to see the board than with the other access.
func (a Access) IsWiderThan(other Access) bool { return a.barrier() < other.barrier() }

func (a Access) barrier() barrier {
	if !a.Private {
		return needsNothing
	}
	return audiences[a.Players].barrier
}

// String returns one English sentence. The page has the same sentences in its own languages.
func (a Access) String() string {
	players := string(a.Players) // a newer node may report an audience that this release does not know
	if known, ok := audiences[a.Players]; ok {
		players = known.words
	}
	switch {
	case a.Players == AudienceAnybody: // a private board is no different if anybody can sign in
		return "Everybody can see the board and paint."
	case a.Players == AudienceRoomCode && a.Private:
		return "Only invited guests, earlier players with a name and people with the room code " +
			"can see the board and paint."
	case a.Private:
		return "Only " + players + " can see the board and paint."
	}
	return "Everybody can see the board, but only " + players + " can paint."
}
