//go:build integration && campaign && linux

package system

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testprocess"
)

// runKeepalived runs the shipped keepalived.conf in a namespace. The manual's command writes its address.conf.
func (w *network) runKeepalived(t *testing.T, namespace int, floating string) *testprocess.Process {
	dir := t.TempDir()
	config := filepath.Join(dir, "keepalived.conf")
	writeFile(t, config, readFile(t, "../../docs/proxy/keepalived.conf"))
	line := regexp.MustCompile(`printf .*/address\.conf`).FindString(readFile(t, "../../docs/cluster.md"))
	line = strings.NewReplacer("eth0", w.namespace(namespace), "/etc/keepalived", dir).Replace(line)
	command(t, "", "bash", "-euc", "floating="+floating+"; "+line)

	args := []string{"--dont-fork", "--log-console", "--no-syslog", "--use-file", config}
	for _, flag := range []string{"pid", "vrrp_pid", "checkers_pid", "bfd_pid"} { // the namespaces share /run
		args = append(args, "--"+flag, filepath.Join(dir, flag))
	}
	return w.run(t, namespace, nil, "keepalived", args...)
}

// Two clusters in one network hold separate elections. Otherwise a trial cluster would move a live board's address.
func TestBalancersOfTwoClusters(t *testing.T) {
	const clusters = 2
	w := newNetwork(t, balancedNodes+clusters)
	var machines []*testprocess.Process
	for i := range clusters {
		namespace, floating := balancedNodes+i, w.address(w.nodes+i)
		s := &floatingSite{t: t, network: w, address: floating}
		s.haproxies = map[int]*testprocess.Process{namespace: w.runHAProxy(t, namespace, "443")}
		machines = append(machines, w.runKeepalived(t, namespace, floating))
		s.awaitHolder() // meanwhile, the second machine receives several of the first one's advertisements
	}
	for _, machine := range machines {
		// keepalived names the VRID when an advertisement for its election has another address.
		if log := machine.Stdout.String() + machine.Stderr.String(); strings.Contains(log, "VRID") {
			t.Errorf("a machine takes part in the other cluster's election:\n%s", log)
		}
	}
}
