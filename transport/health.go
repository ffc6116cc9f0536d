package transport

import (
	"context"
	"net/http"
	"net/netip"
	"sync/atomic"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/transport/httpjson"
)

// health tells load balancers whether the node is ready. A node is draining from the moment that it begins to stop.
type health struct {
	readiness   func() board.Readiness // of the actors
	othersServe func() bool            // reports whether another node can take placements
	duties      func() duty.Set
	draining    atomic.Bool
	proxies     []netip.Prefix // Config.TrustedProxies
	balancer    balancerWatch
}

// getLivez answers GET /livez. It succeeds while the process runs.
func getLivez(w http.ResponseWriter, _ *http.Request) error {
	return httpjson.Write(w, http.StatusOK, map[string]bool{"live": true})
}

// getReadyz answers GET /readyz: 200 while the node serves placements and is not draining, else 503 with the reasons.
func (h *health) getReadyz(w http.ResponseWriter, r *http.Request) error {
	readiness := h.withDraining(h.readiness())
	if r.URL.Query().Get("for") == "balancer" {
		return h.answerBalancer(w, r, readiness)
	}
	status := http.StatusOK
	if !readiness.Ready {
		status = http.StatusServiceUnavailable
	}
	return httpjson.Write(w, status, readiness)
}

// withDraining adds what only the server knows to the actors' readiness: a draining node is not ready.
func (h *health) withDraining(readiness board.Readiness) board.Readiness {
	readiness.Reasons = append([]string{}, readiness.Reasons...) // a copy, and never null in JSON
	if h.draining.Load() {
		readiness.Ready = false
		readiness.Reasons = append(readiness.Reasons, "draining")
	}
	return readiness
}

// refusesPlacements reports whether the node is draining, and no other node can take its placements.
func (h *health) refusesPlacements() bool { return h.draining.Load() && !h.othersServe() }

// status returns the board's status, completed with what only the server knows.
func (s *Server) status(ctx context.Context) board.Status {
	status := s.deps.Admin.Status(ctx)
	status.Sessions = s.sessions.Count()
	status.Watchers = s.live.Watchers()
	status.Readiness = s.health.withDraining(status.Readiness)
	status.Access = s.auth.Identifier.Access()
	status.Upgrade = s.deps.Upgrade()
	status.Warnings = append([]string{}, s.Warnings()...) // clients expect a list, never null
	if s.deps.OtherWarnings != nil {
		status.Warnings = append(status.Warnings, s.deps.OtherWarnings(status.Warnings)...)
	}
	for _, fault := range s.cluster(ctx).Faults {
		status.Warnings = append(status.Warnings, fault.String())
	}
	if s.deps.Replicas != nil {
		status.Replicas = s.deps.Replicas()
	}
	if s.deps.Backup != nil {
		status.Backup = s.deps.Backup()
	}
	return status
}

// Warnings returns what an operator should look at on this node, a sentence each.
func (s *Server) Warnings() []string {
	var warnings []string
	add := func(found ...string) {
		for _, warning := range found {
			if warning != "" {
				warnings = append(warnings, warning)
			}
		}
	}
	add(s.clients.Warnings()...)
	add(s.auth.Budgets.Warning())
	if s.deps.Certificates != nil {
		add(s.deps.Certificates.Warning())
	}
	add(s.deps.Groups.Warnings()...)
	add(s.deps.Workers.Warnings()...)
	add(s.past.Warnings()...)
	add(s.auth.Captcha.Warning())
	if s.deps.Warnings != nil {
		add(s.deps.Warnings()...)
	}
	return warnings
}
