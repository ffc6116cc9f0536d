//go:build integration && campaign && unix

package system

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

// TestCassandraOfTheManual sets up three machines with the commands of docs/cluster.md. Each runs placed, and a
// Cassandra with its own defaults and a password. Any one of them must then be able to die.
func TestCassandraOfTheManual(t *testing.T) {
	m := &manualMachines{t: t, network: newNetwork(t, clusterNodes), home: t.TempDir(), began: time.Now()}
	m.startCassandra()
	m.replay(m.block("ALTER KEYSPACE system_auth"))
	m.replay(m.block("CREATE ROLE placed"))
	m.startNodes()
	s := startStormOn(t, m.cluster.nodes, workload{
		users: 18, mirrors: 3, area: board.Rect{Width: 300, Height: 250}, colours: 16,
		pause: 2 * time.Second, answerTimeout: ringTimeout,
	})
	s.awaitEveryone()
	for i := range clusterNodes {
		m.loseMachine(i, s)
	}
	m.checkWarning()
	s.finishOn(m.cluster)
}

// manualMachines are the manual's three machines, each in a network namespace.
type manualMachines struct {
	t       *testing.T
	network *network
	home    string // the folder in which the manual's commands run
	began   time.Time

	ring           *cassandratest.Ring
	cluster        *testCluster
	user, password string // of the latest cqlsh
}

