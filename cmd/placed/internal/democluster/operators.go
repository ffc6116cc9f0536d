package democluster

import (
	"crypto/rand"
	"crypto/subtle"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client/web"
	"github.com/placed-board/placed/cmd/placed/internal/demo"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/admin/mappage"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// demoPath is the route of the page's counter and buttons. Only the demo has it.
	demoPath = mappage.Path + "/demo"
	// actionBytesMax bounds the body of a request to demoPath. A longer one is refused.
	actionBytesMax = 1 << 10
)

// Operators serves the demo's address for operators. Programs such as placed ctl reach a node through it.
// A browser that has opened the link of LinkPath gets the operators' page without a password.
type Operators struct {
	cluster *Cluster
	config  OperatorsConfig
	key     string // is in the link, and then in a cookie
	cookie  string // the cookie's name. It is random, because browsers share cookies among all ports of a host
	routes  http.Handler
}

// OperatorsConfig has what Operators needs besides the cluster.
type OperatorsConfig struct {
	AdminToken string // of all nodes
	PlayerURL  string
	Tally      func() demo.Tally
}

// Report is the answer to GET demoPath.
type Report struct {
	Store     string     `json:"store"` // "temporary" or "cassandra"
	PlayerURL string     `json:"player_url"`
	HotSpot   board.Rect `json:"hot_spot"`
	NodesMax  int        `json:"nodes_max"`
	Nodes     []Node     `json:"nodes"`
	Tiles     demo.Tally `json:"tiles"`
}

// Players returns the handler of the demo's address for players.
func (c *Cluster) Players() http.Handler { return http.HandlerFunc(c.balancer.servePlayers) }

// Operators returns the handler of the demo's address for operators.
func (c *Cluster) Operators(config OperatorsConfig) *Operators {
	o := &Operators{cluster: c, config: config, key: rand.Text(), cookie: "placed-demo-" + rand.Text()[:8]}
	routes := http.NewServeMux()
	routes.HandleFunc("GET /{$}", o.openLink)
	routes.Handle("GET "+mappage.Path, o.withCookie(mappage.Page(web.FS(), true)))
	routes.Handle("GET "+demoPath, o.withCookie(o.getReport))
	routes.Handle("POST "+demoPath, o.withCookie(o.postAction))
	routes.Handle(mappage.Path+"/", o.withCookie(o.forwardWithToken))
	routes.HandleFunc("/", c.balancer.serveOperators)
	o.routes = http.NewCrossOriginProtection().Handler(routes)
	return o
}

// ServeHTTP implements http.Handler.
func (o *Operators) ServeHTTP(w http.ResponseWriter, r *http.Request) { o.routes.ServeHTTP(w, r) }

// LinkPath returns the path and the query of the link that opens the operators' page.
func (o *Operators) LinkPath() string { return "/?key=" + o.key }

func (o *Operators) isKey(given string) bool {
	return subtle.ConstantTimeCompare([]byte(given), []byte(o.key)) == 1
}

// openLink moves the link's key into a cookie, and leads to the page.
func (o *Operators) openLink(w http.ResponseWriter, r *http.Request) {
	if o.isKey(r.URL.Query().Get("key")) {
		http.SetCookie(w, &http.Cookie{
			Name: o.cookie, Value: o.key, Path: mappage.Path, HttpOnly: true, SameSite: http.SameSiteLaxMode,
		})
	}
	http.Redirect(w, r, mappage.Path, http.StatusSeeOther)
}

// withCookie refuses a request that lacks the cookie of openLink.
func (o *Operators) withCookie(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		cookie, err := r.Cookie(o.cookie)
		if err != nil || !o.isKey(cookie.Value) {
			refuse(w, r, problem.New(problem.Forbidden, "Open the link that the demo has printed."))
			return
		}
		next(w, r)
	}
}

// forwardWithToken passes a request of the page to a node, in the name of an operator.
func (o *Operators) forwardWithToken(w http.ResponseWriter, r *http.Request) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+o.config.AdminToken)
	o.cluster.balancer.serveOperators(w, r)
}

func (o *Operators) getReport(w http.ResponseWriter, _ *http.Request) {
	report := Report{
		Store: storeName, PlayerURL: o.config.PlayerURL, HotSpot: demo.HotSpot,
		NodesMax: NodesMax, Nodes: o.cluster.Nodes(), Tiles: o.config.Tally(),
	}
	if o.cluster.config.Cassandra != nil {
		report.Store = "cassandra"
	}
	_ = httpjson.Write(w, http.StatusOK, report) // it fails only for values that JSON cannot encode
}

// postAction adds, kills, freezes or resumes a node.
func (o *Operators) postAction(w http.ResponseWriter, r *http.Request) {
	var body struct {
		Action string `json:"action"`
		Number int    `json:"number"`
	}
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, actionBytesMax)).Decode(&body)
	if err != nil {
		refuse(w, r, problem.New(problem.BadRequest, err.Error()))
		return
	}
	switch body.Action {
	case "add":
		_, err = o.cluster.Add()
	case "kill":
		err = o.cluster.Kill(body.Number)
	case "freeze":
		err = o.cluster.Freeze(body.Number)
	case "resume":
		err = o.cluster.Resume(body.Number)
	default:
		refuse(w, r, problem.New(problem.BadRequest, fmt.Sprintf("there is no action %q", body.Action)))
		return
	}
	if err != nil {
		refuse(w, r, problem.New(problem.Refused, err.Error()))
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

// pages writes a node's page for a problem, which fits a phone and speaks its language. Nobody reads its metrics.
var pages = problem.NewWriter(slog.New(slog.DiscardHandler), &counters.Set{Registry: prometheus.NewRegistry()})

// refuse answers with a problem, as a node does.
func refuse(w http.ResponseWriter, r *http.Request, p *problem.Problem) {
	if problem.Navigates(r) {
		shown := *p
		shown.Code = problem.Refused // the page shows no code, and the writer takes only those of nodes
		pages.Write(w, r, &shown)
		return
	}
	w.Header().Set("Content-Type", "application/problem+json")
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	w.WriteHeader(p.Status)
	_ = json.NewEncoder(w).Encode(p) // the client may have left
}
