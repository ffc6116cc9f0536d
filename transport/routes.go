package transport

import (
	"net/http"
	"net/http/pprof"
	"runtime/debug"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/pastboard"
	"github.com/placed-board/placed/transport/route"
)

// Paths that the middleware needs too.
const (
	boardPath      = "/api/v1/board"
	chunksPrefix   = "/api/v1/chunks/"
	configPath     = "/api/v1/config"
	mePath         = "/api/v1/me"
	overviewPath   = "/api/v1/overview.png"
	ownRanksPath   = "/api/v1/rankings/me"
	placementsPath = "/api/v1/placements"
	websocketPath  = "/api/v1/ws"

	livezPath   = "/livez"
	readyzPath  = "/readyz"
	metricsPath = "/metrics"
)

// publicRoutes returns the main table of the public listener. newPublicMux names the other tables.
// In a path, {$} matches only the end.
//
// On a private board, route.Anyone needs a sign-in, and only the routes for route.Stranger are open to everybody.
func (s *Server) publicRoutes() []route.Route {
	return []route.Route{
		// The board as it is now.
		{Method: "GET", Path: boardPath, Role: route.Anyone, Handle: s.fullboard.GetBoard},
		{Method: "GET", Path: "/api/v1/board.png", Role: route.Anyone, Handle: s.fullboard.GetBoardPNG},
		{Method: "GET", Path: overviewPath, Role: route.Anyone, Handle: s.fullboard.GetOverview},
		{Method: "GET", Path: chunksPrefix + "{col}/{row}", Role: route.Anyone, Handle: s.fullboard.GetChunk},
		{Method: "GET", Path: "/api/v1/tiles/{x}/{y}", Role: route.Anyone, Costly: true, Handle: s.fullboard.GetTile},
		{Method: "GET", Path: "/api/v1/events", Role: route.Anyone, Handle: s.events.getEvents},

		// Placing. The user's actor enforces bans, so the POST takes everybody who is signed in.
		{Method: "POST", Path: placementsPath, Role: route.SignedIn, Handle: s.placing.PostPlacement},
		{Method: "GET", Path: websocketPath, Role: route.Anyone, Handle: s.placing.GetWebsocket},

		// Signing in.
		{Method: "GET", Path: "/api/v1/sign-in", Role: route.Stranger, Handle: s.signin.GetSignIn},
		{Method: "GET", Path: mePath, Role: route.Stranger, CatchUp: route.AlsoPublic, Handle: s.signin.GetMe},
		{
			Method: "POST", Path: "/api/login/{name}", Role: route.Stranger,
			Handle: s.auth.Only(auth.Open, s.signin.PostLogin),
		},

		// The past.
		{
			Method: "GET", Path: "/api/v1/tiles/{x}/{y}/history", Role: route.Anyone,
			Costly: true, Handle: s.histories.GetTileHistory,
		},
		{
			Method: "GET", Path: "/api/v1/users/{user}/history", Role: route.Anyone,
			Costly: true, Handle: s.histories.GetUserHistory,
		},
		{Method: "GET", Path: "/api/v1/past/{epoch}", Role: route.Anyone, Handle: s.past.GetSpan},
		{Method: "GET", Path: "/api/v1/past/{epoch}/board", Role: route.Anyone, Handle: s.past.GetBoard},
		{Method: "GET", Path: "/api/v1/past/{epoch}/board.png", Role: route.Anyone, Handle: s.past.GetBoardPNG},
		{Method: "GET", Path: "/api/v1/past/{epoch}/film", Role: route.Anyone, Handle: s.past.GetFilmTimes},
		{Method: "GET", Path: "/api/v1/heat.png", Role: route.Anyone, Handle: s.past.GetHeat},

		// Finished events.
		{Method: "GET", Path: "/archive/{$}", Role: route.Anyone, Handle: s.atlas.GetEventList},
		{Method: "GET", Path: "/archive/{event}/{$}", Role: route.Anyone, Handle: s.atlas.GetFile},
		{Method: "GET", Path: "/archive/{event}/{file}", Role: route.Anyone, Handle: s.atlas.GetFile},

		// Rankings, and the directory of groups.
		{Method: "GET", Path: "/api/v1/rankings", Role: route.Anyone, Handle: s.rankings.GetRankings},
		{Method: "GET", Path: ownRanksPath, Role: route.SignedIn, Costly: true, Handle: s.rankings.GetOwnRanks},
		{Method: "GET", Path: "/api/v1/directory", Role: route.Anyone, Handle: s.directory.GetDirectory},

		// The page. Its other files are not routes: see Server.dispatch.
		{Method: "GET", Path: "/{$}", Role: route.Stranger, Handle: s.page.GetIndex},
		{
			Method: "GET", Path: "/api/v1/attachments/{kind}/{id}", Role: route.Anyone,
			CatchUp: route.AlsoPublic, Handle: s.page.GetAttachment,
		},
		{Method: "GET", Path: "/api/v1/manifest.webmanifest", Role: route.Anyone, Handle: s.page.GetManifest},

		// The pictures of link previews.
		{Method: "GET", Path: "/api/v1/preview.png", Role: route.Anyone, Handle: s.preview.GetWholeBoard},
		{Method: "GET", Path: "/api/v1/previews/{x}/{y}/{zoom}", Role: route.Anyone, Handle: s.preview.GetSpot},
		{
			Method: "GET", Path: "/api/v1/groups/{group}/previews/{picture}", Role: route.Anyone,
			Handle: s.preview.GetTemplate,
		},

		// What the node says about itself.
		{Method: "GET", Path: configPath, Role: route.Anyone, CatchUp: route.AlsoPublic, Handle: s.about.GetConfig},
		{Method: "GET", Path: "/api/v1/openapi.yaml", Role: route.Anyone, Costly: true, Handle: s.about.GetOpenAPI},
	}
}

