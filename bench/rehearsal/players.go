package rehearsal

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/transport/auth"
)

const (
	// connectionsMax is the size of each pool of HTTP connections, which all people share as behind a proxy. Further requests wait.
	connectionsMax = 4000
	// patience is how long a person waits for an answer, retries included.
	patience = 30 * time.Second
)

// players knows each player's token and address. Players are numbered as in fill.History, and newcomers follow them.
type players struct {
	url         string
	signer      *auth.Signer
	pool        *http.Transport // for all but placements
	placements  *proxyPool
	namedTokens []string // of the first players
}

func newPlayers(url string) *players {
	return &players{
		url: url, signer: auth.NewSigner(target.SessionKey(), auth.Open),
		placements: newProxyPool(strings.TrimPrefix(url, "http://")),
		pool:       &http.Transport{MaxConnsPerHost: connectionsMax, MaxIdleConnsPerHost: connectionsMax, IdleConnTimeout: patience},
	}
}

// at returns the same players, who send their requests to another URL.
func (p *players) at(url string) *players {
	moved := newPlayers(url)
	moved.namedTokens = p.namedTokens
	return moved
}

// token returns a player's token. Signing it here spares the node millions of sign-ins, which happened before the rehearsal.
func (p *players) token(player int) string {
	if player < len(p.namedTokens) {
		return p.namedTokens[player]
	}
	return p.signer.Seal(auth.Identity{User: fill.User(player), Anonymous: true, Expires: time.Now().Add(24 * time.Hour)})
}

// addressOf returns a player's address, in a network of their own. It only appears in the header of a proxy.
func addressOf(player int) string {
	const uniqueLocal = 0xfd
	return netip.AddrFrom16([16]byte{0: uniqueLocal, 2: byte(player >> 24), 3: byte(player >> 16), 4: byte(player >> 8), 5: byte(player), 15: 1}).String()
}

// proxied sends requests as a proxy would for one client.
type proxied struct {
	pool    *http.Transport
	address string
}

// RoundTrip implements http.RoundTripper.
func (p proxied) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Set("X-Forwarded-For", p.address)
	return p.pool.RoundTrip(request)
}

// visitor returns a client at a player's address that is not signed in.
func (p *players) visitor(player int) *client.API {
	return &client.API{URL: p.url, HTTPClient: &http.Client{Transport: proxied{p.pool, addressOf(player)}}}
}

// signedIn returns a player's client.
func (p *players) signedIn(player int) *client.API {
	api := p.visitor(player)
	api.SetToken(p.token(player))
	return api
}

// placer returns a player's way to place over HTTP.
func (p *players) placer(player int, token string) httpPlacer {
	return httpPlacer{pool: p.placements, token: token, address: addressOf(player)}
}

// claimName lets an anonymous player choose a name as the page does, and returns their new token. It can be retried.
// client.API.Login would make a new identity instead.
func (p *players) claimName(ctx context.Context, player int, anonymousToken string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, p.url+"/api/login/"+load.PlayerName(player), nil)
	if err != nil {
		return "", err
	}
	request.Header.Set("Authorization", "Bearer "+anonymousToken)
	request.Header.Set("Origin", p.url)
	response, err := p.visitor(player).HTTPClient.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	var answer struct {
		Token string
		client.Problem
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil || answer.Token == "" {
		return "", fmt.Errorf("choose a name: %s: %w", response.Status, &answer.Problem)
	}
	return answer.Token, nil
}
