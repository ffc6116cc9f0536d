//go:build integration && unix

package system

import (
	"net/http"
	"testing"

	"github.com/placed-board/placed/client"
)

// Members must see a private board through the caches of docs/cache, and strangers must not get what a member has just fetched.
func TestCachesKeepNothingOfAPrivateBoard(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--private", "--trusted-proxies=127.0.0.1/32")
	room, err := n.admin().Room(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []*cache{startNginxCache(t, n, patientNginx), startVarnish(t, n, patientVarnish)} {
		member := &client.API{URL: c.url, Room: room.Code}
		if _, err := member.Anonymous(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{
			"/api/v1/board", "/api/v1/board.png", "/api/v1/config", "/api/v1/chunks/0/0", "/api/v1/tiles/1/2", "/api/v1/tiles/1/2/history",
			"/api/v1/preview.png", "/api/place/board-bitmap",
		} {
			for _, credentials := range []string{"Authorization: Bearer ", "Cookie: placed_session="} {
				if a := c.get(path, credentials+member.Token()); a.status != http.StatusOK {
					t.Errorf("%s%s: a member gets %d %.200s", c.url, path, a.status, a.body)
				}
				if a := c.get(path); a.status != http.StatusUnauthorized {
					t.Errorf("%s%s: a stranger gets %d with %v", c.url, path, a.status, a.header)
				}
			}
		}
	}
}
