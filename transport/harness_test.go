package transport

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/archive/site"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/captchas"
	"github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testmetric"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/test/kit/testwait"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/place2017"
	"github.com/placed-board/placed/transport/problem"
)

// TestMain lets the collector run less often, because each server's start makes much garbage.
func TestMain(m *testing.M) {
	debug.SetGCPercent(400)
	m.Run()
}

const (
	testToken = "operators-test-token-0123456789"
	testEpoch = 0x0123456789abcdef
)

var testKey = []byte("a-session-key-for-tests-of-32-by")

// harness is a server over real sockets with the fake or real actors behind it.
type harness struct {
	*Server
	peer     string // where the requests of bubbleHTTP come from, if not from 127.0.0.1
	t        testing.TB
	fake     *fakeSystem
	system   *actors.System // set instead of fake by startReal
	people   *people.Service
	reg      *prometheus.Registry
	logs     *testlog.Buffer
	url      string // of the public listener, without a slash at the end
	adminURL string // of the admin listener
	client   *http.Client
	netDial  func(ctx context.Context, network, address string) (net.Conn, error) // for websockets; nil dials TCP
}

// testConfig listens on free ports and limits nothing by address.
func testConfig() Config {
	cfg := DefaultConfig()
	cfg.Listen, cfg.AdminListen = "127.0.0.1:0", "127.0.0.1:0"
	cfg.AdminToken, cfg.SessionKey = testToken, testKey
	cfg.DrainMove, cfg.Linger = 200*time.Millisecond, 500*time.Millisecond
	return cfg
}

