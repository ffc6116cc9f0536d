package transport

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
)

// metrics are the server's counters. Labels have fixed values, and every series starts at zero.
type metrics struct {
	requests *prometheus.CounterVec // by route
	// boardRequests is the series of requests for the board route, cached to save a lookup.
	boardRequests prometheus.Counter
	reloads       map[string]prometheus.Counter // reloaded files, by kind
	reloadsFailed map[string]prometheus.Counter
	adminCalls    map[string]prometheus.Counter // by result
}

// Labels of the metrics.
const (
	reloadCertificate = "certificate" // of TLS
	reloadAccounts    = "accounts"
	reloadKeys        = "jwt_keys" // of the identity provider
	adminOK           = "ok"
	adminDenied       = "denied"
)

func newMetrics(set *counters.Set, certificateExpiry func() float64) *metrics {
	m := &metrics{
		reloads: set.Vec("placed_reloads_total", "Changed files that were reloaded, by kind.", "what",
			reloadCertificate, reloadKeys, reloadAccounts),
		reloadsFailed: set.Vec("placed_reloads_failed_total", "Changed files that failed to reload, by kind.", "what",
			reloadCertificate, reloadKeys, reloadAccounts),
		adminCalls: set.Vec("placed_admin_requests_total", "Requests on the operators' listener, by result.", "result",
			adminOK, adminDenied),
	}
	m.requests = prometheus.NewCounterVec(prometheus.CounterOpts{Name: "placed_http_requests_total", Help: "Requests on the public listener, by route."}, []string{"route"})
	set.Add(m.requests)
	set.Add(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "placed_tls_certificate_end_seconds", Help: "When the certificate expires, in Unix seconds; 0 without one."},
		certificateExpiry))
	return m
}
