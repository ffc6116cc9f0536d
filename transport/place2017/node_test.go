package place2017_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client/web"
	"github.com/placed-board/placed/test/kit/apidoc"
	"github.com/placed-board/placed/test/kit/apptest"
	"github.com/placed-board/placed/test/kit/testmetric"
	"github.com/placed-board/placed/test/kit/testwait"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/admin/operate"
	"github.com/placed-board/placed/transport/place2017"
)

const adminToken = "operators-test-token-0123456789"

// node is a whole node on a memory store, over real sockets.
type node struct {
	t        *testing.T
	system   *actors.System
	server   *transport.Server
	reg      *prometheus.Registry
	url      string
	adminURL string
}

func startNode(t *testing.T, change func(*board.Settings)) *node {
	t.Helper()
	inner := apptest.Start(t, func(s *board.Settings) {
		if s.CooldownMs = 300_000; change != nil {
			change(s)
		}
	}, nil)
	system, reg := inner.Actors, inner.Metrics
	cfg := transport.DefaultConfig()
	cfg.Listen, cfg.AdminListen = "127.0.0.1:0", "127.0.0.1:0"
	cfg.EmbedOrigins = []string{"https://embed.example"}
	cfg.AdminToken, cfg.SessionKey, cfg.Web = adminToken, inner.Config.SessionKey, web.FS()
	cfg.DrainMove, cfg.Linger = 100*time.Millisecond, 500*time.Millisecond
	server, err := transport.New(cfg, transport.Deps{
		Sessions: system.Sessions, Placer: system.Sessions, Board: system.Reader, History: system.Reader, Events: system.Reader,
		Admin: system.Operator, ClusterInfo: system.Operator, Maintenance: struct{ operate.Maintenance }{},
		Names: inner.People, Networks: inner.Networks, Groups: inner.Groups, Moderation: inner.Moderation,
		Captchas: inner.Captchas,
		Upgrade:  func() board.UpgradeReport { return board.UpgradeReport{} },
		Past:     inner.Past, Archive: inner.Archive, Workers: inner.Workers, Log: inner.Config.Log, Metrics: reg,
		API2017: func(host *transport.Host2017) (transport.API2017, error) {
			cfg2017 := place2017.DefaultConfig()
			cfg2017.Key = cfg.SessionKey
			return place2017.New(cfg2017, place2017.Deps{Host: host, Board: system.Reader, Placer: system.Sessions, Clearer: system.Operator, Watcher: system.Reader, Registry: reg})
		},
	})
	if err == nil {
		err = server.Listen()
	}
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- server.Run(context.Background()) }()
	t.Cleanup(func() {
		server.Close()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
	return &node{t: t, system: system, server: server, reg: reg, url: "http://" + server.Addr().String(), adminURL: "http://" + server.AdminAddr().String()}
}

var eventually = testwait.Within(time.Minute)

// count returns a counter of the API by its label.
func (n *node) count(name, label string) float64 {
	n.t.Helper()
	return testmetric.Value(n.t, n.reg, name, label)
}

// change makes a new version of the settings.
func (n *node) change(change func(*board.Settings)) {
	n.t.Helper()
	s := n.system.Reader.Settings().Settings
	base := s.Version
	change(&s)
	s.Version++
	if _, err := n.system.Operator.ChangeSettings(n.t.Context(), base, s, "test", ""); err != nil {
		n.t.Fatal(err)
	}
	eventually(n.t, "known to the node", func() bool { return n.system.Reader.Settings().Version >= s.Version }) // the reply can precede the update
}

// response is a response with its body read.
type response struct {
	*http.Response
	body []byte
}

// fields decodes a JSON object.
func (a response) fields(t *testing.T) map[string]any {
	t.Helper()
	var m map[string]any
	if err := json.Unmarshal(a.body, &m); err != nil {
		t.Fatalf("%d %s: %v", a.StatusCode, a.body, err)
	}
	return m
}

// bot is a program of 2017: a cookie jar, a modhash, forms.
type bot struct {
	*node
	client  *http.Client
	name    string
	modhash string
}

func (n *node) bot() *bot {
	jar, err := cookiejar.New(nil)
	if err != nil {
		n.t.Fatal(err)
	}
	return &bot{node: n, client: &http.Client{Jar: jar, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}}
}

// login signs in as programs of 2017 did.
func (n *node) login(name string) *bot {
	n.t.Helper()
	b := n.bot()
	a := b.post("/api/login/"+url.PathEscape(name), url.Values{"user": {name}, "passwd": {"hunter2"}, "api_type": {"json"}})
	data, ok := a.fields(n.t)["json"].(map[string]any)["data"].(map[string]any)
	if !ok || a.StatusCode != http.StatusOK {
		n.t.Fatalf("login: %d %s", a.StatusCode, a.body)
	}
	b.name, b.modhash = name, data["modhash"].(string)
	return b
}

func (b *bot) do(method, path string, body io.Reader, header ...string) response {
	b.t.Helper()
	r, err := http.NewRequestWithContext(b.t.Context(), method, b.url+path, body)
	if err != nil {
		b.t.Fatal(err)
	}
	for _, h := range header {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	res, err := b.client.Do(r)
	if err != nil {
		b.t.Fatal(err)
	}
	defer res.Body.Close()
	got, err := io.ReadAll(res.Body)
	if err != nil {
		b.t.Fatal(err)
	}
	b.checkDocumented(r, res, got)
	return response{res, got}
}

// checkDocumented compares an answer of the API with docs/openapi.yaml.
func (b *bot) checkDocumented(r *http.Request, res *http.Response, body []byte) {
	b.t.Helper()
	doc := apidoc.Load(b.t, "../../docs/openapi.yaml")
	operation := doc.Operation(r.Method + " " + r.URL.Path)
	if operation == nil || !slices.Contains(operation.Tags, "2017") {
		return // another method, or a route of another API
	}
	if err := apidoc.CheckResponse(operation, res, body); err != nil {
		b.t.Errorf("%s %s: the response does not match docs/openapi.yaml: %v\n%d %.300s", r.Method, r.URL, err, res.StatusCode, body)
	}
}

// TestOpenAPIHasEveryRoute compares the document with the API's routes.
func TestOpenAPIHasEveryRoute(t *testing.T) {
	doc := apidoc.Load(t, "../../docs/openapi.yaml")
	routes := map[string]bool{}
	for _, r := range (*place2017.API)(nil).Routes() {
		routes[r.Pattern()] = true
	}
	for pattern := range routes {
		if doc.Operation(pattern) == nil {
			t.Errorf("%q is served and not in docs/openapi.yaml", pattern)
		}
	}
	for path, item := range doc.Paths.Map() {
		for method, operation := range item.Operations() {
			if !slices.Contains(operation.Tags, "2017") {
				continue
			}
			_, plain := routes[method+" "+path]
			if _, slash := routes[method+" "+path+"{$}"]; !plain && !slash {
				t.Errorf("%s %s is in docs/openapi.yaml and not served", method, path)
			}
		}
	}
}

func (b *bot) get(path string, header ...string) response {
	b.t.Helper()
	return b.do("GET", path, nil, header...)
}

func (b *bot) post(path string, form url.Values, header ...string) response {
	b.t.Helper()
	header = append(header, "Content-Type: application/x-www-form-urlencoded")
	if b.modhash != "" {
		header = append(header, "X-Modhash: "+b.modhash)
	}
	return b.do("POST", path, strings.NewReader(form.Encode()), header...)
}

func (b *bot) draw(x, y, color string) response {
	b.t.Helper()
	return b.post("/api/place/draw.json", url.Values{"x": {x}, "y": {y}, "color": {color}})
}

var configScript = regexp.MustCompile(`(?s)<script id="config">r\.setup\((\{.*?\})\)</script>`)

// config scrapes the page's configuration.
func (b *bot) config(query string, header ...string) map[string]any {
	b.t.Helper()
	a := b.get("/place"+query, header...)
	found := configScript.FindSubmatch(a.body)
	if a.StatusCode != http.StatusOK || found == nil {
		b.t.Fatalf("no configuration in the page: %d %.300s", a.StatusCode, a.body)
	}
	return response{a.Response, found[1]}.fields(b.t)
}

// message is a frame of the websocket.
type message struct {
	Type    string          `json:"type"`
	Payload json.RawMessage `json:"payload"`
}

// tile is one tile of a message.
type tile struct {
	Author string `json:"author"`
	X      int    `json:"x"`
	Y      int    `json:"y"`
	Color  int    `json:"color"`
}

// listener is a websocket opened at the URL in the page's configuration.
type listener struct {
	*websocket.Conn
	t *testing.T
}

func (b *bot) listen() *listener {
	b.t.Helper()
	ws, res, err := websocket.DefaultDialer.DialContext(b.t.Context(), b.config("")["place_websocket_url"].(string), nil)
	if err != nil {
		b.t.Fatal(err)
	}
	res.Body.Close()
	b.t.Cleanup(func() { ws.Close() })
	return &listener{ws, b.t}
}

// next returns the next message that is not "activity".
func (l *listener) next() message {
	l.t.Helper()
	l.SetReadDeadline(time.Now().Add(time.Minute))
	for {
		kind, b, err := l.ReadMessage()
		if err != nil {
			l.t.Fatal(err)
		}
		var m message
		if err := json.Unmarshal(b, &m); err != nil || kind != websocket.TextMessage {
			l.t.Fatalf("kind %d, %s: %v", kind, b, err)
		}
		if m.Type != "activity" {
			return m
		}
	}
}

func (l *listener) place() tile {
	l.t.Helper()
	m := l.next()
	var p tile
	if err := json.Unmarshal(m.Payload, &p); err != nil || m.Type != "place" {
		l.t.Fatalf("%s %s: %v", m.Type, m.Payload, err)
	}
	return p
}
