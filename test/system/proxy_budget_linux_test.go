//go:build integration

package system

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/placed-board/placed/client"
)

// TestBudgetBehindAnUnnamedNginx: an operator who forgets --trusted-proxies must not switch the cooldown off.
// The script also tries to lock the other guests out.
func TestBudgetBehindAnUnnamedNginx(t *testing.T) {
	t.Parallel()
	p := startProxy(t, startNode(t), false)
	tilesOf := func(address string, names int) (tiles int) {
		transport := &http.Transport{TLSClientConfig: p.trust, DialContext: dialFrom(address, p.address)}
		defer transport.CloseIdleConnections()
		for i := range names {
			player := &client.API{URL: p.url(), HTTPClient: &http.Client{Transport: transport}}
			if _, err := player.Login(t.Context(), fmt.Sprintf("script %d at %s", i, address)); err != nil {
				continue // the address has used up its sign-ins
			}
			if _, err := player.PostPlacement(t.Context(), "tile", client.PostRequest{X: i, Colour: 5}); err == nil {
				tiles++
			}
		}
		return tiles
	}
	if tiles := tilesOf("127.1.0.1", 600); tiles != 10 {
		t.Errorf("one address has placed %d tiles, want 10", tiles)
	}
	for i := range 10 {
		if address := fmt.Sprint("127.1.0.", 2+i); tilesOf(address, 1) != 1 {
			t.Errorf("the guest at %s is refused", address)
		}
	}
}
