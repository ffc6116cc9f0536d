package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store/cassandra"
	"github.com/placed-board/placed/test/contract"
	"github.com/placed-board/placed/test/kit/apidoc"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// contractDir holds the lists of the released interface.
const contractDir = "../../test/contract/testdata/"

// TestReleasedFlags: scripts and unit files that start placed still work.
func TestReleasedFlags(t *testing.T) {
	flags, variables := contract.CommandLines(commandModel(t))
	contract.Check(t, contractDir+"flags.txt", flags)
	contract.Check(t, contractDir+"variables.txt", slices.Concat(variables, secretVariables(t), bucketVariables(t)))
}

// commandModel returns the tree of all commands with their flags.
func commandModel(t *testing.T) *kong.Node {
	t.Helper()
	parser, err := newParser(t.Context(), terminal.NewStreams(io.Discard, io.Discard))
	if err != nil {
		t.Fatal(err)
	}
	return parser.Model.Node
}

// secretVariables finds the variables that have no flag by scanning the product's source files.
func secretVariables(t *testing.T) []string {
	t.Helper()
	files, _ := filepath.Glob("*.go") // Glob fails only for a malformed pattern
	internal, _ := filepath.Glob("internal/*/*.go")
	var names []string
	for _, file := range append(files, internal...) {
		text := readText(t, file)
		if strings.HasSuffix(file, "_test.go") || strings.Contains(text, "//go:build ") {
			continue
		}
		for _, match := range regexp.MustCompile(`"(PLACED_[A-Z_]+)"`).FindAllStringSubmatch(text, -1) {
			names = append(names, match[1])
		}
	}
	return names
}

// bucketVariables finds the variables that configure a bucket by scanning the source file that reads them.
func bucketVariables(t *testing.T) (names []string) {
	t.Helper()
	text := readText(t, "../../store/backup/bucket/s3_service.go")
	for _, match := range regexp.MustCompile(`variable\("(\w+)"\)`).FindAllStringSubmatch(text, -1) {
		names = append(names, match[1])
	}
	return names
}

// TestReleasedMetrics: dashboards and alerts still find their metrics, with the same labels.
func TestReleasedMetrics(t *testing.T) {
	remote := testport.Command.Free(t)
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(receiver.Close)
	t.Setenv("PLACED_WEBHOOKS", `[{"url": "`+receiver.URL+`", "service": "slack"}]`)
	s := startServe(t, "--public-metrics", "--backup-every", "24h", "--backup-to", t.TempDir(),
		"--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	t.Setenv("PLACED_DATA_DIR", s.dir) // the edge needs the owner's session key
	edge := startServe(t, "--public-metrics", "--edge-of", remote)
	player := s.login("ann")
	if _, err := player.PostPlacement(t.Context(), "one", client.PostRequest{X: 1, Y: 1, Colour: 3}); err != nil {
		t.Fatal(err)
	}
	s.mustCtl("settings", "set", "--cooldown", "1s")
	eventually(t, "all three kinds of commits to be counted", func() bool {
		text := s.metrics()
		return strings.Contains(text, `op="commit_shard"`) && strings.Contains(text, `op="commit_block"`) && strings.Contains(text, `op="commit_settings"`)
	})
	eventually(t, "the edge to report its connection", func() bool { return strings.Contains(edge.metrics(), "placed_edge_connected") })
	contract.Check(t, contractDir+"metrics.txt", metricLines(s.metrics()+edge.metrics()+cassandraMetrics()))
}

// cassandraMetrics returns the metrics that only nodes on Cassandra have.
func cassandraMetrics() string {
	registry := prometheus.NewRegistry()
	cassandra.RegisterMetrics(registry)
	response := httptest.NewRecorder()
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return response.Body.String()
}

// metrics returns the body of /metrics.
func (s *testNode) metrics() string {
	s.t.Helper()
	return string(testrequest.Get(s.t, s.board+"/metrics"))
}

var (
	metricType  = regexp.MustCompile(`(?m)^# TYPE (placed_\w+ \w+)$`)
	metricLabel = regexp.MustCompile(`(\w+)="((?:[^"\\]|\\.)*)"`)
	// histogramPart ends the names of the series that make up a histogram.
	histogramPart = regexp.MustCompile(`_(bucket|sum|count)$`)
	// freeFormLabels have any value: they name versions, places, histogram buckets and webhooks.
	freeFormLabels = []string{"version", "commit", "col", "row", "le", "webhook"}
)

// metricLines returns placed's metrics out of the text format of Prometheus, with their types, labels and the values of labels.
func metricLines(text string) []string {
	var lines []string
	for _, match := range metricType.FindAllStringSubmatch(text, -1) {
		lines = append(lines, match[1])
	}
	for line := range strings.Lines(text) {
		name, labels, _ := strings.Cut(line, "{")
		if !strings.HasPrefix(name, "placed_") {
			continue
		}
		name = histogramPart.ReplaceAllString(name, "")
		for _, label := range metricLabel.FindAllStringSubmatch(labels, -1) {
			if slices.Contains(freeFormLabels, label[1]) {
				lines = append(lines, name+" "+label[1])
			} else {
				lines = append(lines, name+" "+label[0])
			}
		}
	}
	return lines
}

// TestReleasedRoutes: programs that speak HTTP with a node still reach it.
func TestReleasedRoutes(t *testing.T) {
	s := startServe(t, "--public-metrics")
	text := readText(t, contractDir+"routes.txt")
	document := apidoc.Load(t, "../../docs/openapi.yaml")
	paths := document.Paths.InMatchingOrder()
	for _, match := range regexp.MustCompile(`route="\w+ (/[^"]*)"`).FindAllStringSubmatch(s.metrics(), -1) {
		paths = append(paths, strings.TrimSuffix(match[1], "{$}"))
	}
	for _, line := range contract.Lines(text) {
		paths = append(paths, line[strings.Index(line, "/"):])
	}
	slices.Sort(paths)
	var routes []string
	for _, path := range slices.Compact(paths) {
		for _, method := range s.methods(s.board + path) {
			routes = append(routes, "public "+method+" "+path)
		}
		for _, method := range s.methods(s.admin + path) {
			routes = append(routes, "operators "+method+" "+path)
		}
	}
	contract.Check(t, contractDir+"routes.txt", routes)
}

// methods returns a URL's methods except HEAD, as the node lists them in a 405 response.
func (s *testNode) methods(url string) []string {
	s.t.Helper()
	token, err := datadir.AdminToken(s.dir)
	if err != nil {
		s.t.Fatal(err)
	}
	url = regexp.MustCompile(`\{\w+\}`).ReplaceAllString(url, "1")
	response, _ := testrequest.Do(s.t, http.DefaultClient, "NOSUCHMETHOD", url, "", "Authorization: Bearer "+token)
	allowed := strings.Split(response.Header.Get("Allow"), ", ")
	return slices.DeleteFunc(allowed, func(method string) bool { return method == "" || method == http.MethodHead })
}
