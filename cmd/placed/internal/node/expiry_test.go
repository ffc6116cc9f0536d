package node

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testlog"
)

// TestCertificatesDoNotExpireSilently: the warnings begin in time, and end only when the node uses a renewed certificate.
func TestCertificatesDoNotExpireSilently(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pair := testcert.Written(t, t.TempDir()) // valid for a day
		c := Config{Store: storeCassandra}
		c.Server.CertFile, c.Server.KeyFile = pair.CertFile, pair.KeyFile
		c.Cassandra = Cassandra{CertFile: pair.CertFile, KeyFile: pair.KeyFile, CAFile: pair.CertFile}
		var log testlog.Buffer
		files := c.watchCertificates(nil, prometheus.NewRegistry())
		defer worker.NewGroup(log.Logger(), nil).Start(files.logWarnings(log.Logger()))()
		after := func(wait time.Duration, want ...string) {
			t.Helper()
			time.Sleep(wait)
			synctest.Wait()
			got := files.warnings()
			if len(got) != len(want) {
				t.Errorf("got %q, want %q", got, want)
			}
			wantContains(t, strings.Join(got, "\n"), want...)
		}
		after(17 * time.Hour)
		after(2*time.Hour, "--tls-cert expires on 2000-01-02 at 00:00 UTC", "--cassandra-cert expires", "--cassandra-ca expires")
		wantContains(t, log.String(), "--tls-cert expires")

		testfile.Write(t, pair.CertFile, string(testcert.New(t, "", 2).CertPEM)+"\n") // does not match the key
		after(6*time.Hour, "--tls-cert expired", "--cassandra-cert expired", "--cassandra-ca expired")
		testfile.Write(t, pair.CertFile, string(pair.Renewed(t).CertPEM)+strings.Repeat("\n", 20))
		after(reload.Every, "--cassandra-ca expired on 2000-01-02 at 00:00 UTC: add the new authority to the file, and restart")
	})
}

func wantContains(t *testing.T, got string, words ...string) {
	t.Helper()
	for _, word := range words {
		if !strings.Contains(got, word) {
			t.Errorf("got %q, want it to contain %q", got, word)
		}
	}
}
