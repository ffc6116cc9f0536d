//go:build integration

package deploy

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testcache"
	"github.com/placed-board/placed/test/kit/testfile"
)

// TestRules lets promtool check the rules and run their tests.
func TestRules(t *testing.T) {
	promtool, err := exec.LookPath("promtool")
	if err != nil {
		t.Fatal("promtool is not installed: run make deps")
	}
	for _, args := range [][]string{{"check", "rules", "alerts.yml"}, {"test", "rules", "alerts_test.yml"}, {"check", "config", "--syntax-only", "prometheus.yml"}} {
		command := exec.CommandContext(t.Context(), promtool, args...)
		command.Dir = "prometheus"
		if out, err := command.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
	var file struct {
		Tests []struct {
			Cases []struct{ Alertname string } `yaml:"alert_rule_test"`
		}
	}
	parseYAML(t, "prometheus/alerts_test.yml", &file)
	tested := map[string]bool{}
	for _, test := range file.Tests {
		for _, c := range test.Cases {
			tested[c.Alertname] = true
		}
	}
	for _, r := range rules(t) {
		delete(tested, r.Alert) // a test of an alert that does not exist expects nothing and passes
	}
	if len(tested) != 0 {
		t.Errorf("tests of alerts that do not exist: %v", tested)
	}
}

// TestComposeBalancer: HAProxy accepts its file with the compose file's environment, and finds each node at an address
// that survives the node's restart.
func TestComposeBalancer(t *testing.T) {
	var file struct{ Services map[string]service }
	parseYAML(t, "compose.yaml", &file)
	balancer := file.Services["balancer"]
	haproxy, err := testcache.Find("haproxy")
	if err != nil {
		t.Fatal(err)
	}
	check := exec.CommandContext(t.Context(), haproxy, "-c", "-dW", "-f", "../docs/proxy/haproxy.cfg")
	for name, value := range balancer.Environment {
		check.Env = append(check.Env, name+"="+value)
	}
	if out, err := check.CombinedOutput(); err != nil {
		t.Errorf("haproxy -c: %v\n%s", err, out)
	}

	if got, want := balancer.Environment["BALANCER_ADDRESS"], balancer.addressIn("front"); got != want {
		t.Errorf("BALANCER_ADDRESS is %q, want %q", got, want)
	}
	for name, s := range file.Services {
		if s.Image != "placed" {
			continue
		}
		variable := "BALANCER_NODE" + strings.TrimPrefix(name, "placed-")
		if got, want := balancer.Environment[variable], s.addressIn("front")+":8080"; got != want {
			t.Errorf("%s is %q, want %q", variable, got, want)
		}
		if s.Environment["PLACED_TRUSTED_PROXIES"] != balancer.addressIn("front")+"/32" {
			t.Errorf("%s must trust only the balancer", name)
		}
	}
}

// TestSecrets: the script prints the variables that compose.yaml needs, with new values each time.
func TestSecrets(t *testing.T) {
	private := exec.CommandContext(t.Context(), "sh", "-c", `umask 022; ./secrets > "$0" && ls -l "$0"`, t.TempDir()+"/.env")
	if out, err := private.Output(); !strings.HasPrefix(string(out), "-rw-------") {
		t.Errorf("others can read .env: %s, %v", out, err)
	}
	var printed [2]string
	for i := range printed {
		out, err := exec.CommandContext(t.Context(), "./secrets").Output()
		if err != nil {
			t.Fatal(err)
		}
		printed[i] = string(out)
	}
	lines := regexp.MustCompile(`(?m)^([A-Z_]+)=([0-9a-f]{64})$`).FindAllStringSubmatch(printed[0], -1)
	for _, l := range lines {
		if strings.Contains(printed[1], l[2]) || !strings.Contains(readFile(t, "compose.yaml"), "${"+l[1]+":?") {
			t.Errorf("%s has the same value in two runs, or compose.yaml does not use it", l[1])
		}
	}
	if len(lines) != 3 {
		t.Errorf("got %d secrets, want 3", len(lines))
	}
}

// TestDurable runs the script twice on Cassandra's default configuration, and checks that it rejects other files.
func TestDurable(t *testing.T) {
	path := filepath.Join(t.TempDir(), "cassandra.yaml")
	const shipped = "cluster_name: 'Test Cluster'\n# commitlog_sync: group\ncommitlog_sync: periodic\ncommitlog_sync_period: 10000ms\n" +
		"# periodic_commitlog_sync_lag_block:\ncommitlog_segment_size: 32MiB\npaxos_variant: v1\nseed_provider:\n  - class_name: x\n"
	const want = "cluster_name: 'Test Cluster'\n# commitlog_sync: group\n# periodic_commitlog_sync_lag_block:\ncommitlog_segment_size: 32MiB\n" +
		"seed_provider:\n  - class_name: x\ncommitlog_sync: batch\npaxos_variant: v2\n"
	testfile.Write(t, path, shipped)
	for range 2 {
		if out, err := exec.CommandContext(t.Context(), "cassandra/durable", path).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		if got := readFile(t, path); got != want {
			t.Fatalf("got\n%s", got)
		}
	}
	if out, err := exec.CommandContext(t.Context(), "cassandra/durable", "compose.yaml").CombinedOutput(); err == nil || !strings.Contains(string(out), "not a Cassandra configuration") {
		t.Errorf("the script did not reject compose.yaml: %v %s", err, out)
	}
}

// TestUnit checks the unit's limits, and runs systemd-analyze on it if that is installed.
func TestUnit(t *testing.T) {
	unit := readFile(t, "systemd/placed.service")
	for _, want := range []string{
		"\nLimitNOFILE=1048576\n", "\nTimeoutStopSec=90s\n", "\nUser=_placed\n", "\nStateDirectory=placed\n", "\nProtectSystem=strict\n",
		"\nRestart=on-failure\n",                                                                         // a drained node must stay stopped
		"\nCapabilityBoundingSet=CAP_NET_BIND_SERVICE\n", "\nAmbientCapabilities=CAP_NET_BIND_SERVICE\n", // for port 443
	} {
		if !strings.Contains(unit, want) {
			t.Errorf("the unit lacks %q", want)
		}
	}
	analyze, err := exec.LookPath("systemd-analyze")
	if err != nil {
		t.Log("systemd-analyze is not installed: skipping its check")
		return
	}
	path := filepath.Join(t.TempDir(), "placed.service") // with a program that exists
	testfile.Write(t, path, strings.ReplaceAll(unit, "/usr/local/bin/placed", "/bin/true"))
	if out, err := exec.CommandContext(t.Context(), analyze, "verify", path).CombinedOutput(); err != nil || strings.Contains(string(out), "placed.service:") {
		t.Errorf("systemd-analyze verify: %v\n%s", err, out)
	}
}

// TestHealthCheck runs the container's health check against servers with and without TLS, on the port of PLACED_LISTEN.
func TestHealthCheck(t *testing.T) {
	check := regexp.MustCompile(`(?s)\nHEALTHCHECK .*?CMD (.*?[^\\])\n`).FindStringSubmatch(readFile(t, "../Dockerfile"))[1]
	live := http.NewServeMux()
	live.HandleFunc("/livez", func(http.ResponseWriter, *http.Request) {})
	for name, server := range map[string]*httptest.Server{
		"plain": httptest.NewServer(live), "TLS": httptest.NewTLSServer(live), "failing": httptest.NewServer(http.NotFoundHandler()),
	} {
		command := exec.CommandContext(t.Context(), "sh", "-c", check)
		command.Env = append(os.Environ(), "PLACED_LISTEN="+server.Listener.Addr().String())
		out, err := command.CombinedOutput()
		if want := map[bool]int{true: 1}[name == "failing"]; command.ProcessState.ExitCode() != want {
			t.Errorf("%s: %v, want exit code %d\n%s", name, err, want, out)
		}
		server.Close()
	}
}
