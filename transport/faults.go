package transport

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/operate"
)

// LocalFaults returns the faults that other nodes learn only if this node shares them.
func (s *Server) LocalFaults() (faults []board.Fault) {
	if s.deps.LocalFaults != nil {
		faults = s.deps.LocalFaults()
	}
	if s.health.balancer.hasStopped(time.Now()) && !s.health.draining.Load() {
		faults = append(faults, board.Fault{
			Machine: s.deps.ClusterInfo.Cluster(context.Background()).Node, Kind: board.FaultBalancer,
			Detail: "no longer gets the load balancer's health checks: check the network between them",
		})
	}
	return faults
}

// cluster returns the actors' report on the cluster, with all other faults. Each appears once, sorted by machine.
func (s *Server) cluster(ctx context.Context) board.ClusterReport {
	report := s.deps.ClusterInfo.Cluster(ctx)
	faults := slices.Concat(report.Faults, s.LocalFaults())
	if s.deps.OtherFaults != nil {
		faults = append(faults, s.deps.OtherFaults()...)
	}
	compare := func(a, b board.Fault) int {
		return cmp.Or(cmp.Compare(a.Machine, b.Machine), cmp.Compare(a.Kind, b.Kind))
	}
	slices.SortStableFunc(faults, compare)
	report.Faults = slices.CompactFunc(faults, func(a, b board.Fault) bool { return compare(a, b) == 0 })
	return report
}

// completeClusterInfo gives the operators' API the report of Server.cluster.
type completeClusterInfo struct {
	operate.ClusterInfo
	server *Server
}

// Cluster implements operate.ClusterInfo.
func (c completeClusterInfo) Cluster(ctx context.Context) board.ClusterReport {
	return c.server.cluster(ctx)
}

var (
	faultsMetric = prometheus.NewDesc("placed_faulty_machines",
		"Machines that placed ctl cluster status names with this fault.", []string{"fault"}, nil)
	warningsMetric = prometheus.NewDesc("placed_warnings",
		"Warnings of this node that placed ctl status shows, apart from faulty machines.", nil, nil)
)

// statusMetrics exports what the status warns about at the time of a scrape, so that each warning reaches an alert.
type statusMetrics struct{ server *Server }

// Describe implements prometheus.Collector.
func (statusMetrics) Describe(descs chan<- *prometheus.Desc) {
	descs <- faultsMetric
	descs <- warningsMetric
}

// Collect implements prometheus.Collector.
func (m statusMetrics) Collect(metrics chan<- prometheus.Metric) {
	machines := map[board.FaultKind]float64{}
	for _, fault := range m.server.cluster(context.Background()).Faults {
		machines[fault.Kind]++
	}
	for _, kind := range board.FaultKinds() {
		metrics <- prometheus.MustNewConstMetric(faultsMetric, prometheus.GaugeValue, machines[kind], string(kind))
	}
	metrics <- prometheus.MustNewConstMetric(warningsMetric, prometheus.GaugeValue, float64(len(m.server.Warnings())))
}
