package roster

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// EntryWithLink is an entry of the registry, with its state and its personal link.
type EntryWithLink struct {
	board.NameEntry
	State string `json:"state"`          // "open", "used", "expired" or "revoked"
	Link  string `json:"link,omitempty"` // only if it is valid, and the caller may see it
	Code  string `json:"code,omitempty"` // of its card; only beside the link, and only for an invite without a role
}

// withLinks returns entries as the request's caller may see them.
func withLinks(r *http.Request, names naming.Directory, a *auth.Authenticator, list []board.NameEntry) []EntryWithLink {
	caller := route.CallerOf(r)
	nowMs := time.Now().UnixMilli()
	mode := a.Mode()
	shown := make([]EntryWithLink, len(list))
	for i, entry := range list {
		state := entry.State(nowMs)
		// A claimed name is valid only in the sign-in mode in which it was claimed. An invite has no mode.
		claimedInOtherMode := entry.SignIn != "" && entry.SignIn != string(mode)
		if claimedInOtherMode && entry.RevokedMs == 0 {
			state = "expired"
		}
		shown[i] = EntryWithLink{NameEntry: entry, State: state}
		valid := state == "open" || state == "used"
		if valid && mode.HasLinks() && maySeeLink(caller, &entry) {
			shown[i].Link = a.Links.URL(entry.ID)
			shown[i].Code = a.Signer().CardCode(&entry)
		}
	}
	nameAuthor := func(n naming.Namer, entry *EntryWithLink) { n.By(&entry.By) }
	return staff.ListWithNames(r.Context(), names, nameAuthor, shown)
}

// withLink is withLinks for one entry.
func withLink(r *http.Request, names naming.Directory, a *auth.Authenticator, entry board.NameEntry) EntryWithLink {
	return withLinks(r, names, a, []board.NameEntry{entry})[0]
}

// maySeeLink reports whether a caller may see the link of an entry, with which they could act under its name.
func maySeeLink(caller route.Caller, entry *board.NameEntry) bool {
	switch {
	case caller.Has(route.Operator):
		return true
	case !caller.Has(route.Host):
		return false
	case entry.HadRole && entry.UsedMs != 0:
		// The link is in use by somebody who has a role, or had one. If a former role did not count, a host could
		// remove the role, copy the link, and restore the role.
		return false
	case entry.Role == board.RoleHost:
		return entry.By == string(caller.User) // only the host who has made the link
	default:
		return true
	}
}
