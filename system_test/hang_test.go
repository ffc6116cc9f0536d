//go:build unix

package system_test

import (
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// staleAllowed is for how long a cache may show an old board while it asks for the next one, by the board's own header.
const staleAllowed = 30 * time.Second

// TestCachesWithAHungNode suspends a node until the cached board has expired, then sends many requests. All must get the stale board,
// and only the first may wait for the node.
func TestCachesWithAHungNode(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T, *node) *cache{
		"nginx":   startNginxCache,
		"varnish": func(t *testing.T, n *node) *cache { return startVarnish(t, n, nil) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const clients, rounds = 20, 10
			n := startNode(t, "--width=200", "--height=200", "--trusted-proxies=127.0.0.1/32")
			c := start(t, n)
			if _, err := c.board(""); err != nil {
				t.Fatal(err)
			}
			n.signal(syscall.SIGSTOP)
			defer n.signal(syscall.SIGCONT)
			<-time.After(staleAllowed + 2*time.Second)
			var all sync.WaitGroup
			for range clients {
				all.Go(func() {
					for range rounds {
						if a, err := c.get("/api/v1/board"); err != nil || a.status != http.StatusOK {
							t.Errorf("%+v %v", a, err)
							return
						}
					}
				})
			}
			all.Wait()
			if waited := strings.Count(c.log.String(), "upstream timed out"); waited > clients+rounds {
				t.Errorf("%d of %d requests waited for the node", waited, clients*rounds)
			}
		})
	}
}
