package transport

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/route"
)

// A change that is not refused waits for the store, and takes effect when nobody expects it any more.
func TestEveryChangeOfTheStaffIsRefusedInAnOutage(t *testing.T) {
	var catchUps atomic.Int32
	var isDown atomic.Bool
	loseStore := func(deps *Deps) {
		deps.CheckStore = func() error {
			if !isDown.Load() {
				return nil
			}
			return fmt.Errorf("%w: the store is down", board.ErrNoStore)
		}
		deps.CatchUp = func(ctx context.Context) context.Context {
			catchUps.Add(1)
			return ctx
		}
	}
	bubbleHTTPWith(t, nil, loseStore, func(t *testing.T, h *harness) {
		host := bearerHeader(h.withRole("Hal", board.RoleHost))
		isDown.Store(true)
		const refusal = `"title":"Nothing has changed.","status":503,"detail":"the store is down","code":"store"`
		isRefused := func(r route.Route, base, header string) bool {
			url := base + regexp.MustCompile(`\{\w+\}`).ReplaceAllString(r.Path, "1")
			catchUps.Store(0)
			refused := strings.Contains(string(h.do(r.Method, url, "{}", header).body), refusal)
			if refused && catchUps.Load() > 0 {
				t.Errorf("%s waits for the store before it refuses", r.Pattern())
			}
			return refused
		}
		var served []string
		for _, r := range h.adminAPI.Routes() {
			if r.Method == http.MethodGet {
				continue
			}
			if r.StoresNothing {
				served = append(served, r.Path)
				continue
			}
			if !isRefused(r, h.adminURL+"/admin/v1", asAdmin) {
				t.Errorf("%s is not refused", r.Pattern())
			}
			if r.Role < route.Operator && !isRefused(r, admin.DeskPath, host) {
				t.Errorf("%s is not refused at the desk", r.Pattern())
			}
			if isRefused(r, admin.DeskPath, h.bearer("Ann")) {
				t.Errorf("%s: a player passes the check of the role", r.Pattern())
			}
		}
		slices.Sort(served)
		want := []string{
			"/backup", "/blocked-words/preview", "/cluster/drain", "/invites/parse", "/invites/preview",
			"/palette/parse", "/pictures", "/reset", "/verify",
		}
		if !slices.Equal(served, want) {
			t.Errorf("these routes are not refused: %q, want %q", served, want)
		}
		for _, r := range []route.Route{{Method: "GET", Path: "/settings"}, {Method: "POST", Path: "/palette/parse"}} {
			if isRefused(r, h.adminURL+"/admin/v1", asAdmin) {
				t.Errorf("%s is refused, although it stores nothing", r.Pattern())
			}
		}
	})
}