// routes2017 returns the routes of the 2017 API, if the server has it. docs/api-2017.md describes them.
func (s *Server) routes2017() []route.Route {
	if !s.clients2017.enabled() {
		return nil
	}
	login := s.auth.Only(auth.Open, s.signin.PostLoginForm)
	return append(s.clients2017.api.Routes(),
		route.Route{Method: "POST", Path: "/api/login", Role: route.Stranger, Handle: login},
		route.Route{Method: "POST", Path: "/post/login", Role: route.Stranger, Handle: login},
	)
}

// staffRoutes returns the routes that both the desk and the admin listener serve, each below its own prefix.
// Unlike the public routes, they show what was rolled back or hidden.
func (s *Server) staffRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/tiles/{x}/{y}/history", Role: route.Moderator, Handle: s.histories.GetTileHistory},
		{Method: "GET", Path: "/users/{user}/history", Role: route.Moderator, Handle: s.histories.GetUserHistory},
		{
			Method: "GET", Path: "/past/board", Role: route.Moderator,
			Handle: s.past.GetUnfilteredBoard, Timeout: pastboard.UnfilteredTimeout,
		},
		{
			Method: "GET", Path: "/past/board.png", Role: route.Moderator,
			Handle: s.past.GetUnfilteredBoardPNG, Timeout: pastboard.UnfilteredTimeout,
		},
		{Method: "GET", Path: "/finished-events/{event}/{file}", Role: route.Moderator, Handle: s.atlas.GetStaffFile},
		{Method: "GET", Path: "/attachments/{kind}/{id}", Role: route.Operator, Handle: s.page.GetAttachment},
	}
}

// operatorRoutes returns the routes that only the admin listener serves, apart from those of package admin.
func (s *Server) operatorRoutes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/admin/v1/refresh", Role: route.Operator, Handle: s.clients2017.postRefresh},
		{Method: "GET", Path: "/admin/v1/openapi.yaml", Role: route.Operator, Handle: s.about.GetOpenAPIForOperators},
	}
}

