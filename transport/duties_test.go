package transport

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/wire"
)

const balancerCheck = "/readyz?for=balancer"

// A node that may have missed a removal must refuse every route, also one that is added later.
func TestOutdatedNodeShowsNothing(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		defer h.deps.Workers.Start(dutiesWorker(h.fake.Duties, h.sessions))()
		viewer := h.dial()
		next(t, viewer)
		h.fake.lostDuties.Store(uint32(duty.ShowRecords | duty.TakePlayers))
		<-time.After(2 * dutiesCheckEvery)
		wantProblem(t, "a group", h.do("GET", "/api/v1/groups/1", ""), 503, "store")
		wantStatus(t, "the live board", h.do("GET", boardPath, ""), 200)
		h.awaitSessions(1)

		h.fake.lostDuties.Store(uint32(duty.ShowRecords | duty.ShowTiles)) // late, but not faulty
		<-time.After(2 * dutiesCheckEvery)
		wantProblem(t, "the live board", h.do("GET", boardPath, ""), 503, "busy")
		h.awaitSessions(1)

		h.fake.lostDuties.Store(uint32(duty.ShowRecords | duty.ShowTiles | duty.TakePlayers))
		if code := closeCode(t, viewer); code != wire.CloseRestart {
			t.Errorf("the session ended with %d, want the code that sends it to another node", code)
		}
		for _, r := range h.publicMux.Routes {
			want := 503
			if r.Path == livezPath || r.Path == readyzPath {
				want = 200
			}
			wantStatus(t, r.Pattern(), h.do(r.Method, strings.TrimSuffix(r.Path, "{$}"), ""), want)
		}
	})
}

// Without the page, a visitor would see JSON, and would have to reload by hand.
func TestOutdatedNodeServesThePage(t *testing.T) {
	h := start(t, func(cfg *Config) {
		cfg.Web = fstest.MapFS{"index.html": {Data: []byte("<head></head>")}, "assets/app.js": {Data: []byte("1")}}
	})
	h.fake.lostDuties.Store(uint32(duty.All))
	index := h.do("GET", "/", "")
	wantStatus(t, "the index", index, 503)
	if body := string(index.body); !strings.HasPrefix(body, "<head>") || strings.Contains(body, "og:") || len(index.Cookies()) > 0 {
		t.Errorf("got %s and %v, want the page without a preview or an identity", body, index.Cookies())
	}
	wantStatus(t, "its script", h.do("GET", "/assets/app.js", ""), 200)
}

// Settings that the node has only heard of may have made the board private.
func TestRequestsWaitForNewSettings(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		h.fake.lacksSettings.Store(true)
		wantProblem(t, "a chunk", h.do("GET", chunksPrefix+"0/0", ""), 503, "busy")
		wantStatus(t, "the balancer", h.do("GET", balancerCheck, ""), 200)
	})
}

func TestBalancerCheck(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		h.fake.ready = board.Readiness{Reasons: []string{"store: down for all"}}
		wantStatus(t, "for programs", h.do("GET", readyzPath, ""), 503)
		wantStatus(t, "no node is better", h.do("GET", balancerCheck, ""), 200)
		h.fake.lostDuties.Store(uint32(duty.TakeNewConnections))
		wantStatus(t, "another node has room", h.do("GET", balancerCheck, ""), 404)
		h.fake.lostDuties.Store(uint32(duty.TakePlayers))
		wantStatus(t, "another node is better", h.do("GET", balancerCheck, ""), 503)
		h.health.draining.Store(true)
		wantStatus(t, "draining", h.do("GET", balancerCheck, ""), 404)
	})
}

func TestOnlyAProxyCountsAsABalancer(t *testing.T) {
	plain, proxied := start(t, nil), start(t, func(cfg *Config) { cfg.TrustedProxies = prefixes("127.0.0.0/8") })
	for h, want := range map[*harness]int{plain: 0, proxied: 1} {
		h.do("GET", balancerCheck, "", "X-Forwarded-For: 192.0.2.1")
		h.do("GET", balancerCheck, "")
		h.health.balancer.mu.Lock()
		if got := h.health.balancer.checks; got != want {
			t.Errorf("with the proxies %v: counted %d checks, want %d", h.health.proxies, got, want)
		}
		h.health.balancer.mu.Unlock()
	}
}

// Only the end of regular checks is a fault.
func TestLostBalancer(t *testing.T) {
	for _, c := range []struct {
		checks int
		apart  time.Duration
		want   bool
	}{{0, 0, false}, {1, 0, false}, {10, 0, false}, {10, 30 * time.Second, false}, {10, time.Second, true}} {
		var watch balancerWatch
		now := time.Now()
		for range c.checks {
			now = now.Add(c.apart)
			if watch.hasStopped(now) {
				t.Errorf("%+v: a fault while the checks go on", c)
			}
			watch.recordCheck(now)
		}
		if watch.isRegular(now) != c.want || watch.isRegular(now.Add(time.Minute)) {
			t.Errorf("%+v: wrong verdict on whether a balancer uses the node", c)
		}
		if watch.hasStopped(now.Add(time.Minute)) != c.want || watch.hasStopped(now.Add(2*time.Hour)) {
			t.Errorf("%+v: wrong verdict after the last check", c)
		}
	}
}

// Whatever the status warns about must reach a metric that an alert watches.
func TestWarningsAndFaultsHaveMetrics(t *testing.T) {
	var warnings []string
	var faults []board.Fault
	h := startWith(t, nil, func(deps *Deps) {
		deps.Warnings = func() []string { return warnings }
		deps.LocalFaults = func() []board.Fault { return faults }
		deps.OtherFaults = deps.LocalFaults // all nodes avoid the same host
	})
	h.wantCount(0, "placed_warnings")
	h.wantCount(0, "placed_faulty_machines", "cassandra")
	warnings, faults = []string{"look"}, []board.Fault{{Machine: "c:9042", Kind: board.FaultCassandra, Detail: "is slow"}}
	h.wantCount(1, "placed_warnings")
	h.wantCount(1, "placed_faulty_machines", "cassandra")
	want := []string{"look", "the Cassandra host c:9042 is slow"}
	if got := h.status(t.Context()).Warnings; !slices.Equal(got, want) {
		t.Errorf("got the warnings %q, want %q", got, want)
	}
}
