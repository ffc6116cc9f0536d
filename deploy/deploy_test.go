// Package deploy holds the deployment files: for compose, Kubernetes and systemd, alert rules and a dashboard.
// Its tests check that every metric, flag and variable in them exists, and that every alert is documented.
package deploy

import (
	"log/slog"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/store/cassandra"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprocess"
	"github.com/placed-board/placed/test/kit/testprogram"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// Settings of the placed process under test.
const (
	readyTimeout = 30 * time.Second
	token        = "0123456789abcdef0123456789abcdef"
)

// buildDir is where the program is built.
var buildDir string

// buildOnce builds placed once for all tests.
var buildOnce = sync.OnceValues(func() (string, error) { return testprogram.Placed(buildDir) })

func TestMain(m *testing.M) {
	var err error
	if buildDir, err = os.MkdirTemp("", "placed-deploy"); err != nil {
		panic(err)
	}
	code := m.Run()
	_ = os.RemoveAll(buildDir)
	os.Exit(code)
}

func placedBinary(t *testing.T) string {
	t.Helper()
	path, err := buildOnce()
	if err != nil {
		t.Fatal(err)
	}
	return path
}

var readFile = testfile.Text

// nodeMetrics returns the names of all metrics on a real node's /metrics, and of a member of a cluster.
func nodeMetrics(t *testing.T) map[string]bool {
	t.Helper()
	command := exec.Command(placedBinary(t), "serve", "--backup-to", t.TempDir(), "--backup-every", "1h",
		"--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0", "--data-dir", t.TempDir())
	command.Env = append(os.Environ(), "PLACED_ADMIN_TOKEN="+token)
	node := testprocess.Start(t, command, syscall.SIGKILL)
	adminURL, err := node.AwaitOutput(t.Context(), readyTimeout, `operators\s+(http://\S+)`)
	if err != nil {
		t.Fatal(err)
	}
	text := testrequest.Get(t, adminURL[1]+"/metrics", "Authorization: Bearer "+token)
	names := map[string]bool{"up": true, "ALERTS": true} // Prometheus makes these itself
	for _, line := range regexp.MustCompile(`(?m)^([a-z0-9_]+)[{ ]`).FindAllStringSubmatch(string(text), -1) {
		names[line[1]] = true
	}
	addClusterMetrics(t, names)
	registry := prometheus.NewRegistry()
	cassandra.RegisterMetrics(registry)
	addMetricNames(t, names, registry)
	return names
}

// addClusterMetrics adds the metrics of a cluster member, which a single node does not export.
func addClusterMetrics(t *testing.T, names map[string]bool) {
	t.Helper()
	registry := prometheus.NewRegistry()
	config := cluster.DefaultConfig()
	config.GossipListen, config.RemoteListen, config.Board, config.Incarnation = "127.0.0.1:0", "127.0.0.1:0", "deploy", 1
	config.Protocol, config.Logger = 1, slog.New(slog.DiscardHandler)
	config.Metrics, config.Receive = registry, func(string, []byte) {}
	c, err := cluster.Start(t.Context(), config)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Leave()
	addMetricNames(t, names, registry)
}

// addMetricNames adds the names of a registry's metrics.
func addMetricNames(t *testing.T, names map[string]bool, registry *prometheus.Registry) {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		names[f.GetName()] = true
		if f.GetMetric()[0].GetHistogram() != nil {
			names[f.GetName()+"_bucket"] = true
		}
	}
}

var (
	metricName = regexp.MustCompile(`\b(?:placed|process|go)_[a-z0-9_]+\b`)
	quoted     = regexp.MustCompile(`"[^"]*"`)
)

// TestMetricsExist: a node has every metric that the rules and the dashboard query.
func TestMetricsExist(t *testing.T) {
	have := nodeMetrics(t)
	seen := 0
	for what, expressions := range map[string][]string{"alerts": ruleExpressions(t), "dashboard": dashboardExpressions(t)} {
		for _, e := range expressions {
			for _, name := range metricName.FindAllString(quoted.ReplaceAllString(e, ""), -1) {
				seen++
				if !have[name] {
					t.Errorf("%s: a node has no metric %s: %s", what, name, e)
				}
			}
		}
	}
	if seen < 60 || have["placed_nobody"] {
		t.Errorf("only %d metrics were looked up", seen)
	}
}

