package route

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/transport/problem"
)

func newTestMux() *Mux {
	return NewMux(problem.NewWriter(slog.New(slog.DiscardHandler), &counters.Set{Registry: prometheus.NewRegistry()}))
}

func as(caller Caller) Mount {
	return Mount{
		Identify: func(http.ResponseWriter, *http.Request, Role) (Caller, error) { return caller, nil },
		CatchUp:  (*http.Request).Context,
	}
}

// A mount that forgets to check the role, or returns an empty caller, must not let anybody in.
func TestMuxChecksTheRole(t *testing.T) {
	for has := range Operator + 1 {
		for needed := SignedIn; needed <= Operator; needed++ {
			var got Caller
			mux := newTestMux()
			mux.Add(as(Caller{User: "ann", Role: has}), Route{Method: "GET", Path: "/x", Role: needed, Handle: func(_ http.ResponseWriter, r *http.Request) error {
				got = CallerOf(r)
				return nil
			}})
			res := httptest.NewRecorder()
			mux.ServeHTTP(res, httptest.NewRequest("GET", "/x", nil))
			wantStatus, want := 403, Caller{}
			if has >= needed {
				wantStatus, want = 200, Caller{User: "ann", Role: has}
			}
			if res.Code != wantStatus || got != want {
				t.Errorf("role %d at a route for %d: status %d, the handler saw %+v", has, needed, res.Code, got)
			}
		}
	}
}

func TestRequestWithoutACallerMayDoNothing(t *testing.T) {
	caller := CallerOf(httptest.NewRequest("GET", "/", nil))
	for needed := range Operator + 1 {
		if caller.Has(needed) {
			t.Errorf("the empty caller has role %d", needed)
		}
	}
}

func TestRouteThatNobodyCanCallFailsAtStartup(t *testing.T) {
	for name, c := range map[string]struct {
		at   Mount
		role Role
	}{"no role": {as(Caller{Role: Operator}), 0}, "a mount that lets strangers in": {Mount{}, Anyone}} {
		t.Run(name, func(t *testing.T) {
			defer func() {
				if recover() == nil {
					t.Error("Add did not panic")
				}
			}()
			newTestMux().Add(c.at, Route{Method: "GET", Path: "/x", Role: c.role})
		})
	}
}

func TestTimeouts(t *testing.T) {
	for _, c := range []struct{ mount, route, want time.Duration }{{0, time.Hour, 0}, {time.Second, 0, time.Second}, {time.Second, time.Hour, time.Hour}} {
		synctest.Test(t, func(t *testing.T) {
			got := time.Duration(-1)
			mux, at := newTestMux(), as(Caller{Role: Host})
			at.Timeout = c.mount
			mux.Add(at, Route{Method: "GET", Path: "/x", Role: Host, Timeout: c.route, Handle: func(_ http.ResponseWriter, r *http.Request) error {
				got = 0
				if deadline, ok := r.Context().Deadline(); ok {
					got = time.Until(deadline)
				}
				return nil
			}})
			mux.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", "/x", nil))
			if got != c.want {
				t.Errorf("%+v: the handler had %v", c, got)
			}
		})
	}
}
