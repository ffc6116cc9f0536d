package roster

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// EntryWithLink is an entry of the registry, with its state and its personal link.
type EntryWithLink struct {
	board.NameEntry
	State string `json:"state"`
	Link  string `json:"link,omitempty"` // only for a valid entry
}

// withLinks adds states, and links unless the caller is only a moderator. The desk never shows a used link that has or had a role. Otherwise a host could
// remove the role, copy the link, restore the role, and act under that name.
// It shows a host's unused link only to the host who has made it.
func withLinks(r *http.Request, registry *people.Service, signIn *auth.Authenticator, entries []board.NameEntry) []EntryWithLink {
	caller := route.CallerOf(r)
	atDesk, isHost := !caller.Has(route.Operator), caller.Has(route.Host)
	ofOtherHosts := map[string]bool{} // by ID
	for _, entry := range entries {
		ofOtherHosts[entry.ID] = entry.Role == board.RoleHost && entry.By != string(caller.User)
	}
	entries = staff.ListWithNames(r.Context(), registry, func(n naming.Namer, entry *board.NameEntry) { n.By(&entry.By) }, entries)
	now, mode := time.Now().UnixMilli(), signIn.Mode()
	list := make([]EntryWithLink, 0, len(entries))
	for _, entry := range entries {
		v := EntryWithLink{NameEntry: entry, State: entry.State(now)}
		if entry.RevokedMs == 0 && entry.SignIn != "" && entry.SignIn != string(mode) {
			v.State = "expired" // it was claimed in another sign-in mode
		}
		secret := !isHost || atDesk && (entry.HadRole && entry.UsedMs != 0 || ofOtherHosts[entry.ID])
		if !secret && mode.HasLinks() && (v.State == "open" || v.State == "used") {
			v.Link = signIn.Links.URL(entry.ID)
		}
		list = append(list, v)
	}
	return list
}
