package cluster

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// Reasons for which a message between nodes is dropped.
const (
	dropFull        = "full"        // the send queue for the node is full
	dropUnknown     = "unknown"     // no member at that address
	dropUnreachable = "unreachable" // no direct or indirect link to the member
	dropMalformed   = "malformed"   // not a valid packet
	dropBoard       = "board"       // the sender serves another board
	dropProtocol    = "protocol"    // the sender uses another protocol version
	dropIncarnation = "incarnation" // from or for another run of the process
)

var dropReasons = []string{dropFull, dropUnknown, dropUnreachable, dropMalformed, dropBoard, dropProtocol, dropIncarnation}

// refusalStages are the points at which a node from outside the cluster can be refused.
var refusalStages = []string{"handshake", "message", "gossip"}

// metrics are the cluster's counters. Every label value is exported from the start, with 0.
type metrics struct {
	dropped      *prometheus.CounterVec
	members      *prometheus.GaugeVec
	sentPackets  prometheus.Counter
	sentMessages prometheus.Counter
	sentBytes    prometheus.Counter
	received     prometheus.Counter
	views        prometheus.Counter
	pauses       prometheus.Counter
	lost         prometheus.Counter
	gone         prometheus.Counter
	suspicions   *prometheus.CounterVec
	relayed      prometheus.Counter
	gossipErrors prometheus.Counter
	unreachable  prometheus.Gauge
	refused      *prometheus.CounterVec
}

func newMetrics(r prometheus.Registerer) *metrics {
	register := promauto.With(r)
	counter := func(name, help string) prometheus.Counter {
		return register.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	m := &metrics{
		dropped: register.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_cluster_dropped_total", Help: "Messages between nodes that were dropped, by reason.",
		}, []string{"reason"}),
		members: register.NewGaugeVec(prometheus.GaugeOpts{
			Name: "placed_cluster_members", Help: "Members that this node sees alive, itself included, by state.",
		}, []string{"state"}),
		refused: register.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_cluster_refused_total", Help: "Contacts from outside the cluster that were refused: TLS handshakes, messages that no node sends, gossip of others.",
		}, []string{"what"}),
		sentPackets:  counter("placed_cluster_sent_packets_total", "Packets sent to other nodes."),
		sentMessages: counter("placed_cluster_sent_messages_total", "Messages in these packets."),
		sentBytes:    counter("placed_cluster_sent_bytes_total", "Bytes of these packets."),
		received:     counter("placed_cluster_received_messages_total", "Messages received from other nodes."),
		views:        counter("placed_cluster_view_changes_total", "Changes of the view of the members."),
		pauses:       counter("placed_cluster_pauses_total", "Pauses of this process that were detected."),
		lost:         counter("placed_cluster_lost_members_total", "Members that vanished without announcing it."),
		gone:         counter("placed_cluster_gone_total", "Members whose process was found gone by a refused connection, before gossip."),
		suspicions: register.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_cluster_suspicions_total", Help: "Steps of gossip's suspicion: this node suspected a member, refuted a suspicion of itself, or declared a suspect dead.",
		}, []string{"step"}),
		relayed:      counter("placed_cluster_passed_on_total", "Packets passed on between two nodes that have no link."),
		gossipErrors: counter("placed_cluster_gossip_errors_total", "Errors and warnings that memberlist reported."),
		unreachable: register.NewGauge(prometheus.GaugeOpts{
			Name: "placed_cluster_unreachable", Help: "Addresses to join, and of former members, that did not answer the last attempt.",
		}),
	}
	for _, reason := range dropReasons {
		m.dropped.WithLabelValues(reason)
	}
	for _, state := range States {
		m.members.WithLabelValues(state.String())
	}
	for _, step := range suspicionSteps {
		m.suspicions.WithLabelValues(step.label)
	}
	for _, what := range refusalStages {
		m.refused.WithLabelValues(what)
	}
	return m
}
