package main

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

// fromAddress is a transport that reports an address, as a local proxy does.
type fromAddress string

func (address fromAddress) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("X-Forwarded-For", string(address))
	return http.DefaultTransport.RoundTrip(r)
}

// wantTilesOfOneAddress lets twenty new players at one address place a tile each, and counts the tiles.
// It repeats each placement, because a retry must get its outcome and must not count.
func wantTilesOfOneAddress(t *testing.T, s *testNode, want int) {
	t.Helper()
	placed := 0
	for i := range 20 {
		player := &client.API{URL: s.board, HTTPClient: &http.Client{Transport: fromAddress("192.168.1.50")}}
		if _, err := player.Login(t.Context(), fmt.Sprint("player", i)); err != nil {
			t.Fatal(err)
		}
		request := client.PostRequest{X: i, Y: 1, Colour: 5}
		_, err := player.PostPlacement(t.Context(), "tile", request)
		_, retryErr := player.PostPlacement(t.Context(), "tile", request)
		switch {
		case err == nil && retryErr == nil:
			placed++
		case statusOf(err) != http.StatusTooManyRequests || statusOf(retryErr) != http.StatusTooManyRequests:
			t.Fatalf("player %d: %v; the retry: %v", i, err, retryErr)
		}
	}
	if placed != want {
		t.Errorf("one address has placed %d tiles, want %d", placed, want)
	}
}

// TestBudgetOnAnEdge: the edge has the budget, and another node decides the placements.
func TestBudgetOnAnEdge(t *testing.T) {
	remote := testport.Command.Free(t)
	owner := startServe(t, "--store", "mem", "--cooldown", "1h", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, "--edge-of", remote, "--data-dir", owner.dir)
	wantTilesOfOneAddress(t, edge, 10)
}

func TestPartyCountsADeviceAsFourPlayers(t *testing.T) {
	s, _ := startParty(t, newParty(t))
	s.settings("set", "--cooldown=1h")
	wantTilesOfOneAddress(t, s, 4)
}
