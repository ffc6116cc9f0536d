//go:build integration && campaign && unix

package system

import (
	"io/fs"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gocql/gocql"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestDropKeyspaceOfTheManual runs the commands of docs/cassandra-maintenance.md, with auto_snapshot at its default.
// A file that stays would keep the names of players who are erased later.
func TestDropKeyspaceOfTheManual(t *testing.T) {
	m := &manualMachines{t: t, home: t.TempDir()}
	jmxPort := int(netip.MustParseAddrPort(testport.System.Free(t)).Port())
	options := cassandratest.Options{Dir: t.TempDir(), JMXPort: jmxPort, Disposable: true, AutoSnapshot: true}
	db, err := cassandratest.Start(t.Context(), options)
	m.must(err)
	t.Cleanup(func() { _ = db.Kill() })
	startBoardIn(t, db, "placed").stop()
	current := startBoardIn(t, db, "placed2")
	m.must(db.Nodetool(t.Context(), "snapshot", "-t", "evening", "placed", "placed2"))

	_, section, _ := strings.Cut(readFile(t, "../../docs/cassandra-maintenance.md"), "## Drop a keyspace\n")
	for _, block := range listedCode.FindAllStringSubmatch(section, -1) {
		calls, err := m.shell(printTools + "\n" + block[1])
		m.must(err)
		for call := range strings.Lines(calls) {
			statement, isCQL := strings.CutPrefix(call, "cqlsh -e ")
			if !isCQL {
				m.must(db.Nodetool(t.Context(), strings.Fields(call)[1:]...))
				continue
			}
			m.must(executeOn(db, statement))
			if !strings.Contains(keyspaceFiles(db, "placed"), "/snapshots/dropped-") {
				t.Fatal("Cassandra has kept no snapshot of the dropped tables, so this test proves nothing")
			}
		}
	}

	left := poll(waitTimeout, func() string { return keyspaceFiles(db, "placed") })
	if left != "" {
		t.Errorf("the dropped keyspace still has these files:\n%s", left)
	}
	if !strings.Contains(keyspaceFiles(db, "placed2"), "/snapshots/evening/") {
		t.Error("the commands have deleted the snapshot of another keyspace")
	}
	current.verify()
}

// startBoardIn starts a node on a new keyspace.
func startBoardIn(t *testing.T, db *cassandratest.Node, keyspace string) *node {
	t.Helper()
	n := newNode(t, "--store", "cassandra", "--cassandra-hosts", db.Addr(), "--cassandra-keyspace", keyspace,
		"--create-schema", "--cassandra-timeout", "1m", "--width", "20", "--height", "20")
	n.start()
	n.set("--title", "Club")
	return n
}

func executeOn(db *cassandratest.Node, statement string) error {
	config := gocql.NewCluster(db.Addr())
	config.ProtoVersion, config.Timeout, config.ConnectTimeout = 4, waitTimeout, waitTimeout
	session, err := config.CreateSession()
	if err != nil {
		return err
	}
	defer session.Close()
	return session.Query(statement).Exec()
}

// keyspaceFiles returns the paths of a keyspace's files, one on each line.
func keyspaceFiles(db *cassandratest.Node, keyspace string) string {
	var paths []string
	_ = filepath.WalkDir(filepath.Join(db.DataDir(), keyspace), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() { // Cassandra may be deleting files
			paths = append(paths, path)
		}
		return nil
	})
	return strings.Join(paths, "\n")
}