// debugRoutes returns the routes that show the inside of this process.
func debugRoutes() []route.Route {
	routes := []route.Route{
		{Method: "GET", Path: "/debug/pprof/", Role: route.Operator, Handle: route.Plain(pprof.Index)},
		{Method: "GET", Path: "/debug/pprof/cmdline", Role: route.Operator, Handle: route.Plain(pprof.Cmdline)},
		{Method: "GET", Path: "/debug/pprof/profile", Role: route.Operator, Handle: route.Plain(pprof.Profile)},
		{Method: "GET", Path: "/debug/pprof/symbol", Role: route.Operator, Handle: route.Plain(pprof.Symbol)},
		{Method: "POST", Path: "/debug/pprof/symbol", Role: route.Operator, Handle: route.Plain(pprof.Symbol)},
		{Method: "GET", Path: "/debug/pprof/trace", Role: route.Operator, Handle: route.Plain(pprof.Trace)},
		{Method: "POST", Path: "/debug/free-memory", Role: route.Operator, Handle: freeMemory},
	}
	for i := range routes {
		routes[i].CatchUp = route.Never
	}
	return routes
}

// healthRoutes returns the routes for load balancers, which both listeners serve.
func (s *Server) healthRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: livezPath, Role: route.Stranger, Handle: getLivez},
		{Method: "GET", Path: readyzPath, Role: route.Stranger, Handle: s.health.getReadyz},
	}
}

// metricsRoute returns the route for Prometheus.
func (s *Server) metricsRoute(role route.Role) route.Route {
	handler := promhttp.HandlerFor(s.deps.Metrics, promhttp.HandlerOpts{})
	return route.Route{Method: "GET", Path: metricsPath, Role: role, Handle: route.Plain(handler.ServeHTTP)}
}

// newPublicMux returns all routes of the public listener.
func (s *Server) newPublicMux() *route.Mux {
	mux := route.NewMux(s.problems)
	players := route.Mount{
		Identify: s.access.identify, Refuse: s.refuseCaller, CatchUp: s.catchUp.onPublicRoute, Meter: s.metered,
	}
	mux.Add(players, s.publicRoutes()...)
	mux.Add(players, s.healthRoutes()...)
	mux.Add(players, s.live.Routes()...)           // the live feed
	mux.Add(players, s.auth.Routes()...)           // the other ways to sign in, and the own account
	mux.Add(players, s.adminAPI.PlayerRoutes()...) // reports by players
	mux.Add(players, s.groupsAPI.Routes()...)
	mux.Add(players, s.routes2017()...)
	s.adminAPI.AddDesk(mux, s.staffRoutes()...) // the routes of hosts and moderators
	if s.cfg.PublicMetrics {
		mux.Add(players, s.metricsRoute(route.Anyone))
	}
	for _, r := range mux.Routes { // so that every series of the metric exists from the start
		s.metrics.requests.WithLabelValues(r.Pattern())
	}
	return mux
}

// newAdminMux returns all routes of the admin listener. Server.serveOperator checks a token before it calls them.
func (s *Server) newAdminMux() *route.Mux {
	mux := route.NewMux(s.problems)
	root := route.Mount{Identify: s.adminToken.identify, CatchUp: s.catchUp.forOperator}
	api := root
	api.Prefix, api.CheckStore = "/admin/v1", s.deps.CheckStore
	mux.Add(api, s.adminAPI.Routes()...)
	mux.Add(api, s.staffRoutes()...)
	mux.Add(root, s.operatorRoutes()...)
	mux.Add(root, debugRoutes()...)
	mux.Add(root, s.mapPage.Routes()...)
	mux.Add(route.Mount{}, s.healthRoutes()...)
	mux.Add(route.Mount{}, s.metricsRoute(route.Stranger)) // no role, because the metrics token is enough
	return mux
}

// freeMemory collects garbage and returns free memory to the system at once, to measure how much the node really uses.
func freeMemory(w http.ResponseWriter, _ *http.Request) error {
	debug.FreeOSMemory()
	w.WriteHeader(http.StatusNoContent)
	return nil
}
