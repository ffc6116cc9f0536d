//go:build integration && unix

package system

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// TestCachesWithAHungNode suspends a node until the cached board has expired. Nobody may wait for a refresh, or for a connection that a
// refresh occupies. The caches would wait an hour for the node here, so a request that waits fails, however fast the machine is.
func TestCachesWithAHungNode(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width=200", "--height=200", "--trusted-proxies=127.0.0.1/32")
	nginx := startNginxCache(t, n, map[string]string{
		"proxy_read_timeout 2s": "proxy_read_timeout 1h", nginxClock: nginxStoppedClock,
	})
	caches := []*cache{nginx, startVarnish(t, n, map[string]string{"first_byte_timeout = 10s": "first_byte_timeout = 1h"})}
	get := func(paths ...string) {
		for _, c := range caches {
			for _, path := range paths {
				for _, encoding := range []string{"identity", "gzip"} {
					if status := c.get(path, "Accept-Encoding: "+encoding).status; status != http.StatusOK {
						t.Fatalf("%s%s: status %d", c.url, path, status)
					}
				}
			}
		}
	}
	get("/api/v1/board", "/api/v1/chunks/0/0", "/api/v1/board.png", "/api/v1/overview.png")
	n.signal(syscall.SIGSTOP)
	defer n.signal(syscall.SIGCONT)
	for end := time.Now().Add(cacheStaleFor); time.Now().Before(end); <-time.After(time.Second) {
		get("/api/v1/chunks/0/0", "/api/v1/board.png")
	}
	get("/api/v1/board")
	eventually(t, cacheClientsWait, "nginx to delete the picture that nobody asks for", func() bool {
		if status := nginx.get("/api/v1/board.png").status; status != http.StatusOK {
			t.Fatalf("the picture that people ask for: status %d", status)
		}
		pictures, err := os.ReadDir(filepath.Join(nginx.dir, "cache-pictures"))
		return err == nil && len(pictures) == 1
	})
}

// Programs of 2017 cannot repair an old bitmap, so they get an error. After a timeout, nginx answers without trying the node.
func TestBitmapWithAHungNode(t *testing.T) {
	t.Parallel()
	const bitmap = "/api/place/board-bitmap"
	n := startNode(t, "--width=200", "--height=200", "--trusted-proxies=127.0.0.1/32")
	nginx := startNginxCache(t, n, map[string]string{nginxClock: nginxStoppedClock})
	varnish := startVarnish(t, n, nil)
	await := func(path string, class int) {
		for _, c := range []*cache{nginx, varnish} {
			eventually(t, cacheClientsWait, fmt.Sprintf("status %dxx for %s", class, path), func() bool { return c.get(path).status/100 == class })
		}
	}
	await(bitmap, 2)
	await("/api/v1/config", 2)
	n.signal(syscall.SIGSTOP)
	defer n.signal(syscall.SIGCONT)
	await(bitmap, 5)
	eventually(t, cacheClientsWait, "nginx to refuse without waiting", func() bool {
		return nginx.get(bitmap).status == http.StatusBadGateway && nginx.process.Stderr.Count("no live upstreams") > 0
	})
	await("/api/v1/config", 2)
}
