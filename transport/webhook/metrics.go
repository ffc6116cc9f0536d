package webhook

import "github.com/prometheus/client_golang/prometheus"

// Labels of placed_webhook_messages_total.
const (
	resultSent    = "sent"
	resultRetried = "retried" // counted for each retry
	resultDropped = "dropped"
)

type metrics struct {
	messages *prometheus.CounterVec // by webhook and result
	failing  *prometheus.GaugeVec   // by webhook
}

func newMetrics(registry prometheus.Registerer) *metrics {
	m := &metrics{
		messages: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_webhook_messages_total",
			Help: "Messages to webhooks that were sent, retried or dropped.",
		}, []string{"webhook", "result"}),
		failing: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "placed_webhook_failing",
			Help: "1 if the last request to this webhook failed, else 0.",
		}, []string{"webhook"}),
	}
	registry.MustRegister(m.messages, m.failing)
	return m
}

// add creates a webhook's series, so that they are exported as 0.
func (m *metrics) add(name string) {
	for _, result := range []string{resultSent, resultRetried, resultDropped} {
		m.messages.WithLabelValues(name, result)
	}
	m.failing.WithLabelValues(name).Set(0)
}

func (w *watcher) count(result string) {
	w.metrics.messages.WithLabelValues(w.receiver.Name, result).Inc()
}

// record keeps the outcome of the last attempt, for the metrics and Notifier.Warnings.
func (w *watcher) record(o outcome) {
	failure, failing := &o.err, 1.0
	if o.err == nil {
		failure, failing = nil, 0
	}
	w.failure.Store(failure)
	w.metrics.failing.WithLabelValues(w.receiver.Name).Set(failing)
}
