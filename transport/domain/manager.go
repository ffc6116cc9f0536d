// Package domain gets a certificate for one DNS name from an ACME authority (RFC 8555), and renews it.
// It also answers plain HTTP: the authority's challenges, and a redirect for everybody else.
// Begin reading at Manager.Run.
//
// Only Run orders certificates, so no visitor can use up the authority's quota.
package domain

import (
	"context"
	"crypto"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/internal/worker"
)

// Config holds the settings of a Manager.
type Config struct {
	Name      string         // as ParseName returns it
	PublicURL string         // the page's https address, to which plain HTTP is redirected
	Dir       string         // where the keys and certificates of all authorities are kept
	Directory string         // URL of the authority's ACME directory
	Roots     *x509.CertPool // trusted for the connection to the authority; nil for those of the system
	Resolver  string         // host and port of the DNS server that looks up Name; "" for that of the system

	// Patience is how long the node's own reachability check may fail before the node orders a certificate anyway.
	// Behind NAT, a node often cannot reach its own public address although everybody else can.
	Patience time.Duration
	// QuietMax is how long the node waits for its first HTTPS visitor.
	// Then it warns the operator, because a node cannot see the firewalls in front of it.
	QuietMax time.Duration
}

const letsEncrypt = "https://acme-v02.api.letsencrypt.org/directory"

// DefaultConfig returns the defaults, which use Let's Encrypt.
func DefaultConfig() Config {
	return Config{Directory: letsEncrypt, Patience: 2 * time.Minute, QuietMax: 3 * time.Minute}
}

// Run pauses between two steps. After a failure, the pause doubles from pauseMin to pauseMax.
// Orders have longer waits: see orderWaits.
const (
	pauseMin = time.Second
	pauseMax = time.Minute
)

// Manager holds the certificate of one name. Its methods are safe for concurrent use, but only one Run may be active.
type Manager struct {
	cfg   Config
	log   *slog.Logger
	page  *url.URL
	files files
	key   crypto.Signer // of the account
	probe string        // the token that check asks for, and its answer

	certificate atomic.Pointer[tls.Certificate] // nil until there is one
	answers     sync.Map                        // the answers to pending challenges, by token
	visited     atomic.Bool                     // a client has asked for the name over TLS
	warning     atomic.Value                    // a string; "" for none
	looping     atomic.Bool                     // a proxy has passed HTTPS on as HTTP since the last HTTPS visitor
	loopOnce    sync.Once                       // the log line about that

	// Only Run uses the fields below.
	orders       failedOrders
	advice       advice
	mayBeFixed   bool      // since the last order, the node has started or its check has begun to pass
	failingSince time.Time // when the check began to fail; zero while it passes
	servingSince time.Time // when Run first had a valid certificate
}

// Open reads what earlier runs have stored. It uses no network.
func Open(cfg Config, log *slog.Logger) (*Manager, error) {
	page, err := url.Parse(cfg.PublicURL)
	if err != nil {
		return nil, fmt.Errorf("domain: public URL: %w", err)
	}
	m := &Manager{
		cfg:        cfg,
		log:        log.With("domain", cfg.Name),
		page:       page,
		files:      newFiles(cfg),
		probe:      rand.Text(),
		mayBeFixed: true,
	}
	key, keyErr := m.files.accountKey()
	certificate, certificateErr := m.files.certificate()
	m.orders, err = m.files.failedOrders()
	if err := errors.Join(keyErr, certificateErr, err); err != nil {
		return nil, err
	}
	m.key = key
	m.certificate.Store(certificate)
	m.answers.Store(m.probe, m.probe)
	return m, nil
}

// Certificate returns the newest certificate, even if it has expired, or nil before the first one.
func (m *Manager) Certificate() *tls.Certificate { return m.certificate.Load() }

// Visited notes that a client has begun a TLS handshake for serverName.
func (m *Manager) Visited(serverName string) {
	if !strings.EqualFold(serverName, m.cfg.Name) {
		return
	}
	m.looping.Store(false)
	if !m.visited.Swap(true) {
		m.warning.CompareAndSwap(quietWarning, "")
	}
}

// Warning says what the operator must look at, or "" for nothing.
func (m *Manager) Warning() string {
	warning, _ := m.warning.Load().(string)
	if m.looping.Load() && (warning == "" || warning == quietWarning) { // the loop explains why HTTPS is quiet
		return loopWarning
	}
	return warning
}

const quietWarning = "nobody has connected over HTTPS since the start. " +
	"If the page does not open, allow TCP port 443 in every firewall and router in front of this machine"

