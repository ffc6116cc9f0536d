package cassandra

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
)

// tlsConfig builds the TLS configuration. The CA file is read once. The client certificate is read at every handshake,
// so that a renewed one is used from the next connection on.
func (c *Config) tlsConfig() (*tls.Config, error) {
	config := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: c.TLSServerName}
	if c.TLSCAFile != "" {
		authority, err := c.ReadPEM(c.TLSCAFile)
		if err != nil {
			return nil, fmt.Errorf("cassandra: TLS: certificate authority: %w", err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(authority) {
			return nil, fmt.Errorf("cassandra: TLS: %s holds no certificate in PEM", c.TLSCAFile)
		}
	}
	if c.TLSCertFile == "" {
		return config, nil
	}
	load := func() (*tls.Certificate, error) {
		cert, certErr := c.ReadPEM(c.TLSCertFile)
		key, keyErr := c.ReadPEM(c.TLSKeyFile)
		pair, err := tls.X509KeyPair(cert, key)
		if err := cmp.Or(certErr, keyErr, err); err != nil {
			return nil, fmt.Errorf("cassandra: TLS: certificate %s with key %s: %w", c.TLSCertFile, c.TLSKeyFile, err)
		}
		return &pair, nil
	}
	if _, err := load(); err != nil {
		return nil, err
	}
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return load() }
	return config, nil
}
