//go:build integration

package browser

import (
	"crypto/tls"
	"crypto/x509"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testacme"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/test/kit/testwait"
)

// TestOwnDomain runs placed --domain against a real authority, whose certificates last six seconds. It fails if a renewal disturbs
// a player (domain.test.mjs), or if an authority that is down takes the board with it or goes unnoticed.
func TestOwnDomain(t *testing.T) {
	t.Parallel()
	eventually := testwait.Within(2 * time.Minute)
	secure, plain, admin := testport.Browser.Free(t), testport.Browser.Free(t), testport.Browser.Free(t)
	authority, dns := testacme.Start(t, testport.Browser, plain, 6*time.Second), testacme.StartDNS(t)
	page := "https://" + strings.Replace(secure, "127.0.0.1", "board.test", 1)
	s := newServer(t, 0)
	s.url, s.admin = "https://"+secure, "http://"+admin
	s.restart(t, "--domain", "board.test", "--public-url", page, "--listen", secure, "--http-listen", plain, "--admin-listen", admin,
		"--acme-directory", authority.Directory, "--acme-ca", authority.RootFile, "--domain-resolver", dns.Address)
	if !strings.Contains(s.log.String(), "board      "+page+"\n") {
		t.Errorf("the output does not name %s", page)
	}
	runScript(t, s, "domain.test.mjs", t.ArtifactDir(), "PLACED_URL="+page, "PLACED_PLAIN_URL=http://"+strings.Replace(plain, "127.0.0.1", "board.test", 1))

	// An order that is cut off would cost a wait of minutes. So the name has no address while the authority stops.
	warns := func(text string) bool { return strings.Contains(s.ctl(t, "status"), text) }
	dns.PointTo("")
	eventually(t, "a warning about DNS", func() bool { return warns("no address in DNS") })
	authority.Stop()
	dns.PointTo("127.0.0.1")
	eventually(t, "a warning about the authority", func() bool { return warns("the authority does not answer") })
	old := servedCertificate(t, secure)
	if got := s.certificateEnd(t); got != old.NotAfter.Unix() {
		t.Errorf("the metric says %d, and the certificate ends at %d", got, old.NotAfter.Unix())
	}
	s.ctl(t, "board", "reset", "--yes")
	eventually(t, "the node to restart", func() bool { return s.log.Count("board      "+page) == 2 && s.ready(t.Context()) })
	if !servedCertificate(t, secure).Equal(old) {
		t.Error("the certificate has changed with the reset")
	}
	authority.Restart()
	eventually(t, "a new certificate", func() bool { return !servedCertificate(t, secure).Equal(old) })
	eventually(t, "the warning to end", func() bool { return !warns("certificate") })
}

func servedCertificate(t *testing.T, address string) *x509.Certificate {
	t.Helper()
	conn, err := tls.Dial("tcp", address, &tls.Config{ServerName: "board.test", InsecureSkipVerify: true}) // it may have expired
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	return conn.ConnectionState().PeerCertificates[0]
}

// ctl runs placed ctl against the server, and returns its output.
func (s *server) ctl(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), s.program, append([]string{"ctl", "--admin", s.admin, "--data-dir", s.data}, args...)...)
	cmd.Dir = filepath.Dir(s.data) // a reset leaves a backup there
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("ctl %v: %v\n%s", args, err, out)
	}
	return string(out)
}

// certificateEnd returns the metric of the certificate's expiry.
func (s *server) certificateEnd(t *testing.T) int64 {
	t.Helper()
	metrics := testrequest.Get(t, s.admin+"/metrics", "Authorization: Bearer "+s.adminToken(t))
	end, _ := strconv.ParseFloat(string(regexp.MustCompile(`(?m)^placed_tls_certificate_end_seconds (.*)$`).FindSubmatch(metrics)[1]), 64)
	return int64(end)
}
