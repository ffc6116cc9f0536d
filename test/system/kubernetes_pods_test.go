//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// This file stands in for the kubelet. It runs placed with the manifests' arguments, variables, user, volumes and
// probes. It applies no resource limits and no seccomp profile.

// endpointDelay is how long the ingress keeps using a pod after its SIGTERM.
const endpointDelay = 3 * time.Second

// enterContainer is a script that runs a command in a root folder, with this machine's programs and libraries.
// Its arguments are that folder and the command. It needs a mount namespace of its own.
const enterContainer = `
for dir in /usr /bin /lib /lib64 /proc; do
	if [ -d $dir ]; then
		mkdir "$1$dir"
		mount --bind -o ro $dir "$1$dir"
	fi
done
exec chroot "$@"`

// pod is a node with its own network namespace and root folder.
type pod struct {
	*node
	slot       int // in the network
	address    string
	inDNS      atomic.Bool
	ready      atomic.Bool // the ingress uses it
	stopProbes func()
}

// newConnections is a client that reuses no connection, like the kubelet.
var newConnections = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}

// startPod starts a pod at an address that no pod has had, and returns when it is ready.
func (k *kubernetes) startPod() *pod {
	slot := len(k.cluster.nodes)
	p := k.pods[slot]
	env, security := k.manifests.environment(p.address), k.manifests.pod().Security
	p.node = &node{t: k.t, binary: placedBinary, dir: k.operatorDir, url: k.url(p, "http"), adminURL: k.url(p, "admin")}
	line := slices.Concat(
		k.network.execPrefix(slot),
		[]string{"unshare", "--mount", "sh", "-ec", enterContainer, "sh", k.makeRootFolder()},
		[]string{"setpriv", "--no-new-privs", "--pdeathsig=keep", "--groups", strconv.Itoa(security.FSGroup)},
		[]string{"--reuid", strconv.Itoa(security.User), "--regid", strconv.Itoa(security.Group), "/placed"},
		k.manifests.arguments(env))
	cmd := exec.Command(line[0], line[1:]...)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	p.process = testprocess.Start(k.t, cmd, syscall.SIGKILL)
	k.cluster.nodes = append(k.cluster.nodes, p.node)

	container := k.manifests.container()
	started := func(ctx context.Context) bool { return k.probe(ctx, p, container.Startup) }
	k.must(p.process.Await(k.t.Context(), readyTimeout, "the startup probe to pass", started))
	p.inDNS.Store(true) // DNS lags, so the first pod has found no such name
	stopReadiness := k.keepProbing(p, container.Readiness, p.ready.Store)
	stopLiveness := k.keepProbing(p, container.Liveness, func(live bool) {
		if !live && p.running() {
			k.t.Errorf("the kubelet would restart the pod at %s", p.address)
		}
	})
	p.stopProbes = func() {
		stopReadiness()
		stopLiveness()
	}
	eventually(k.t, readyTimeout, "the readiness probe to pass", p.ready.Load)
	load.Sleep(k.t.Context(), inSeconds(k.manifests.statefulSet().Spec.MinReadySeconds))
	return p
}

// makeRootFolder returns a container's file system. The pod's user can write only in its emptyDir volumes.
func (k *kubernetes) makeRootFolder() string {
	root, spec := k.t.TempDir(), k.manifests.pod()
	command(k.t, "", "install", "-d", root)
	command(k.t, "", "install", placedBinary, filepath.Join(root, "placed"))
	resolver := fmt.Sprintf("nameserver %s\nsearch %s svc.cluster.local cluster.local\noptions ndots:5\n",
		k.network.testAddress(), k.domain())
	command(k.t, resolver, "install", "-D", "-m", "644", "/dev/stdin", filepath.Join(root, "etc/resolv.conf"))

	for _, mount := range k.manifests.container().Mounts {
		dir := filepath.Join(root, mount.Path)
		volume := spec.Volumes[slices.IndexFunc(spec.Volumes, func(v volumeSpec) bool { return v.Name == mount.Name })]
		group := strconv.Itoa(spec.Security.FSGroup)
		if volume.Secret == nil {
			command(k.t, "", "install", "-d", "-g", group, "-m", "2777", dir)
			continue
		}
		mode := fmt.Sprintf("%o", volume.Secret.Mode)
		for name, content := range k.manifests["Secret/"+volume.Secret.Name].Data {
			command(k.t, content, "install", "-D", "-g", group, "-m", mode, "/dev/stdin", filepath.Join(dir, name))
		}
	}
	return root
}

// url returns the URL of a pod's port with that name.
func (k *kubernetes) url(p *pod, port string) string {
	return "http://" + net.JoinHostPort(p.address, k.manifests.port(port))
}

// probe reports whether a pod passes a probe now.
func (k *kubernetes) probe(ctx context.Context, p *pod, spec probeSpec) bool {
	ctx, cancel := context.WithTimeout(ctx, inSeconds(spec.TimeoutSeconds))
	defer cancel()
	answer, err := tryRequest(ctx, newConnections, http.MethodGet, k.url(p, spec.Get.Port)+spec.Get.Path, "")
	return err == nil && answer.status < http.StatusBadRequest
}

// keepProbing reports each success of a probe, and each failure from its threshold on.
func (k *kubernetes) keepProbing(p *pod, spec probeSpec, report func(passes bool)) (stop func()) {
	failures := 0
	return k.repeat(func(ctx context.Context) {
		failures++
		if k.probe(ctx, p, spec) {
			failures = 0
		}
		if failures == 0 || failures >= spec.FailureThreshold {
			report(failures == 0)
		}
		load.Sleep(ctx, inSeconds(spec.PeriodSeconds))
	})
}

// deletePod stops a pod as a rolling update does. Afterwards, nothing answers at its address.
func (k *kubernetes) deletePod(p *pod) {
	p.stopProbes()
	p.signal(syscall.SIGTERM)
	time.AfterFunc(endpointDelay, func() { p.ready.Store(false) })
	if p.awaitExit(inSeconds(k.manifests.pod().GraceSeconds)) != 0 {
		k.t.Errorf("no clean exit after SIGTERM: %s", p.process.Report())
	}
	k.unplug(p)
}

// killPod ends a pod without notice. Afterwards, nothing answers at its address.
func (k *kubernetes) killPod(p *pod) {
	p.stopProbes()
	p.kill()
	k.unplug(p)
	p.ready.Store(false)
}

func (k *kubernetes) unplug(p *pod) {
	name := k.network.namespace(p.slot)
	command(k.t, "", "ip", "-n", name, "link", "set", name, "down")
}

func inSeconds(n int) time.Duration { return time.Duration(n) * time.Second }
