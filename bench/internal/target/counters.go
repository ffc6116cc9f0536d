package target

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

// cassandraMetric counts a node's requests to Cassandra, by purpose and operation.
const cassandraMetric = "placed_cassandra_requests_by_purpose_total"

// Requests returns how many HTTP requests the node has received on its public listener, by route.
func (n *Node) Requests(ctx context.Context) (map[string]int, error) {
	return n.counters(ctx, "placed_http_requests_total", "route")
}

// Views returns how often the node's view of the cluster's members has changed.
func (n *Node) Views(ctx context.Context) (int, error) {
	counts, err := n.counters(ctx, "placed_cluster_view_changes_total")
	return counts[""], err
}

// CassandraRequests returns how many requests the node has sent to Cassandra, by operation.
func (n *Node) CassandraRequests(ctx context.Context) (map[string]int, error) {
	return n.counters(ctx, cassandraMetric, "op")
}

// CassandraPurposes is like CassandraRequests, with keys such as "rankings: journal".
func (n *Node) CassandraPurposes(ctx context.Context) (map[string]int, error) {
	return n.counters(ctx, cassandraMetric, "purpose", "op")
}

// counters sums the series of a metric by some labels. A key has their values, separated by colons.
func (n *Node) counters(ctx context.Context, metric string, labels ...string) (map[string]int, error) {
	text, err := n.metrics(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the metrics: %w", err)
	}
	sums := map[string]int{}
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, metric+"{") && !strings.HasPrefix(line, metric+" ") {
			continue
		}
		var values []string
		for _, label := range labels {
			_, rest, _ := strings.Cut(line, label+`="`)
			value, _, _ := strings.Cut(rest, `"`)
			values = append(values, value)
		}
		var count float64
		if _, err := fmt.Sscan(line[strings.LastIndexByte(line, ' '):], &count); err == nil {
			sums[strings.Join(values, ": ")] += int(count)
		}
	}
	if len(sums) == 0 {
		return nil, fmt.Errorf("the node's metrics lack the counter %s", metric)
	}
	return sums, nil
}

// metrics returns the node's metrics in the text format of Prometheus.
func (n *Node) metrics(ctx context.Context) (string, error) {
	admin, err := n.Admin()
	if err != nil {
		return "", err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.AdminURL+"/metrics", nil)
	if err != nil {
		return "", err
	}
	request.Header.Set("Authorization", "Bearer "+admin.Token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return "", errors.New(response.Status)
	}
	body, err := io.ReadAll(response.Body)
	return string(body), err
}
