package event

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/migrate"
)

// This file converts between an Event and its stored form. Journals keep that form for ever, so it never changes.

// kind is the stored name of a Body's type.
type kind string

const (
	kindCreated       kind = "made"
	kindLinkUsed      kind = "taken"
	kindRevoked       kind = "revoked"
	kindClaimed       kind = "claimed"
	kindFirstHost     kind = "hosted"
	kindRoleSet       kind = "role"
	kindRoomSet       kind = "room"
	kindReported      kind = "reported"
	kindReportHandled kind = "settled"
	kindBanned        kind = "banned"
	kindUpgraded      kind = "upgraded"
	kindLinkReplaced  kind = "relinked"
	kindRenamed       kind = "renamed"
	kindErased        kind = "erased"
	kindBansFound     kind = "bans_found"
	kindBulkBegun     kind = "bulk"
	kindBulkFinished  kind = "bulk_finished"
	kindCorrected     kind = "event_corrected"
)

// stored is the JSON of an event. All kinds share it, and each uses a few of its fields.
type stored struct {
	Kind    kind   `json:"kind"`
	Attempt string `json:"attempt"`
	SignIn  string `json:"sign_in,omitempty"`

	// Names, Users and Modes (of sign-in) each have one element for each entry's ID, or none.
	// A rename and an erasure have no ID, but one name and one user.
	IDs   []string       `json:"ids"`
	Names []board.Name   `json:"names,omitempty"`
	Users []board.UserID `json:"users,omitempty"`
	Modes []string       `json:"modes,omitempty"`

	AtMs         int64             `json:"at_ms"`
	ExpiresMs    int64             `json:"expires_ms,omitempty"`
	By           string            `json:"by,omitempty"`
	Why          string            `json:"why,omitempty"`
	Staff        bool              `json:"staff,omitempty"`
	Role         board.Role        `json:"role,omitempty"`
	External     bool              `json:"external,omitempty"`
	SinceMs      int64             `json:"since_ms,omitempty"`
	WaitMs       int64             `json:"wait_ms,omitempty"`
	Replaces     string            `json:"replaces,omitempty"`
	Account      string            `json:"account,omitempty"`
	PasswordHash string            `json:"password,omitempty"`
	Room         string            `json:"room,omitempty"`
	Format       int               `json:"level,omitempty"`
	Epoch        uint64            `json:"epoch,omitempty"`
	Report       *board.Report     `json:"report,omitempty"`
	Ban          *board.Ban        `json:"ban,omitempty"`
	Found        []board.Ban       `json:"found,omitempty"`
	Bulk         *board.BulkAction `json:"bulk,omitempty"`
	ThroughMs    int64             `json:"through_ms,omitempty"`
	Correction   *storedCorrection `json:"correction,omitempty"`
}

type storedCorrection struct {
	EndJob  string `json:"end_job"`
	Number  int    `json:"number"`
	StartMs int64  `json:"start_ms,omitempty"`
	board.EventCorrection
}

// Encode returns the stored form of an event. The error wraps board.ErrRefused if that does not fit into a commit.
func Encode(e *Event) ([]byte, error) {
	s := stored{Attempt: e.Attempt, SignIn: e.SignIn, AtMs: e.AtMs}
	s.setBody(e.Body)
	var b bytes.Buffer
	encoder := json.NewEncoder(&b)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(s); err != nil {
		return nil, fmt.Errorf("people: encode: %w", err)
	}
	if b.Len() > store.CommitRowBytesMax {
		return nil, fmt.Errorf("people: %w: %d bytes are more than a commit of %d: ask for fewer at once",
			board.ErrRefused, b.Len(), store.CommitRowBytesMax)
	}
	return b.Bytes(), nil
}

