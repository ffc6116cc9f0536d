package event

import (
	"encoding/json"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// This file converts between an Event and its stored form. Journals keep that form for ever, so it never changes.

// kind is the stored name of a Body's type.
type kind string

const (
	kindFounded  kind = "founded"
	kindRenamed  kind = "renamed"
	kindEditors  kind = "editors" // HandedOver if it has HandedBy, and otherwise EditorsSet
	kindListed   kind = "listed"
	kindUpload   kind = "upload"
	kindTemplate kind = "template"
	kindDeleted  kind = "deleted"
	kindRemoved  kind = "removed" // Removed if it has By, and otherwise Dissolved
	kindRestored kind = "restored"
	kindFollows  kind = "follows"
	kindErased   kind = "erased"
)

// stored is the JSON of an event. All kinds share it, and each uses a few of its fields.
type stored struct {
	Kind    kind   `json:"kind"`
	Attempt string `json:"attempt"`
	AtMs    int64  `json:"at_ms"`

	Group     board.GroupID                  `json:"group,omitempty"`
	User      board.UserID                   `json:"user,omitempty"`
	Name      board.Name                     `json:"name,omitempty"`
	Editors   []board.UserID                 `json:"editors,omitempty"`
	Listed    bool                           `json:"listed,omitempty"`
	Bytes     int                            `json:"bytes,omitempty"`
	Template  board.Template                 `json:"template,omitzero"`
	Base      uint64                         `json:"base,omitempty"`
	Follows   map[board.UserID]board.GroupID `json:"follows,omitempty"`
	By        string                         `json:"by,omitempty"`
	Why       string                         `json:"why,omitempty"`
	Appointed board.UserID                   `json:"appointed,omitempty"`
	// HandedBy is the member of staff who has made User the founder. Without it, the event is User's own takeover.
	HandedBy string `json:"handed_by,omitempty"`
}

// Encode returns the stored form of an event.
func Encode(e *Event) ([]byte, error) {
	s := toStored(e.Body)
	s.Attempt = e.Attempt
	s.AtMs = e.AtMs
	s.Group = e.Group
	return json.Marshal(s)
}

// toStored returns the kind and its fields.
func toStored(body Body) stored {
	var s stored
	switch b := body.(type) {
	case Founded:
		s = stored{Kind: kindFounded, User: b.User, Name: b.Name}
	case Renamed:
		s = stored{Kind: kindRenamed, User: b.User, Name: b.Name, By: b.Staff.By, Why: b.Staff.Why}
	case EditorsSet:
		s = stored{Kind: kindEditors, User: b.User, Editors: b.Editors, Appointed: b.Appointed}
	case HandedOver:
		s = stored{
			Kind: kindEditors, User: b.Founder, Editors: b.Editors, Appointed: b.Founder,
			HandedBy: b.Staff.By, Why: b.Staff.Why,
		}
	case ListingSet:
		s = stored{Kind: kindListed, User: b.User, Listed: b.Listed}
	case Uploaded:
		s = stored{Kind: kindUpload, Bytes: b.Bytes}
	case TemplatePut:
		s = stored{Kind: kindTemplate, User: b.User, Template: b.Template, Base: b.Base}
	case TemplateDeleted:
		s = stored{Kind: kindDeleted, User: b.User, Template: b.Template, By: b.Staff.By, Why: b.Staff.Why}
	case Dissolved:
		s = stored{Kind: kindRemoved}
	case Removed:
		s = stored{Kind: kindRemoved, By: b.Staff.By, Why: b.Staff.Why}
	case Restored:
		s = stored{Kind: kindRestored, By: b.Staff.By, Why: b.Staff.Why}
	case Followed:
		s = stored{Kind: kindFollows, Follows: b.Follows}
	case Erased:
		s = stored{Kind: kindErased, User: b.User}
	}
	return s
}

// Decode reads a stored event. The error wraps store.ErrFormat if the event needs a newer release,
// and store.ErrCorrupt if it is malformed.
func Decode(value []byte) (*Event, error) {
	var s stored
	if err := json.Unmarshal(value, &s); err != nil {
		return nil, fmt.Errorf("%w: %w", store.ErrCorrupt, err)
	}
	body, err := s.body()
	if err != nil {
		return nil, err
	}
	return &Event{Group: s.Group, Body: body, Attempt: s.Attempt, AtMs: s.AtMs}, nil
}

func (s *stored) body() (Body, error) {
	staff := Staff{By: s.By, Why: s.Why}
	switch s.Kind {
	case kindFounded:
		return Founded{User: s.User, Name: s.Name}, nil
	case kindRenamed:
		return Renamed{User: s.User, Staff: staff, Name: s.Name}, nil
	case kindEditors:
		if len(s.Editors) == 0 {
			return nil, fmt.Errorf("%w: the group %q has no editors", store.ErrCorrupt, s.Group)
		}
		if s.HandedBy != "" {
			return HandedOver{Staff: Staff{By: s.HandedBy, Why: s.Why}, Founder: s.User, Editors: s.Editors}, nil
		}
		return EditorsSet{User: s.User, Editors: s.Editors, Appointed: s.Appointed}, nil
	case kindListed:
		return ListingSet{User: s.User, Listed: s.Listed}, nil
	case kindUpload:
		return Uploaded{Bytes: s.Bytes}, nil
	case kindTemplate:
		return TemplatePut{User: s.User, Template: s.Template, Base: s.Base}, nil
	case kindDeleted:
		return TemplateDeleted{User: s.User, Staff: staff, Template: s.Template}, nil
	case kindRemoved, kindRestored:
		if s.By == "" {
			return Dissolved{}, nil
		}
		if s.Kind == kindRestored {
			return Restored{Staff: staff}, nil
		}
		return Removed{Staff: staff}, nil
	case kindFollows:
		return Followed{Follows: s.Follows}, nil
	case kindErased:
		return Erased{User: s.User}, nil
	}
	return nil, fmt.Errorf("%w: an event of the unknown kind %q", store.ErrFormat, s.Kind)
}
