package cassandra

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gocql/gocql"
)

// dialer opens the connections of one session. The driver's own dialer checks certificates against IP addresses only,
// and waits forever for the TLS handshake of a frozen host.
type dialer struct {
	timeout   time.Duration
	tcp       net.Dialer
	tls       *tls.Config // nil: no TLS
	contacts  []string    // Config.Hosts, with ports
	addresses *addressBook

	// These two belong to the first attempt of openSession.
	useShortTimeout     atomic.Bool // contact points get only shortTimeout
	shortTimeoutExpired atomic.Bool // a contact point needed longer than that

	mu            sync.Mutex        // guards what follows
	verifiedNames map[string]string // by host:port: the name for which the host's certificate was last verified
	loginTimer    *time.Timer       // interrupts the login at a contact point; the driver tries one at a time
}

func newDialer(cfg *Config, addresses *addressBook) (d *dialer, err error) {
	d = &dialer{
		timeout:       cfg.Timeout,
		contacts:      cfg.contactPoints(),
		addresses:     addresses,
		verifiedNames: map[string]string{},
	}
	d.tcp.Control = d.configureSocket
	if cfg.TLS {
		d.tls, err = cfg.tlsConfig()
	}
	return d, err
}

// DialHost implements gocql.HostDialer.
func (d *dialer) DialHost(ctx context.Context, host *gocql.HostInfo) (*gocql.DialedHost, error) {
	useShortTimeout := d.useShortTimeout.Load() && isContactPoint(host)
	deadline := time.Now().Add(d.timeout)
	if useShortTimeout {
		deadline = time.Now().Add(shortTimeout)
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	conn, err := d.dial(ctx, host)
	if err != nil {
		return nil, err
	}
	if useShortTimeout {
		d.interruptLoginAt(deadline, conn)
	}
	// With coalescing, the driver collects requests until a timer fires, and then writes them together.
	// In an idle process, that delays each request by a millisecond or more.
	return &gocql.DialedHost{Conn: conn, DisableCoalesce: true}, nil
}

// interruptLoginAt makes the driver's login fail at the deadline, unless ObserveConnect is called first.
// A limit for the dial is not enough, because the kernel of a frozen host still accepts connections.
//
// It lets the read time out, and does not close conn. On a closed connection, the driver's own Close would fail.
// The driver would then reconnect while the session is still opening.
func (d *dialer) interruptLoginAt(deadline time.Time, conn net.Conn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.loginTimer = time.AfterFunc(time.Until(deadline), func() { _ = conn.SetReadDeadline(time.Now()) })
}

// ObserveConnect implements gocql.ConnectObserver. The driver calls it when it has logged in, or failed to.
func (d *dialer) ObserveConnect(attempt gocql.ObservedConnect) {
	d.addresses.record(attempt.Host, attempt.Err)
	if !d.useShortTimeout.Load() || !isContactPoint(attempt.Host) {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.loginTimer != nil {
		d.loginTimer.Stop()
	}
	if time.Since(attempt.Start) >= shortTimeout {
		d.shortTimeoutExpired.Store(true)
	}
}

// dial connects to a host. A contact point needs a certificate for its name in Config.Hosts. The ring lists only
// IP addresses, so a host from there needs a certificate for its address or for the name of a contact point.
func (d *dialer) dial(ctx context.Context, host *gocql.HostInfo) (net.Conn, error) {
	address := host.ConnectAddressAndPort()
	switch {
	case d.tls == nil:
		return d.tcp.DialContext(ctx, "tcp", address)
	case d.tls.ServerName != "":
		return d.dialTLS(ctx, address, d.tls.ServerName)
	case isContactPoint(host):
		return d.dialTLS(ctx, address, withoutPort(host.HostnameAndPort()))
	}
	return d.dialRingTLS(ctx, address)
}

// dialRingTLS connects to a host of which we know only the IP address. It expects the name that the host's certificate
// had last time, or else the address. If the certificate has another acceptable name, dialRingTLS connects again and
// expects that name. So crypto/tls does all the verification.
func (d *dialer) dialRingTLS(ctx context.Context, address string) (net.Conn, error) {
	ip := withoutPort(address)
	d.mu.Lock()
	expected := cmp.Or(d.verifiedNames[address], ip)
	d.mu.Unlock()
	conn, err := d.dialTLS(ctx, address, expected)
	mismatch, found := errors.AsType[x509.HostnameError](err)
	if !found {
		return conn, err
	}
	acceptable := []string{ip}
	for _, contact := range d.contacts {
		if name := withoutPort(contact); net.ParseIP(name) == nil {
			acceptable = append(acceptable, name)
		}
	}
	for _, name := range acceptable {
		if mismatch.Certificate.VerifyHostname(name) == nil {
			return d.dialTLS(ctx, address, name)
		}
	}
	return nil, err
}

func (d *dialer) dialTLS(ctx context.Context, address, name string) (net.Conn, error) {
	secure := tls.Dialer{NetDialer: &d.tcp, Config: d.tls.Clone()}
	secure.Config.ServerName = name
	conn, err := secure.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.verifiedNames[address] = name
	return conn, nil
}

func withoutPort(address string) string {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return address
	}
	return host
}
