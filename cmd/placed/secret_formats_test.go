package main

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/internal/textfile"
	"github.com/placed-board/placed/test/kit/testcert"
)

// Certificates, keys and tokens mean the same, whichever editor saved them.
func TestSecretsAsEditorsSaveThem(t *testing.T) {
	for editor, convert := range map[string]func(string) string{
		"Notepad":    func(s string) string { return "\ufeff" + strings.ReplaceAll(s, "\n", "\r\n") },
		"PowerShell": func(s string) string { return "\xff\xfe" + strings.Join(strings.Split(s, ""), "\x00") + "\x00" },
	} {
		t.Run(editor, func(t *testing.T) {
			dir, secret := t.TempDir(), strings.Repeat("ab", 32)
			save := func(name, text string) string { return writeText(t, filepath.Join(dir, name), convert(text)) }
			pair := testcert.New(t, dir, 1)
			cert, key := save("cert", string(pair.CertPEM)), save("key", string(pair.KeyPEM))
			save(datadir.AdminTokenFile, secret+"\n")
			save(datadir.SessionKeyFile, strings.Repeat("cd", 32)+"\n")
			t.Setenv("PLACED_DATA_DIR", dir)
			s := startServe(t, "--store", "mem", "--drain-notice", "0s", "--tls-cert", cert, "--tls-key", key)
			if r := s.ctl("--admin-ca", cert, "status"); r.code != 0 {
				t.Errorf("ctl status: %+v", r)
			}
			if token, err := datadir.AdminToken(dir); token != secret {
				t.Errorf("admin token %q, %v", token, err)
			}
			if _, err := cluster.LoadCertificates(cert, key, cert, "localhost", slog.New(slog.DiscardHandler)); err != nil {
				t.Error(err)
			}
			if keys, err := cluster.ReadKeys(save("gossip", "# new\n"+secret+"\n")); len(keys) != 1 {
				t.Errorf("gossip keys %x, %v", keys, err)
			}
			flags := cassandraflags.Flags{CassandraUser: "ann", CassandraPasswordFile: save("password", "a b \n\n")}
			if _, password, err := flags.CassandraCredentials(); password != "a b " {
				t.Errorf("password %q, %v", password, err)
			}
		})
	}
}

// A chain that lost a certificate would fail only later, in some browsers.
func TestJoinedCertificates(t *testing.T) {
	dir := t.TempDir()
	pair := testcert.Written(t, dir)
	cert := strings.TrimSpace(string(pair.CertPEM))
	for between, good := range map[string]bool{
		"\n": true, "\r\n\r\nsubject=CN=ca\r\n": true, "\r\n\ufeff": false, "\n  ": false, "": false,
	} {
		got, err := textfile.ReadKeyPair(writeText(t, filepath.Join(dir, "chain"), cert+between+cert), pair.KeyFile)
		if (err == nil) != good || good && len(got.Certificate) != 2 {
			t.Errorf("joined by %q: %d certificates, %v", between, len(got.Certificate), err)
		}
	}
}
