//go:build integration && campaign && linux

package system

import (
	"fmt"
	"net/http"
	"regexp"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testprocess"
)

const (
	// balancerScale divides the number of viewers, HAProxy's limit, and the number of its ports for websockets.
	balancerScale = 100
	scaledCrowd   = 100_000 / balancerScale
	linuxPorts    = 28_232 // what Linux gives to outgoing connections by default
	// portsForRequests is how many ports haproxy.cfg has for the plain requests to one node. It is not scaled.
	portsForRequests = 4536
	refusalLog       = "Refusing new websockets"
)

// scaledBalancer is HAProxy in a namespace with few ports, in front of three nodes.
type scaledBalancer struct {
	*node   // has only a URL
	network *network
	nodes   []*node
	haproxy *testprocess.Process
}

// numbersIn returns the numbers that a pattern captures in a file.
func numbersIn(t *testing.T, path, pattern string) (numbers []int) {
	match := regexp.MustCompile(pattern).FindStringSubmatch(readFile(t, path))
	if match == nil {
		t.Fatalf("%s has no %s", path, pattern)
	}
	for _, text := range match[1:] {
		number, _ := strconv.Atoi(text)
		numbers = append(numbers, number)
	}
	return numbers
}

// manualPorts returns how many ports the manual's steps give to outgoing connections.
func manualPorts(t *testing.T) int {
	bounds := numbersIn(t, "../../docs/cluster.md", `ip_local_port_range = (\d+) (\d+)`)
	return bounds[1] - bounds[0] + 1
}

// startScaledBalancer takes the number of ports before scaling.
func startScaledBalancer(t *testing.T, ports int) *scaledBalancer {
	w := newNetwork(t, balancedNodes+1)
	b := &scaledBalancer{network: w, nodes: startBalancedNodes(t, w)}
	narrow := fmt.Sprintf("echo 40000 %d > /proc/sys/net/ipv4/ip_local_port_range", 40000+ports/balancerScale-1)
	reuse := "echo 1 > /proc/sys/net/ipv4/tcp_tw_reuse"
	command(t, "", "ip", "netns", "exec", w.namespace(balancedNodes), "sh", "-ec", narrow+"; "+reuse)
	limit := numbersIn(t, haproxyFile, `BALANCER_WEBSOCKETS_PER_NODE-(\d+)`)[0] / balancerScale
	b.haproxy = w.runHAProxy(t, balancedNodes, "80", fmt.Sprint("BALANCER_WEBSOCKETS_PER_NODE=", limit))
	b.node = &node{t: t, url: "http://" + w.address(balancedNodes)}
	eventually(t, proxyTimeout, "HAProxy to serve", b.isReady)
	return b
}

// checkRefusesNewcomers expects a refusal of a new websocket. Plain requests must still get through.
// They go on until every port for them has been used again, and HAProxy has had time to fail a node.
func (b *scaledBalancer) checkRefusesNewcomers(t *testing.T) {
	t.Helper()
	eventually(t, proxyTimeout, "HAProxy to miss the dead node", func() bool {
		return b.haproxy.Stderr.Count("websockets/node3 is DOWN") > 0
	})
	if _, status, err := dialHello(t, websocket.Dialer{}, "ws://"+hostOf(b.url)); status != http.StatusServiceUnavailable {
		t.Errorf("a newcomer got %d, %v, want a refusal", status, err)
	}
	const healthyNodes, failedChecks = 2, 6
	check := `placed_http_requests_total{route="GET /api/v1/config"}`
	before := b.nodes[0].metrics()[check]
	end := time.Now().Add(failedChecks * time.Second)
	for sent := 0; sent < healthyNodes*(portsForRequests+100) || time.Now().Before(end); sent++ {
		a := mustRequest(t, http.DefaultClient, "GET", b.url+"/api/v1/config", "", "Connection: close")
		if a.status != http.StatusOK {
			t.Fatalf("plain request %d got %d", sent, a.status)
		}
	}
	if answered := b.nodes[0].metrics()[check] - before; answered < portsForRequests {
		t.Errorf("the first node has answered only %v requests", answered)
	}
}

