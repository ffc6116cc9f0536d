// Package event defines the events in the journal of package groups, with one type for each kind.
// It converts them to and from their stored form.
//
// Begin with Event. Only stored.go knows the stored form.
package event

import "github.com/placed-board/placed/board"

// Event is one commit of the journal.
type Event struct {
	Group board.GroupID // empty for Followed and Erased, which may concern many groups
	Body  Body

	// Attempt is random, so that a node recognises its own event.
	// If it is empty, the service sets Attempt and AtMs when it appends the event.
	Attempt string
	// RequestID is the idempotency.ID of the request that a new event completes, or "". It is stored in Attempt.
	RequestID string
	AtMs      int64
}

// Body says what has happened. It is one of the structs below.
//
//sumtype:decl
type Body interface{ isBody() }

// New returns an event about one group.
func New(group board.GroupID, body Body) *Event { return &Event{Group: group, Body: body} }

// Staff says which member of staff has made a decision, and why.
type Staff struct {
	By, Why string
}

// Staff returns who has made the event. By is empty unless the event is a decision of the staff.
func (e *Event) Staff() Staff {
	switch body := e.Body.(type) {
	case Renamed:
		return body.Staff
	case HandedOver:
		return body.Staff
	case TemplateDeleted:
		return body.Staff
	case Removed:
		return body.Staff
	case Restored:
		return body.Staff
	case Founded, EditorsSet, ListingSet, Uploaded, TemplatePut, Dissolved, Followed, Erased:
		// The staff never makes these.
	}
	return Staff{}
}

// Founded says that a player has founded the group.
type Founded struct {
	User board.UserID
	Name board.Name
}

// Renamed says that a player or the staff has renamed the group. It has either User or Staff.
type Renamed struct {
	User  board.UserID
	Staff Staff
	Name  board.Name
}

// EditorsSet says that a player has changed who edits the group.
type EditorsSet struct {
	User    board.UserID // 0.3.0 did not store it
	Editors []board.UserID
	// Appointed is the editor whom the event adds, if any. An earlier removal of that player no longer excludes them.
	Appointed board.UserID
}

// HandedOver says that the staff has made a player the founder.
type HandedOver struct {
	Staff   Staff
	Founder board.UserID
	Editors []board.UserID // the founder first
}

// ListingSet says that the founder has put the group into the directory, or taken it out.
type ListingSet struct {
	User   board.UserID
	Listed bool
}

// Uploaded counts a picture that is about to be stored.
type Uploaded struct {
	Bytes int
}

// TemplatePut says that an editor has added or changed a template.
type TemplatePut struct {
	Template board.Template

	// 0.3.0 stored neither of these.
	User board.UserID
	Base uint64 // the template's version that the editor has read
}

// TemplateDeleted says that an editor or the staff has deleted a template.
// It has either User or Staff. In 0.3.0 it had neither.
type TemplateDeleted struct {
	User     board.UserID
	Staff    Staff
	Template board.Template
}

// Dissolved says that the founder has ended the group for good.
type Dissolved struct{}

// Removed says that the staff has hidden the group.
type Removed struct {
	Staff Staff
}

// Restored undoes Removed.
type Restored struct {
	Staff Staff
}

// Followed says which group each of some players follows now.
type Followed struct {
	Follows map[board.UserID]board.GroupID // "" for none
}

// Erased takes an erased player out of all groups.
type Erased struct {
	User board.UserID
}

func (Founded) isBody()         {}
func (Renamed) isBody()         {}
func (EditorsSet) isBody()      {}
func (HandedOver) isBody()      {}
func (ListingSet) isBody()      {}
func (Uploaded) isBody()        {}
func (TemplatePut) isBody()     {}
func (TemplateDeleted) isBody() {}
func (Dissolved) isBody()       {}
func (Removed) isBody()         {}
func (Restored) isBody()        {}
func (Followed) isBody()        {}
func (Erased) isBody()          {}
