package deploy

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/placed-board/placed/test/kit/testjson"
)

// parseYAML reads a YAML file into a value; fields that the value lacks are left out.
func parseYAML(t *testing.T, path string, into any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(readFile(t, path)), into); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
}

type rule struct {
	Alert, Expr string
	Labels      map[string]string
	Annotations map[string]string
}

func rules(t *testing.T) []rule {
	t.Helper()
	var file struct{ Groups []struct{ Rules []rule } }
	parseYAML(t, "prometheus/alerts.yml", &file)
	var list []rule
	for _, g := range file.Groups {
		list = append(list, g.Rules...)
	}
	if len(list) < 15 {
		t.Fatalf("got %d rules, want at least 15", len(list))
	}
	return list
}

func ruleExpressions(t *testing.T) []string {
	t.Helper()
	var list []string
	for _, r := range rules(t) {
		list = append(list, r.Expr)
	}
	return list
}

// dashboardExpressions returns every query of the dashboard, variables and annotations included.
func dashboardExpressions(t *testing.T) []string {
	t.Helper()
	var dashboard any
	testjson.Decode(t, readFile(t, "grafana/placed.json"), &dashboard)
	var list []string
	var walk func(any)
	walk = func(v any) {
		switch v := v.(type) {
		case []any:
			for _, e := range v {
				walk(e)
			}
		case map[string]any:
			for key, e := range v {
				if text, ok := e.(string); ok && (key == "expr" || key == "query") {
					list = append(list, text)
				}
				walk(e)
			}
		}
	}
	walk(dashboard)
	return list
}

// alertHeadings names the part of docs/alerts.md that holds the alerts of each severity.
var alertHeadings = map[string]string{"page": "Urgent alerts", "ticket": "Alerts that can wait until the morning"}

// alertSection is what docs/alerts.md says about one alert.
type alertSection struct {
	under string // the heading of the page's part
	text  string
}

// alertSections returns the sections of docs/alerts.md by the names of their alerts.
func alertSections(t *testing.T) map[string]alertSection {
	t.Helper()
	sections := map[string]alertSection{}
	for part := range strings.SplitSeq(readFile(t, "../docs/alerts.md"), "\n## ") {
		heading, _, _ := strings.Cut(part, "\n")
		for _, section := range strings.Split(part, "\n### ")[1:] {
			name, text, _ := strings.Cut(section, "\n")
			if strings.HasPrefix(name, "Placed") { // the other sections describe faults
				sections[name] = alertSection{under: heading, text: text}
			}
		}
	}
	return sections
}

// TestEveryAlertIsDocumented checks that the alerts and the sections of docs/alerts.md match. Each section must say
// what to do, and stand under the heading for its severity.
func TestEveryAlertIsDocumented(t *testing.T) {
	sections := alertSections(t)
	instruction := regexp.MustCompile(`(?m)^\*\*Do:\*\* \S`)
	for _, r := range rules(t) {
		section, severity := sections[r.Alert], r.Labels["severity"]
		if !instruction.MatchString(section.text) {
			t.Errorf("docs/alerts.md does not say what to do about %s: begin a line with **Do:**", r.Alert)
		}
		heading, known := alertHeadings[severity]
		if !known || r.Annotations["summary"] == "" {
			t.Errorf("%s: severity %q, summary %q", r.Alert, severity, r.Annotations["summary"])
		}
		if section.under != heading {
			t.Errorf("docs/alerts.md has %s under %q, want %q", r.Alert, section.under, heading)
		}
		delete(sections, r.Alert)
	}
	for name := range sections {
		t.Errorf("docs/alerts.md has a section on %s, but there is no such alert", name)
	}
}

type service struct {
	Image       string
	Build       string
	PullPolicy  string `yaml:"pull_policy"`
	Restart     string
	Command     any
	Ports       []string
	Volumes     []string
	Environment map[string]string
	Networks    any // a list of names, or a map
}

