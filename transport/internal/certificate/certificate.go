// Package certificate holds the TLS certificate of a node that has no proxy in front.
// It also chooses between HTTP/1.1 and HTTP/2 for each client.
//
// Begin with Open.
package certificate

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/internal/textfile"
)

// Manager gets and renews a certificate by itself (package domain).
type Manager interface {
	// Certificate returns the newest certificate, or nil before the first one.
	Certificate() *tls.Certificate
	// Visited is called for each handshake, with the name that the client asks for.
	Visited(serverName string)
}

// Source has the current certificate. The zero Source has none, so the node serves plain HTTP.
type Source struct {
	manager Manager
	files   *reload.Value[*tls.Certificate]
}

// Open returns the certificate of manager, or else the one in the PEM files. Both are optional.
// The files are read again when they change, and onReload gets the result.
// The old certificate stays in use until the new one and its key are complete and match.
func Open(manager Manager, certFile, keyFile string, onReload func(error)) (*Source, error) {
	if certFile == "" {
		return &Source{manager: manager}, nil
	}
	load := func() (*tls.Certificate, error) {
		pair, err := textfile.ReadKeyPair(certFile, keyFile)
		if err != nil {
			return nil, fmt.Errorf("transport: certificate %s with key %s: %w", certFile, keyFile, err)
		}
		return &pair, nil
	}
	files, err := reload.Open(load, onReload, certFile, keyFile)
	if err != nil {
		return nil, err
	}
	return &Source{manager: manager, files: files}, nil
}

// Enabled reports whether the node serves TLS. A manager may not have its first certificate yet.
func (s *Source) Enabled() bool { return s.manager != nil || s.files != nil }

// current returns the certificate to serve, or nil if there is none.
func (s *Source) current() *tls.Certificate {
	switch {
	case s.manager != nil:
		return s.manager.Certificate()
	case s.files != nil:
		return s.files.Get()
	}
	return nil
}

// ExpirySeconds returns when the certificate expires, in Unix seconds. It returns 0 if there is none.
func (s *Source) ExpirySeconds() float64 {
	certificate := s.current()
	if certificate == nil || certificate.Leaf == nil {
		return 0
	}
	return float64(certificate.Leaf.NotAfter.UnixNano()) / float64(time.Second)
}

// TLSConfig returns a new configuration that serves the current certificate, with HTTP/1.1 only.
func (s *Source) TLSConfig() *tls.Config {
	return &tls.Config{
		MinVersion:     tls.VersionTLS12,
		NextProtos:     []string{"http/1.1"},
		GetCertificate: s.getCertificate,
	}
}

func (s *Source) getCertificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if s.manager != nil {
		s.manager.Visited(hello.ServerName)
	}
	certificate := s.current()
	if certificate == nil {
		return nil, errors.New("transport: there is no certificate yet")
	}
	return certificate, nil
}

// PublicListener puts TLS around ln, if TLS is enabled.
//
// Browsers get HTTP/2, because six event streams would use up all their HTTP/1.1 connections.
// They still open an HTTP/1.1 connection for each websocket.
// Programs get HTTP/2 only if they offer nothing else. Some Go programs offer it for websockets too, and would fail.
func (s *Source) PublicListener(ln net.Listener) net.Listener {
	if !s.Enabled() {
		return ln
	}
	forBrowsers := s.TLSConfig()
	forBrowsers.NextProtos = []string{"h2", "http/1.1"}

	forPrograms := s.TLSConfig()
	forPrograms.NextProtos = []string{"http/1.1", "h2"}
	forPrograms.GetConfigForClient = func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
		if looksLikeBrowser(hello) {
			return forBrowsers, nil
		}
		return nil, nil // crypto/tls then keeps forPrograms
	}
	return tls.NewListener(ln, forPrograms)
}

// looksLikeBrowser reports whether a client sends a TLS extension that browsers have and Go lacks.
// After a wrong guess, the client only gets the other version of HTTP.
func looksLikeBrowser(hello *tls.ClientHelloInfo) bool {
	const (
		compressCertificate = 27 // RFC 8879: Chrome and Safari
		recordSizeLimit     = 28 // RFC 8449: Firefox
	)
	return slices.Contains(hello.Extensions, compressCertificate) || slices.Contains(hello.Extensions, recordSizeLimit)
}
