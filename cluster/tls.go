package cluster

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"

	"google.golang.org/grpc/credentials"

	"github.com/placed-board/placed/internal/textfile"
)

// TLS authenticates the nodes of the cluster. Both ends of a connection need a certificate for Name that the authority has signed. The
// certificate is read again at every handshake, so that a renewed one needs no restart.
type TLS struct {
	CertFile, KeyFile, CAFile string
	Name                      string // a DNS name that every node's certificate is for

	pool *x509.CertPool
}

// LoadTLS reads the files once, so that errors show at the start.
func LoadTLS(certFile, keyFile, caFile, name string) (*TLS, error) {
	t := &TLS{CertFile: certFile, KeyFile: keyFile, CAFile: caFile, Name: name, pool: x509.NewCertPool()}
	authority, err := textfile.ReadPEM(caFile)
	if err != nil {
		return nil, fmt.Errorf("cluster: certificate authority: %w", err)
	}
	if !t.pool.AppendCertsFromPEM(authority) {
		return nil, fmt.Errorf("cluster: %s holds no certificate in PEM", caFile)
	}
	pair, err := t.certificate()
	if err != nil {
		return nil, fmt.Errorf("cluster: certificate: %w", err)
	}
	chain := make([]*x509.Certificate, len(pair.Certificate)) // as other nodes will receive it
	for i, der := range pair.Certificate {
		if chain[i], err = x509.ParseCertificate(der); err != nil {
			return nil, fmt.Errorf("cluster: %s, certificate %d: %w", certFile, i+1, err)
		}
	}
	if err := t.check(chain); err != nil {
		return nil, fmt.Errorf("cluster: the node's own certificate would be refused by the others: %w", err)
	}
	return t, nil
}

func (t *TLS) certificate() (*tls.Certificate, error) {
	pair, err := textfile.ReadKeyPair(t.CertFile, t.KeyFile)
	return &pair, err
}

// check returns an error if a certificate does not belong to the cluster. Both sides check the name too, because the authority may have
// signed certificates for others.
func (t *TLS) check(chain []*x509.Certificate) error {
	if len(chain) == 0 {
		return errors.New("no certificate")
	}
	intermediates := x509.NewCertPool()
	for _, c := range chain[1:] {
		intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(x509.VerifyOptions{
		DNSName: t.Name, Roots: t.pool, Intermediates: intermediates, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	})
	return err
}

func (t *TLS) server() credentials.TransportCredentials {
	return credentials.NewTLS(&tls.Config{
		MinVersion: tls.VersionTLS13, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: t.pool,
		GetCertificate:   func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return t.certificate() },
		VerifyConnection: func(s tls.ConnectionState) error { return t.check(s.PeerCertificates) },
	})
}

func (t *TLS) client() credentials.TransportCredentials {
	return credentials.NewTLS(&tls.Config{
		MinVersion: tls.VersionTLS13, RootCAs: t.pool, ServerName: t.Name,
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return t.certificate() },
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
	return secured, info, err
}

// Clone implements credentials.TransportCredentials.
func (c *countedCredentials) Clone() credentials.TransportCredentials {
	return &countedCredentials{c.TransportCredentials.Clone(), c.cluster}
}