// With a dead node, the two others carry 100,000 viewers. HAProxy refuses further ones, and disconnects nobody.
func TestBalancerCarriesTheCrowd(t *testing.T) {
	b := startScaledBalancer(t, manualPorts(t))
	player := b.connect(client.Options{Name: "ann"})
	crowd := append(connectViewers(b.node, scaledCrowd-1), player)
	onVictim := b.nodes[2].status().Sessions

	b.nodes[2].kill()
	eventually(t, balancerTimeout, "all viewers to return", func() bool {
		return crowd.disconnected() >= onVictim && crowd.live() == scaledCrowd
	})
	if b.haproxy.Stderr.Count(refusalLog) > 0 {
		t.Error("HAProxy has logged a refusal within its limit")
	}
	b.checkRefusesNewcomers(t)
	if b.haproxy.Stderr.Count(refusalLog) == 0 {
		t.Error("HAProxy has not told the operator about the refusal")
	}
	if _, err := player.Place(t.Context(), board.Point{X: 1, Y: 2}, 3); err != nil {
		t.Errorf("a connected player cannot place: %v", err)
	}

	b.nodes[2].start()
	eventually(t, balancerTimeout, "room for a newcomer", func() bool {
		<-time.After(scrapePause)
		_, _, err := dialHello(t, websocket.Dialer{}, "ws://"+hostOf(b.url))
		return err == nil
	})
	if got := crowd.disconnected(); got != onVictim {
		t.Errorf("%d viewers were disconnected, want only the dead node's %d", got, onVictim)
	}
}

// An operator who has not widened the range of ports gets a lower limit. The healthy nodes still keep their viewers.
func TestBalancerWithoutFreePorts(t *testing.T) {
	b := startScaledBalancer(t, linuxPorts)
	const room = 2 * (linuxPorts / balancerScale)
	crowd := connectViewers(b.node, 70_000/balancerScale)
	onVictim := b.nodes[2].status().Sessions

	b.nodes[2].kill()
	eventually(t, balancerTimeout, "viewers to use all ports", func() bool {
		return crowd.disconnected() >= onVictim && crowd.live() == room
	})
	b.checkRefusesNewcomers(t)
	if b.haproxy.Stderr.Count("no free ports") == 0 {
		t.Error("HAProxy has not told the operator about the ports")
	}
	if got := crowd.disconnected(); got != onVictim {
		t.Errorf("%d viewers were disconnected, want only the dead node's %d", got, onVictim)
	}
}

// After a reload, HAProxy's old process has the websockets, and checks no node. It must still notice a dead machine.
// Without that, a viewer waits until its own heartbeat is overdue, so these viewers have none.
func TestBalancerAfterAReload(t *testing.T) {
	b := startScaledBalancer(t, manualPorts(t))
	closed := make(chan error, balancedNodes)
	for range balancedNodes {
		dialer := websocket.Dialer{Subprotocols: []string{"placed.v1"}}
		conn, _, err := dialer.DialContext(t.Context(), "ws://"+hostOf(b.url)+"/api/v1/ws", nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = conn.Close() })
		go func() {
			for err == nil {
				_, _, err = conn.ReadMessage()
			}
			closed <- err
		}()
	}
	eventually(t, proxyTimeout, "the reload", func() bool { // HAProxy ignores the signal while it starts
		if err := b.haproxy.Signal(syscall.SIGUSR2); err != nil {
			t.Fatal(err)
		}
		<-time.After(time.Second)
		return b.haproxy.Stderr.Count("Proxy players stopped") > 0
	})

	cutAt := time.Now()
	b.network.unplug(2)
	select {
	case <-closed:
		t.Logf("the dead machine's websocket was closed after %v", time.Since(cutAt).Round(time.Second))
	case <-time.After(balancerTimeout): // "timeout tunnel" is longer
		t.Fatal("the dead machine's websocket is still open")
	}
	if left := b.nodes[0].status().Sessions + b.nodes[1].status().Sessions; left != 2 {
		t.Errorf("the healthy nodes have %d websockets, want 2", left)
	}
}
