package staff

import (
	"fmt"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// CheckOutranks refuses to act on a user whose role is at least as high as the caller's.
func CheckOutranks(r *http.Request, registry *people.Service, user board.UserID) error {
	role := registry.Roles.Of(user)
	callerOutranks := route.CallerOf(r).Role > route.RoleOf(role)
	if callerOutranks {
		return nil
	}
	name := NameOf(r.Context(), registry.Directory, user)
	return problem.New(problem.Forbidden, fmt.Sprintf("%s is a %s. A host has to remove that role first", name, role))
}
