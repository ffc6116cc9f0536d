package problem

import (
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
)

// Problem is the body of every error response (RFC 9457, application/problem+json).
// It is also an error, so handlers can return it.
// Clients should switch on Code, which is the label of a board.Refusal or a key of ownProblems.
type Problem struct {
	Type         string `json:"type"`
	Title        string `json:"title"`
	Status       int    `json:"status"`
	Detail       string `json:"detail,omitempty"`
	Code         string `json:"code"`
	RetryAfterMs int64  `json:"retry_after_ms,omitempty"`

	// For a refused placement: the next turn, if known, and the tile's current colour.
	NextTurn   uint64        `json:"next_turn,omitempty"`
	TrueColour *board.Colour `json:"true_colour,omitempty"`
	// For a banned user: the end of the ban in Unix milliseconds, and its reason, if any.
	BannedUntilMs int64  `json:"banned_until_ms,omitempty"`
	Reason        string `json:"reason,omitempty"`
	// For a newcomer from a closed network: when it opens again, in Unix milliseconds.
	ClosedUntilMs int64 `json:"closed_until_ms,omitempty"`
	// For a name that is taken: it is not somebody else's, but looks like it.
	Similar bool `json:"similar,omitempty"`
	// For a refused request: it needs a newer format, which waits until all nodes are upgraded.
	Upgrading bool `json:"upgrading,omitempty"`
	// For the first host's link, which needs a name: the role that the link gives.
	Role board.Role `json:"role,omitempty"`
	// For a conflict: the newest settings.
	Newest *board.SettingsRecord `json:"newest,omitempty"`
	// For invalid settings: every fault.
	Faults []string `json:"faults,omitempty"`

	cause  error // for the log; the client never sees it
	forAll bool  // caches may keep it
}

// ForAll lets caches keep the problem for a second, and returns it.
// Use it only if everybody who asks for that URL gets the same problem.
func (p *Problem) ForAll() *Problem {
	p.forAll = true
	return p
}

// Error implements error.
func (p *Problem) Error() string { return strings.TrimSpace(p.Title + " " + p.Detail) }

// Codes of the problems that are not refusals of a placement.
const (
	NotFound         = "not_found"
	Method           = "method"
	MediaType        = "media_type"
	TooLarge         = "too_large"
	BadRequest       = "bad_request"
	Origin           = "origin"
	Token            = "token"
	Private          = "private"
	UserName         = "user_name"
	Reserved         = "user_reserved"
	SignIns          = "sign_ins"
	Auth             = "auth"
	Proxy            = "proxy"
	Invite           = "invite"
	InviteName       = "invite_name"
	CardCode         = "card_code"
	CardStaff        = "card_staff"
	NameTaken        = "name_taken"
	Room             = "room"
	Network          = "network"
	Key              = "idempotency_key"
	PlacementUnknown = "unknown"
	Conflict         = "conflict"
	Settings         = "settings"
	AdminToken       = "admin_token"
	Subprotocol      = "subprotocol"
	Upgrade          = "upgrade"
	Connections      = "connections"
	BoardLarge       = "board_large"
	Page             = "page"
	EventID          = "event_id"
	OtherBoard       = "other_board"
	Streams          = "streams"
	Rankings         = "rankings"
	GroupsOff        = "groups_off"
	Template         = "template"
	EditConflict     = "edit_conflict"
	Running          = "running"
	Refused          = "refused"
	ChangeUnknown    = "outcome_unknown"
	Role             = "role"
	Forbidden        = "forbidden"
	Internal         = "internal"

	Captcha            = "captcha"
	CaptchaUnavailable = "captcha_unavailable"
	BrowserBanned      = "browser_banned"
	NameBlocked        = "name_blocked"
)

