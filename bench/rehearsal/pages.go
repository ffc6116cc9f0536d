package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/bench/internal/fill"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// action is something that people do in the page. Its rate is the sum of its three rates.
type action struct {
	name                                 string
	perPlacement, perNewcomer, perSecond float64
	byModerator                          bool // otherwise a random player does it
	needsGroups                          bool

	// requests has what a browser sends for the action: a method, a path, and perhaps a body.
	// run.placeholders replaces the words in angle brackets.
	requests []string
}

// actions has the page's requests that no other part sends. The rates are estimates.
// TestRehearsalSendsEveryRoute lists the routes that the rehearsal leaves out.
var actions = []action{
	{name: "loading the page", perNewcomer: 1, perPlacement: 0.01, requests: []string{
		"GET /", "GET /<assets>/app.css", "GET /<assets>/app.js", "GET /api/v1/board", "GET /api/v1/config",
		"GET /api/v1/me",
	}},
	{name: "opening the account", perNewcomer: 1, requests: []string{"GET /api/v1/config", "POST /api/v1/link"}},
	{name: "opening the menu", perPlacement: 0.02, requests: []string{"HEAD /archive/"}},
	{name: "a tile's history", perPlacement: 0.01, requests: []string{"GET /api/v1/tiles/<x>/<y>/history?limit=12"}},
	{name: "a player's own tiles", perPlacement: 0.002, requests: []string{
		"GET /api/v1/users/<user>/history?limit=100",
	}},
	{name: "the directory of groups", perPlacement: 0.005, requests: []string{"GET /api/v1/directory?search=&page=1"}},
	{name: "opening a group", perPlacement: groupsShare, needsGroups: true, requests: []string{
		"GET /api/v1/me/group", "GET /api/v1/groups/<group>/pictures/<picture>", "GET /api/v1/groups/<group>/activity",
	}},
	{name: "reporting a tile", perPlacement: 0.0005, requests: []string{
		`POST /api/v1/reports {"x":<x>,"y":<y>,"reason":"picture"}`,
	}},
	{name: "reading the reports", perPlacement: 0.0005, byModerator: true, requests: []string{"GET /api/v1/desk/reports"}},
	{name: "the desk's overview", perSecond: 0.2, byModerator: true, requests: []string{
		"GET /api/v1/desk/", "GET /api/v1/desk/activity",
	}},
}

// pages has what the actions need.
type pages struct {
	assets    string // the folder of the page's files
	moderator *client.API
	groups    []board.Group
}

var assetsPattern = regexp.MustCompile(`(assets[^"]*)/app\.js`)

// preparePages finds the page's files, and signs a moderator in.
func (r *run) preparePages(ctx context.Context, groups []board.Group) (pages, error) {
	if !r.has(Pages) {
		return pages{}, nil
	}
	p := pages{moderator: r.players.visitor(0), groups: groups}
	var index strings.Builder
	if err := send(ctx, p.moderator, "GET /", &index); err != nil {
		return pages{}, err
	}
	match := assetsPattern.FindStringSubmatch(index.String())
	if match == nil {
		return pages{}, errors.New("the page names no app.js")
	}
	p.assets = match[1]
	invitation, err := r.admin.SetRole(ctx, board.RoleRequest{Name: "Moderator", Role: board.RoleModerator})
	if err != nil {
		return pages{}, err
	}
	_, err = p.moderator.UseInvite(ctx, invitation.Link, "")
	return p, err
}

// usePages repeats each action at its rate.
func (r *run) usePages(ctx context.Context, p pages) error {
	var all errgroup.Group
	for _, a := range actions {
		if a.needsGroups && len(p.groups) == 0 {
			continue
		}
		rate := a.perPlacement*r.Rate + a.perNewcomer*r.Newcomers + a.perSecond
		all.Go(func() error {
			return r.atRate(ctx, r.atLeastOnce(rate), 0, func(int, time.Time) {
				_ = r.timed(a.name, func() error { return r.act(ctx, p, a) })
			})
		})
	}
	return all.Wait()
}

// act sends the requests of an action, one after the other.
func (r *run) act(ctx context.Context, p pages, a action) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	player := r.randomPlayer()
	api := r.players.signedIn(player)
	if a.byModerator {
		api = p.moderator
	}
	placeholders := r.placeholders(p, player)
	for _, request := range a.requests {
		if err := send(ctx, api, placeholders.Replace(request), nil); err != nil {
			return err
		}
	}
	return nil
}

// placeholders chooses a painted tile and a group for one action of a player.
func (r *run) placeholders(p pages, player int) *strings.Replacer {
	at, _ := r.history.Paint(rand.N(r.Placements))
	pairs := []string{
		"<assets>", p.assets, "<user>", url.PathEscape(string(fill.User(player))),
		"<x>", strconv.Itoa(at.X), "<y>", strconv.Itoa(at.Y),
	}
	if len(p.groups) > 0 {
		group := p.groups[rand.N(len(p.groups))]
		pairs = append(pairs, "<group>", fmt.Sprint(group.ID), "<picture>", fmt.Sprint(group.Templates[0].Picture))
	}
	return strings.NewReplacer(pairs...)
}

// send sends a request in the form of action.requests, and copies the answer to out.
// If out is nil, send discards the answer without unpacking it, which leaves more processor time for the node.
//
// The status 409 is no failure. A report gets it if a removal has cleared the tile, or if the queue is full.
func send(ctx context.Context, api *client.API, line string, out io.Writer) error {
	method, rest, _ := strings.Cut(line, " ")
	path, body, _ := strings.Cut(rest, " ")
	request, err := http.NewRequestWithContext(ctx, method, api.URL+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	if token := api.Token(); token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	if out == nil {
		request.Header.Set("Accept-Encoding", "gzip")
		out = io.Discard
	}
	response, err := api.HTTPClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(out, response.Body); err != nil {
		return err
	}
	if response.StatusCode >= http.StatusBadRequest && response.StatusCode != http.StatusConflict {
		return fmt.Errorf("%s: %s", request.URL.Path, response.Status)
	}
	return nil
}
