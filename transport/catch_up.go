package transport

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/limit"
)

// A node's memory lags behind the changes on other nodes, but the staff must read their own writes on every node.
// So the node catches up before it serves them (route.Mount.CatchUp). This file says whose requests count.

// Another node may have just given a player a role, so players with a name may catch up at the desk too.
// All of them share one quota. When it is used up, the node judges their roles from memory.
const (
	candidatesBurst = 10
	candidateEvery  = time.Second
)

// catchUp has the function route.Mount.CatchUp for each kind of mount.
type catchUp struct {
	read       func(context.Context) context.Context // see Deps.CatchUp
	identifier *auth.Identifier
	candidates *limit.Quota[struct{}]
}

func newCatchUp(read func(context.Context) context.Context, identifier *auth.Identifier) *catchUp {
	if read == nil {
		read = func(ctx context.Context) context.Context { return ctx }
	}
	candidates := limit.NewQuota[struct{}](candidatesBurst, candidateEvery, "")
	return &catchUp{read: read, identifier: identifier, candidates: candidates}
}

// forOperator always catches up, because Server.serveOperator has checked the token.
func (c *catchUp) forOperator(r *http.Request) context.Context { return c.read(r.Context()) }

// atDesk catches up for the staff, and for those who may have just joined it.
func (c *catchUp) atDesk(r *http.Request) context.Context {
	who, err := c.identifier.Identify(r)
	if err != nil || who.User == "" || who.Anonymous {
		return r.Context()
	}
	if who.Role == board.RoleNone && c.candidates.Take(struct{}{}) != nil {
		return r.Context()
	}
	return c.read(r.Context())
}

// onPublicRoute catches up for the staff. Everybody else's request costs no read.
func (c *catchUp) onPublicRoute(r *http.Request) context.Context {
	if !c.identifier.SeemsStaff(r) {
		return r.Context()
	}
	return c.read(r.Context())
}
