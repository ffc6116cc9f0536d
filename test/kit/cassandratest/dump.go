package cassandratest

import (
	"bytes"
	"compress/gzip"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"
)

// loadWaitMax limits the time to run all statements of a dump.
const loadWaitMax = 2 * time.Minute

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
	keyspace := NewKeyspace()
	must(probe{addr: SharedAddr(t)}.withConn(t.Context(), func(conn net.Conn) error {
		must(conn.SetDeadline(time.Now().Add(loadWaitMax)))
		for statement := range strings.Lines(strings.ReplaceAll(string(dump), "$KEYSPACE", keyspace)) {
			if strings.HasPrefix(statement, "--") {
				continue
			}
			reply, err := query(conn, statement, consistencyOne)
			must(err)
			must(reply.want(opResult))
		}
		return nil
	}))
	return keyspace
}
