//go:build integration && unix

package system_test

import (
	"net/http"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/internal/testkit/testcache"
	"github.com/placed-board/placed/internal/testkit/testlog"
	"github.com/placed-board/placed/internal/testkit/testport"
)

// cache is a cache in front of a node.
type cache struct {
	t    *testing.T
	node *node
	url  string
	dir  string // holds nginx's cache folders
	http *http.Client
	log  *testlog.Buffer
}

// These replacements make the caches wait an hour for the node. A stall of the machine then causes no error.
var (
	patientNginx   = map[string]string{"_timeout 2s": "_timeout 1h", "_timeout 10s": "_timeout 1h"}
	patientVarnish = map[string]string{"timeout = 2s": "timeout = 1h", "timeout = 10s": "timeout = 1h"}
)

// nginxConnections is enough for the largest crowd of a test.
const nginxConnections = 2048

// startNginxCache runs docs/cache/nginx.conf in front of a node, with the given replacements.
func startNginxCache(t *testing.T, n *node, replace map[string]string) *cache {
	t.Helper()
	return startCache(t, n, "nginx", testcache.Nginx, replace)
}

// startVarnish runs docs/cache/varnish.vcl in front of a node, with the given replacements.
func startVarnish(t *testing.T, n *node, replace map[string]string) *cache {
	t.Helper()
	return startCache(t, n, "varnishd", testcache.Varnish, replace)
}

// findProgram returns the path of an installed program.
func findProgram(t *testing.T, name string) string {
	t.Helper()
	path, err := testcache.Find(name)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func startCache(t *testing.T, n *node, program string, prepare func(testcache.Options) ([]string, error), replace map[string]string) *cache {
	t.Helper()
	o := testcache.Options{
		Configs: "../docs/cache", Dir: t.TempDir(), Listen: testport.System.Free(t), Node: hostOf(n.url), Connections: nginxConnections, Replace: replace,
	}
	args, err := prepare(o)
	if err != nil {
		t.Fatal(err)
	}
	ended, log := startProgram(t, findProgram(t, program), args...)
	c := &cache{t: t, node: n, url: "http://" + o.Listen, dir: o.Dir, log: log}
	c.http = &http.Client{Timeout: cacheClientsWait, Transport: &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: cacheClients}}
	t.Cleanup(c.http.CloseIdleConnections)
	eventually(t, cacheReadyTimeout, "the cache to serve the board", func() bool {
		select {
		case <-ended:
			t.Fatalf("%s ended:\n%s", program, log)
		default:
		}
		a, err := tryRequest(t.Context(), c.http, http.MethodGet, c.url+"/api/v1/board", "")
		return err == nil && (a.status == http.StatusOK || a.status == http.StatusUnauthorized) // the board may be private
	})
	return c
}

// startProgram runs an installed server until the test ends.
func startProgram(t *testing.T, binary string, args ...string) (ended <-chan struct{}, log *testlog.Buffer) {
	t.Helper()
	cmd := exec.Command(binary, args...)
	cmd.SysProcAttr = childAttributes()
	log = &testlog.Buffer{}
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	gone := make(chan struct{})
	go func() {
		_ = cmd.Wait()
		close(gone)
	}()
	t.Cleanup(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		select {
		case <-gone:
		case <-time.After(stopTimeout):
			_ = cmd.Process.Kill()
			<-gone
			t.Errorf("%s did not end", binary)
		}
		if t.Failed() {
			t.Logf("output of %s:\n%s", binary, tail(log.String(), 4000))
		}
	})
	return gone, log
}
