package transport

import (
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// identifyPlayer returns the caller of a public route, or tells them why they may not call it. The desk has its own explanations.
func (s *Server) identifyPlayer(w http.ResponseWriter, r *http.Request, needed route.Role) (route.Caller, error) {
	caller, err := s.auth.Caller(r, needed)
	placing := r.URL.Path == placementsPath
	switch {
	case err != nil && placing: // a page that polls then places as a new guest
		s.auth.DropBadCookie(w, r, caller.Identity.(auth.Identity), err)
	case err != nil || caller.Has(needed):
	case caller.User == "" && (placing || r.URL.Path == ownRanksPath): // these routes were released with another code
		err = problem.Refusal(board.CodeSignIn, 0)
	case caller.User == "":
		err = problem.New(problem.Token, "sign in first")
	case !caller.Has(route.Player):
		err = problem.Refusal(board.CodeBanned, 0)
	default:
		err = problem.New(problem.Forbidden, "choose a name first")
	}
	return caller, err
}
