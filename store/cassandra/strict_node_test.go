//go:build integration

package cassandra

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testcert"
)

// dataMiB is the size of the data folder at which the strict node refuses writes.
const dataMiB = 1 << 10

// strictNode requires passwords and client certificates, has guardrails, and syncs periodically. Cassandra's guardrails apply only to
// authenticated users who are not superusers. Its tests change its disk usage, so they do not run in parallel.
var strictNode struct {
	once  sync.Once
	node  *cassandratest.Node
	dir   string
	admin Config
}

func startStrictNode(t *testing.T) {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, err := os.MkdirTemp("", "placed-cassandra-")
	must(err)
	strictNode.dir = dir
	keyPair := func(name string) testcert.Pair {
		must(os.Mkdir(filepath.Join(dir, name), 0o700))
		return testcert.Written(t, filepath.Join(dir, name))
	}
	server, client, pairFile := keyPair("server"), keyPair("client"), filepath.Join(dir, "pair.pem")
	must(os.WriteFile(pairFile, append(server.KeyPEM, server.CertPEM...), 0o600))
	cfg := DefaultConfig()
	cfg.Username, cfg.Password, cfg.Timeout = cassandratest.AdminUser, cassandratest.AdminPassword, timeoutMax
	cfg.TLS, cfg.TLSCAFile, cfg.TLSCertFile, cfg.TLSKeyFile = true, server.CertFile, client.CertFile, client.KeyFile
	trust, err := cfg.tlsConfig()
	must(err)
	trust.ServerName = "localhost"
	strictNode.node, err = cassandratest.Start(t.Context(), cassandratest.Options{
		Dir: dir, Password: true, DataMiB: dataMiB, PeriodicSync: true, Disposable: true,
		TLS: &cassandratest.TLS{PairFile: pairFile, ClientCAFile: client.CertFile, Probe: trust},
	})
	must(err)
	cfg.Hosts = []string{strictNode.node.Addr()}
	strictNode.admin = cfg
}

func removeStrictNode() (err error) {
	if strictNode.node != nil {
		err = strictNode.node.Kill()
	}
	return errors.Join(err, os.RemoveAll(strictNode.dir))
}

// strictSchema creates a keyspace on the strict node. It returns the settings of the administrator, and those of a user with the grants
// of docs/cluster-reference.md.
func strictSchema(t *testing.T) (admin, user Config) {
	t.Helper()
	strictNode.once.Do(func() { startStrictNode(t) })
	if strictNode.node == nil {
		t.Fatal("an earlier test could not start the strict node")
	}
	admin = strictNode.admin
	admin.Keyspace = cassandratest.NewKeyspace()
	session := rawSession(t, withSchema(t, admin))
	mustExec(t, session, "CREATE ROLE IF NOT EXISTS placed WITH PASSWORD = 'places' AND LOGIN = true")
	for _, right := range []string{"SELECT", "MODIFY"} {
		mustExec(t, session, "GRANT "+right+" ON KEYSPACE "+admin.Keyspace+" TO placed")
	}
	user = admin
	user.Username, user.Password = "placed", "places"
	return admin, user
}
