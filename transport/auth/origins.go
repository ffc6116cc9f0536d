package auth

import (
	"net/http"

	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/transport/limit"
)

// Origins records which network each player comes from, so that the staff can close it to newcomers.
// It has nothing to do with HTTP's Origin header.
type Origins struct {
	clients  *limit.Clients
	networks *networks.Service
}

// Of returns where a request comes from.
func (o *Origins) Of(r *http.Request) networks.Origin {
	return networks.Origin{Network: o.clients.Of(r).TrustedNetwork(), Proxy: o.clients.HidingProxy(r)}
}

func (o *Origins) recordSignIn(r *http.Request, who Identity) {
	o.networks.SignedIn(who.User, o.Of(r))
}