// addressIn returns the service's fixed address in a network, or "" if it has none.
func (s service) addressIn(network string) string {
	networks, _ := s.Networks.(map[string]any)
	settings, _ := networks[network].(map[string]any)
	address, _ := settings["ipv4_address"].(string)
	return address
}

// listensAt reports whether a node listens for cluster traffic on its address in the network "nodes", and PLACED_JOIN lists that address.
func (s service) listensAt(command string) bool {
	address := s.addressIn("nodes")
	return address != "" && strings.Contains(command, "--cluster-host="+address) && strings.Contains(s.Environment["PLACED_JOIN"], address+":7946")
}

// TestCompose: what the compose file mounts exists, images have plain names and versions, and Prometheus scrapes every
// node.
func TestCompose(t *testing.T) {
	var file struct {
		Services map[string]service
		Networks map[string]struct{ Internal bool }
		Volumes  map[string]any
	}
	parseYAML(t, "compose.yaml", &file)
	scraped := readFile(t, "prometheus/prometheus.yml")
	nodes := 0
	for name, s := range file.Services {
		if s.Image == "placed" {
			nodes++
			if !strings.Contains(scraped, `"`+name+s.Environment["PLACED_ADMIN_LISTEN"]+`"`) {
				t.Errorf("Prometheus does not scrape %s at %s", name, s.Environment["PLACED_ADMIN_LISTEN"])
			}
			if s.Restart != "on-failure" {
				t.Errorf("%s: got restart %q, want on-failure, so that a drained node stays stopped", name, s.Restart)
			}
			if !file.Networks["nodes"].Internal || !s.listensAt(fmt.Sprint(s.Command)) {
				t.Errorf("%s: has no keys, so it must listen only on the internal network", name)
			}
		} else if !regexp.MustCompile(`^[a-z]+(/[a-z]+)?:v?\d+\.\d+[0-9a-z.-]*$`).MatchString(s.Image) {
			t.Errorf("%s: got image %q, want a plain name with a version", name, s.Image)
		}
		for _, v := range s.Volumes {
			from, _, _ := strings.Cut(v, ":")
			_, named := file.Volumes[from]
			if _, err := os.Stat(from); err != nil && !named {
				t.Errorf("%s mounts %s: %v", name, from, err)
			}
		}
	}
	if nodes != 3 || len(file.Services) != 6 {
		t.Errorf("got %d nodes among %d services, want 3 among 6", nodes, len(file.Services))
	}
}

// TestComposeRunsUnattended: every service restarts, only the board is open to other machines, and the nodes share a
// volume for their backup.
func TestComposeRunsUnattended(t *testing.T) {
	var file struct{ Services map[string]service }
	parseYAML(t, "compose.yaml", &file)
	for name, s := range file.Services {
		if s.Restart == "" {
			t.Errorf("%s stays down when it dies", name)
		}
		for _, port := range s.Ports {
			if name != "balancer" && !strings.HasPrefix(port, "127.0.0.1:") {
				t.Errorf("%s publishes %s to other machines", name, port)
			}
		}
		if s.Image != "placed" {
			continue
		}
		if len(s.Ports) != 1 || !strings.HasSuffix(s.Ports[0], s.Environment["PLACED_ADMIN_LISTEN"]) {
			t.Errorf("%s publishes %v, want its operators' listener", name, s.Ports)
		}
		if !slices.Contains(s.Volumes, "backups:"+s.Environment["PLACED_BACKUP_TO"]) {
			t.Errorf("%s does not back up into the volume \"backups\"", name)
		}
	}
}

// TestComposeBuildsItsImageOnce: parallel builds of one image name collide. The services that do not build it must not look for it in a registry.
func TestComposeBuildsItsImageOnce(t *testing.T) {
	var file struct{ Services map[string]service }
	parseYAML(t, "compose.yaml", &file)
	builds := 0
	for name, s := range file.Services {
		if s.Build != "" {
			builds++
		} else if s.Image == "placed" && s.PullPolicy != "never" {
			t.Errorf("%s would pull the image placed", name)
		}
	}
	if builds != 1 {
		t.Errorf("%d services build the image, want 1", builds)
	}
}
