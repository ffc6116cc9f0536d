package sweep

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/apidoc"
)

const (
	otherSignIn = "it needs an identity provider, and its work does not depend on the board"
	profiler    = "it belongs to Go's profiler"
)

// excusedRoutes has the routes that the sweep does not call, each with its reason.
// excusedCommands, in real_node_test.go, has the commands.
var excusedRoutes = map[string]string{
	"POST /api/v1/session":                 otherSignIn,
	"GET /api/v1/accounts/{provider}":      otherSignIn,
	"GET /api/v1/accounts/{provider}/back": otherSignIn,
	"POST /api/v1/accounts/name":           otherSignIn,
	"POST /api/v1/projector":               "it needs a private board, and only checks a pass",

	"POST /admin/v1/next-event":    "only its first call has a history to finish, and placed ctl event next makes that call",
	"POST /admin/v1/reset":         "only its first call has a board to delete, and placed ctl board reset makes that call",
	"POST /admin/v1/cluster/drain": "it ends the node, and placed ctl cluster drain calls it",

	"GET /debug/pprof/":        profiler,
	"GET /debug/pprof/cmdline": profiler,
	"GET /debug/pprof/profile": profiler,
	"GET /debug/pprof/symbol":  profiler,
	"POST /debug/pprof/symbol": profiler,
	"GET /debug/pprof/trace":   profiler,
	"POST /debug/free-memory":  "it only runs Go's garbage collector",
}

// TestEveryRouteIsTimedOrExcused: a route that nobody times can be slow on a large board, unnoticed.
func TestEveryRouteIsTimedOrExcused(t *testing.T) {
	document := apidoc.Load(t, "../../docs/openapi.yaml")
	var routes, timed []string
	for path, item := range document.Paths.Map() {
		for method := range item.Operations() {
			route := method + " " + path
			// Most routes of the desk share their handler with a route for operators, which stands for both.
			twin := strings.Replace(route, " /api/v1/desk/", " /admin/v1/", 1)
			if twin == route || document.Operation(twin) == nil {
				routes = append(routes, route)
			}
		}
	}
	for _, e := range entries {
		if !e.isCommand() {
			route, _, _ := strings.Cut(e.call, "?")
			timed = append(timed, route)
		}
	}
	checkCoverage(t, routes, timed, excusedRoutes)
}

// checkCoverage checks that everything that exists is either timed or excused, and that nothing else is.
func checkCoverage(t *testing.T, existing, timed []string, excuses map[string]string) {
	t.Helper()
	for _, name := range existing {
		if !slices.Contains(timed, name) && excuses[name] == "" {
			t.Errorf("the sweep does not time %s: add it to entries.go, or excuse it with a reason", name)
		}
	}
	for _, name := range timed {
		if !slices.Contains(existing, name) {
			t.Errorf("entries.go has %s, which does not exist: correct the entry, or delete it", name)
		}
	}
	for name := range excuses {
		if !slices.Contains(existing, name) || slices.Contains(timed, name) {
			t.Errorf("%s is timed, or no longer exists: delete its excuse", name)
		}
	}
}

// TestEntriesHaveDistinctNames: a reader could not tell two rows with one name apart.
func TestEntriesHaveDistinctNames(t *testing.T) {
	seen := map[string]bool{}
	for _, e := range entries {
		if seen[e.name()] {
			t.Errorf("two entries are named %q: give one a note", e.name())
		}
		seen[e.name()] = true
	}
}
