package people

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/store"
)

// CountMax is how many valid invites a board may have. Claims do not count, and neither do revoked and expired invites.
const CountMax = 100_000

// idBytes is the size of an entry's ID, which is written in hexadecimal.
const idBytes = 8

// Registry is the state after the journal's events up to a version. It does no I/O and reads no clock.
// Its entries have no names: the journal or a row says what their users are called now.
type Registry struct {
	signIn  string // the node's sign-in mode: open, invite, accounts, jwt or proxy. It affects decisions, never how events are applied
	version uint64
	level   int // the board's; see level.go

	createdMs int64 // when the board was created or reset

	list           []*board.NameEntry // oldest first
	byID           map[string]*board.NameEntry
	byUser         map[board.UserID]*board.NameEntry // each user's newest entry
	byAccount      map[string]board.UserID           // only for claims in the journal, as is passwordHashes
	passwordHashes map[string]string                 // by entry ID
	beganAsRow     map[string]bool                   // the IDs of entries that a claim has made, and whose times are in its row
	linkReplaced   map[board.UserID]bool             // users who have got a new link
	takenOver      map[board.UserID]bool             // those whose new link went to another person. Their accounts no longer sign them in
	lockedOut      map[board.UserID]bool             // see sign_out.go
	names          journalNames

	room    string // the seed of the room code, which is a shared password for new players
	hadHost bool
	actions []board.Action
	reports reports
	bans    banHistory
	bulk    bulkActions

	corrections   map[string]board.EventCorrection // of finished events, by the ID of the job that ended them
	correctionLog []Correction                     // in the order of the journal
}

// hasRows reports whether players' claims may be in rows.
func (reg *Registry) hasRows() bool { return reg.level >= feature.NameRows.Level }

// newRegistry returns the registry before the first event.
func newRegistry() *Registry {
	reg := &Registry{
		byID: map[string]*board.NameEntry{}, byUser: map[board.UserID]*board.NameEntry{}, byAccount: map[string]board.UserID{},
		passwordHashes: map[string]string{}, linkReplaced: map[board.UserID]bool{}, takenOver: map[board.UserID]bool{}, names: newJournalNames(),
		reports: reports{sentMs: map[board.UserID][]int64{}}, bans: banHistory{byUser: map[board.UserID][]banRecord{}},
		bulk: bulkActions{byTime: map[int64]*board.BulkAction{}}, beganAsRow: map[string]bool{},
		corrections: map[string]board.EventCorrection{}, lockedOut: map[board.UserID]bool{},
	}
	reg.reports.removed = reg.removed
	return reg
}

// isExternal reports whether names come from an identity provider or a proxy in a sign-in mode.
func isExternal(signIn string) bool { return signIn == "jwt" || signIn == "proxy" }

// apply applies the next event, and returns the users whose sign-ins it ends. An event that contradicts the state is corrupt, and changes
// nothing.
func (reg *Registry) apply(version uint64, e *event) (signedOut []board.UserID, _ error) {
	if version != reg.version+1 {
		return nil, fmt.Errorf("people: event %d after %d: %w", version, reg.version, store.ErrCorrupt)
	}
	if err := reg.validate(e); err != nil {
		return nil, fmt.Errorf("people: event %d: %w: %w", version, store.ErrCorrupt, err)
	}
	reg.version = version
	reg.hadHost = reg.hadHost || e.Role == board.RoleHost
	switch e.Kind {
	case kindUpgraded:
		reg.level = max(reg.level, e.Level, 1)
	case kindRenamed:
		reg.names.rename(e.Users[0], e.Names[0], isExternal(e.SignIn))
	case kindErased:
		reg.names.erase(e.Users[0], e.Names[0], e.AtMs)
		signedOut = e.Users
	case kindRoom:
		reg.room = e.Room
	case kindEventCorrected:
		reg.applyCorrection(e)
	}
	if e.moderates() {
		reg.applyModeration(e)
	}
	for i := range e.IDs {
		if user := reg.applyTo(e, i); user != "" {
			signedOut = append(signedOut, user)
		}
	}
	reg.recordAction(e)
	return signedOut, nil
}

// applyTo applies the event to its i-th entry, and returns the user whose sign-ins end, if any.
func (reg *Registry) applyTo(e *event, i int) (signedOut board.UserID) {
	entry := reg.byID[e.IDs[i]]
	if entry == nil {
		entry = reg.addEntry(e, i)
	}
	if entry.User == "" && e.user(i) != "" { // a new entry, or an invite without a name at its first use
		signedOut = reg.assignUser(entry, e, i)
	}
	switch e.Kind {
	case kindLinkUsed:
		entry.UsedMs = e.AtMs
	case kindRole:
		entry.Role = e.Role
	case kindRevoked:
		entry.RevokedMs, signedOut = e.AtMs, entry.User
	}
	switch {
	case e.Kind == kindRevoked && isExternal(e.SignIn):
		reg.lockedOut[entry.User] = true
	case e.overridesOwner():
		delete(reg.lockedOut, entry.User)
	}
	entry.HadRole = entry.HadRole || entry.Role != board.RoleNone
	entry.WasHost = entry.WasHost || entry.Role == board.RoleHost
	return signedOut
}

