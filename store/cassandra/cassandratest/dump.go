package cassandratest

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/gocql/gocql"
)

// LoadKeyspace creates a keyspace on the shared node from a gzipped dump, and returns its name. The dump has one CQL statement on each
// line, with $KEYSPACE in place of the name. Lines that begin with "--" are comments.
func LoadKeyspace(t testing.TB, path string) string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("load %s: %v", path, err)
		}
	}
	packed, err := os.ReadFile(path)
	must(err)
	unzip, err := gzip.NewReader(bytes.NewReader(packed))
	must(err)
	dump, err := io.ReadAll(unzip)
	must(err)
	cluster := gocql.NewCluster(SharedAddr(t))
	cluster.ProtoVersion, cluster.Timeout, cluster.ConnectTimeout = 4, time.Minute, time.Minute
	session, err := cluster.CreateSession()
	must(err)
	defer session.Close()
	keyspace := NewKeyspace()
	for statement := range strings.Lines(strings.ReplaceAll(string(dump), "$KEYSPACE", keyspace)) {
		if !strings.HasPrefix(statement, "--") {
			must(session.Query(statement).WithContext(t.Context()).Exec())
		}
	}
	return keyspace
}
