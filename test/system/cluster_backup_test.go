//go:build integration && campaign && unix

package system

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/backup/bucket"
	"github.com/placed-board/placed/store/backup/replica"
	"github.com/placed-board/placed/test/kit/tests3"
)

// baseGate stands before a bucket, and can hold the last upload of a copy.
type baseGate struct {
	bucket http.Handler
	armed  atomic.Bool // the next base is held
	pass   chan bool   // says whether the held base arrives
}

func (g *baseGate) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, ".base") {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		if g.armed.Swap(false) && !<-g.pass {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
	}
	g.bucket.ServeHTTP(w, r)
}

func startBaseGate(t *testing.T) *baseGate {
	target := &url.URL{Scheme: "http", Host: startBucket(t).Addr()}
	g := &baseGate{bucket: httputil.NewSingleHostReverseProxy(target), pass: make(chan bool)}
	server := httptest.NewServer(g)
	t.Cleanup(server.Close)
	t.Cleanup(func() { close(g.pass) })
	t.Setenv("AWS_ENDPOINT_URL", server.URL)
	return g
}

// hold waits until a copy lacks only its base, and returns the jobs node and another one.
func (g *baseGate) hold(c *testCluster) (sender, other *node) {
	g.armed.Store(true)
	eventually(c.t, copyTimeout, "a base", func() bool { return !g.armed.Load() })
	i := -1
	eventually(c.t, waitTimeout, "a jobs node", func() bool {
		i = slices.IndexFunc(c.nodes, func(n *node) bool {
			report, err := n.admin().Cluster(c.t.Context())
			return err == nil && report.JobsNode == report.Node
		})
		return i >= 0
	})
	return c.nodes[i], c.nodes[(i+1)%len(c.nodes)]
}

func (n *node) awaitNextCopy() {
	n.t.Helper()
	began := time.Now()
	n.awaitBackup("a new copy", func(s board.BackupStatus) bool {
		return s.Copied && s.Error == "" && s.AgeMs < time.Since(began).Milliseconds()
	})
}

// TestClusterBackupOnSeaweedFS kills one jobs node during its copy, and freezes another until the next has sent one.
func TestClusterBackupOnSeaweedFS(t *testing.T) {
	const location, words = tests3.Location + "/cluster", "correct horse battery staple"
	gate, passphrase := startBaseGate(t), filepath.Join(t.TempDir(), "passphrase")
	writeFile(t, passphrase, words)
	flags := []string{"--backup-to", location, "--backup-passphrase-file", passphrase, "--backup-to-every", "10s"}
	c := startCluster(t, setup{flags: slices.Concat(defaultFlags, flags)})
	area := board.Rect{Width: 300, Height: 250}
	s := startStormOn(t, c.nodes, workload{users: 6, mirrors: 1, area: area, colours: 16})

	killed, other := gate.hold(c)
	s.awaitEveryone() // placements do not wait for the bucket
	killed.kill()
	gate.pass <- false
	other.awaitNextCopy()
	killed.start()
	c.awaitMembers(other, clusterNodes)
	eventually(t, copyTimeout, "the removal of the temporary copy", func() bool {
		left, err := os.ReadDir(filepath.Join(killed.dir, "outgoing"))
		return err == nil && len(left) == 0
	})
	killed.awaitNextCopy()

	frozen, other := gate.hold(c)
	frozen.signal(syscall.SIGSTOP)
	other.awaitNextCopy()
	frozen.signal(syscall.SIGCONT)
	gate.pass <- true
	c.awaitMembers(frozen, clusterNodes)
	frozen.awaitNextCopy()
	s.finishOn(c)
	for _, n := range c.running() {
		n.stop()
	}

	b, err := bucket.Open(location, words)
	if err != nil {
		t.Fatal(err)
	}
	boards, err := replica.List(t.Context(), b, replica.Patience{})
	if err != nil || len(boards) != 1 {
		t.Fatalf("got %+v, %v; want one board", boards, err)
	}
	t.Logf("testing %d copies", len(boards[0].Copies))
	for _, copied := range boards[0].Copies {
		at := copied.At.Format(time.RFC3339Nano)
		other.run("test-backup", location, "--backup-passphrase-file", passphrase, "--at", at)
	}
}
