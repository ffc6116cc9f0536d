package cassandra

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"net"
	"strings"
	"testing"
	"time"
)

// serveTLS listens with a certificate for one DNS name and no address. It returns a pool that trusts the certificate.
func serveTLS(t *testing.T, name string) (address string, trusted *x509.CertPool) {
	t.Helper()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	pair := tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_, _ = io.Copy(io.Discard, conn)
			conn.Close()
		}
	}()
	trusted = x509.NewCertPool()
	trusted.AddCert(cert)
	return listener.Addr().String(), trusted
}

// The ring lists IP addresses, but most certificates have only names. Only a name from the operator may stand in.
func TestCertificateOfARingHost(t *testing.T) {
	address, trusted := serveTLS(t, "two.example")
	for _, c := range []struct {
		contacts []string
		roots    *x509.CertPool
		accepted bool
	}{
		{[]string{"one.example:9042", "two.example:9042"}, trusted, true},
		{[]string{"one.example:9042"}, trusted, false},
		{[]string{"two.example:9042"}, x509.NewCertPool(), false},
	} {
		d := &dialer{tls: &tls.Config{RootCAs: c.roots}, contacts: c.contacts, verifiedNames: map[string]string{}}
		conn, err := d.dialRingTLS(t.Context(), address)
		if err == nil {
			conn.Close()
		}
		if c.accepted && err != nil || !c.accepted && causeOf(err) != causeCertificate {
			t.Errorf("contact points %v: got %v, want accepted: %t", c.contacts, err, c.accepted)
		}
	}
}

func TestOpenNamesEachHostWithItsCause(t *testing.T) {
	first, _ := serveTLS(t, "one.example")
	second, _ := serveTLS(t, "two.example")
	_, port, _ := net.SplitHostPort(second)
	cfg := DefaultConfig()
	cfg.Hosts, cfg.TLS = []string{first, "localhost:" + port}, true
	_, err := Open(t.Context(), cfg)
	wantErrorLine(t, err, first+": tls: ", second+": tls: ")
}

func TestAuthenticators(t *testing.T) {
	certificate, password := Config{TLSCertFile: "cert.pem"}, Config{Username: "ada", Password: "secret"}
	for _, c := range []struct {
		class              string
		cfg                Config
		response, wantText string
	}{
		{certificateOnly, certificate, "", ""},
		{certificateOnly, password, "", "give --cassandra-cert"},
		{certificateOrPassword, certificate, "", ""},
		{certificateOrPassword, password, "\x00ada\x00secret", ""},
		{certificateOrPassword, Config{}, "", "give --cassandra-user"},
		{"org.example.Unknown", password, "", "unexpected authenticator"},
	} {
		response, _, err := c.cfg.authenticator().Challenge([]byte(c.class))
		if string(response) != c.response || (err == nil) != (c.wantText == "") {
			t.Errorf("%s: got %q, %v, want %q, %q", c.class, response, err, c.response, c.wantText)
		} else if err != nil && !strings.Contains(c.cfg.explainConnectError(err), c.wantText) {
			t.Errorf("%s: got %q, want %q", c.class, c.cfg.explainConnectError(err), c.wantText)
		}
	}
}
