//go:build integration && unix

package system

import (
	"context"
	"net/http"
	"os/exec"
	"syscall"
	"testing"

	"github.com/placed-board/placed/test/kit/testcache"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// cache is a cache in front of a node.
type cache struct {
	t       *testing.T
	node    *node
	url     string
	dir     string // holds nginx's cache folders
	http    *http.Client
	process *testprocess.Process
}

// Replacing nginxClock by nginxStoppedClock keeps nginx from dropping all copies at each half minute.
const (
	nginxClock        = "map $time_iso8601"
	nginxStoppedClock = "map $nginx_version"
)

// These replacements make the caches wait an hour for the node. A stall of the machine then causes no error.
var (
	patientNginx = map[string]string{
		"_timeout 2s": "_timeout 1h", "_timeout 10s": "_timeout 1h", nginxClock: nginxStoppedClock,
	}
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
		Configs: "../../docs/cache", Dir: t.TempDir(), Listen: testport.System.Free(t), Node: hostOf(n.url), Connections: nginxConnections, Replace: replace,
	}
	args, err := prepare(o)
	if err != nil {
		t.Fatal(err)
	}
	process := startProgram(t, program, args...)
	c := &cache{t: t, node: n, url: "http://" + o.Listen, dir: o.Dir, process: process}
	c.http = &http.Client{Timeout: cacheClientsWait, Transport: &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: cacheClients}}
	t.Cleanup(c.http.CloseIdleConnections)
	awaitProxy(t, process, c.http, c.url+"/api/v1/board")
	return c
}

// startProgram runs an installed server until the test ends.
func startProgram(t *testing.T, name string, args ...string) *testprocess.Process {
	t.Helper()
	return testprocess.Start(t, exec.Command(findProgram(t, name), args...), syscall.SIGTERM)
}

// awaitProxy waits until a cache or proxy answers a request for url. It may ask for a sign-in, as on a private board.
func awaitProxy(t *testing.T, proxy *testprocess.Process, client *http.Client, url string) {
	t.Helper()
	err := proxy.Await(t.Context(), cacheReadyTimeout, "an answer from "+url, func(ctx context.Context) bool {
		a, err := tryRequest(ctx, client, http.MethodGet, url, "")
		return err == nil && (a.status == http.StatusOK || a.status == http.StatusUnauthorized)
	})
	if err != nil {
		t.Fatal(err)
	}
}