// help returns the output of placed serve --help.
func help(t *testing.T) string {
	t.Helper()
	text, err := exec.CommandContext(t.Context(), placedBinary(t), "serve", "--help").CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	return string(text)
}

// fromEnvironment lists the secrets, which have no flags.
var fromEnvironment = []string{"PLACED_SESSION_KEY", "PLACED_ADMIN_TOKEN", "PLACED_METRICS_TOKEN", "PLACED_JWT_SECRET", "PLACED_CASSANDRA_PASSWORD"}

// TestFlagsExist: placed serve knows every flag and variable of the container, compose, Kubernetes and unit files.
func TestFlagsExist(t *testing.T) {
	text := help(t)
	flag := regexp.MustCompile(`--[a-z0-9-]+`)
	known := flag.FindAllString(text, -1)
	variables := append(regexp.MustCompile(`PLACED_[A-Z0-9_]+`).FindAllString(text, -1), fromEnvironment...)
	serving := regexp.MustCompile(`(?m)(?:\[serve|placed serve|^ +- )[^\]\n]*`)
	seen := 0
	for _, path := range []string{
		"../Dockerfile", "compose.yaml", "systemd/placed.service", "secrets",
		"kubernetes/statefulset.yaml", "kubernetes/settings.env",
	} {
		file := readFile(t, path)
		for _, line := range serving.FindAllString(file, -1) {
			for _, f := range flag.FindAllString(line, -1) {
				seen++
				if !slices.Contains(known, f) {
					t.Errorf("%s: placed serve has no flag %s", path, f)
				}
			}
		}
		for _, v := range regexp.MustCompile(`\bPLACED_[A-Z0-9_]+`).FindAllString(file, -1) {
			seen++
			if !slices.Contains(variables, v) {
				t.Errorf("%s: placed reads no variable %s", path, v)
			}
		}
	}
	if seen < 20 {
		t.Errorf("only %d flags and variables were looked up", seen)
	}
}

// TestContainer: the binary is static, does not run as root, and has a health check on /livez.
func TestContainer(t *testing.T) {
	file := readFile(t, "../Dockerfile")
	for _, want := range []string{"GOTOOLCHAIN=auto", "CGO_ENABLED=0", "\nUSER 10001", "HEALTHCHECK", "/livez", "./cmd/placed"} {
		if !strings.Contains(file, want) {
			t.Errorf("the Dockerfile lacks %q", want)
		}
	}
	stages := regexp.MustCompile(`(?m)^FROM (\S+)`).FindAllStringSubmatch(file, -1)
	if len(stages) != 2 {
		t.Errorf("got %d stages, want 2", len(stages))
	}
	version := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(readFile(t, "../go.mod"))[1]
	if stages[0][1] != "golang:"+version+"-trixie" {
		t.Errorf("built by %s, go.mod wants %s", stages[0][1], version)
	}
}

// TestUnitLoadsCredentials: the service's user gets every secret file, under the name that placed looks for.
func TestUnitLoadsCredentials(t *testing.T) {
	text := help(t)
	var loaded []string
	credential := regexp.MustCompile(`(?m)^LoadCredential=placed\.([^:\n]*)`)
	for _, line := range credential.FindAllStringSubmatch(readFile(t, "systemd/placed.service"), -1) {
		if loaded = append(loaded, line[1]); !strings.Contains(text, " --"+line[1]+"=") {
			t.Errorf("%s: placed serve has no such flag", line[0])
		}
	}
	for _, flag := range []string{"tls-key", "accounts-file", "captcha-secret-file", "webhooks-file", "jwt-key-file", "jwks-file", "join-secret-file", "gossip-keys", "cluster-key", "cassandra-password-file", "cassandra-key"} {
		if !slices.Contains(loaded, flag) {
			t.Errorf("the unit loads no credential for --%s", flag)
		}
	}
}
