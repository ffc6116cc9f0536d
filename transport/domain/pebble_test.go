//go:build integration

package domain

import (
	"context"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testacme"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testwait"
)

var eventually = testwait.Within(2 * time.Minute)

// site is a real authority, and a place for a Manager. Each of the two has a DNS server of its own.
type site struct {
	authority *testacme.Authority
	dns       *testacme.DNS // the Manager's
	plain     *net.TCPAddr
	manager   atomic.Pointer[Manager] // answers at plain
	cfg       Config
}

func newSite(t *testing.T) *site {
	t.Helper()
	s := &site{dns: testacme.StartDNS(t)}
	s.plain = serve(t, "127.0.0.1:0", func(w http.ResponseWriter, r *http.Request) { s.manager.Load().ServeHTTP(w, r) })
	s.authority = testacme.Start(t, testport.Domain, s.plain.String(), time.Hour)
	s.cfg = Config{
		Name: "board.test", PublicURL: "https://board.test", Dir: t.TempDir(), Patience: time.Hour, QuietMax: time.Hour,
		Directory: s.authority.Directory, Roots: s.authority.Roots, Resolver: s.dns.Address,
	}
	return s
}

// start runs a Manager until stop is called or the test ends.
func (s *site) start(t *testing.T) (m *Manager, stop func()) {
	t.Helper()
	m = mustOpen(t, s.cfg)
	s.manager.Store(m)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { m.Run(ctx, s.plain) })
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	return m, stop
}

// serve serves handler until the test ends.
func serve(t *testing.T, address string, handler http.HandlerFunc) *net.TCPAddr {
	t.Helper()
	ln, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	go http.Serve(ln, handler)
	return ln.Addr().(*net.TCPAddr)
}

func waitWarning(t *testing.T, m *Manager, text string) {
	t.Helper()
	eventually(t, "a warning with "+text, func() bool { return strings.Contains(m.Warning(), text) })
}

func (s *site) wantOrders(t *testing.T, want int) {
	t.Helper()
	if got := s.authority.Orders(); got != want {
		t.Fatalf("got %d orders, want %d", got, want)
	}
}

// TestCertificateIsOrderedOnce: the first order waits until DNS is right. Its certificate serves later starts, but not another authority's.
func TestCertificateIsOrderedOnce(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.dns.PointTo("")
	s.cfg.Patience = 0
	m, stop := s.start(t)
	waitWarning(t, m, "add an A record for board.test")
	s.wantOrders(t, 0)
	s.dns.PointTo("127.0.0.1")
	eventually(t, "a certificate and no warning", func() bool { return m.Certificate() != nil && m.Warning() == "" })
	stop()

	again := mustOpen(t, s.cfg)
	stored, between := again.Certificate(), x509.NewCertPool()
	for _, der := range stored.Certificate[1:] {
		certificate, _ := x509.ParseCertificate(der)
		between.AddCert(certificate)
	}
	if _, err := stored.Leaf.Verify(x509.VerifyOptions{DNSName: "board.test", Roots: s.authority.Issuer(), Intermediates: between}); err != nil {
		t.Error(err)
	}
	if !stored.Leaf.Equal(m.Certificate().Leaf) || again.orders.Count != 0 {
		t.Errorf("after a restart: got serial %v and %+v, want the same certificate and no failures", stored.Leaf.SerialNumber, again.orders)
	}
	s.wantOrders(t, 1)
	s.cfg.Directory += "2"
	if mustOpen(t, s.cfg).Certificate() != nil {
		t.Error("the certificate is kept after a change of the authority")
	}
}

// TestWrongAddressCostsNoOrder: the operator learns what is wrong. In the end, a node that cannot reach itself still gets its certificate.
func TestWrongAddressCostsNoOrder(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.dns.PointTo("127.0.0.2")
	m, stop := s.start(t)
	waitWarning(t, m, "board.test points to 127.0.0.2, where nothing answers on port")
	serve(t, fmt.Sprint("127.0.0.2:", s.plain.Port), http.NotFound)
	waitWarning(t, m, "where another server answers")
	s.wantOrders(t, 0)
	stop()

	s.cfg.Patience = time.Millisecond
	m, _ = s.start(t)
	eventually(t, "a certificate", func() bool { return m.Certificate() != nil })
}

// TestBlockedPortCostsOneOrder: only the authority can see a firewall in front of the machine. Restarts do not repeat the order.
func TestBlockedPortCostsOneOrder(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.authority.DNS.PointTo("127.0.0.2")
	for range 3 {
		m, stop := s.start(t)
		waitWarning(t, m, "the authority could not connect to port 80")
		stop()
	}
	s.wantOrders(t, 1)
}

func TestUntrustedAuthority(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.cfg.Roots = x509.NewCertPool()
	m, _ := s.start(t)
	waitWarning(t, m, "--acme-ca")
}
