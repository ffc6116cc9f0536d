package route

import (
	"net/http"

	"github.com/placed-board/placed/board"
)

// Role says what a caller may do. Each role includes those before it.
type Role uint8

// The roles. The zero Role may do nothing. Somebody who is banned has SignedIn, even if they are a host.
const (
	Stranger  Role = iota + 1 // everybody, even on a private board. Only for what people need to sign in
	Anyone                    // may see the board. On a private board, that takes a sign-in
	SignedIn                  // has an identity, which may be anonymous or banned
	Player                    // signed in, and not banned
	Named                     // a Player who is not anonymous
	Moderator                 // a Player with board.RoleModerator
	Host                      // a Player with board.RoleHost
	Operator                  // has the admin token
)

// RoleOf returns the Role of somebody who has a name and is not banned. It never returns Operator.
func RoleOf(role board.Role) Role {
	switch role {
	case board.RoleModerator:
		return Moderator
	case board.RoleHost:
		return Host
	}
	return Named
}

// Caller is who has sent a request. The zero Caller may do nothing.
type Caller struct {
	User board.UserID // empty for an operator, because all operators share one token
	Role Role
	// Identity is the auth.Identity of a user. Read it with auth.IdentityOf: this package cannot import that one.
	Identity any
}

// Has reports whether the caller has a role or a higher one.
func (c Caller) Has(needed Role) bool { return c.Role >= max(needed, Stranger) }

type callerKey struct{}

// CallerOf returns the caller of a route that needs SignedIn or more.
// For any other request, it returns the zero Caller.
func CallerOf(r *http.Request) Caller {
	caller, _ := r.Context().Value(callerKey{}).(Caller)
	return caller
}
