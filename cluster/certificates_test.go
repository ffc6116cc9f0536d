package cluster

import (
	"crypto/x509"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testlog"
)

// selfSignedNode has one file as its certificate and as its authority.
type selfSignedNode struct {
	*Certificates
	t   *testing.T
	dir string
	log testlog.Buffer
}

func newSelfSignedNode(t *testing.T, own testcert.Pair) *selfSignedNode {
	n := &selfSignedNode{t: t, dir: t.TempDir()}
	n.install(own.KeyPEM, own.CertPEM)
	cert := filepath.Join(n.dir, "node.pem")
	var err error
	if n.Certificates, err = LoadCertificates(cert, filepath.Join(n.dir, "node.key"), cert, "localhost", n.log.Logger()); err != nil {
		t.Fatal(err)
	}
	return n
}

// install replaces the node's files, and lets the time pass after which it looks at them.
func (n *selfSignedNode) install(key []byte, certificates ...[]byte) {
	for name, content := range map[string][]byte{"node.key": key, "node.pem": slices.Concat(certificates...)} {
		path := filepath.Join(n.dir, name)
		if err := errors.Join(os.WriteFile(path+".new", content, 0o600), os.Rename(path+".new", path)); err != nil {
			n.t.Fatal(err)
		}
	}
	time.Sleep(reload.Every)
}

// accepts returns an error if n would refuse a connection from other.
func (n *selfSignedNode) accepts(other *selfSignedNode) error {
	return n.TLS().check(other.Chain(), x509.ExtKeyUsageClientAuth)
}

func wantConnected(t *testing.T, when string, a, b *selfSignedNode) {
	t.Helper()
	if err := errors.Join(a.accepts(b), b.accepts(a)); err != nil {
		t.Errorf("%s: %v", when, err)
	}
}

// TestRenewalWithTheSameKey: nodes get the renewed certificate one after the other, and none is locked out meanwhile.
func TestRenewalWithTheSameKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old := testcert.New(t, "", 1)
		a, b, forgotten := newSelfSignedNode(t, old), newSelfSignedNode(t, old), newSelfSignedNode(t, old)
		time.Sleep(20 * time.Hour)
		renewed := old.Renewed(t)
		for _, n := range []*selfSignedNode{a, b} {
			n.install(renewed.KeyPEM, renewed.CertPEM)
			wantConnected(t, "during the renewal", a, b)
		}
		time.Sleep(20 * time.Hour)
		wantConnected(t, "after the old certificate has expired", a, b)
		if forgotten.accepts(a) == nil {
			t.Error("an expired authority still admits a node")
		}
		if a.accepts(newSelfSignedNode(t, testcert.New(t, "", 2))) == nil {
			t.Error("a self-signed certificate with another key is accepted")
		}
	})
}

// TestChangeOfAuthority follows the three steps of docs/cluster-reference.md, one node after the other.
func TestChangeOfAuthority(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := testcert.New(t, "", 1), testcert.New(t, "", 2)
		a, b, retired := newSelfSignedNode(t, old), newSelfSignedNode(t, old), newSelfSignedNode(t, old)
		for _, files := range [][][]byte{{old.KeyPEM, old.CertPEM, next.CertPEM}, {next.KeyPEM, next.CertPEM, old.CertPEM}, {next.KeyPEM, next.CertPEM}} {
			for _, n := range []*selfSignedNode{a, b} {
				n.install(files[0], files[1:]...)
				wantConnected(t, "during the change", a, b)
			}
		}
		if a.accepts(retired) == nil {
			t.Error("the authority that was removed still admits a node")
		}

		a.install(old.KeyPEM, next.CertPEM)
		wantConnected(t, "with a key that does not match", a, b)
		if a.log.Count("the previous ones stay in use") != 1 {
			t.Errorf("want one warning, got the log %s", a.log.String())
		}
	})
}
