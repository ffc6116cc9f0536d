//go:build integration && campaign && linux

package system

import (
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testcache"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// balancedNodes is how many nodes stand behind the balancer. They use the first namespaces of their network.
const balancedNodes = 3

// balancerTimeout is how long viewers may need to return after a fault.
const balancerTimeout = time.Minute

// startBalancedNodes starts a server and two edges, each in its own namespace. They trust the whole network as proxies.
func startBalancedNodes(t *testing.T, w *network) (nodes []*node) {
	var server string
	for i := range balancedNodes {
		n := w.host(i, newNode(t, "--trusted-proxies", strings.Join(w.addresses(0, w.nodes), ",")))
		n.env = []string{joinSecret(1)}
		if remote := w.listen(i, n); i == 0 {
			server = remote
			n.flags = append(n.flags, "--width", "50", "--height", "50", "--cooldown", "0s")
		} else {
			n.setFlag("--edge-of", server)
		}
		n.start()
		nodes = append(nodes, n)
	}
	return nodes
}

// run starts an installed program in a namespace, with further environment variables. It runs until the test ends.
func (w *network) run(t *testing.T, namespace int, env []string, name string, args ...string) *testprocess.Process {
	line := slices.Concat(w.execPrefix(namespace), []string{findProgram(t, name)}, args)
	cmd := exec.Command(line[0], line[1:]...)
	cmd.Env = append(os.Environ(), env...)
	return testprocess.Start(t, cmd, syscall.SIGTERM)
}

// runHAProxy runs the shipped file in a namespace, in front of the nodes of startBalancedNodes. It speaks plain HTTP.
func (w *network) runHAProxy(t *testing.T, namespace int, port string, env ...string) *testprocess.Process {
	var servers []string
	for _, host := range w.addresses(0, balancedNodes) {
		servers = append(servers, net.JoinHostPort(host, publicPort))
	}
	env = append(env, testcache.BalancerEnv(":"+port, w.address(namespace), servers)...)
	return w.run(t, namespace, env, "haproxy", "-W", "-db", "-f", haproxyFile)
}

// unplug cuts a namespace off from everybody, until the result is called. Its own link stays up.
func (w *network) unplug(namespace int) (plugIn func()) {
	setPort := func(args ...string) {
		port := []string{"-n", networkName(w.number) + "hub", "link", "set", "node" + strconv.Itoa(namespace)}
		command(w.t, "", "ip", append(port, args...)...)
	}
	setPort("nomaster")
	return func() { setPort("master", "switch") }
}

// viewers are sessions that watch the whole board, and reconnect as pages do.
type viewers []*client.Session

func connectViewers(balancer *node, count int) (all viewers) {
	backoff := client.Backoff{Base: 500 * time.Millisecond, Max: 3 * time.Second}
	for range count {
		all = append(all, balancer.connectAsGiven(client.Options{Whole: true, Backoff: backoff}))
	}
	return all
}

func (all viewers) live() (count int) {
	for _, viewer := range all {
		if viewer.State() == client.StateLive {
			count++
		}
	}
	return count
}

// disconnected counts the viewers who have ever lost their connection.
func (all viewers) disconnected() (count int) {
	for _, viewer := range all {
		if viewer.Stats().Losses > 0 {
			count++
		}
	}
	return count
}
