// Package captcha makes newcomers solve a captcha of Cloudflare Turnstile, the provider. Begin reading at Gate.Check.
//
// The page loads the provider's widget, which gives the browser a token. A token is valid once, and for five minutes.
// See https://developers.cloudflare.com/turnstile/get-started/server-side-validation/.
package captcha

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// tokenHeader carries the token in requests that create an identity.
	tokenHeader = "Placed-Captcha"
	// A network may send rejectedTokensMax false tokens, and then one for each rejectedTokenEvery.
	// More get 429, and cost no call of the provider.
	// A token counts while it is being checked, so the number also has to fit a crowd that arrives at once.
	rejectedTokensMax  = 1000
	rejectedTokenEvery = time.Second
)

// Deps are the dependencies of a Gate.
type Deps struct {
	IsOn       func() bool // reports whether newcomers have to solve the captcha now
	PublicURL  string      // the page's address, if the operator has given one
	OtherSites []string    // other origins whose pages may sign people in
	Used       UsedTokens
	Clients    *limit.Clients
	Log        *slog.Logger
}

// Gate checks the captchas of newcomers' requests. It is safe for concurrent use.
//
// A node that cannot check a token refuses the newcomer, because hosts turn the captcha on during a raid.
type Gate struct {
	cfg      Config
	deps     Deps
	verifier *Verifier
	health   *Health
	rejected *limit.Quota[netip.Prefix] // false tokens, by network
}

// NewGate returns a Gate. It logs a warning if the configuration has test keys.
func NewGate(cfg Config, deps Deps) *Gate {
	if warning := cfg.TestKeyWarning(); warning != "" {
		deps.Log.Warn(warning)
	}
	const tooMany = "too many captchas from your network have failed"
	return &Gate{
		cfg:      cfg,
		deps:     deps,
		verifier: NewVerifier(cfg, deps.Used),
		health:   NewHealth(deps.Log),
		rejected: limit.NewQuota[netip.Prefix](rejectedTokensMax, rejectedTokenEvery, tooMany),
	}
}

// IsOn reports whether newcomers have to solve the captcha now.
func (g *Gate) IsOn() bool { return g.deps.IsOn() }

// HasKeys reports whether this node can check captchas.
func (g *Gate) HasKeys() bool { return g.cfg.HasKeys() }

// Widget is what a page needs to show the captcha.
type Widget struct {
	SiteKey   string `json:"site_key"`
	ScriptURL string `json:"script_url"`
}

// Widget returns the captcha that newcomers must solve, or nil if there is none.
func (g *Gate) Widget() *Widget {
	if !g.HasKeys() || !g.IsOn() {
		return nil
	}
	return &Widget{SiteKey: g.cfg.SiteKey, ScriptURL: g.cfg.Origin + "/turnstile/v0/api.js"}
}

// Warning returns a warning if the captcha keeps all newcomers out, or lets all of them in. Otherwise it returns "".
func (g *Gate) Warning() string {
	switch {
	case !g.IsOn():
		return ""
	case !g.HasKeys():
		return "newcomers cannot join, because the captcha is on and this node has no keys for it. " +
			"Start the node with --captcha-site-key and the secret key, or turn the captcha off"
	}
	return cmp.Or(g.cfg.TestKeyWarning(), g.health.Warning(time.Now()))
}

// Check refuses a newcomer who has to solve the captcha, and has not. It uses up the request's token.
// CheckAtMostOnce and MarkPassed change what it does for one request.
func (g *Gate) Check(r *http.Request) error {
	if verdict, ok := r.Context().Value(verdictKey{}).(func() error); ok {
		return verdict()
	}
	token := r.Header.Get(tokenHeader)
	client := g.deps.Clients.Of(r)
	switch {
	case !g.IsOn():
		return nil
	case !g.HasKeys():
		return problem.New(problem.CaptchaUnavailable, "")
	case token == "":
		return problem.New(problem.Captcha, "")
	case client.Unlimited:
		return g.verify(r, token)
	}
	if err := g.rejected.Take(client.Network()); err != nil {
		return err
	}
	err := g.verify(r, token)
	wasRejected := problem.Is(err, problem.Captcha)
	if !wasRejected {
		g.rejected.Refund(client.Network())
	}
	return err
}

// verify checks a token, records whether checks are working, and returns the problem for the newcomer.
func (g *Gate) verify(r *http.Request, token string) error {
	// The check goes on if the visitor hangs up. A cancelled check would look like an outage of the provider,
	// and a false token would not count against the network's quota.
	ctx := context.WithoutCancel(r.Context())
	err := g.verifier.Verify(ctx, token, g.sites(r))
	g.health.Note(err, time.Now())
	otherSite, isOtherSite := errors.AsType[*OtherSiteError](err)
	switch {
	case err == nil:
		return nil
	case isOtherSite:
		return problem.New(problem.Captcha, otherSite.Error())
	case errors.Is(err, ErrRejected):
		return problem.New(problem.Captcha, "this captcha is false, has expired, or was used before: solve a new one")
	}
	return problem.New(problem.CaptchaUnavailable, "")
}

// sites lists where the captcha of a request may have been solved.
// The request's Host is among them, because a board may have several names.
func (g *Gate) sites(r *http.Request) []string {
	sites := slices.Concat([]string{r.Host}, g.deps.OtherSites)
	if g.deps.PublicURL != "" {
		return append(sites, g.deps.PublicURL)
	}
	// A node without a public URL may sit behind a proxy that changes Host, so it believes the request.
	return append(sites, r.Header.Get("Origin"), r.Header.Get("X-Forwarded-Host"))
}

// verdictKey is the key of a func() error in a request's context, which answers in place of Check.
type verdictKey struct{}

func withVerdict(r *http.Request, verdict func() error) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), verdictKey{}, verdict))
}

// CheckAtMostOnce returns a copy of the request for which Check repeats its first verdict.
// So the copy can pass several times, although its token is valid only once.
func (g *Gate) CheckAtMostOnce(r *http.Request) *http.Request {
	return withVerdict(r, sync.OnceValue(func() error { return g.Check(r) }))
}

// MarkPassed returns a copy of the request that passes Check.
// The caller has proof that the client has solved a captcha earlier.
func MarkPassed(r *http.Request) *http.Request {
	return withVerdict(r, func() error { return nil })
}
