// Package testcert makes certificates for tests.
package testcert

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Pair is a self-signed certificate for 127.0.0.1 and localhost, with its private key. It is valid for a day.
type Pair struct {
	CertFile, KeyFile string // paths of cert.pem and key.pem, see Written
	CertPEM, KeyPEM   []byte

	key *ecdsa.PrivateKey
}

// New creates a pair with paths in dir, but does not write the files.
func New(t testing.TB, dir string, serial int64) Pair {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return selfSigned(t, dir, serial, key)
}

// Renewed returns a pair with the same key and paths, whose certificate is valid for a day from now. It does not write the files.
func (p Pair) Renewed(t testing.TB) Pair {
	t.Helper()
	return selfSigned(t, filepath.Dir(p.CertFile), time.Now().UnixNano(), p.key)
}

func selfSigned(t testing.TB, dir string, serial int64, key *ecdsa.PrivateKey) Pair {
	t.Helper()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(serial), Subject: pkix.Name{CommonName: "placed test"},
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, DNSNames: []string{"localhost"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	keyDER, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return Pair{
		CertFile: filepath.Join(dir, "cert.pem"), KeyFile: filepath.Join(dir, "key.pem"),
		CertPEM: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		KeyPEM:  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}),
		key:     key,
	}
}

// Written makes a pair and writes its files into dir.
func Written(t testing.TB, dir string) Pair {
	t.Helper()
	p := New(t, dir, 1)
	for path, content := range map[string][]byte{p.CertFile: p.CertPEM, p.KeyFile: p.KeyPEM} {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

// Trust is the configuration of a client that trusts the certificate, and no other.
func (p Pair) Trust() *tls.Config {
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(p.CertPEM)
	return &tls.Config{RootCAs: pool}
}