// setBody sets the kind and its fields.
func (s *stored) setBody(body Body) {
	switch b := body.(type) {
	case Created:
		s.Kind, s.By, s.Why = kindCreated, b.By, b.Why
		s.Role, s.External, s.ExpiresMs = b.Role, b.External, b.ExpiresMs
		s.setNewEntries(b.Entries...)
	case LinkUsed:
		s.Kind = kindLinkUsed
		s.setNewEntries(NewEntry(b)) // it has the same fields
	case FirstHost:
		s.Kind, s.By = kindFirstHost, string(b.Owner.ID())
		s.Role, s.Replaces = board.RoleHost, b.Replaces
		s.setNewEntries(NewEntry{ID: b.ID, Owner: b.Owner})
	case RoleSet:
		s.Kind, s.By, s.Why = kindRoleSet, b.By, b.Why
		s.Role = b.Role
		s.setRefs(b.Entry)
	case Revoked:
		s.Kind, s.By, s.Why = kindRevoked, b.By, b.Why
		s.setRefs(b.Entries...)
	case LinkReplaced:
		s.Kind = kindLinkReplaced
		s.Role, s.ExpiresMs = b.Role, b.ExpiresMs
		s.SinceMs, s.WaitMs = b.SinceMs, b.WaitMs
		s.setRefs(Ref{ID: b.ID, User: b.User, SignIn: b.SignIn})
		s.setRequest(b.Request)
	case Renamed:
		s.Kind = kindRenamed
		s.Users, s.Names = []board.UserID{b.User}, []board.Name{b.Name}
		s.setRequest(b.Request)
	case Erased:
		s.Kind = kindErased
		s.Users, s.Names = []board.UserID{b.User}, []board.Name{b.Label}
		s.setRequest(b.Request)
	case RoomSet:
		s.Kind, s.By, s.Why = kindRoomSet, b.By, b.Why
		s.Room = b.Seed
	case Claimed, Upgraded:
		panic(fmt.Sprintf("people: events of the type %T are only read", b))
	case Corrected:
		s.Kind, s.By, s.Why = kindCorrected, b.By, b.Why
		s.Correction = &storedCorrection{b.EndJob, b.Number, b.StartMs, b.EventCorrection}
	case Reported:
		s.Kind, s.Epoch, s.Report = kindReported, b.Epoch, &b.Report
	case ReportHandled:
		s.Kind, s.Epoch, s.Report = kindReportHandled, b.Epoch, &b.Report
	case Banned:
		s.Kind, s.Ban, s.Found = kindBanned, &b.Ban, b.Found
	case BansFound:
		s.Kind, s.Found = kindBansFound, b.Bans
	case BulkBegun:
		s.Kind, s.Epoch, s.Bulk = kindBulkBegun, b.Epoch, &b.Action
	case BulkFinished:
		s.Kind, s.ThroughMs = kindBulkFinished, b.ThroughMs
	}
}

// setNewEntries sets the lists of IDs, names and users. It omits a list that says nothing.
func (s *stored) setNewEntries(entries ...NewEntry) {
	for _, entry := range entries {
		s.IDs = append(s.IDs, entry.ID)
		s.Names = append(s.Names, entry.Owner.Name)
		s.Users = append(s.Users, entry.Owner.User)
	}
	if allEmpty(s.Names) {
		s.Names = nil
	}
	if allEmpty(s.Users) {
		s.Users = nil
	}
}

// setRefs sets the lists of IDs, users and modes. It omits the last two if no Ref has a user.
func (s *stored) setRefs(refs ...Ref) {
	for _, ref := range refs {
		s.IDs = append(s.IDs, ref.ID)
		s.Users = append(s.Users, ref.User)
		s.Modes = append(s.Modes, ref.SignIn)
	}
	if allEmpty(s.Users) {
		s.Users, s.Modes = nil, nil
	}
}

func (s *stored) setRequest(r Request) { s.By, s.Why, s.Staff = r.By, r.Why, r.Staff }

func allEmpty[T ~string](list []T) bool {
	for _, text := range list {
		if text != "" {
			return false
		}
	}
	return true
}

// Decode reads a stored event. The error wraps store.ErrFormat if the event needs a newer release,
// and store.ErrCorrupt if it is malformed.
func Decode(value []byte) (*Event, error) {
	var s stored
	if err := json.Unmarshal(value, &s); err != nil {
		return nil, fmt.Errorf("people: decode: %w: %w", store.ErrCorrupt, err)
	}
	want, known := shapes[s.Kind]
	if !known {
		return nil, fmt.Errorf("people: %w: an event of the kind %q: start the newer placed", store.ErrFormat, s.Kind)
	}
	if err := migrate.CheckKnown(s.Format); err != nil {
		return nil, err
	}
	body, err := s.checkedBody(want)
	if err != nil {
		return nil, fmt.Errorf("people: decode: %w: %s: %w", store.ErrCorrupt, s.Kind, err)
	}
	return &Event{AtMs: s.AtMs, Body: body, Attempt: s.Attempt, SignIn: s.SignIn}, nil
}

// shape says which lists and objects the stored form of a kind has.
type shape struct {
	oneEntry, anyEntries bool // without either, it has no IDs
	userAndName          bool // one of each, without an ID

	report, ban, bulk, correction bool
}

// shapes has all kinds that this release can read.
var shapes = map[kind]shape{
	kindCreated:       {anyEntries: true},
	kindLinkUsed:      {oneEntry: true},
	kindClaimed:       {oneEntry: true},
	kindFirstHost:     {oneEntry: true},
	kindRoleSet:       {oneEntry: true},
	kindRevoked:       {anyEntries: true},
	kindLinkReplaced:  {oneEntry: true},
	kindRenamed:       {userAndName: true},
	kindErased:        {userAndName: true},
	kindRoomSet:       {},
	kindUpgraded:      {},
	kindCorrected:     {correction: true},
	kindReported:      {report: true},
	kindReportHandled: {report: true},
	kindBanned:        {ban: true},
	kindBansFound:     {},
	kindBulkBegun:     {bulk: true},
	kindBulkFinished:  {},
}

