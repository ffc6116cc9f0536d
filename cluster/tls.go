package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"strings"

	"google.golang.org/grpc/credentials"
)

// TLS lets the nodes of a cluster authenticate each other. It comes from a Secret or from Certificates.
type TLS struct {
	serverName  string // that a client asks for; may be empty
	certificate func() *tls.Certificate
	// check returns an error if the other end's chain, which is never empty, does not belong to the cluster.
	check func(chain []*x509.Certificate, usage x509.ExtKeyUsage) error
}

func (t *TLS) server() credentials.TransportCredentials {
	return credentials.NewTLS(&tls.Config{
		MinVersion: tls.VersionTLS13, ClientAuth: tls.RequireAnyClientCert,
		GetCertificate:   func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return t.certificate(), nil },
		VerifyConnection: func(s tls.ConnectionState) error { return t.check(s.PeerCertificates, x509.ExtKeyUsageClientAuth) },
	})
}

func (t *TLS) client() credentials.TransportCredentials {
	return credentials.NewTLS(&tls.Config{
		MinVersion: tls.VersionTLS13, ServerName: t.serverName,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return t.certificate(), nil },
		// VerifyConnection replaces the built-in check, whose authorities cannot change.
		InsecureSkipVerify: true,
		VerifyConnection:   func(s tls.ConnectionState) error { return t.check(s.PeerCertificates, x509.ExtKeyUsageServerAuth) },
	})
}

// countedCredentials reports incoming handshakes that fail.
type countedCredentials struct {
	credentials.TransportCredentials
	cluster *Cluster
}

// ServerHandshake implements credentials.TransportCredentials.
func (c *countedCredentials) ServerHandshake(conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	secured, info, err := c.TransportCredentials.ServerHandshake(conn)
	if err != nil {
		c.cluster.reportOutsider("handshake", fmt.Errorf("%v: %w", conn.RemoteAddr(), err))
	}
	if err != nil && strings.Contains(err.Error(), "tls: bad certificate") { // a node checks our certificate first
		c.cluster.refusals.add(conn.RemoteAddr().String(), ErrOtherSecret, 0)
	}
	return secured, info, err
}

// Clone implements credentials.TransportCredentials.
func (c *countedCredentials) Clone() credentials.TransportCredentials {
	return &countedCredentials{c.TransportCredentials.Clone(), c.cluster}
}
