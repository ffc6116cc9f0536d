// Package testmetric reads Prometheus metrics for tests.
package testmetric

import (
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

// Series returns the value of each series of a counter or gauge. The series of a histogram have the value 0.
// A key has the values of the labels, ordered by the labels' names and joined by commas.
func Series(t testing.TB, registry prometheus.Gatherer, name string) map[string]float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	series := map[string]float64{}
	for _, family := range families {
		if family.GetName() != name {
			continue
		}
		for _, metric := range family.GetMetric() {
			var labels []string
			for _, label := range metric.GetLabel() {
				labels = append(labels, label.GetValue())
			}
			series[strings.Join(labels, ",")] = metric.GetCounter().GetValue() + metric.GetGauge().GetValue()
		}
	}
	return series
}

// Value returns the value of the series with this key of Series. It stops the test if there is none.
func Value(t testing.TB, registry prometheus.Gatherer, name, key string) float64 {
	t.Helper()
	value, ok := Series(t, registry, name)[key]
	if !ok {
		t.Fatalf("there is no series %s{%s}", name, key)
	}
	return value
}
