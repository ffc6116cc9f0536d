package desk

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// lookupTimeout bounds a lookup that a request can do without. The request then continues without the result.
const lookupTimeout = time.Second

// gate runs next only for people with the needed role, under their name and within the timeout.
func (d *Desk) gate(needed board.Role, timeout time.Duration, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", httpjson.CacheNone)
		w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
		caller, p := d.authorize(r, needed)
		if p != nil {
			d.problems.Write(w, p)
			return
		}
		ctx, cancel := context.WithTimeout(admin.WithCaller(r.Context(), caller), timeout)
		defer cancel()
		next(w, r.WithContext(ctx))
	}
}

// authorize returns the caller of a request, or the reason to refuse it.
func (d *Desk) authorize(r *http.Request, needed board.Role) (admin.Caller, *problem.Problem) {
	asWrite := *r
	asWrite.Method = http.MethodPost // the origin check allows every GET, but other sites must not start searches or downloads either
	if d.origins.Check(&asWrite) != nil {
		return admin.Caller{}, problem.New(problem.Origin, "open the board at its own address to moderate")
	}
	who, p := d.deps.Auth.Identify(r)
	switch {
	case p != nil:
	case who.User == "":
		p = problem.New(problem.Token, "open your personal link to sign in")
	case who.Role == board.RoleNone:
		p = problem.New(problem.Role, d.whyNoRole(who.User))
	case !who.Role.Includes(needed):
		p = problem.New(problem.Role, "ask a host to do this")
	case r.Method != http.MethodGet && d.banned(r.Context(), who.User):
		p = problem.New(problem.Forbidden, "you are banned. Ask a host to lift the ban")
	}
	return admin.Caller{Name: who.User, Role: who.Role}, p
}

// whyNoRole tells a user without a role who removed it, or how to get one.
func (d *Desk) whyNoRole(user board.UserID) string {
	for _, action := range slices.Backward(d.deps.Records.Actions()) {
		if action.Kind != board.ActionRole || action.Name != user {
			continue
		}
		if action.Role == board.RoleNone {
			return action.By + " removed your role. Ask a host if you need it again"
		}
		break
	}
	return "ask a host for a moderator's link, and open it in this browser"
}

// banned reports whether a user is known to be banned. A shard that does not answer must not keep a moderator from pausing the board.
func (d *Desk) banned(ctx context.Context, user board.UserID) bool {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	status, err := d.deps.Users.UserStatus(ctx, user)
	return err == nil && status.BannedUntil > time.Now().UnixMilli()
}