// Run gets and renews the certificate until ctx ends.
// plain is the address on which the caller serves the Manager over plain HTTP.
func (m *Manager) Run(ctx context.Context, plain *net.TCPAddr) {
	for retry := pauseMin; ctx.Err() == nil; {
		var pause time.Duration
		if wait := m.untilRenewal(ctx); wait > 0 {
			m.warnIfQuiet()
			pause, retry = min(wait, pauseMax), pauseMin
		} else if err := m.renew(ctx, plain.Port); err != nil && ctx.Err() == nil {
			m.warn(m.consequence() + ": " + err.Error())
			pause, retry = retry, min(2*retry, pauseMax)
		}
		worker.Sleep(ctx, pause)
	}
}

// renew gets a new certificate if the check and the earlier failures allow an order.
// Otherwise the error says why it cannot.
func (m *Manager) renew(ctx context.Context, port int) error {
	doubt := m.check(ctx, port)
	switch {
	case errors.Is(doubt, errNoAddress):
		m.failingSince = time.Now()
		return doubt // the authority would not find one either
	case doubt == nil && !m.failingSince.IsZero():
		m.failingSince, m.mayBeFixed = time.Time{}, true
	case doubt != nil && m.failingSince.IsZero():
		m.failingSince = time.Now()
	}
	if !time.Now().Before(m.nextOrder()) {
		ca, err := contactAuthority(ctx, m.cfg)
		if err != nil {
			return explainUnreachable(m.cfg.Directory, err)
		}
		if err := m.recordAndOrder(ctx, ca); err != nil || m.orders.Count == 0 {
			return err
		}
	}
	var reasons []string
	if doubt != nil {
		reasons = append(reasons, doubt.Error())
	}
	if m.orders.Count > 0 {
		reasons = append(reasons, m.orders.Reason)
	}
	return fmt.Errorf("%s. The next order is due at %s", strings.Join(reasons, "; "), formatTime(m.nextOrder()))
}

// nextOrder returns the earliest time for an order.
func (m *Manager) nextOrder() time.Time {
	next := m.orders.next(m.mayBeFixed)
	if m.failingSince.IsZero() {
		return next
	}
	return later(next, m.failingSince.Add(m.cfg.Patience))
}

// recordAndOrder places one order, and leaves its outcome in m.orders.
// It returns an error only if it cannot write its files.
func (m *Manager) recordAndOrder(ctx context.Context, ca *authority) error {
	// The order counts as failed until it has succeeded, so a node that crashes in a loop also backs off.
	start := time.Now()
	attempt := failedOrders{Count: m.orders.Count + 1, Last: start, Reason: "the last order was interrupted"}
	if err := m.files.saveFailedOrders(attempt); err != nil {
		return err
	}
	m.orders, m.mayBeFixed = attempt, false
	certificate, err := m.order(ctx, ca)
	if err == nil {
		m.certificate.Store(certificate)
		m.log.Info("got a certificate", "expires", certificate.Leaf.NotAfter)
		if err := m.files.saveCertificate(certificate); err != nil {
			m.log.Error("the certificate is in use, but the next start must order another one", "err", err)
			return err
		}
	}
	switch {
	case err == nil && renewalTime(certificate.Leaf).Before(start):
		m.orders.Reason = "the new certificate is already due for renewal. Correct this machine's clock"
	case err == nil:
		m.orders, m.failingSince = failedOrders{}, time.Time{}
	case ctx.Err() == nil:
		m.orders.Reason, m.orders.RetryAfter = explainOrder(err), ca.retryAfter(err)
	}
	return m.files.saveFailedOrders(m.orders)
}

// consequence says what it means for visitors that there is no new certificate.
func (m *Manager) consequence() string {
	c := m.Certificate()
	switch {
	case c == nil:
		return "there is no certificate yet, so the page does not open"
	case time.Now().After(c.Leaf.NotAfter):
		return "the certificate has expired, so browsers refuse the page"
	}
	return "the certificate is not renewed yet, and expires at " + formatTime(c.Leaf.NotAfter)
}

// warnIfQuiet replaces the warning while the certificate needs no renewal.
func (m *Manager) warnIfQuiet() {
	if m.servingSince.IsZero() {
		m.servingSince = time.Now()
	}
	if !m.visited.Load() && time.Since(m.servingSince) >= m.cfg.QuietMax {
		m.warn(quietWarning)
	} else {
		m.warn("")
	}
}

// warn sets the warning, and logs it if it is new.
func (m *Manager) warn(warning string) {
	if m.warning.Swap(warning) != warning && warning != "" {
		m.log.Warn(warning)
	}
}

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
