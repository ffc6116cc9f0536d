//go:build integration && unix

package system

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testcert"
)

// joinCommand returns the line that adds a machine, as placed ctl prints it.
func (n *node) joinCommand() string {
	n.t.Helper()
	eventually(n.t, waitTimeout, "the join command", func() bool { return strings.Contains(n.process.Stdout.String(), "\n  join ") })
	var printed struct{ Command string }
	n.ctl(&printed, "cluster", "join-command")
	return printed.Command
}

// withOtherSecret returns a join command with the secret of another board.
func withOtherSecret(line string) string {
	_, rest, _ := strings.Cut(line, " ")
	return "PLACED_JOIN_SECRET=" + cluster.Secret(bytes.Repeat([]byte{7}, 32)).Text() + " " + rest
}

// paste makes a node run a line in a shell, on a machine that has nothing but the program. The node's flags go unused.
func (n *node) paste(line string) *node {
	n.t.Helper()
	bin := n.t.TempDir()
	if err := os.Symlink(n.binary, filepath.Join(bin, "placed")); err != nil {
		n.t.Fatal(err)
	}
	n.env = append(n.env, "PATH="+bin+":"+os.Getenv("PATH"), "PLACED_DATA_DIR="+n.dir)
	n.execPrefix = append(n.execPrefix, "bash", "-c", line)
	return n
}

// newMachine returns a node in a namespace, with the usual ports.
func (w *network) newMachine(i int, flags ...string) *node {
	n := newNode(w.t, flags...)
	n.execPrefix, n.url, n.adminURL = w.execPrefix(i), "http://"+w.address(i)+":8080", "http://"+w.address(i)+":8081"
	return n
}

// forwardPorts makes a node reachable as behind a router: ports 17946 and 17947 lead to 7946 and 7947, which accept nothing else.
func (w *network) forwardPorts(i int) {
	rules := []string{"*nat"}
	for _, protocol := range []string{"tcp", "udp"} {
		for _, port := range []int{7946, 7947} {
			rules = append(rules, fmt.Sprintf("-A PREROUTING -p %s --dport 1%d -j DNAT --to-destination %s:%[2]d", protocol, port, w.address(i)))
		}
	}
	rules = append(rules, "COMMIT", "*filter", "-A INPUT -m conntrack --ctstate DNAT,ESTABLISHED -j ACCEPT",
		"-A INPUT -p tcp --dport 7946:7947 -j DROP", "-A INPUT -p udp --dport 7946 -j DROP", "COMMIT\n")
	command(w.t, strings.Join(rules, "\n"), "ip", append(w.execPrefix(i)[1:], "iptables-restore", "-w")...)
}

// checkSignInCarriesOver lets a player who signed in on one node place through another one.
func checkSignInCarriesOver(t *testing.T, from, to *node, name string, at board.Point) {
	t.Helper()
	player := from.connect(client.Options{Name: name, Whole: true, Mirror: true})
	placeUntil(t, to.connect(client.Options{Token: player.Token()}), at, 5, board.CodeOK)
	awaitTile(t, player, at, 5)
}

// TestJoinWithOneLine: other machines join with the very line that the owner prints. The owner and the second edge are behind port forwards.
func TestJoinWithOneLine(t *testing.T) {
	t.Parallel()
	w := newNetwork(t, 3)
	const forwarded = " --advertise-gossip-port 17946 --advertise-remote-port 17947"
	w.forwardPorts(0)
	w.forwardPorts(2)
	o := &owner{node: w.newMachine(0, strings.Fields("--cluster-host "+w.address(0)+forwarded)...), remote: w.address(0) + ":17947"}
	o.start()
	line := o.joinCommand()

	w.newMachine(1).paste(withOtherSecret(line)).checkStartFails("that node has another join secret")
	edges := []*node{w.newMachine(1).paste(line), w.newMachine(2).paste(line + " --cluster-host " + w.address(2) + forwarded)}
	for _, edge := range edges {
		edge.launch()
	}
	for i, edge := range edges {
		edge.awaitReady()
		checkSignInCarriesOver(t, o.node, edge, fmt.Sprint("player", i), board.Point{X: i})
	}
	o.awaitEdges(2)
}

