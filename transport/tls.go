package transport

import (
	"crypto/tls"
	"fmt"
	"net"
	"time"

	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/internal/textfile"
)

// TLS for both listeners, for nodes without a proxy. The certificate is reloaded when its files change.
// The old one stays in use until the new certificate and key are complete and match.

// openCertificate reads the certificate, if one is configured.
func (s *Server) openCertificate() error {
	if s.cfg.CertFile == "" {
		return nil
	}
	load := func() (*tls.Certificate, error) {
		pair, err := textfile.ReadKeyPair(s.cfg.CertFile, s.cfg.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("transport: certificate %s with key %s: %w", s.cfg.CertFile, s.cfg.KeyFile, err)
		}
		return &pair, nil
	}
	var err error
	s.certificate, err = reload.Open(load, s.onReload(reloadCertificate), s.cfg.CertFile, s.cfg.KeyFile)
	return err
}

// onReload returns a callback that counts and logs reloads of one kind of file.
func (s *Server) onReload(what string) func(error) {
	return func(err error) {
		if err != nil {
			s.metrics.reloadsFailed[what].Inc()
			s.log.Warn("cannot reload changed files; keeping the previous ones", "what", what, "err", err)
			return
		}
		s.metrics.reloads[what].Inc()
		s.log.Info("reloaded", "what", what)
	}
}

// publicTLS puts TLS around the listener, if there is a certificate. HTTP/2 is not offered: a session is an upgraded HTTP/1.1
// connection, and the limits count connections.
func (s *Server) publicTLS(ln net.Listener) net.Listener {
	if s.certificate == nil {
		return ln
	}
	return tls.NewListener(ln, s.tlsConfig())
}

func (s *Server) tlsConfig() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS12,
		NextProtos: []string{"http/1.1"},
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return s.certificate.Get(), nil
		},
	}
}

// certificateExpiry returns the certificate's expiry in Unix seconds, or 0 without one.
func (s *Server) certificateExpiry() float64 {
	if s.certificate == nil {
		return 0
	}
	leaf := s.certificate.Get().Leaf
	if leaf == nil {
		return 0
	}
	return float64(leaf.NotAfter.UnixNano()) / float64(time.Second)
}