// ownProblems holds the HTTP status and the title of each code.
var ownProblems = map[string]struct {
	status int
	title  string
}{
	NotFound:   {http.StatusNotFound, "There is nothing here."},
	Method:     {http.StatusMethodNotAllowed, "This address does not take that method."},
	MediaType:  {http.StatusUnsupportedMediaType, "Send application/json."},
	TooLarge:   {http.StatusRequestEntityTooLarge, "That request is too large."},
	BadRequest: {http.StatusBadRequest, "That request was not understood."},
	Origin:     {http.StatusForbidden, "Requests from that origin are not allowed."},
	Token:      {http.StatusUnauthorized, "Your session is not valid any more: sign in again."},
	Private:    {http.StatusUnauthorized, "This board is private. Sign in to see it."},
	UserName:   {http.StatusUnprocessableEntity, "That name cannot be used."},
	Reserved:   {http.StatusUnprocessableEntity, "That name is reserved. Choose another one."},
	SignIns: {
		http.StatusTooManyRequests,
		"Too many new guests have come from your network just now: try again a little later, or ask the host.",
	},
	Auth:       {http.StatusForbidden, "People sign in to this board in another way."},
	Proxy:      {http.StatusForbidden, "Only a trusted proxy may say who you are."},
	Invite:     {http.StatusForbidden, "This invite is not valid. Ask the host for another one."},
	InviteName: {http.StatusUnprocessableEntity, "Welcome! Choose a name: it is yours from then on."},
	CardCode:   {http.StatusForbidden, "No card has this code. Check each letter, or ask the host."},
	CardStaff:  {http.StatusForbidden, "A card's code cannot sign in a moderator or a host. Ask the host for a link."},
	Room:       {http.StatusForbidden, "New players need the current room code. Ask the host for it."},
	Network: {
		http.StatusForbidden,
		"New players cannot join from your network at the moment. Ask the host for an invite.",
	},
	NameTaken: {http.StatusConflict, "Somebody else has that name: choose another one."},
	Key: {
		http.StatusBadRequest,
		"Send at most one Idempotency-Key header, of 1 to 128 printable ASCII characters.",
	},
	PlacementUnknown: {
		http.StatusServiceUnavailable,
		"Nobody knows yet what became of your placement: send it again with the same key.",
	},
	Conflict:    {http.StatusConflict, "The settings have changed in the meantime: read them again."},
	Settings:    {http.StatusUnprocessableEntity, "Those settings are not possible."},
	AdminToken:  {http.StatusUnauthorized, "This listener needs the admin token as a bearer token."},
	Subprotocol: {http.StatusBadRequest, "This server speaks the websocket subprotocol placed.v1."},
	Upgrade:     {http.StatusUpgradeRequired, "This address takes websocket connections only."},
	Connections: {
		http.StatusTooManyRequests,
		"Too many connections from your network: close other pages, try again in a moment, or ask the host.",
	},
	BoardLarge: {
		http.StatusUnprocessableEntity,
		"The board is too large to be sent whole: fetch its chunks, or a smaller picture.",
	},
	Page: {
		http.StatusBadRequest,
		"That page token does not belong to this history. Start again from the first page.",
	},
	EventID: {
		http.StatusBadRequest,
		"This board has not sent that event ID. Connect without one to hear new events.",
	},
	OtherBoard: {
		http.StatusGone,
		"That event ID is from another board, or from before a restore or an import. " +
			"Connect without one, and read the board again.",
	},
	Streams: {http.StatusTooManyRequests, "Too many event streams are open: close one, or try again later."},
	Rankings: {
		http.StatusServiceUnavailable,
		"Rankings are not available at the moment: the node that counts them does not answer, or is being upgraded. " +
			"Try again later.",
	},
	GroupsOff: {http.StatusForbidden, "The host has turned groups off."},
	Template:  {http.StatusUnprocessableEntity, "That template is not possible."},
	EditConflict: {
		http.StatusConflict,
		"Another editor has changed this template in the meantime: look at it, then edit again.",
	},
	Running: {http.StatusConflict, "That is running already."},
	Refused: {http.StatusConflict, "That was refused: nothing has changed."},
	ChangeUnknown: {
		http.StatusServiceUnavailable,
		"That is not confirmed, but it may still happen: look first, then ask again.",
	},
	Role:      {http.StatusForbidden, "You do not have the role that this tool needs."},
	Forbidden: {http.StatusForbidden, "You may not do that. Nothing has changed."},
	Internal:  {http.StatusInternalServerError, "Something went wrong on our side."},
	Captcha: {
		http.StatusForbidden,
		"New players must solve a captcha on the board's page. Programs need an invite from the host.",
	},
	BrowserBanned: {
		http.StatusForbidden,
		"A banned player has used this browser, so nobody new can join in it. " +
			"Open your own link, or ask the host for a card with your name.",
	},
	NameBlocked: {http.StatusUnprocessableEntity, "The host has blocked a word in that name. Choose another name."},
	CaptchaUnavailable: {
		http.StatusServiceUnavailable,
		"The captcha cannot be checked at the moment. Try again soon, or ask the host for an invite.",
	},
}

// RetryMsDefault is the retry hint of busy answers without a better one.
const RetryMsDefault = 1000

// New returns the problem with one of our own codes. A 429 always says when to retry.
func New(code, detail string) *Problem {
	own := ownProblems[code]
	p := &Problem{Type: "urn:placed:problem:" + code, Title: own.title, Status: own.status, Code: code, Detail: detail}
	if p.Status == http.StatusTooManyRequests {
		p.RetryAfterMs = RetryMsDefault
	}
	return p
}

// Refusal returns the problem for a refusal of the board. A temporary refusal always says when to retry.
func Refusal(code board.Code, waitMs int64) *Problem {
	r := code.Refusal()
	if waitMs <= 0 && r.Status == http.StatusServiceUnavailable {
		waitMs = RetryMsDefault
	}
	return &Problem{
		Type:         "urn:placed:problem:" + r.Label,
		Title:        r.Sentence,
		Status:       r.Status,
		Code:         r.Label,
		RetryAfterMs: max(waitMs, 0),
	}
}

// Rate returns the problem for a client that has to wait before its next request.
func Rate(wait time.Duration) *Problem {
	return Refusal(board.CodeRate, max(wait.Milliseconds(), 1))
}

// Codes lists every code that a problem may have: the board's refusals and our own.
func Codes() []string {
	var codes []string
	for _, r := range board.Refusals {
		if r.Code != board.CodeOK {
			codes = append(codes, r.Label)
		}
	}
	for code := range ownProblems {
		codes = append(codes, code)
	}
	return codes
}
