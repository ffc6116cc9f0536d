package auth

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/transport/problem"
)

// Origin returns where a request comes from.
func (a *Authenticator) Origin(r *http.Request) networks.Origin {
	return networks.Origin{Network: a.deps.Clients.Of(r).Network(), Proxy: a.deps.Clients.HidingProxy(r)}
}

// RecordNetwork has to be called when somebody places a tile. It is cheap enough for every placement.
// Pass its result on with the placement; see networks.Service.Record.
func (a *Authenticator) RecordNetwork(who Identity, from networks.Origin) (onTurn func(turn uint64, previousMs int64)) {
	return a.deps.Networks.Record(who.User, from, who.sinceMs)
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
