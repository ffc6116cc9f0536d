package transport

import (
	"log/slog"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
)

// metrics are the server's counters. Labels have fixed values, and every series starts at zero.
type metrics struct {
	requests *prometheus.CounterVec // on the public listener, by route

	// Three of the counters in the vector above.
	boardRequests    prometheus.Counter // kept here, which saves the busiest route a lookup
	fileRequests     prometheus.Counter // for any file of the page
	unroutedRequests prometheus.Counter // for neither a route nor a file

	adminCalls    map[string]prometheus.Counter // by result
	reloads       map[string]prometheus.Counter // by kind of file
	reloadsFailed map[string]prometheus.Counter // by kind of file
}

// The results of checking an operator's token.
const (
	adminOK     = "ok"
	adminDenied = "denied"
)

// The kinds of files that are read again when they change.
const (
	reloadCertificate = "certificate" // of TLS
	reloadAccounts    = "accounts"
	reloadKeys        = "jwt_keys" // of the identity provider
)

func newMetrics(set *counters.Set) *metrics {
	requests := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "placed_http_requests_total",
		Help: "Requests on the public listener, by route.",
	}, []string{"route"})
	set.Add(requests)
	return &metrics{
		requests:         requests,
		boardRequests:    requests.WithLabelValues("GET " + boardPath),
		fileRequests:     requests.WithLabelValues("GET /{name}"),
		unroutedRequests: requests.WithLabelValues("none"),
		adminCalls: set.Vec("placed_admin_requests_total", "Requests on the operators' listener, by result.",
			"result", adminOK, adminDenied),
		reloads: set.Vec("placed_reloads_total", "Changed files that were reloaded, by kind.",
			"what", reloadCertificate, reloadKeys, reloadAccounts),
		reloadsFailed: set.Vec("placed_reloads_failed_total", "Changed files that failed to reload, by kind.",
			"what", reloadCertificate, reloadKeys, reloadAccounts),
	}
}

// certificateGauge returns the metric for the expiry of the certificate.
func certificateGauge(expirySeconds func() float64) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "placed_tls_certificate_end_seconds",
		Help: "When the certificate expires, in Unix seconds; 0 without one.",
	}, expirySeconds)
}

// onReload returns a callback that counts and logs the reloads of one kind of file.
func (m *metrics) onReload(kind string, log *slog.Logger) func(error) {
	return func(err error) {
		if err != nil {
			m.reloadsFailed[kind].Inc()
			log.Warn("cannot reload changed files; keeping the previous ones", "what", kind, "err", err)
			return
		}
		m.reloads[kind].Inc()
		log.Info("reloaded", "what", kind)
	}
}
