package auth

import (
	"net/http"
	"net/netip"
	"time"

	"github.com/placed-board/placed/transport/problem"
)

// RecordNetwork has to be called when somebody places a tile. It is cheap enough for every placement.
func (a *Authenticator) RecordNetwork(who Identity, network netip.Prefix) {
	a.deps.Networks.Record(who.User, network, who.sinceMs)
}

// checkNetwork refuses a newcomer from a closed network.
func (a *Authenticator) checkNetwork(r *http.Request) error {
	untilMs := a.deps.Networks.RefusedUntil(a.deps.Clients.Of(r).Network())
	if untilMs == 0 {
		return nil
	}
	closed := problem.New(problem.Network, "")
	closed.ClosedUntilMs = untilMs
	closed.Title = "New players cannot join from your network until " + time.UnixMilli(untilMs).UTC().Format("2 January, 15:04 UTC") + ". Ask the host for an invite."
	return closed
}