// addEntry adds an entry without a user. If the event does not create the entry, it is the first event about a claim.
// The entry's times then stay in the claim's row.
func (reg *Registry) addEntry(e *event, i int) *board.NameEntry {
	entry := &board.NameEntry{ID: e.IDs[i], SignIn: at(e.Modes, i), UsedMs: e.AtMs}
	reg.list = append(reg.list, entry)
	reg.byID[entry.ID] = entry
	if !e.creates() {
		reg.beganAsRow[entry.ID] = true
		return entry
	}
	entry.AtMs, entry.WaitMs, entry.ExpiresMs = cmp.Or(e.SinceMs, e.AtMs), e.WaitMs, e.ExpiresMs
	entry.By, entry.Why, entry.Role = e.By, e.Why, e.Role
	if e.Kind == kindCreated || e.Kind == kindNewLink && !e.isOwnRequest() {
		entry.UsedMs = 0 // somebody else has made the link, and still has to hand it over
	}
	if e.Kind == kindClaimed || e.External {
		entry.SignIn = e.SignIn
	}
	if e.PasswordHash != "" {
		reg.passwordHashes[entry.ID] = e.PasswordHash
	}
	return entry
}

// assignUser gives an entry to its user. It returns the user if that ends the sign-ins by an earlier entry.
func (reg *Registry) assignUser(entry *board.NameEntry, e *event, i int) (signedOut board.UserID) {
	user := e.user(i)
	entry.User = user
	previous := reg.byUser[user]
	if previous != nil && !e.overridesOwner() || reg.byAccount[e.Account] != "" {
		// This happens only after a restore, which appends the newer events of the replaced board to the journal of the backup.
		// The earlier owner keeps the name or the account.
		entry.RevokedMs = e.AtMs
		return ""
	}
	reg.byUser[user] = entry
	reg.names.setFirst(user, at(e.Names, i))
	if e.Account != "" {
		reg.byAccount[e.Account] = user
	}
	hadEntry := previous != nil || at(e.Users, i) != "" // the event has Users if the earlier entry may be in a row
	if !hadEntry || !e.overridesOwner() {
		return ""
	}
	if previous != nil {
		previous.RevokedMs = cmp.Or(previous.RevokedMs, e.AtMs)
	}
	reg.linkReplaced[user] = true
	switch {
	case e.Kind == kindFirstHost && (len(e.Users) > 0 || previous != nil && previous.ID == e.Replaces):
		return "" // a player has become the first host, and their page reconnects by itself
	case e.Kind != kindNewLink:
		reg.takenOver[user] = true
	}
	return user
}

// validate checks that the event is well formed and can be applied to the registry.
func (reg *Registry) validate(e *event) error {
	if err := e.validate(); err != nil {
		return err
	}
	for i, id := range e.IDs {
		// The ID of a claim or of the first host may appear twice after a restore appends one journal to another. The repeat changes nothing.
		_, exists := reg.byID[id]
		duplicate := exists && e.Kind == kindCreated || slices.Contains(e.IDs[:i], id)
		missing := !exists && !e.creates() && at(e.Users, i) == ""
		if duplicate || missing {
			return fmt.Errorf("%s: entry %q", e.Kind, id)
		}
	}
	return nil
}

// about returns an event about entries. If the journal does not know one of them, the event also says whose they are, but not their names.
func (reg *Registry) about(k kind, entries ...*board.NameEntry) *event {
	e := &event{Kind: k}
	for _, entry := range entries {
		e.IDs = append(e.IDs, entry.ID)
	}
	if slices.ContainsFunc(e.IDs, func(id string) bool { return reg.byID[id] == nil }) {
		for _, entry := range entries {
			e.Users, e.Modes = append(e.Users, entry.User), append(e.Modes, entry.SignIn)
		}
	}
	return e
}

// checkCapacity returns an error unless count more invites fit.
func (reg *Registry) checkCapacity(count int, nowMs int64) error {
	if len(reg.list)+count <= CountMax {
		return nil
	}
	valid := 0
	for _, entry := range reg.list {
		if entry.SignIn == "" && entry.RevokedMs == 0 && !entry.Expired(nowMs) && !reg.names.isErased(entry.User) {
			valid++
		}
	}
	if valid+count > CountMax {
		return fmt.Errorf("%w: the board has %d of at most %d. Revoke those that nobody needs", board.ErrRegistryFull, valid, CountMax)
	}
	return nil
}

// validInMode reports whether an entry is valid in the node's sign-in mode. A name claimed in open mode gives no access in invite mode.
func (reg *Registry) validInMode(entry *board.NameEntry) bool {
	madeByHost := entry.SignIn == "" // such an entry is valid in every mode that has links
	return entry.SignIn == reg.signIn || madeByHost && !isExternal(reg.signIn)
}

// check returns nil for a valid entry, or else the reason why it is invalid. entry may be nil.
func (reg *Registry) check(entry *board.NameEntry, nowMs int64) error {
	switch {
	case entry == nil:
		return board.ErrEntryUnknown
	case entry.RevokedMs != 0 || reg.names.isErased(entry.User):
		return board.ErrEntryRevoked
	case entry.Expired(nowMs):
		return board.ErrEntryExpired
	case !reg.validInMode(entry):
		return fmt.Errorf("%w: people sign in to this board in another way now", board.ErrEntryExpired)
	}
	return nil
}
