package demo

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// scatterTiles is how far a player strays from painting strictly from the home outwards.
// It also keeps players from choosing the same tile.
const scatterTiles = 5

// player is one simulated name.
type player struct {
	*client.Session
	watcher *client.Session // has the board
	group   board.GroupID   // "": none
}

// join signs a player in, as if from an IP address. The desk groups names by the network from which they signed in.
// Without addresses of their own, the players, the troll and the user would all be one group.
func (s *Simulation) join(ctx context.Context, name, address string) (*player, error) {
	options := client.Options{Name: name, HTTPClient: &http.Client{Transport: forwardedFor(address)}}
	session, err := dial(ctx, s.url, options)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return &player{Session: session, watcher: s.watcher}, nil
}

// direct is the transport that all players share.
// It keeps a connection for each, and ignores the proxies in the environment.
var direct = &http.Transport{MaxIdleConnsPerHost: 100}

// forwardedFor is a transport that names an IP address as the sender of each request, as a proxy does.
type forwardedFor string

// RoundTrip implements http.RoundTripper.
func (address forwardedFor) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("X-Forwarded-For", string(address))
	return direct.RoundTrip(r)
}

// wrongTiles returns the tiles of a drawing that have another colour on the board.
func (p *player) wrongTiles(d *drawing) (wrong []tile) {
	for _, t := range d.tiles {
		if colour, known := p.watcher.Tile(t.at); known && colour != t.colour {
			wrong = append(wrong, t)
		}
	}
	return wrong
}

// choose returns a wrong tile of the drawing, or false if none is free. It prefers tiles near the drawing's home.
// So a picture grows outwards, and two rival groups meet at a front.
func (p *player) choose(ctx context.Context, d *drawing) (tile, bool) {
	wrong := p.wrongTiles(d)
	if len(wrong) == 0 {
		return tile{}, false
	}
	distance := make(map[tile]float64, len(wrong))
	for _, t := range wrong {
		distance[t] = math.Hypot(float64(t.at.X-d.home.X), float64(t.at.Y-d.home.Y)) + scatterTiles*rand.Float64()
	}
	slices.SortFunc(wrong, func(a, b tile) int { return cmp.Compare(distance[a], distance[b]) })
	if p.group == "" {
		return wrong[0], true
	}
	var candidates []board.Point
	for _, t := range wrong[:min(len(wrong), board.ReserveCandidatesMax)] {
		candidates = append(candidates, t.at)
	}
	reserved, err := p.HTTP().Reserve(ctx, p.group, candidates)
	switch {
	case err != nil: // a reservation is only advice, and the host may have removed the group
		return wrong[0], true
	case reserved.Index < 0:
		return tile{}, false
	}
	return wrong[reserved.Index], true
}

// takeTurn waits for the cooldown, and places a wrong tile of the drawing.
// It returns the node's refusal, if there is one.
// It ignores errors: the session reconnects by itself, and the tile stays wrong for the next turn.
func (p *player) takeTurn(ctx context.Context, d *drawing) board.Code {
	if p.WaitReady(ctx) != nil {
		return board.CodeOK
	}
	t, found := p.choose(ctx, d)
	if !found {
		return board.CodeOK
	}
	outcome, _ := p.Place(ctx, t.at, t.colour)
	return outcome.Code
}
