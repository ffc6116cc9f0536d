package deploy

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestKubernetesFiles: kubectl applies every file of the folder, and none of them has a secret that anybody could use.
func TestKubernetesFiles(t *testing.T) {
	var kustomization struct{ Resources []string }
	parseYAML(t, "kubernetes/kustomization.yaml", &kustomization)
	files, err := os.ReadDir("kubernetes")
	if err != nil {
		t.Fatal(err)
	}
	secret := regexp.MustCompile(`kind: Secret|secretGenerator|(KEY|TOKEN|SECRET|PASSWORD)(=|\s+value:)`)
	var names []string
	for _, file := range files {
		names = append(names, file.Name())
		if found := secret.FindString(readFile(t, "kubernetes/"+file.Name())); found != "" {
			t.Errorf("%s has a secret: %s", file.Name(), found)
		}
	}
	used := slices.Concat(kustomization.Resources, []string{"kustomization.yaml", "settings.env"})
	slices.Sort(used)
	if !slices.Equal(names, used) {
		t.Errorf("the folder has %v, but kustomization.yaml uses %v", names, used)
	}
}

// TestKubernetesPods guards the lines whose loss the API server would not notice. `make system-test` runs the pods.
func TestKubernetesPods(t *testing.T) {
	user := regexp.MustCompile(`\nUSER (\d+)`).FindStringSubmatch(readFile(t, "../Dockerfile"))[1]
	files := readFile(t, "kubernetes/statefulset.yaml") + readFile(t, "kubernetes/services.yaml")
	for _, line := range []struct{ pattern, otherwise string }{
		{`readinessProbe:\s.*/readyz\?for=balancer`, "viewers lose the board while Cassandra is down"},
		{`livenessProbe:\s.*/livez`, "pods restart while Cassandra is down"},
		{`podManagementPolicy: OrderedReady`, "several pods create the schema at once"},
		{`publishNotReadyAddresses: true`, "nodes that are not ready cannot find each other"},
		{`--drain-notice=[1-9]`, "the ingress sends players to a closed port"},
		{`key: PLACED_SESSION_KEY`, "each pod may make its own session key"},
		{`key: PLACED_ADMIN_TOKEN`, "each pod may make its own admin token"},
		{`key: PLACED_METRICS_TOKEN`, "each pod may make its own metrics token"},
		{`runAsUser: ` + user, "the pod's user is not the image's"},
	} {
		if !regexp.MustCompile(line.pattern).MatchString(files) {
			t.Errorf("nothing matches %s, so %s", line.pattern, line.otherwise)
		}
	}

	files += readFile(t, "kubernetes/disruption-budget.yaml")
	for line := range strings.Lines(files) {
		if strings.Contains(line, "app.kubernetes.io/name:") && !strings.HasSuffix(line, ": placed\n") {
			t.Errorf("the selectors and the pods' label must agree: %s", line)
		}
	}
}

// TestKubernetesRequiresTheProxy: with an empty range, the pods would start, and no player would have a budget.
// A node refuses to start with a value that is no address.
func TestKubernetesRequiresTheProxy(t *testing.T) {
	placeholder := regexp.MustCompile(`(?m)^PLACED_TRUSTED_PROXIES=enter-[a-z-]+$`)
	if !placeholder.MatchString(readFile(t, "kubernetes/settings.env")) {
		t.Error("settings.env must ship PLACED_TRUSTED_PROXIES with a placeholder")
	}
}