// checkedBody returns the body, or an error if the event lacks its kind's shape or is invalid.
func (s *stored) checkedBody(want shape) (Body, error) {
	hasReport, hasBan := s.Report != nil, s.Ban != nil
	hasBulk, hasCorrection := s.Bulk != nil, s.Correction != nil
	if hasReport != want.report || hasBan != want.ban || hasBulk != want.bulk || hasCorrection != want.correction {
		return nil, errors.New("a report, ban, bulk action or correction is missing or misplaced")
	}
	if !s.listsFit(want) {
		return nil, fmt.Errorf("%d names and %d users for %d entries", len(s.Names), len(s.Users), len(s.IDs))
	}
	body := s.body()
	return body, body.validate()
}

// listsFit reports whether the lists have the lengths that a shape needs.
func (s *stored) listsFit(want shape) bool {
	fits := func(length int) bool { return length == 0 || length == len(s.IDs) }
	parallel := fits(len(s.Names)) && fits(len(s.Users)) && fits(len(s.Modes))
	switch {
	case want.anyEntries:
		return parallel
	case want.oneEntry:
		return parallel && len(s.IDs) == 1
	case want.userAndName:
		return len(s.IDs) == 0 && len(s.Users) == 1 && len(s.Names) == 1
	}
	return parallel && len(s.IDs) == 0
}

// body converts an event that has its kind's shape.
func (s *stored) body() Body {
	request := Request{By: s.By, Why: s.Why, Staff: s.Staff}
	switch s.Kind {
	case kindCreated:
		created := Created{ExpiresMs: s.ExpiresMs, Role: s.Role, External: s.External, By: s.By, Why: s.Why}
		for i, id := range s.IDs {
			created.Entries = append(created.Entries, NewEntry{ID: id, Owner: s.owner(i)})
		}
		return created
	case kindLinkUsed:
		return LinkUsed{ID: s.IDs[0], Owner: s.owner(0)}
	case kindClaimed:
		return Claimed{
			ID: s.IDs[0], Name: s.owner(0).Name,
			SinceMs: s.SinceMs, WaitMs: s.WaitMs,
			Account: s.Account, PasswordHash: s.PasswordHash,
		}
	case kindFirstHost:
		return FirstHost{ID: s.IDs[0], Owner: s.owner(0), Replaces: s.Replaces}
	case kindRoleSet:
		return RoleSet{Entry: s.ref(0), Role: s.Role, By: s.By, Why: s.Why}
	case kindRevoked:
		revoked := Revoked{By: s.By, Why: s.Why}
		for i := range s.IDs {
			revoked.Entries = append(revoked.Entries, s.ref(i))
		}
		return revoked
	case kindLinkReplaced:
		entry := s.ref(0)
		return LinkReplaced{
			ID: entry.ID, User: entry.User, SignIn: entry.SignIn,
			Role: s.Role, ExpiresMs: s.ExpiresMs, SinceMs: s.SinceMs, WaitMs: s.WaitMs,
			Request: request,
		}
	case kindRenamed:
		return Renamed{User: s.Users[0], Name: s.Names[0], Request: request}
	case kindErased:
		return Erased{User: s.Users[0], Label: s.Names[0], Request: request}
	case kindRoomSet:
		return RoomSet{Seed: s.Room, By: s.By, Why: s.Why}
	case kindUpgraded:
		return Upgraded{}
	case kindCorrected:
		c := s.Correction
		return Corrected{
			EndJob: c.EndJob, Number: c.Number, StartMs: c.StartMs, EventCorrection: c.EventCorrection,
			By: s.By, Why: s.Why,
		}
	case kindReported:
		return Reported{Epoch: s.Epoch, Report: *s.Report}
	case kindReportHandled:
		return ReportHandled{Epoch: s.Epoch, Report: *s.Report}
	case kindBanned:
		return Banned{Ban: *s.Ban, Found: s.Found}
	case kindBansFound:
		return BansFound{Bans: s.Found}
	case kindBulkBegun:
		return BulkBegun{Epoch: s.Epoch, Action: *s.Bulk}
	case kindBulkFinished:
		return BulkFinished{ThroughMs: s.ThroughMs}
	}
	panic("people: the kind " + s.Kind + " has a shape, but no body")
}

func (s *stored) owner(i int) Owner { return Owner{Name: at(s.Names, i), User: at(s.Users, i)} }

func (s *stored) ref(i int) Ref {
	return Ref{ID: s.IDs[i], User: at(s.Users, i), SignIn: at(s.Modes, i)}
}

// at returns the i-th element of a list, or "" if the list is empty.
func at[T ~string](list []T, i int) T {
	if len(list) == 0 {
		return ""
	}
	return list[i]
}
