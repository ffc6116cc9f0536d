//go:build integration && unix

package system

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testproxy"
	"github.com/placed-board/placed/test/kit/tests3"
)

// kubernetesScenarios run the pods of deploy/kubernetes as real processes, with a real Cassandra and a real S3 server.
var kubernetesScenarios = []scenario{
	{name: "rolling update of pods", run: rollingUpdateOfPods},
	{name: "killed pods", run: killedPods},
	{name: "pods without Cassandra", run: podsWithoutCassandra},
}

const (
	cassandraService = "cassandra"
	podUsers         = 60 // each places once per upgradeCooldown and podPause
	podPause         = 250 * time.Millisecond
	viewerEvery      = 200 * time.Millisecond
)

// kubernetes is the deployment of docs/kubernetes.md, with players who come through its ingress.
type kubernetes struct {
	*trial
	manifests   manifests
	network     *network
	pods        []*pod // one for each address, in the order of their starts: the first ones and their replacements
	cassandra   *testproxy.Proxy
	ingress     *node
	operatorDir string // has the admin token
}

// startKubernetes follows the manual, and returns when every player has placed a tile.
func startKubernetes(tr *trial) *kubernetes {
	k := &kubernetes{trial: tr, network: newNetwork(tr.t, 2*clusterNodes), operatorDir: tr.t.TempDir()}
	for slot := range k.network.nodes {
		k.pods = append(k.pods, &pod{slot: slot, address: k.network.address(slot)})
	}
	host, gateway := cassandratest.SharedAddr(k.t), k.network.testAddress()
	k.cluster = &testCluster{t: k.t, hosts: []string{host}, keyspace: cassandratest.NewKeyspace()}
	k.cassandra = testproxy.NewAt(k.t, gateway, host)
	_, cassandraPort, _ := net.SplitHostPort(k.cassandra.Addr())
	s3, err := tests3.Start(k.t.Context())
	k.must(err)
	k.t.Cleanup(func() { _ = s3.Close() })

	k.applySettings(map[string]string{
		"PLACED_CASSANDRA_HOSTS":    net.JoinHostPort(cassandraService, cassandraPort),
		"PLACED_CASSANDRA_KEYSPACE": k.cluster.keyspace,
		"PLACED_TRUSTED_PROXIES":    gateway,
		"PLACED_BACKUP_TO":          tests3.Location + "/board",
		"AWS_ENDPOINT_URL":          "http://" + testproxy.NewAt(k.t, gateway, s3.Addr).Addr(),
	})
	k.createSecrets()
	k.startDNS()
	k.ingress = k.startIngress()
	for range k.manifests.statefulSet().Spec.Replicas {
		k.startPod()
	}
	k.pods[0].set("--cooldown", upgradeCooldown.String())
	k.stormOn([]*node{k.ingress}, workload{
		users: podUsers, area: board.Rect{Width: 1000, Height: 1000}, colours: 16, likePages: true, pause: podPause,
	})
	k.awaitCleanStatus()
	return k
}

// applySettings fills in a copy of settings.env, and renders the manifests. It adds no variable.
func (k *kubernetes) applySettings(values map[string]string) {
	dir := k.t.TempDir()
	k.must(os.CopyFS(dir, os.DirFS("../../deploy/kubernetes")))
	path := filepath.Join(dir, "settings.env")
	settings := readFile(k.t, path)
	for name, value := range values {
		line := regexp.MustCompile(`(?m)^` + name + `=.*$`)
		if !line.MatchString(settings) {
			k.t.Fatalf("settings.env lacks %s", name)
		}
		settings = line.ReplaceAllLiteralString(settings, name+"="+value)
	}
	writeFile(k.t, path, settings)
	k.manifests = renderManifests(k.t, dir)
}

// createSecrets adds the two secrets that the manual creates.
func (k *kubernetes) createSecrets() {
	variables := map[string]string{}
	for line := range strings.FieldsSeq(command(k.t, "", "../../deploy/secrets")) {
		name, value, _ := strings.Cut(line, "=")
		variables[name] = value
	}
	for _, name := range []string{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"} {
		variables[name] = tests3.Env("")[name]
	}
	k.manifests["Secret/placed"] = manifest{Data: variables}
	k.manifests["Secret/placed-files"] = manifest{Data: map[string]string{"backup-passphrase": rand.Text()}}
	writeFile(k.t, filepath.Join(k.operatorDir, "admin-token"), variables["PLACED_ADMIN_TOKEN"])
}

