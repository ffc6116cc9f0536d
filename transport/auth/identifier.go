package auth

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// banTimeout is how long a request waits for its caller's shard. After that, the recorded history of bans decides.
const banTimeout = time.Second

// Caller returns the sender of a request with their role. It is the only source of roles on the public listener.
// It looks no further than the route needs. So most requests cost no lookup of a ban, and the staff is a player on players' routes.
// With an error of Identify, the caller has the identity that Identify has returned.
func (a *Authenticator) Caller(r *http.Request, needed route.Role) (route.Caller, error) {
	who, err := a.Identify(r)
	caller := route.Caller{User: who.User, Identity: who}
	switch {
	case err != nil:
	case who.User == "" && a.deps.Board.Settings().Private:
		caller.Role = route.Stranger
	case who.User == "":
		caller.Role = route.Anyone
	case needed <= route.SignedIn || a.banned(r.Context(), who.User):
		caller.Role = route.SignedIn
	case who.Anonymous:
		caller.Role = route.Player
	case needed <= route.Named:
		caller.Role = route.Named
	default:
		caller.Role = route.RoleOf(who.Role)
	}
	return caller, err
}

// IdentityOf returns who has called a route that needs a sign-in.
func IdentityOf(r *http.Request) Identity {
	who, _ := route.CallerOf(r).Identity.(Identity)
	return who
}

// isBanned reports whether an identity is somebody's, and that user is banned.
func (a *Authenticator) isBanned(r *http.Request, who Identity) bool {
	return who.User != "" && a.banned(r.Context(), who.User)
}

// errBannedName refuses a name to a banned player. It would put their words on their tiles, or let them leave the ban.
func errBannedName() error {
	refusal := problem.Refusal(board.CodeBanned, 0)
	refusal.Title = "You cannot choose a name while you are banned."
	return refusal
}

// banned reports whether a user is banned. A shard that does not answer must neither keep a moderator from pausing the board, nor
// lift a ban.
func (a *Authenticator) banned(ctx context.Context, user board.UserID) bool {
	ctx, cancel := context.WithTimeout(ctx, banTimeout)
	defer cancel()
	status, err := a.deps.Status.UserStatus(ctx, user)
	if err != nil {
		status.BannedUntil = a.deps.Registry.RecordedBan(user).UntilMs
	}
	return status.BannedUntil > time.Now().UnixMilli()
}
