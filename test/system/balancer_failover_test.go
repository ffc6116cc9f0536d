//go:build integration && campaign && linux

package system

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// failoverMax is the time within which the manual promises that players place again.
const failoverMax = 20 * time.Second

// advertInterval is the time between two VRRP advertisements of the address's holder: advert_int in keepalived.conf.
const advertInterval = 2 * time.Second

// floatingSite is three balancers with keepalived, in front of three nodes. Each has a namespace of its own.
type floatingSite struct {
	t         *testing.T
	network   *network
	address   string                       // the floating one
	haproxies map[int]*testprocess.Process // by namespace
}

// startFloatingSite lets the machine with the highest address take the floating address first. If that machine is cut
// off, it takes the address back on its return, which is the harder case.
func startFloatingSite(t *testing.T) *floatingSite {
	w := newNetwork(t, 2*balancedNodes)
	s := &floatingSite{t: t, network: w, address: w.address(w.nodes), haproxies: map[int]*testprocess.Process{}}
	startBalancedNodes(t, w)
	for i := w.nodes - 1; i >= balancedNodes; i-- {
		s.haproxies[i] = w.runHAProxy(t, i, "443")
		w.runKeepalived(t, i, s.address)
		s.awaitHolder()
	}
	return s
}

// holders returns the namespaces that have the floating address.
func (s *floatingSite) holders() (namespaces []int) {
	for i := range s.haproxies {
		if strings.Contains(command(s.t, "", "ip", "-n", s.network.namespace(i), "address"), " "+s.address+"/") {
			namespaces = append(namespaces, i)
		}
	}
	slices.Sort(namespaces)
	return namespaces
}

// awaitHolder waits until exactly one namespace has the floating address, and returns that namespace.
func (s *floatingSite) awaitHolder() int {
	s.t.Helper()
	return s.awaitHolders(1)[0]
}

// awaitHolders waits until that many namespaces have the floating address, and returns them.
func (s *floatingSite) awaitHolders(count int) (holders []int) {
	s.t.Helper()
	eventually(s.t, balancerTimeout, fmt.Sprintf("%d machines to hold the address", count), func() bool {
		<-time.After(scrapePause)
		holders = s.holders()
		return len(holders) == count
	})
	return holders
}

// The board stays reachable when the balancer's machine is cut off, or when HAProxy dies there.
// A short outage of the whole network disconnects nobody.
func TestBalancerFailsOver(t *testing.T) {
	s := startFloatingSite(t)
	front := &node{t: t, url: "http://" + s.address + ":443"}
	first := s.awaitHolder()
	eventually(t, proxyTimeout, "HAProxy to serve", front.isReady)
	player := front.connectAsGiven(client.Options{Name: "ann", Whole: true})
	x := 0
	placeAfter := func(fault string) {
		t.Helper()
		begin := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), failoverMax)
		defer cancel()
		x++
		if _, err := player.Place(ctx, board.Point{X: x}, 3); err != nil {
			t.Fatalf("the player cannot place after %s: %v", fault, err)
		}
		t.Logf("after %s, the player placed within %v", fault, time.Since(begin).Round(100*time.Millisecond))
	}

	for range 3 {
		s.network.setSwitch("down")
		<-time.After(3 * time.Second)
		s.network.setSwitch("up")
		placeAfter("an outage of the switch")
		<-time.After(advertInterval) // until the holder has sent its next message
	}
	if losses := player.Stats().Losses; losses > 0 || s.awaitHolder() != first {
		t.Errorf("after short outages, the player has lost %d connections, and %v hold the address", losses, s.holders())
	}

	plugIn := s.network.unplug(first)
	placeAfter("the holder was cut off")
	plugIn()
	second := s.awaitHolder()
	placeAfter("that machine's return")

	// The cut-off machine returns just after the new holder's advertisement. So its own advertisement comes next, and
	// the new holder gives up the address before the returning machine has heard of it.
	plugIn = s.network.unplug(second)
	s.awaitHolders(2)
	firstAdvert := time.Now()
	placeAfter("the holder was cut off again")
	<-time.After(advertInterval - time.Since(firstAdvert)%advertInterval + scrapePause)
	plugIn()
	second = s.awaitHolder()
	placeAfter("its second return")

	if err := s.haproxies[second].Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	<-s.haproxies[second].Exited()
	placeAfter("the holder's HAProxy stopped")

	third := s.awaitHolder()
	losses := player.Stats().Losses
	s.haproxies[second] = s.network.runHAProxy(t, second, "443")
	<-time.After(failoverMax) // the address must not return
	placeAfter("that HAProxy's restart")
	if player.Stats().Losses > losses || s.awaitHolder() != third {
		t.Errorf("a restarted HAProxy has taken the address back: %v hold it", s.holders())
	}
}
