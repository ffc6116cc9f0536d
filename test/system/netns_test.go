//go:build integration && unix

package system

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testfile"
)

// Bounds of a network of namespaces.
const (
	networksMax    = 256              // on one machine at a time: each has 198.18.N.0/24, in the range reserved for tests
	firstHost      = 11               // last byte of the address of the first node
	commandTimeout = 20 * time.Second // of one call of ip or iptables
)

// Capabilities of the kernel, by their bits.
const (
	capNetAdmin = 12
	capSysAdmin = 21
)

// network is a private virtual network. Each node has a namespace with its own address and firewall. A bridge in another namespace
// connects the nodes, the test and Cassandra. Firewall rules create the partitions.
//
// All names include the network's number. A test reserves the number with an abstract socket, which closes when the process dies.
// Namespaces with an unreserved number are therefore leftovers of a killed test.
type network struct {
	t      testing.TB
	number int
	nodes  int
}

// newNetwork removes leftover networks and creates one for that many nodes. It is removed when the test ends.
func newNetwork(t testing.TB, nodes int) *network {
	t.Helper()
	if runtime.GOOS != "linux" {
		t.Skip("network namespaces need Linux")
	}
	if missing := missingCapabilities(t); missing != "" {
		t.Skipf("network namespaces need %s: run the test as root", missing)
	}
	for _, program := range []string{"ip", "iptables-restore"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf("%v: `make deps` installs it", err)
		}
	}
	clearNetworks(t)
	w := &network{t: t, number: -1, nodes: nodes}
	for number := range networksMax {
		claim, err := claimNetwork(number)
		if err != nil {
			continue // somebody else's
		}
		t.Cleanup(func() { _ = claim.Close() })
		w.number = number
		break
	}
	if w.number < 0 {
		t.Fatalf("all %d networks are in use", networksMax)
	}
	t.Cleanup(func() { removeNetwork(t, w.number) })
	w.build()
	return w
}

func (w *network) build() {
	w.t.Helper()
	hub := networkName(w.number) + "hub"
	command(w.t, "", "ip", "netns", "add", hub)
	command(w.t, "", "ip", "-n", hub, "link", "add", "switch", "type", "bridge", "forward_delay", "0")
	command(w.t, "", "ip", "-n", hub, "link", "set", "switch", "up")
	plug := func(port, namespace, device, address string) {
		command(w.t, "", "ip", "link", "add", device, "type", "veth", "peer", "name", port, "netns", hub)
		command(w.t, "", "ip", "-n", hub, "link", "set", port, "master", "switch", "up")
		if namespace != "" {
			command(w.t, "", "ip", "link", "set", device, "netns", namespace)
		}
		command(w.t, "", "ip", inNamespace(namespace, "address", "add", address+"/24", "dev", device)...)
		command(w.t, "", "ip", inNamespace(namespace, "link", "set", device, "up")...)
	}
	plug("test", "", networkName(w.number), w.testAddress())
	command(w.t, "", "ip", "address", "add", w.balancerAddress()+"/24", "dev", networkName(w.number))
	for i := range w.nodes {
		command(w.t, "", "ip", "netns", "add", w.namespace(i))
		command(w.t, "", "ip", "-n", w.namespace(i), "link", "set", "lo", "up")
		plug("node"+strconv.Itoa(i), w.namespace(i), w.namespace(i), w.address(i))
	}
}

// inNamespace returns arguments for ip in a namespace; "" is the test's own.
func inNamespace(namespace string, args ...string) []string {
	if namespace == "" {
		return args
	}
	return append([]string{"-n", namespace}, args...)
}

// testAddress is the address of the test itself.
func (w *network) testAddress() string { return fmt.Sprintf("198.18.%d.1", w.number) }

// balancerAddress is a second address of the test. So the test still reaches a node that is cut off from the balancer.
func (w *network) balancerAddress() string { return fmt.Sprintf("198.18.%d.2", w.number) }

// address returns a node's IP address.
func (w *network) address(node int) string {
	return fmt.Sprintf("198.18.%d.%d", w.number, firstHost+node)
}

// namespace is the name of a node's namespace, and of the network device in it.
func (w *network) namespace(node int) string { return networkName(w.number) + "n" + strconv.Itoa(node) }

// execPrefix is the command that runs another one in a node's namespace, with the same process id.
func (w *network) execPrefix(node int) []string {
	return []string{"ip", "netns", "exec", w.namespace(node)}
}

// drop is a firewall rule that silently drops packets.
type drop struct {
	node  int
	in    bool   // whether to drop inbound or outbound packets
	peer  string // the address of the other side
	match string // further conditions, in iptables syntax; "" for everything
}

func (d drop) rule() string {
	chain, side := "OUTPUT", "-d"
	if d.in {
		chain, side = "INPUT", "-s"
	}
	return strings.TrimSpace(fmt.Sprintf("-A %s %s %s %s", chain, side, d.peer, d.match)) + " -j DROP"
}

// cut replaces all firewall rules, atomically per node. Without arguments, it heals the network.
func (w *network) cut(drops ...drop) {
	w.t.Helper()
	for i := range w.nodes {
		rules := []string{"*filter"}
		for _, d := range drops {
			if d.node == i {
				rules = append(rules, d.rule())
			}
		}
		rules = append(rules, "COMMIT", "")
		command(w.t, strings.Join(rules, "\n"), "ip", append(w.execPrefix(i)[1:], "iptables-restore", "-w")...)
	}
}

