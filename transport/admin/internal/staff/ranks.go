package staff

import (
	"fmt"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// CheckOutranks refuses to act on somebody whose role is as high as the caller's.
func CheckOutranks(r *http.Request, registry *people.Service, user board.UserID) error {
	if role := registry.RoleOf(user); route.RoleOf(role) >= route.CallerOf(r).Role {
		return problem.New(problem.Forbidden, fmt.Sprintf("%s is a %s. A host has to remove that role first", NameOf(r.Context(), registry, user), role))
	}
	return nil
}