// TestJoinOnCassandra: the first node needs no keys, and the line that it prints gives another node the same keyspace and session key.
func TestJoinOnCassandra(t *testing.T) {
	t.Parallel()
	first := startNode(t, "--store", "cassandra", "--cassandra-hosts", cassandratest.SharedAddr(t), "--cassandra-keyspace", cassandratest.NewKeyspace(), "--create-schema",
		"--width", "100", "--height", "100", "--cluster-host", "127.0.0.1", "--gossip-listen", "127.0.0.1:0", "--remote-listen", "127.0.0.1:0")
	line := first.joinCommand()
	second := newNode(t)
	second.paste(line + " --listen " + hostOf(second.url)).launch()
	wrong := newNode(t)
	wrong.paste(withOtherSecret(line) + " --listen " + hostOf(wrong.url)).launch()
	wrong.awaitLog("that node has another join secret")
	eventually(t, waitTimeout, "the wrong node to blame itself", func() bool { return strings.Contains(wrong.whyNotReady(), "another key") })
	second.awaitReady()
	(&testCluster{t: t}).awaitMembers(first, 2)
	checkSignInCarriesOver(t, first, second, "ada", board.Point{})
}

// TestRenewalUnderTraffic gives an owner and an edge the certificate of a new authority while people place. Neither restarts.
func TestRenewalUnderTraffic(t *testing.T) {
	t.Parallel()
	ending := testcert.NewAuthority(t, t.TempDir()) // its certificates end within an hour
	endingCert, endingKey := ending.Sign("node", "localhost")
	next := testcert.New(t, "", 1)
	gossip, _ := clusterKeys(t, "01")
	install := func(dir, key, cert, authorities string) []string {
		for name, text := range map[string]string{"key": key, "cert": cert, "ca": authorities} {
			writeFile(t, filepath.Join(dir, name), text)
		}
		return append([]string{"--cluster-name", "localhost", "--cluster-key", dir + "/key", "--cluster-cert", dir + "/cert", "--cluster-ca", dir + "/ca"}, gossip...)
	}
	oldKey, oldCert, oldCA, newKey, newCert := readFile(t, endingKey), readFile(t, endingCert), readFile(t, ending.File), string(next.KeyPEM), string(next.CertPEM)
	dirs := []string{t.TempDir(), t.TempDir()}
	o := startOwner(t, install(dirs[0], oldKey, oldCert, oldCA)...)
	nodes := []*node{o.node, o.startEdge(install(dirs[1], oldKey, oldCert, oldCA)...)}
	s := startStormOn(t, nodes, edgeLoad())
	o.awaitLog("a certificate of --cluster-ca expires on")
	awaitWarnings := func(flags ...string) {
		t.Helper()
		for _, n := range nodes {
			eventually(t, waitTimeout, fmt.Sprint("warnings about exactly ", flags), func() bool {
				return slices.EqualFunc(n.status().Warnings, flags, strings.Contains)
			})
		}
	}
	awaitWarnings("--cluster-cert expires", "--cluster-ca expires")

	for _, dir := range dirs {
		install(dir, newKey, newCert, oldCA+newCert)
	}
	awaitWarnings("--cluster-ca expires")
	for _, dir := range dirs {
		install(dir, newKey, newCert, newCert)
	}
	awaitWarnings()
	if end := o.metrics()[`placed_certificate_end_seconds{flag="cluster-cert"}`]; end == 0 || end != o.metrics()[`placed_certificate_end_seconds{flag="cluster-ca"}`] {
		t.Errorf("the metric has the end %v for the certificate, and another one for its authority", end)
	}

	late := o.startEdge(install(t.TempDir(), newKey, newCert, newCert)...) // needs new handshakes
	o.awaitEdges(2)
	placeUntil(t, late.connect(client.Options{Name: "late"}), board.Point{}, 1, board.CodeOK)
	s.awaitEveryone()
	s.checkStayedConnected()
	s.stop()
	s.verify(o.node)
}
