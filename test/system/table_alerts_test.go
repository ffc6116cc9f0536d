//go:build integration && unix

package system

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
)

// scrape holds the metrics of all nodes at one time, by their URLs.
type scrape map[string]map[string]float64

// scrape reads the nodes' metrics as Prometheus would, and adds its series "up".
func (s *site) scrape() scrape {
	all := scrape{}
	for _, n := range s.cluster.nodes {
		ctx, cancel := context.WithTimeout(s.t.Context(), 2*probeTimeout)
		token := "Authorization: Bearer " + n.token()
		result, err := tryRequest(ctx, http.DefaultClient, http.MethodGet, n.adminURL+"/metrics", "", token)
		cancel()
		all[n.url] = map[string]float64{"up": 0}
		if err == nil && result.status == http.StatusOK {
			all[n.url] = n.parseMetrics(result.body)
			all[n.url]["up"] = 1
		}
	}
	return all
}

// checkAlerts lets promtool apply the shipped rules to the scrapes, as if they were 15 s apart, and as if the last
// one then stayed true. The alert want must fire. If want is "", no alert may fire.
func (s *site) checkAlerts(scrapes []scrape, want string) {
	type object = map[string]any
	rules, err := filepath.Abs("../../deploy/prometheus/alerts.yml")
	s.must(err)
	selector, samples := `alertstate="firing"`, []object{}
	if want != "" {
		selector += fmt.Sprintf(",alertname=%q", want)
		samples = append(samples, object{"labels": fmt.Sprintf("{alertname=%q}", want), "value": 1})
	}
	var input []object
	for series, values := range seriesOf(scrapes, readFile(s.t, rules)) {
		input = append(input, object{"series": series, "values": values})
	}
	until := "70m"
	if want == "PlacedMachineFaulty" || want == "PlacedNodeDown" {
		until = "5m"
	}
	fired := fmt.Sprintf("max by (alertname) (max_over_time(ALERTS{%s}[70m]))", selector)
	test, err := json.Marshal(object{"rule_files": []string{rules}, "tests": []object{{
		"interval": "15s", "input_series": input,
		"promql_expr_test": []object{{"expr": fired, "eval_time": until, "exp_samples": samples}},
	}}})
	s.must(err)
	file := filepath.Join(s.t.TempDir(), "test.yml") // JSON is valid YAML
	writeFile(s.t, file, string(test))
	if out, err := exec.Command("promtool", "test", "rules", file).CombinedOutput(); err != nil {
		s.storm.violated("I10", "wrong alerts (%v): %s", err, out)
	}
}

// seriesOf returns the series of the last scrape that the rules mention, with their values in promtool's notation.
func seriesOf(scrapes []scrape, rules string) map[string]string {
	all := map[string]string{}
	for instance, metrics := range scrapes[len(scrapes)-1] {
		for series := range metrics {
			name, labels, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
			isCounter := strings.HasSuffix(name, "_total") || strings.HasSuffix(name, "_bucket")
			if !strings.Contains(rules, name) || isCounter && len(scrapes) == 1 { // one scrape shows no rate
				continue
			}
			var values []string
			for _, one := range scrapes {
				text := "stale"
				if value, ok := one[instance][series]; ok {
					text = strconv.FormatFloat(value, 'f', -1, 64)
				}
				values = append(values, text)
			}
			all[fmt.Sprintf(`%s{job="placed",instance=%q,%s}`, name, instance, labels)] = strings.Join(values, " ") + "+0x280"
		}
	}
	return all
}
