package transport

import (
	"crypto/sha256"
	"crypto/subtle"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/placed-board/placed/transport/admin/mappage"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/sniff"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// adminToken checks the token of operators. It counts and logs wrong ones, and limits how many an address may try.
type adminToken struct {
	token        string // empty without an admin listener: then no token is valid anywhere
	metricsToken string // valid only for /metrics; may be empty
	clients      *limit.Clients
	metrics      *metrics
	log          *slog.Logger

	warnOfPlainHTTP sync.Once
}

func newAdminToken(cfg *Config, clients *limit.Clients, metrics *metrics, log *slog.Logger) *adminToken {
	t := &adminToken{metricsToken: cfg.MetricsToken, clients: clients, metrics: metrics, log: log}
	if cfg.AdminListen != "" {
		t.token = cfg.AdminToken
	}
	return t
}

// exists reports whether the node has an admin token.
func (t *adminToken) exists() bool { return t.token != "" }

// matches reports whether given is the admin token.
func (t *adminToken) matches(given string) bool { return equalSecret(given, t.token) }

// equalSecret compares in constant time. Nothing equals an empty secret.
func equalSecret(given, secret string) bool {
	// Hashing keeps the timing from revealing the secret's length.
	givenHash := sha256.Sum256([]byte(given))
	secretHash := sha256.Sum256([]byte(secret))
	return secret != "" && subtle.ConstantTimeCompare(givenHash[:], secretHash[:]) == 1
}

// operatorToken returns the token in a request to the admin listener, or "".
//
// The routes of the operators' page also take the token as a password, because a browser can ask for that.
// No other route does: a browser repeats a password by itself, even for a form of another site.
func operatorToken(r *http.Request) string {
	_, password, hasPassword := r.BasicAuth()
	if hasPassword && mappage.HasPath(r.URL.Path) {
		return password
	}
	token, _ := auth.CutBearer(r.Header.Get("Authorization"))
	return token
}

// identify returns the caller of a route on the admin listener. It is the only source of the role route.Operator.
func (t *adminToken) identify(_ http.ResponseWriter, r *http.Request, _ route.Role) (route.Caller, error) {
	if !t.matches(operatorToken(r)) {
		return route.Caller{}, problem.New(problem.AdminToken, "")
	}
	return route.Caller{Role: route.Operator}, nil
}

// check returns a problem unless a request to the admin listener has the right token.
// The right token always passes, so nobody can lock an operator out.
func (t *adminToken) check(w http.ResponseWriter, r *http.Request) error {
	given := operatorToken(r)
	mayReadMetrics := r.URL.Path == metricsPath && equalSecret(given, t.metricsToken)
	if t.matches(given) || mayReadMetrics {
		t.recordRight()
		t.warnIfUnencrypted(r)
		return nil
	}
	if mappage.HasPath(r.URL.Path) {
		w.Header().Set("WWW-Authenticate", `Basic realm="Any name, and the admin token as the password"`)
	}
	wait, tooMany := t.recordWrong(r, "a request to the operators' listener without the right token")
	if tooMany {
		return problem.Rate(wait)
	}
	return problem.New(problem.AdminToken, "")
}

// recordRight counts a right token.
func (t *adminToken) recordRight() { t.metrics.adminCalls[adminOK].Inc() }

// recordWrong counts a wrong token and logs the message.
// Above limit.AdminFailuresPerMinute it logs nothing, and returns how long the client has to wait.
func (t *adminToken) recordWrong(r *http.Request, message string) (wait time.Duration, tooMany bool) {
	t.metrics.adminCalls[adminDenied].Inc()
	addr := t.clients.Of(r).Addr
	wait, ok := t.clients.TakeAdminFailure(addr, time.Now())
	if !ok {
		return wait, true
	}
	t.log.Warn(message, "address", addr, "path", r.URL.Path)
	return 0, false
}

// warnIfUnencrypted warns once if a token comes from another machine over plain HTTP, although TLS is available.
func (t *adminToken) warnIfUnencrypted(r *http.Request) {
	addr := t.clients.Of(r).Addr
	if !sniff.DeclinedTLS(r) || addr.IsLoopback() {
		return
	}
	t.warnOfPlainHTTP.Do(func() {
		const warning = "a token for the operators' listener came over plain HTTP, where others can read it: " +
			"write https:// in its address"
		t.log.Warn(warning, "address", addr)
	})
}
