//go:build integration

package rehearsal

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
)

// leftOut lists the public routes that the rehearsal does not send, by the reason.
// An entry that ends in * stands for all routes that begin so.
var leftOut = map[string][]string{
	"the staff use them a few times an hour, and the part moderator sends a removal to the admin listener": {
		"GET /api/v1/desk/*", "POST /api/v1/desk/*", "PUT /api/v1/desk/*", "DELETE /api/v1/desk/*",
	},
	"only a group's editors use them, a few times in an event": {
		"DELETE /api/v1/groups/*", "POST /api/v1/groups/{group}/editors", "POST /api/v1/groups/{group}/founder",
		"PUT /api/v1/groups/{group}/listed", "PUT /api/v1/groups/{group}/name",
	},
	"few players ever use them": {
		"POST /api/logout", "POST /api/v1/link/replace", "POST /api/v1/me/erase", "POST /api/v1/qr",
		"POST /api/v1/groups/{group}/reports", "GET /api/v1/manifest.webmanifest", "POST /api/v1/projector",
	},
	"bench watchers measures the pages that poll": {
		"GET /api/v1/live/*", "POST /api/v1/watchers", "GET /api/v1/chunks/*",
	},
	"the page needs them only on a board that is larger than the rehearsal's": {
		"GET /api/v1/overview.png", "GET /api/v1/heat.png", "GET /api/v1/board.png",
	},
	"the rehearsal's board is public, has open sign-in, and has no logo or rules": {
		"GET /api/v1/sign-in", "GET /api/v1/accounts/*", "POST /api/v1/accounts/*", "POST /api/v1/session",
		"GET /api/v1/attachments/*",
	},
	"the rehearsal's board has no finished event": {"GET /archive/{event}/*"},
	"they belong to the API of 2017": {
		"GET /place*", "GET /r/place*", "GET /api/place/*", "POST /api/place/*", "GET /api/me.json",
		"POST /api/login", "POST /post/login",
	},
	"the page does not send them": {
		"GET /api/v1/preview.png", "GET /api/v1/previews/*", "GET /api/v1/groups/{group}/previews/*",
		"GET /api/v1/past/{epoch}/board.png", "GET /api/v1/openapi.yaml", "GET /livez", "GET /readyz", "none",
	},
}

func isLeftOut(route string) bool {
	matches := func(entry string) bool {
		prefix, isPrefix := strings.CutSuffix(entry, "*")
		return route == entry || isPrefix && strings.HasPrefix(route, prefix)
	}
	for _, entries := range leftOut {
		if slices.ContainsFunc(entries, matches) {
			return true
		}
	}
	return false
}

// TestRehearsalSendsEveryRoute fails if the node has a public route that the rehearsal neither sends nor lists as left
// out. Such a route could fail under load, while the rehearsal tells a host that the machine will do.
func TestRehearsalSendsEveryRoute(t *testing.T) {
	r := newRun(Config{
		Node: target.Options{Binary: os.Getenv("BENCH_PLACED")}, Logf: t.Logf,
		Side: 100, Players: 1000, Names: 3, Placements: 1000, Duration: time.Second, Rate: 10, Newcomers: 1,
		Parts: []Part{Newcomers, Groups, Rankings, Cards, Slider, Stream, Pages},
	})
	closeBoard, err := r.openBoard(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := closeBoard(); err != nil {
			t.Error(err)
		}
	})
	if err := r.play(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, a := range actions {
		if failed := r.requests.byName[a.name].failed; failed.count > 0 {
			t.Errorf("%s has failed: %s", a.name, failed.first)
		}
	}
	counts, err := r.node.Requests(t.Context()) // has every route, also those without a request
	if err != nil {
		t.Fatal(err)
	}
	for route, count := range counts {
		if count == 0 && !isLeftOut(route) {
			t.Errorf("the rehearsal never sends %s: add it to actions, or with a reason to leftOut", route)
		}
	}
}