// setSwitch sets the bridge "up" or "down". While the bridge is down, it silently drops all packets.
func (w *network) setSwitch(state string) {
	if _, err := tryCommand("", "ip", "-n", networkName(w.number)+"hub", "link", "set", "switch", state); err != nil {
		w.t.Error(err)
	}
}

// networkNames matches the namespaces and devices of test networks.
var networkNames = regexp.MustCompile(`\bplnet(\d+)(hub|n\d+)?\b`)

func networkName(number int) string { return "plnet" + strconv.Itoa(number) }

// claimNetwork takes a number for as long as this process lives, or until the claim is closed.
func claimNetwork(number int) (net.Listener, error) {
	return net.Listen("unix", "@placed-test-network-"+strconv.Itoa(number))
}

// clearNetworks removes what killed tests have left behind.
func clearNetworks(t testing.TB) {
	t.Helper()
	left := map[int]bool{}
	for _, list := range []string{command(t, "", "ip", "netns", "list"), command(t, "", "ip", "-o", "link", "show")} {
		for _, found := range networkNames.FindAllStringSubmatch(list, -1) {
			if number, err := strconv.Atoi(found[1]); err == nil {
				left[number] = true
			}
		}
	}
	for number := range left {
		if claim, err := claimNetwork(number); err == nil {
			removeNetwork(t, number)
			_ = claim.Close()
		}
	}
}

// removeNetwork deletes whatever remains of a network.
func removeNetwork(t testing.TB, number int) {
	t.Helper()
	for _, found := range networkNames.FindAllStringSubmatch(command(t, "", "ip", "netns", "list"), -1) {
		if found[1] == strconv.Itoa(number) {
			command(t, "", "ip", "netns", "delete", found[0]) // its devices go with it, and their other ends
		}
	}
	if name := networkName(number); slices.ContainsFunc(interfaces(t), func(i net.Interface) bool { return i.Name == name }) {
		_, _ = tryCommand("", "ip", "link", "delete", name) // the kernel removes a namespace's devices asynchronously
	}
}

func interfaces(t testing.TB) []net.Interface {
	t.Helper()
	list, err := net.Interfaces()
	if err != nil {
		t.Fatal(err)
	}
	return list
}

// command runs a program, which has to succeed, and returns what it prints.
func command(t testing.TB, stdin, name string, args ...string) string {
	t.Helper()
	out, err := tryCommand(stdin, name, args...)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func tryCommand(stdin, name string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Stdin = strings.NewReader(stdin)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", name, strings.Join(args, " "), err, bytes.TrimSpace(errs.Bytes()))
	}
	return out.String(), nil
}

// missingCapabilities names what this process would need to make namespaces and does not have.
func missingCapabilities(t testing.TB) string {
	t.Helper()
	status := testfile.Read(t, "/proc/self/status")
	held, err := heldCapabilities(string(status))
	if err != nil {
		t.Fatal(err)
	}
	var missing []string
	for bit, name := range map[int]string{capNetAdmin: "CAP_NET_ADMIN", capSysAdmin: "CAP_SYS_ADMIN"} {
		if held&(1<<bit) == 0 {
			missing = append(missing, name)
		}
	}
	slices.Sort(missing)
	return strings.Join(missing, " and ")
}

// heldCapabilities reads the bits of the effective capabilities out of /proc/self/status.
func heldCapabilities(status string) (uint64, error) {
	for line := range strings.Lines(status) {
		if bits, ok := strings.CutPrefix(line, "CapEff:"); ok {
			return strconv.ParseUint(strings.TrimSpace(bits), 16, 64)
		}
	}
	return 0, errors.New("/proc/self/status has no CapEff")
}

// TestNetworksAreRemoved checks that networks are removed after a test, even a killed one.
func TestNetworksAreRemoved(t *testing.T) {
	number := -1
	t.Run("in use", func(t *testing.T) {
		w := newNetwork(t, 2)
		number = w.number
		clearNetworks(t) // as another test that starts now
		if left := namesOf(t, number); len(left) != 4 {
			t.Errorf("a network with 2 nodes has %v", left)
		}
	})
	if t.Failed() || number < 0 {
		t.Skip("the subtest failed or was skipped")
	}
	if left := namesOf(t, number); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
	killed := &network{t: t, nodes: 1}
	var claim net.Listener
	eventually(t, commandTimeout, "a concurrent run of this test to end", func() (ok bool) {
		var err error
		claim, err = claimNetwork(networksMax) // a number that no other test takes
		return err == nil
	})
	killed.number = networksMax
	command(t, "", "ip", "netns", "add", killed.namespace(0))
	command(t, "", "ip", "link", "add", networkName(killed.number), "type", "bridge")
	_ = claim.Close()
	clearNetworks(t)
	if left := namesOf(t, killed.number); len(left) > 0 {
		t.Errorf("left behind by a killed test: %v", left)
	}
}

// namesOf lists namespaces and devices of a network.
func namesOf(t testing.TB, number int) []string {
	t.Helper()
	var names []string
	for _, list := range []string{command(t, "", "ip", "netns", "list"), command(t, "", "ip", "-o", "link", "show")} {
		for _, found := range networkNames.FindAllStringSubmatch(list, -1) {
			if found[1] == strconv.Itoa(number) && !slices.Contains(names, found[0]) {
				names = append(names, found[0])
			}
		}
	}
	return names
}
