package people

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/store"
)

// kind is the type of an event. Its values are stored, so they never change.
type kind string

const (
	kindCreated   kind = "made"  // a host or operator created entries: invites, or one entry with a role
	kindLinkUsed  kind = "taken" // a link was used for the first time
	kindRevoked   kind = "revoked"
	kindClaimed   kind = "claimed" // somebody took a name without an invite. Once the board has rows, a claim is a row
	kindFirstHost kind = "hosted"  // the first host used the link printed at startup
	kindRole      kind = "role"
	kindRoom      kind = "room"

	// Versions up to 0.2.0 stop reading at the events below. kindUpgraded raises the board's level, and precedes the first claim in a row.
	kindUpgraded kind = "upgraded"
	kindNewLink  kind = "relinked" // a user got an entry in the place of their old one
	kindRenamed  kind = "renamed"
	kindErased   kind = "erased" // the event's name is the one that shows instead

	// Moderation events change no entry.
	kindReported      kind = "reported"
	kindReportHandled kind = "settled" // also reopens a report, if the event's report has the state open
	kindBanned        kind = "banned"

	// Releases without removals stop reading at the moderation events below.
	kindBansFound    kind = "bans_found" // bans from users' rows that the journal lacked
	kindBulk         kind = "bulk"
	kindBulkFinished kind = "bulk_finished"

	kindEventCorrected kind = "event_corrected" // needs feature.EventCorrections
)

// kinds are the kinds that this version can read.
var kinds = []kind{
	kindCreated, kindLinkUsed, kindRevoked, kindClaimed, kindFirstHost, kindRole, kindRoom,
	kindUpgraded, kindNewLink, kindRenamed, kindErased, kindReported, kindReportHandled, kindBanned, kindBansFound, kindBulk, kindBulkFinished,
	kindEventCorrected,
}

// event is one commit of the journal, as JSON.
type event struct {
	Kind      kind           `json:"kind"`
	Attempt   string         `json:"attempt"`           // random: no two events have the same bytes
	SignIn    string         `json:"sign_in,omitempty"` // the writer's sign-in mode; old events have none, which means invite
	IDs       []string       `json:"ids"`               // of entries
	Names     []board.Name   `json:"names,omitempty"`   // one for each ID, or none. kindRenamed and kindErased have one name, one user and no ID
	Users     []board.UserID `json:"users,omitempty"`   // one for each ID, or none; see user
	Modes     []string       `json:"modes,omitempty"`   // one for each ID, or none: the NameEntry.SignIn of an entry that a claim began
	AtMs      int64          `json:"at_ms"`             // Unix milliseconds
	ExpiresMs int64          `json:"expires_ms,omitempty"`
	By        string         `json:"by,omitempty"`
	Why       string         `json:"why,omitempty"`
	Staff     bool           `json:"staff,omitempty"` // see board.PersonChange

	Role         board.Role `json:"role,omitempty"`     // kindCreated, kindFirstHost, kindRole, kindNewLink
	External     bool       `json:"external,omitempty"` // kindCreated: the name comes from an identity provider or a proxy
	SinceMs      int64      `json:"since_ms,omitempty"` // kindClaimed, kindNewLink: see board.Claim
	WaitMs       int64      `json:"wait_ms,omitempty"`  // kindClaimed, kindNewLink
	Replaces     string     `json:"replaces,omitempty"` // kindFirstHost: the ID of the entry that the host had as a player
	Account      string     `json:"account,omitempty"`  // kindClaimed
	PasswordHash string     `json:"password,omitempty"` // kindClaimed
	Room         string     `json:"room,omitempty"`     // kindRoom: the seed of the code; "" turns it off
	Level        int        `json:"level,omitempty"`    // kindUpgraded; 0 means 1

	Epoch  uint64        `json:"epoch,omitempty"`  // kindReported, kindReportHandled, kindBulk: of the board
	Report *board.Report `json:"report,omitempty"` // kindReported, kindReportHandled
	Ban    *board.Ban    `json:"ban,omitempty"`    // kindBanned
	Found  []board.Ban   `json:"found,omitempty"`  // kindBanned, kindBansFound: see Service.RecordFoundBans

	Bulk      *board.BulkAction `json:"bulk,omitempty"`       // kindBulk
	ThroughMs int64             `json:"through_ms,omitempty"` // kindBulkFinished

	Correction *correction `json:"correction,omitempty"` // kindEventCorrected
}

