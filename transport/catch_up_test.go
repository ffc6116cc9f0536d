package transport

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/route"
)

// A route that does not catch up can miss what the staff has just changed on another node.
// So only the routes that describe one node, and must answer while the store hangs, may leave that out.
func TestOnlyStatusRoutesSkipCatchingUp(t *testing.T) {
	h := newHarness(t, nil, nil)
	var skipping []string
	for _, r := range slices.Concat(h.publicMux.Routes, h.adminMux.Routes) {
		if r.Role >= route.Moderator && !r.CatchesUp() && !strings.HasPrefix(r.Path, "/debug/") {
			skipping = append(skipping, r.Pattern())
		}
	}
	slices.Sort(skipping)
	want := []string{
		"GET /admin/v1/cluster",
		"GET /admin/v1/regions",
		"GET /admin/v1/regions/map/board.png",
		"GET /admin/v1/regions/map/state",
		"GET /admin/v1/status",
		"POST /admin/v1/cluster/drain",
	}
	if !slices.Equal(skipping, want) {
		t.Errorf("these routes do not catch up: %q, want %q", skipping, want)
	}
}

// Catching up reads the store, so strangers must not be able to cause it.
func TestWhoMakesTheNodeCatchUp(t *testing.T) {
	var catchUps atomic.Int32
	count := func(deps *Deps) {
		deps.CatchUp = func(ctx context.Context) context.Context {
			catchUps.Add(1)
			return ctx
		}
	}
	bubbleHTTPWith(t, nil, count, func(t *testing.T, h *harness) {
		entry, err := h.people.Roles.Set(t.Context(), board.RoleRequest{Name: "Hal", Role: board.RoleHost, By: "setup"})
		if err != nil {
			t.Fatal(err)
		}
		const nobody, desk = "Accept: */*", "/api/v1/desk/settings"
		forged, player, host := bearerHeader("forged"), h.bearer("Ann"), h.bearer(string(entry.User))
		for _, c := range []struct {
			who, header, url string
			want             int32 // of 100 requests
		}{
			{"a stranger", nobody, desk, 0},
			{"a stranger", nobody, configPath, 0},
			{"a stranger", nobody, h.adminURL + "/admin/v1/settings", 0},
			{"a forger", forged, desk, 0},
			{"a forger", forged, configPath, 0},
			{"a player", player, configPath, 0},
			{"a player", player, desk, candidatesBurst},
			{"a host", host, configPath, 100},
			{"a host", host, readyzPath, 0},
			{"an operator", asAdmin, h.adminURL + "/admin/v1/settings", 100},
			{"an operator", asAdmin, h.adminURL + "/admin/v1/status", 0},
			{"an operator", asAdmin, h.adminURL + livezPath, 0},
		} {
			catchUps.Store(0)
			for range 100 {
				h.do("GET", c.url, "", c.header)
			}
			if got := catchUps.Load(); got != c.want {
				t.Errorf("%s at %s: the node caught up %d times, want %d", c.who, c.url, got, c.want)
			}
		}
	})
}
