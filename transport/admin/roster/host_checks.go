package roster

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// The checks in this file protect hosts from themselves and from each other. Operators pass them all.
// A target is the text by which a request names the person to change: a name, a user's ID or an entry's ID.

// checkNotSelf keeps hosts from locking themselves out by changing their own role or link.
func checkNotSelf(r *http.Request, registry *people.Service, targets ...string) error {
	caller := route.CallerOf(r)
	if caller.Has(route.Operator) {
		return nil
	}
	const anyEntryID = ""
	own, _ := registry.Directory.EntryOf(r.Context(), caller.User, anyEntryID)
	own.User = caller.User // also if the entry could not be read
	if isTargeted(r.Context(), registry, own, targets) {
		return problem.New(problem.Forbidden, "this would lock you out. Ask another host to change your role or link")
	}
	return nil
}

// checkTargetsNoHost keeps hosts from erasing a host, or ending a host's link.
// It protects former hosts too, because hosts can remove each other's role.
func checkTargetsNoHost(r *http.Request, registry *people.Service, targets ...string) error {
	if route.CallerOf(r).Has(route.Operator) {
		return nil
	}
	if err := checkNotSelf(r, registry, targets...); err != nil {
		return err
	}
	for _, host := range registry.Roles.EverHosts() { // the entries of current and former hosts
		name := board.Name(staff.NameOf(r.Context(), registry.Directory, host.User))
		host.SetName(name)
		if slices.Contains(targets, string(host.User)) || isTargeted(r.Context(), registry, host, targets) {
			detail := fmt.Sprintf("%s is a host, or has been one. Ask an operator to do this with placed ctl", name)
			return problem.New(problem.Forbidden, detail)
		}
	}
	return nil
}

// isTargeted reports whether one of the targets is the entry's ID, or a name of its user.
func isTargeted(ctx context.Context, registry *people.Service, entry board.NameEntry, targets []string) bool {
	return slices.ContainsFunc(targets, func(target string) bool {
		owner, _ := registry.Directory.Owner(ctx, board.Name(target)) // finds former names too
		return target == entry.ID || owner.User == entry.User || names.Same(board.Name(target), entry.FullName())
	})
}
