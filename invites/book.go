// Package invites keeps one invite link for each guest, for hosts without an identity system. The first use of a link makes one name's for
// ever.
//
// They are events in a journal of the store, one conditional commit each (ADR 0014): a node makes version n only if it has read all earlier
// ones. So a name belongs to one guest and a link to one name, even with several nodes. Book is the state after all events; Service commits
// and reads them.
package invites

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/store"
)

// CountMax is how many invites a board may have, taken back ones included.
const CountMax = 100_000

// kind of an event.
type kind string

const (
	kindMade    kind = "made"
	kindTaken   kind = "taken" // used for the first time
	kindRevoked kind = "revoked"
)

// event is one commit of the journal, as JSON.
type event struct {
	Kind      kind           `json:"kind"`
	Attempt   string         `json:"attempt"` // random: no two events have the same bytes
	IDs       []string       `json:"ids"`
	Names     []board.UserID `json:"names,omitempty"` // made: of each id, or none; taken: of the one
	AtMs      int64          `json:"at_ms"`           // Unix milliseconds
	ExpiresMs int64          `json:"expires_ms,omitempty"`
	By        string         `json:"by,omitempty"`
	Why       string         `json:"why,omitempty"`
}

func (e *event) encode() ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(e); err != nil {
		return nil, fmt.Errorf("invites: encode: %w", err)
	}
	if b.Len() > store.CommitRowBytesMax {
		return nil, fmt.Errorf("invites: %w: %d bytes are more than a commit of %d: ask for fewer at once", board.ErrRefused, b.Len(), store.CommitRowBytesMax)
	}
	return b.Bytes(), nil
}

func decode(value []byte) (*event, error) {
	var e event
	if err := json.Unmarshal(value, &e); err != nil {
		return nil, fmt.Errorf("invites: decode: %w: %w", store.ErrCorrupt, err)
	}
	if e.Kind != kindMade && e.Kind != kindTaken && e.Kind != kindRevoked {
		return nil, fmt.Errorf("invites: %w: an event of the kind %q: start the newer placed", store.ErrFormat, e.Kind)
	}
	return &e, nil
}

// Book is what the events up to a version add up to: a plain value without I/O or a clock.
type Book struct {
	version uint64
	list    []*board.Invite // in the order in which they were made
	byID    map[string]*board.Invite
	byUser  map[board.UserID]*board.Invite
	names   *names.Index // of byUser; books of before this index may have names that look alike
}

// NewBook returns the book before the first event.
func NewBook() *Book {
	return &Book{byID: map[string]*board.Invite{}, byUser: map[board.UserID]*board.Invite{}, names: names.NewIndex()}
}

// apply applies the next event, and returns the users whose invites it revokes. An event that does not fit the state is corrupt, and changes
// nothing.
func (b *Book) apply(version uint64, e *event) ([]board.UserID, error) {
	if version != b.version+1 {
		return nil, fmt.Errorf("invites: event %d after %d: %w", version, b.version, store.ErrCorrupt)
	}
	if err := b.follows(e); err != nil {
		return nil, fmt.Errorf("invites: event %d: %w: %w", version, store.ErrCorrupt, err)
	}
	b.version = version
	var gone []board.UserID
	for i, id := range e.IDs {
		switch e.Kind {
		case kindMade:
			invite := &board.Invite{ID: id, AtMs: e.AtMs, By: e.By, Why: e.Why, ExpiresMs: e.ExpiresMs}
			b.list = append(b.list, invite)
			b.byID[id] = invite
			if len(e.Names) > 0 {
				b.name(invite, e.Names[i])
			}
		case kindTaken:
			b.byID[id].UsedMs = e.AtMs
			if b.byID[id].Name == "" {
				b.name(b.byID[id], e.Names[0])
			}
		case kindRevoked:
			invite := b.byID[id]
			invite.RevokedMs = e.AtMs
			if invite.Name != "" {
				gone = append(gone, invite.Name)
			}
		}
	}
	return gone, nil
}

func (b *Book) name(invite *board.Invite, name board.UserID) {
	invite.Name = name
	b.byUser[name] = invite
	b.names.Add(name)
}

