package transport

import (
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/page"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// identifyPlayer returns the caller of a public route, or tells them why they may not call it. The desk has its own explanations.
func (s *Server) identifyPlayer(w http.ResponseWriter, r *http.Request, needed route.Role) (route.Caller, error) {
	if needed == route.Anyone && !s.private() {
		return route.Caller{Role: route.Anyone}, nil
	}
	placing := r.URL.Path == placementsPath
	caller, err := s.auth.Identifier.Caller(r, needed)
	switch {
	case err != nil && placing: // a page that polls then places as a new guest
		s.auth.Issuer.DropBadCookie(w, r, caller.Identity.(auth.Identity), err)
	case err != nil || caller.Has(needed):
	case needed == route.Anyone:
		err = problem.New(problem.Private, "")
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

// refusePlayer answers with an error of identifyPlayer. A browser that opens another page of a private board goes to the index, to sign in.
func (s *Server) refusePlayer(w http.ResponseWriter, r *http.Request, err error) {
	switch {
	case page.OpensPage(r) && problem.From(err).Status == http.StatusUnauthorized:
		s.page.RedirectToSignIn(w, r)
	case !problem.Navigates(r) && slices.ContainsFunc(s.routes2017(), func(old route.Route) bool { return old.Pattern() == r.Pattern }):
		s.failLegacy(w, err)
	default:
		s.problems.Write(w, r, err)
	}
}

// maySeeBoard is false for a visitor of a private board who is not signed in.
func (s *Server) maySeeBoard(w http.ResponseWriter, r *http.Request) bool {
	_, err := s.identifyPlayer(w, r, route.Anyone)
	return err == nil
}