// user returns the user of the i-th entry, or "" if the event does not say. Unless Users has an ID, the name is the ID.
func (e *event) user(i int) board.UserID {
	return cmp.Or(at(e.Users, i), at(e.Names, i).Short())
}

// at returns the i-th element of a list that may be empty.
func at[T any](list []T, i int) (element T) {
	if len(list) > 0 {
		element = list[i]
	}
	return element
}

// creates reports whether the event adds entries to the registry.
func (e *event) creates() bool {
	return e.Kind == kindCreated || e.Kind == kindClaimed || e.Kind == kindFirstHost || e.Kind == kindNewLink
}

// overridesOwner reports whether the event replaces the entry that a user has.
func (e *event) overridesOwner() bool { return e.creates() && e.Kind != kindClaimed }

// changesName reports whether the event gives a user another name.
func (e *event) changesName() bool { return e.Kind == kindRenamed || e.Kind == kindErased }

// isOwnRequest reports whether a user has asked for a change of their own entry or name.
func (e *event) isOwnRequest() bool { return e.By == string(e.user(0)) && !e.Staff }

// moderates reports whether the event is about reports, bans or bulk actions.
func (e *event) moderates() bool {
	return slices.Contains([]kind{kindReported, kindReportHandled, kindBanned, kindBansFound, kindBulk, kindBulkFinished}, e.Kind)
}

// validate checks that the event is well formed.
func (e *event) validate() error {
	needsReport := e.Kind == kindReported || e.Kind == kindReportHandled
	needsBan := e.Kind == kindBanned
	needsIDs := e.Kind != kindRoom && e.Kind != kindUpgraded && !e.changesName() && !e.moderates() && e.Correction == nil
	fits := func(n int) bool { return n == 0 || n == len(e.IDs) }
	switch hasReport, hasBan, hasIDs := e.Report != nil, e.Ban != nil, len(e.IDs) > 0; {
	case hasReport != needsReport || hasBan != needsBan || (e.Bulk != nil) != (e.Kind == kindBulk):
		return fmt.Errorf("%s: a report, ban or bulk action is missing or misplaced", e.Kind)
	case (e.Correction != nil) != (e.Kind == kindEventCorrected):
		return fmt.Errorf("%s: a correction is missing or misplaced", e.Kind)
	case hasIDs != needsIDs:
		return fmt.Errorf("%s: %d entries", e.Kind, len(e.IDs))
	case e.changesName() && (len(e.Names) != 1 || len(e.Users) != 1),
		!e.changesName() && !(fits(len(e.Names)) && fits(len(e.Users)) && fits(len(e.Modes))):
		return fmt.Errorf("%s: %d names and %d users for %d entries", e.Kind, len(e.Names), len(e.Users), len(e.IDs))
	case (e.Kind == kindClaimed || e.Kind == kindFirstHost || e.Kind == kindNewLink) && (len(e.IDs) != 1 || e.user(0) == ""):
		return fmt.Errorf("%s: it needs one entry with a user", e.Kind)
	}
	return nil
}

func (e *event) encode() ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(e); err != nil {
		return nil, fmt.Errorf("people: encode: %w", err)
	}
	if b.Len() > store.CommitRowBytesMax {
		return nil, fmt.Errorf("people: %w: %d bytes are more than a commit of %d: ask for fewer at once", board.ErrRefused, b.Len(), store.CommitRowBytesMax)
	}
	return b.Bytes(), nil
}

func decode(value []byte) (*event, error) {
	var e event
	if err := json.Unmarshal(value, &e); err != nil {
		return nil, fmt.Errorf("people: decode: %w: %w", store.ErrCorrupt, err)
	}
	if !slices.Contains(kinds, e.Kind) {
		return nil, fmt.Errorf("people: %w: an event of the kind %q: start the newer placed", store.ErrFormat, e.Kind)
	}
	if e.Level > feature.Level() {
		return nil, store.NewerFormat("a board of level", e.Level, feature.Level())
	}
	return &e, nil
}