// follows checks that the event fits the book.
func (b *Book) follows(e *event) error {
	switch {
	case len(e.IDs) == 0:
		return fmt.Errorf("%s: no invite", e.Kind)
	case e.Kind == kindMade && len(e.Names) != 0 && len(e.Names) != len(e.IDs):
		return fmt.Errorf("%d names for %d invites", len(e.Names), len(e.IDs))
	case e.Kind == kindTaken && (len(e.IDs) != 1 || len(e.Names) != 1):
		return fmt.Errorf("%d invites taken by %d names", len(e.IDs), len(e.Names))
	}
	for i, id := range e.IDs {
		if _, known := b.byID[id]; known != (e.Kind != kindMade) || slices.Contains(e.IDs[:i], id) {
			return fmt.Errorf("%s: invite %q", e.Kind, id)
		}
	}
	return nil
}

// make decides to make invites with the ids.
func (b *Book) make(r *board.InviteRequest, ids []string, nowMs int64) (*event, error) {
	if len(b.list)+len(ids) > CountMax {
		return nil, fmt.Errorf("%w: %d of %d", board.ErrInvitesFull, len(b.list), CountMax)
	}
	asked := names.NewIndex()
	for _, name := range r.Names {
		if like := append(b.names.Like(name), asked.Like(name)...); len(like) > 0 {
			return nil, taken(name, like)
		}
		asked.Add(name)
	}
	return &event{Kind: kindMade, IDs: ids, Names: r.Names, AtMs: nowMs, ExpiresMs: r.ExpiresMs, By: r.By, Why: r.Why}, nil
}

// taken returns the error for a name that other guests' names look like.
func taken(name board.UserID, like []board.UserID) error {
	if slices.Contains(like, name) {
		return fmt.Errorf("%w: %q has an invite already", board.ErrNameTaken, name)
	}
	return fmt.Errorf("%w: %q looks like %q", board.ErrNameTaken, name, like[0])
}

// use returns the event for a use of the link, or nil if the link was used before.
func (b *Book) use(id string, name board.UserID, nowMs int64) (*event, error) {
	invite := b.byID[id]
	if err := check(invite, nowMs); err != nil {
		return nil, err
	}
	switch {
	case invite.UsedMs != 0:
		return nil, nil
	case invite.Name != "":
		name = invite.Name
	case name == "":
		return nil, board.ErrNameNeeded
	default:
		if like := b.names.Like(name); len(like) > 0 {
			return nil, taken(name, like)
		}
	}
	return &event{Kind: kindTaken, IDs: []string{id}, Names: []board.UserID{name}, AtMs: nowMs}, nil
}

// check returns nil for an invite that is valid, else why it is not. nil is no invite.
func check(invite *board.Invite, nowMs int64) error {
	switch {
	case invite == nil:
		return board.ErrInviteUnknown
	case invite.RevokedMs != 0:
		return board.ErrInviteRevoked
	case invite.Expired(nowMs):
		return board.ErrInviteExpired
	}
	return nil
}

// revoke decides to take invites back, named by id or by user; without an event when all of them are taken back already.
func (b *Book) revoke(wanted []string, by, why string, nowMs int64) (*event, error) {
	e := &event{Kind: kindRevoked, AtMs: nowMs, By: by, Why: why}
	for _, name := range wanted {
		invite, err := b.find(name)
		if err != nil {
			return nil, err
		}
		if invite.RevokedMs == 0 && !slices.Contains(e.IDs, invite.ID) {
			e.IDs = append(e.IDs, invite.ID)
		}
	}
	if len(e.IDs) == 0 {
		return nil, nil
	}
	return e, nil
}

// find returns the invite that an operator names by its id or by its user. Case and the way in which accents are stored do not matter;
// a name that only looks like another guest's is refused, because it may be a slip.
func (b *Book) find(name string) (*board.Invite, error) {
	user := board.UserID(name)
	if invite := cmp.Or(b.byID[name], b.byUser[user]); invite != nil {
		return invite, nil
	}
	like := b.names.Like(user)
	same := slices.DeleteFunc(slices.Clone(like), func(other board.UserID) bool { return usual(other) != usual(user) })
	switch {
	case len(same) == 1:
		return b.byUser[same[0]], nil
	case len(like) > 0:
		return nil, fmt.Errorf("%w: %q; did you mean one of these? %q", board.ErrInviteUnknown, name, like)
	}
	return nil, fmt.Errorf("%w: %q", board.ErrInviteUnknown, name)
}

// usual returns a name in small letters, as it would be stored today.
func usual(name board.UserID) string {
	if today, err := names.Parse(string(name)); err == nil {
		name = today
	}
	return name.FoldName()
}

// invites returns copies of the ones with the ids.
func (b *Book) invites(ids []string) []board.Invite {
	var list []board.Invite
	for _, id := range ids {
		list = append(list, *b.byID[id])
	}
	return list
}
