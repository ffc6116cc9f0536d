package testcert

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// Authority signs certificates that are valid for an hour.
type Authority struct {
	Dir  string // where all its files are
	File string // its own certificate, PEM

	t     testing.TB
	cert  *x509.Certificate
	key   *ecdsa.PrivateKey
	chain []byte // PEM: its own certificate and so on, up to the root; empty for a root
}

// NewAuthority creates a root CA. It writes ca.pem, ca.key and all that it signs to dir.
func NewAuthority(t testing.TB, dir string) *Authority {
	t.Helper()
	a := &Authority{Dir: dir, File: filepath.Join(dir, "ca.pem"), t: t}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "authority"}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	a.cert, a.key = a.sign("ca", template)
	return a
}

// Intermediate creates an intermediate CA, in between.pem and between.key. Its certificates include the chain, so trusting the
// root is enough.
func (a *Authority) Intermediate() *Authority {
	a.t.Helper()
	b := &Authority{Dir: a.Dir, File: filepath.Join(a.Dir, "between.pem"), t: a.t}
	b.cert, b.key = a.sign("between", &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: "between"}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	})
	b.chain = append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: b.cert.Raw}), a.chain...)
	return b
}

// Sign issues a client and server certificate for a DNS name. It returns the paths of file.pem, which includes any
// intermediates, and file.key.
func (a *Authority) Sign(file, name string) (cert, key string) {
	a.t.Helper()
	a.sign(file, &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), DNSNames: []string{name}, NotAfter: time.Now().Add(time.Hour),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	})
	return filepath.Join(a.Dir, file+".pem"), filepath.Join(a.Dir, file+".key")
}

// sign makes a key and a certificate; the authority's own is signed by itself.
func (a *Authority) sign(file string, template *x509.Certificate) (*x509.Certificate, *ecdsa.PrivateKey) {
	a.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		a.t.Fatal(err)
	}
	parent, signer := a.cert, a.key
	if parent == nil {
		parent, signer = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, &key.PublicKey, signer)
	if err != nil {
		a.t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		a.t.Fatal(err)
	}
	for name, content := range map[string][]byte{
		file + ".pem": append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), a.chain...),
		file + ".key": pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}),
	} {
		if err := os.WriteFile(filepath.Join(a.Dir, name), content, 0o600); err != nil {
			a.t.Fatal(err)
		}
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		a.t.Fatal(err)
	}
	return cert, key
}