// rollingUpdateOfPods replaces all pods. No placement and no viewer's request may fail, and no machine be blamed.
func rollingUpdateOfPods(tr *trial) {
	k := startKubernetes(tr)
	stopViewers := k.repeat(k.checkNewViewer)
	k.replaceAll(func(p *pod) {
		k.deletePod(p)
		k.checkNobodyBlamed()
	})
	stopViewers()
	k.checkMetricsToken()
	k.finish()
	k.checkNoneFailed()
	k.checkBackup()
}

// killedPods replaces all pods without notice. The status must not go on missing the old addresses.
func killedPods(tr *trial) {
	k := startKubernetes(tr)
	k.replaceAll(k.killPod)
	k.finish()
}

// podsWithoutCassandra checks that Kubernetes would neither restart the pods nor take the board from the viewers.
func podsWithoutCassandra(tr *trial) {
	k := startKubernetes(tr)
	stopViewers := k.repeat(k.checkNewViewer)
	endFault := k.fault("Cassandra does not answer")
	k.cassandra.Hold(testproxy.ToServer)
	load.Sleep(k.t.Context(), ruleAppliesAfter)
	container := k.manifests.container()
	for _, p := range k.pods[:clusterNodes] {
		k.awaitStoreDown(p.node)
		if !k.probe(k.t.Context(), p, container.Readiness) || !k.probe(k.t.Context(), p, container.Liveness) {
			k.t.Errorf("the pod at %s fails a probe", p.address)
		}
	}
	stopViewers()
	k.storm.checkStayedConnected()
	k.cassandra.Release(testproxy.ToServer)
	endFault()
	k.storm.awaitEveryone()
	k.awaitCleanStatus()
	k.finish()
}

// replaceAll replaces the pods in a StatefulSet's order. Each new pod still finds the removed one's address in DNS.
func (k *kubernetes) replaceAll(remove func(*pod)) {
	began, accepted := time.Now(), k.storm.recorder.acceptances()
	for _, old := range slices.Backward(k.pods[:clusterNodes]) {
		endFault := k.fault("the pod at %s is replaced", old.address)
		remove(old)
		k.startPod()
		old.inDNS.Store(false)
		endFault()
		k.storm.awaitEveryone()
	}
	rate := float64(k.storm.recorder.acceptances()-accepted) / time.Since(began).Seconds()
	k.note("%.0f placements a second. The longest that a player waited: %v.", rate, k.longestRefusal(began))
	k.awaitCleanStatus()
}

// checkNewViewer fetches the board through the ingress.
func (k *kubernetes) checkNewViewer(ctx context.Context) {
	if _, err := k.ingress.api().Board(ctx); err != nil && ctx.Err() == nil {
		k.t.Errorf("a viewer got no board: %v", err)
	}
	load.Sleep(ctx, viewerEvery)
}

// awaitCleanStatus waits until every pod is ready, sees the others, has a backup, and names no fault or warning.
func (k *kubernetes) awaitCleanStatus() {
	k.t.Helper()
	why := poll(recoveryTimeout, func() string {
		<-time.After(probeEvery)
		for _, n := range k.cluster.running() {
			k.cluster.awaitMembers(n, clusterNodes)
			s := n.status() // its warnings include the faults
			if !s.Readiness.Ready || len(s.Warnings) > 0 || s.Backup == nil || !s.Backup.Copied {
				return fmt.Sprintf("%s reports %q, %q, backup %+v", n.url, s.Readiness.Reasons, s.Warnings, s.Backup)
			}
		}
		return ""
	})
	if why != "" {
		k.t.Fatalf("after %v, %s", recoveryTimeout, why)
	}
}

// checkMetricsToken checks that Prometheus can read all pods with one token.
func (k *kubernetes) checkMetricsToken() {
	header := "Authorization: Bearer " + k.manifests["Secret/placed"].Data["PLACED_METRICS_TOKEN"]
	for _, n := range k.cluster.running() {
		answer := mustRequest(k.t, newConnections, http.MethodGet, n.adminURL+"/metrics", "", header)
		if answer.status != http.StatusOK {
			k.t.Errorf("%s answers the metrics token with %d", n.adminURL, answer.status)
		}
	}
}

// checkBackup checks that the secrets and settings open the pods' backup on another machine.
func (k *kubernetes) checkBackup() {
	env := k.manifests.environment("")
	passphrase := testfile.Temp(k.t, "passphrase", k.manifests["Secret/placed-files"].Data["backup-passphrase"])
	cmd := exec.CommandContext(k.t.Context(), placedBinary,
		"test-backup", env["PLACED_BACKUP_TO"], "--backup-passphrase-file", passphrase)
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	if out, err := cmd.CombinedOutput(); err != nil {
		k.t.Errorf("placed test-backup: %v\n%s", err, out)
	}
}
