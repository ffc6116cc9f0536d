//go:build integration

package cassandra

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testlog"
)

// TestPasswordAndTLS connects to a Cassandra that asks for a password and a certificate. Each misconfiguration must
// give an error that says what to do.
func TestPasswordAndTLS(t *testing.T) {
	cfg, _ := strictSchema(t)
	s := mustOpen(t, cfg)
	mustApply(t, s, shardCommit(1, 1, 1, store.Row{Key: "ada", Value: []byte("1")}))

	session := rawSession(t, cfg)
	mustExec(t, session, "CREATE ROLE IF NOT EXISTS reader WITH PASSWORD = 'reads' AND LOGIN = true")
	mustExec(t, session, "GRANT SELECT ON KEYSPACE "+cfg.Keyspace+" TO reader")
	untrusted := testcert.Written(t, t.TempDir())
	for _, c := range []struct {
		name     string
		set      func(*Config)
		wantText []string
	}{
		{"wrong password", func(c *Config) { c.Password = "guess" }, []string{"--cassandra-user and its password"}},
		{"unknown user", func(c *Config) { c.Username = "nobody" }, []string{"--cassandra-user and its password"}},
		{"no user", func(c *Config) { c.Username, c.Password = "", "" }, []string{"give --cassandra-user"}},
		{"no TLS", func(c *Config) { c.TLS, c.TLSCAFile, c.TLSCertFile, c.TLSKeyFile = false, "", "", "" }, []string{"--cassandra-tls"}},
		{"another authority", func(c *Config) { c.TLSCAFile = untrusted.CertFile }, []string{"--cassandra-ca"}},
		{"the system's authorities", func(c *Config) { c.TLSCAFile = "" }, []string{"--cassandra-ca"}},
		{"another name", func(c *Config) { c.TLSServerName = "cassandra.example" }, []string{"--cassandra-server-name"}},
		{"no certificate", func(c *Config) { c.TLSCertFile, c.TLSKeyFile = "", "" }, []string{"--cassandra-cert"}},
		{"an untrusted certificate", func(c *Config) { c.TLSCertFile, c.TLSKeyFile = untrusted.CertFile, untrusted.KeyFile }, []string{"--cassandra-cert"}},
		{"a key of another certificate", func(c *Config) { c.TLSKeyFile = untrusted.KeyFile }, []string{untrusted.KeyFile}},
	} {
		t.Run(c.name, func(t *testing.T) {
			wrong := cfg
			c.set(&wrong)
			wantOpenError(t, wrong, c.wantText...)
		})
	}

	named := cfg
	named.TLSServerName = "localhost"
	mustOpen(t, named)
	reader := cfg
	reader.Username, reader.Password = "reader", "reads"
	r := mustOpen(t, reader)
	if _, err := r.Commit(t.Context(), shardCommit(1, 2, 2)); err == nil {
		t.Error("a read-only user could commit")
	}
	reader.Keyspace = "elsewhere"
	wantErrorLine(t, CreateSchema(t.Context(), reader), "reader")
}

// newRole creates a role with these grants, and returns the settings of admin for it.
func newRole(t *testing.T, admin Config, grants ...string) Config {
	t.Helper()
	session, role := rawSession(t, admin), admin
	role.Username, role.Password = cassandratest.NewKeyspace(), "secret" // a name that nobody has
	mustExec(t, session, "CREATE ROLE "+role.Username+" WITH PASSWORD = 'secret' AND LOGIN = true")
	for _, grant := range grants {
		mustExec(t, session, "GRANT "+grant+" TO "+role.Username)
	}
	return role
}

// TestDocumentedGrantsCreateTheSchema: the grants in docs/cluster-reference.md are enough for --create-schema,
// with and without a keyspace.
func TestDocumentedGrantsCreateTheSchema(t *testing.T) {
	admin, _ := strictSchema(t)
	mustExec(t, rawSession(t, admin), "DROP TABLE snapshots")
	on := " ON KEYSPACE " + admin.Keyspace
	confined := newRole(t, admin, "SELECT"+on, "MODIFY"+on, "CREATE"+on, "ALTER"+on)
	var log testlog.Buffer
	confined.Log, confined.Replication = slog.New(slog.NewTextHandler(&log, nil)), "2"
	mustApply(t, mustOpen(t, withSchema(t, confined)), shardCommit(1, 1, 1))
	if !strings.Contains(log.String(), "--cassandra-replication changed nothing") {
		t.Errorf("got log %q, want a warning that the keyspace keeps its replication", log.String())
	}
	confined.Keyspace = cassandratest.NewKeyspace()
	wantErrorLine(t, CreateSchema(t.Context(), confined), "CREATE permission on <all keyspaces>", admin.Hosts[0])

	creator := newRole(t, admin, "CREATE ON ALL KEYSPACES")
	creator.Keyspace = confined.Keyspace
	mustApply(t, mustOpen(t, withSchema(t, creator)), shardCommit(1, 1, 1))
}