// newHarness builds a server that does not listen yet. change and with adjust its configuration and dependencies, and may be nil.
func newHarness(t testing.TB, change func(*Config), with func(*Deps)) *harness {
	t.Helper()
	cfg := testConfig()
	if change != nil {
		change(&cfg)
	}
	h, err := tryHarness(t, cfg, with)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// tryHarness is newHarness for a configuration that the server may refuse.
func tryHarness(t testing.TB, cfg Config, with func(*Deps)) (*harness, error) {
	fake, reg, logs := newFakeSystem(), prometheus.NewRegistry(), &testlog.Buffer{}
	registry := openRegistry(t, mem.New(), cfg.Auth)
	deps := Deps{
		Names:    registry,
		Groups:   openGroups(t, registry),
		Networks: openNetworks(t, mem.New()),
		Captchas: captchas.NewUsedTokens(mem.New()),
		Archive: site.NewLibrary(site.Config{
			Dir: t.TempDir(), Epoch: testEpoch, Store: mem.New(), Corrections: registry.Corrections, Settings: fake.Settings,
		}),
		Sessions: fake, Placer: fake, Board: fake, Admin: fake, ClusterInfo: fake, Drain: func() {},
		Upgrade: func() board.UpgradeReport { return board.UpgradeReport{Level: 5} },
		History: fake, Events: &fakeJournal{}, Past: fake, Rankings: fakeRankings{}, Exporter: &fakeExporter{text: "ts\n"}, Maintenance: &fakeMaintenance{}, Metrics: reg,
		Workers: worker.NewGroup(logs.Logger(), reg), Log: logs.Logger(),
	}
	deps.API2017 = func(host *Host2017) (API2017, error) {
		cfg2017 := place2017.DefaultConfig()
		cfg2017.Key = cfg.SessionKey
		return place2017.New(cfg2017, place2017.Deps{Host: host, Board: fake, Placer: fake, Clearer: fake, Watcher: fake, Registry: reg})
	}
	if with != nil {
		with(&deps)
	}
	if deps.Moderation == nil {
		deps.Moderation = moderation.New(moderation.Config{
			People: registry, Operator: deps.Admin.(operations), Networks: deps.Networks,
			Board: deps.Board, Tiles: deps.History, Groups: deps.Groups, Settings: deps.Board.Settings, Log: deps.Log,
		})
	}
	s, err := New(cfg, deps)
	return &harness{Server: s, t: t, fake: fake, people: registry, reg: reg, logs: logs, client: testClient}, err
}

// start runs a server on loopback until the test ends.
func start(t testing.TB, change func(*Config)) *harness {
	t.Helper()
	return startWith(t, change, nil)
}

// startWith is start with other dependencies.
// The server runs in real time, so its timeouts only end a hang. Otherwise the race detector on a busy machine would reach them.
func startWith(t testing.TB, change func(*Config), with func(*Deps)) *harness {
	t.Helper()
	h := newHarness(t, func(cfg *Config) {
		cfg.QueryTimeout, cfg.PlaceTimeout, cfg.RequestTimeout = time.Minute, time.Minute, time.Minute
		if change != nil {
			change(cfg)
		}
	}, with)
	if err := h.Listen(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- h.Run(context.Background()) }()
	t.Cleanup(func() {
		h.Close()
		if err := <-ended; err != nil {
			t.Errorf("Run: %v", err)
		}
	})
	h.url, h.adminURL = "http://"+h.Addr().String(), "http://"+h.AdminAddr().String()
	return h
}

// limited takes the loopback exemption away.
func limited(cfg *Config) { cfg.Unlimited = nil }

var eventually = testwait.Within(time.Minute)

// count returns the value of a counter or gauge. labels are the values of its labels.
func (h *harness) count(name string, labels ...string) float64 {
	h.t.Helper()
	return testmetric.Value(h.t, h.reg, name, strings.Join(labels, ","))
}

// wantCount checks the value of a counter or gauge.
func (h *harness) wantCount(want float64, name string, labels ...string) {
	h.t.Helper()
	if got := h.count(name, labels...); got != want {
		h.t.Errorf("%s%q = %v, want %v", name, labels, got, want)
	}
}

// response is an answer read to its end.
type response struct {
	*http.Response
	body []byte
}

// do sends a request with the header lines given as "Name: value" and reads the answer. It follows no redirect, keeps no
// cookie and does not decompress.
func (h *harness) do(method, url, body string, header ...string) response {
	h.t.Helper()
	if !strings.HasPrefix(url, "http") {
		url = h.url + url
	}
	res, b := testrequest.Do(h.t, h.client, method, url, body, header...)
	answer := response{res, b}
	h.checkDocumented(res.Request, body, answer)
	return answer
}

var testClient = &http.Client{
	Transport:     &http.Transport{DisableCompression: true, DisableKeepAlives: true},
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	Timeout:       3 * time.Minute, // it only ends a hang
}

// token returns a name-only token for the user, valid for an hour.
func (h *harness) token(user string) string {
	return h.auth.Signer().Seal(auth.Identity{User: board.UserID(user), Expires: time.Now().Add(time.Hour)})
}

// bearer returns an Authorization header for the user.
func (h *harness) bearer(user string) string { return bearerHeader(h.token(user)) }

// cookieOf returns the header of a browser that has the token in this board's cookie.
func (h *harness) cookieOf(token string) string {
	return "Cookie: " + h.auth.Signer().CookieName() + "=" + token
}

const asAdmin = "Authorization: Bearer " + testToken

func (h *harness) admin(method, path, body string, header ...string) response {
	h.t.Helper()
	return h.do(method, h.adminURL+path, body, append([]string{asAdmin, contentJSON}, header...)...)
}

const contentJSON = "Content-Type: application/json"

// openRegistry opens the registry of names on a store. The board has seen the known users, whose names are their IDs.
func openRegistry(t testing.TB, st store.Store, mode auth.Mode, known ...board.UserID) *people.Service {
	t.Helper()
	registry, err := people.Open(t.Context(), people.Config{
		Store: st, SignIn: string(mode), Log: slog.New(slog.DiscardHandler),
		KnownUser: func(_ context.Context, user board.UserID) (bool, error) { return slices.Contains(known, user), nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(registry.Close)
	return registry
}

// openNetworks opens the records of networks on a store.
func openNetworks(t testing.TB, st store.Store) *networks.Service {
	service := networks.Open(t.Context(), networks.Config{Store: st, SessionKey: testKey, Log: slog.New(slog.DiscardHandler)})
	t.Cleanup(service.Close)
	return service
}

// openGroups opens the groups of a single node.
func openGroups(t testing.TB, registry *people.Service) *groups.Service {
	var reservations groups.Reservations
	service := groups.Open(groups.Config{
		Store: mem.New(), Log: slog.New(slog.DiscardHandler),
		Erasures: registry.Erasures, Moderation: registry.Hiding,
		Reserve: func(_ context.Context, request board.ReserveRequest) (board.Reservation, error) {
			return reservations.Reserve(request, time.Now().UnixMilli()), nil
		},
	})
	t.Cleanup(service.Close)
	return service
}

const contentForm = "Content-Type: application/x-www-form-urlencoded"

func bearerHeader(token string) string { return "Authorization: Bearer " + token }

// wantProblem checks that a response is a complete problem with this status and code.
func wantProblem(t *testing.T, name string, res response, status int, code string) problem.Problem {
	t.Helper()
	var p problem.Problem
	if res.StatusCode != status {
		t.Errorf("%s: status %d, want %d (%s)", name, res.StatusCode, status, res.body)
	}
	if got := res.Header.Get("Content-Type"); got != "application/problem+json" {
		t.Errorf("%s: content type %q", name, got)
	}
	if got := res.Header.Get("Cache-Control"); got != httpjson.CacheNone {
		t.Errorf("%s: cache control %q", name, got)
	}
	if fault := httpjson.DecodeStrict(res.body, &p); fault != nil {
		t.Errorf("%s: %v: %s", name, fault, res.body)
	}
	if p.Code != code || p.Status != res.StatusCode || p.Title == "" || !strings.HasSuffix(p.Type, ":"+p.Code) {
		t.Errorf("%s: %s, want code %s", name, res.body, code)
	}
	if retry := res.Header.Get("Retry-After"); p.RetryAfterMs > 0 && retry != fmt.Sprint((p.RetryAfterMs+999)/1000) {
		t.Errorf("%s: retry after %q, %d ms in the body", name, retry, p.RetryAfterMs)
	}
	return p
}

// wantStatus checks the status of a response.
func wantStatus(t *testing.T, name string, res response, want int) {
	t.Helper()
	if res.StatusCode != want {
		t.Errorf("%s: got status %d, want %d (%.300s)", name, res.StatusCode, want, res.body)
	}
}

// decodeOK decodes a JSON response into v. The status must be 200.
func decodeOK(t testing.TB, res response, v any) {
	t.Helper()
	if err := json.Unmarshal(res.body, v); err != nil || res.StatusCode != 200 {
		t.Fatalf("got %d %s, want 200 and a %T: %v", res.StatusCode, res.body, v, err)
	}
}

// wantNothingReceived checks that no message or placement has reached the actors.
func (h *harness) wantNothingReceived() {
	h.t.Helper()
	if received, placed := h.fake.state(); received+placed != 0 {
		h.t.Errorf("%d messages and %d placements reached the actors, want none", received, placed)
	}
}

func prefixes(cidr string) []netip.Prefix { return []netip.Prefix{netip.MustParsePrefix(cidr)} }