func (m *manualMachines) must(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

func (m *manualMachines) logf(format string, a ...any) {
	m.t.Helper()
	m.t.Logf("%v: %s", time.Since(m.began).Round(100*time.Millisecond), fmt.Sprintf(format, a...))
}

// listedCode matches a block of code in a numbered list.
var listedCode = regexp.MustCompile("(?ms)^   ```\n(.*?)^   ```$")

// block returns the manual's first block of commands that contains text, with the addresses of the test's network.
func (m *manualMachines) block(text string) string {
	m.t.Helper()
	for _, match := range listedCode.FindAllStringSubmatch(readFile(m.t, "../../docs/cluster.md"), -1) {
		block := strings.ReplaceAll("\n"+match[1], "\n   ", "\n")
		if !strings.Contains(block, text) {
			continue
		}
		for i := range clusterNodes {
			block = strings.ReplaceAll(block, "10.0.0."+strconv.Itoa(i+1), m.network.address(i))
		}
		return block
	}
	m.t.Fatalf("docs/cluster.md has no commands with %q", text)
	return ""
}

// shell runs commands in the home folder, and returns their output.
func (m *manualMachines) shell(commands string) (string, error) {
	return tryCommand("", "bash", "-euc", `cd "$0"; `+commands, m.home)
}

// startCassandra lets the manual's commands edit each machine's cassandra.yaml, and starts one node after the other.
func (m *manualMachines) startCassandra() {
	deploy, err := filepath.Abs("../../deploy")
	m.must(err)
	hosts := m.network.addresses(0, clusterNodes)
	commands := strings.ReplaceAll(m.block("cassandra/durable"), "/usr/share/placed", deploy)
	options := cassandratest.Options{
		Dir: m.t.TempDir(), CQLPort: 9042, StoragePort: 7000, Password: true,
		Prefix: func(host string) []string { return m.network.execPrefix(slices.Index(hosts, host)) },
		EditStock: func(host, path string) error {
			own := strings.NewReplacer("address="+hosts[0], "address="+host, "/etc/cassandra/cassandra.yaml", path)
			_, err := m.shell(own.Replace(commands))
			return err
		},
	}
	m.ring, err = cassandratest.StartRingAt(m.t.Context(), options, hosts)
	m.must(err)
	m.t.Cleanup(func() { _ = m.ring.Kill() })
	m.logf("Cassandra is up")
}

// printTools replaces cqlsh and nodetool, which Cassandra's jars lack, by functions that print what they are given.
const printTools = `cqlsh() { echo cqlsh "$@"; cat; }; nodetool() { echo nodetool "$@"; }`

// replay runs commands on the first machine. It carries out their calls of cqlsh and nodetool afterwards, in order.
func (m *manualMachines) replay(commands string) {
	m.t.Helper()
	calls, err := m.shell(printTools + commands)
	m.must(err)
	for line := range strings.Lines(calls) {
		switch words := strings.Fields(line); words[0] {
		case "nodetool":
			m.must(m.ring.Nodes[0].Nodetool(m.t.Context(), words[1:]...))
		case "cqlsh":
			_, err := fmt.Sscanf(line, "cqlsh -u %s -p %s\n", &m.user, &m.password)
			m.must(err)
			m.ring.SetLogin(m.user, m.password)
		default:
			m.execute(line)
		}
	}
}

// execute runs a statement as the user of the latest cqlsh.
func (m *manualMachines) execute(statement string) {
	m.t.Helper()
	config := gocql.NewCluster(m.ring.Hosts()[0])
	config.Authenticator = gocql.PasswordAuthenticator{Username: m.user, Password: m.password}
	config.ProtoVersion, config.Timeout, config.ConnectTimeout = 4, waitTimeout, waitTimeout
	session, err := config.CreateSession()
	m.must(err)
	defer session.Close()
	if err := session.Query(statement).WithContext(m.t.Context()).Exec(); err != nil {
		m.t.Fatalf("%s: %v", statement, err)
	}
}

// storeSetting matches the lines of the manual's placed.env that concern Cassandra and the cluster.
var storeSetting = regexp.MustCompile(`(?m)^(PLACED_(?:SESSION_KEY|STORE|JOIN|CASSANDRA_\w+))=(.*)$`)

// startNodes starts placed with the manual's placed.env. Only the first start of the first node creates the keyspace.
func (m *manualMachines) startNodes() {
	file, err := m.shell(m.block("PLACED_CASSANDRA_USER") + "cat placed.env")
	m.must(err)
	settings := map[string]string{}
	for _, match := range storeSetting.FindAllStringSubmatch(file, -1) {
		settings[match[1]] = match[2]
	}
	m.cluster = &testCluster{
		t: m.t, hosts: m.ring.Hosts(), keyspace: "placed",
		user: settings["PLACED_CASSANDRA_USER"], password: settings["PLACED_CASSANDRA_PASSWORD"],
	}
	for i := range clusterNodes {
		n := m.network.host(i, newNode(m.t, defaultFlags...))
		n.setFlag("--cluster-host", m.network.address(i))
		n.env = append(storeSetting.FindAllString(file, -1), "PLACED_CREATE_SCHEMA="+strconv.FormatBool(i == 0))
		n.start()
		n.env = n.env[:len(n.env)-1]
		m.cluster.nodes = append(m.cluster.nodes, n)
	}
	for _, n := range m.cluster.nodes {
		m.cluster.awaitMembers(n, clusterNodes)
		if lines := n.logLines("system_auth", "too few replicas", "commitlog_sync"); len(lines) > 0 {
			m.t.Errorf("placed objects to the manual's Cassandra: %q", lines)
		}
	}
	m.logf("placed is up")
}

// loseMachine lets a machine die without a last packet, as in a power cut. It restarts another machine's node
// meanwhile, and then brings the machine back.
func (m *manualMachines) loseMachine(i int, s *storm) {
	ctx := m.t.Context()
	dead, restarted := m.cluster.nodes[i], m.cluster.nodes[(i+1)%clusterNodes]
	m.network.setCable(i, "down")
	dead.kill()
	m.must(m.ring.Nodes[i].Kill())
	m.logf("machine %d has died", i+1)
	s.awaitUsersNotOn(dead)
	m.logf("the other machines' users have placed")

	restarted.stop()
	restarted.start()
	s.awaitUsersNotOn(dead)
	m.logf("they have placed after a node's restart")

	m.must(m.ring.Await(ctx, clusterNodes-1))
	s.awaitUsersNotOn(dead)
	m.logf("they have placed after Cassandra noticed the death")

	m.network.setCable(i, "up")
	m.must(m.ring.Restart(ctx))
	dead.start()
	s.awaitEveryone()
	m.logf("machine %d is back", i+1)
}

// checkWarning lowers the replication of system_auth. The status must warn until it is raised again.
func (m *manualMachines) checkWarning() {
	warns := func() bool {
		<-time.After(scrapePause)
		return strings.Contains(fmt.Sprint(m.cluster.nodes[0].status().Warnings), "system_auth")
	}
	if warns() {
		m.t.Error("the status warns about system_auth, although that has three replicas")
	}
	const alter = "ALTER KEYSPACE system_auth WITH replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': %d}"
	m.execute(fmt.Sprintf(alter, 2))
	eventually(m.t, waitTimeout, "a warning about system_auth", warns)
	m.execute(fmt.Sprintf(alter, 3))
	eventually(m.t, waitTimeout, "the warning to end", func() bool { return !warns() })
}

// setCable sets a node's port of the bridge "up" or "down".
func (w *network) setCable(node int, state string) {
	command(w.t, "", "ip", "-n", networkName(w.number)+"hub", "link", "set", "node"+strconv.Itoa(node), state)
}
