package auth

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

	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// While the setting "captcha" is on, admit asks every newcomer for the token of a solved captcha. A node that cannot check the token
// refuses the newcomer, because hosts turn the captcha on during a raid.

const (
	// captchaHeader carries the token in requests that create an identity.
	captchaHeader = "Placed-Captcha"
	// A network may send rejectedTokensMax false tokens, and then one for each rejectedTokenEvery. More get 429, and cost no call.
	// A token counts while it is being checked, so the number also fits a crowd that arrives at once.
	rejectedTokensMax  = 1000
	rejectedTokenEvery = time.Second
)

// captchaState is what an Authenticator keeps for the captcha.
type captchaState struct {
	verifier *captcha.Verifier
	health   *captcha.Health
	rejected *limit.Quota[netip.Prefix]
}

func newCaptchaState(cfg captcha.Config, used captcha.UsedTokens, log *slog.Logger) *captchaState {
	if warning := cfg.TestKeyWarning(); warning != "" {
		log.Warn(warning)
	}
	return &captchaState{
		verifier: captcha.New(cfg, used),
		health:   captcha.NewHealth(log),
		rejected: limit.NewQuota[netip.Prefix](rejectedTokensMax, rejectedTokenEvery, "too many captchas from your network have failed"),
	}
}

func (a *Authenticator) captchaOn() bool {
	return a.deps.Board.Settings().Captcha && a.cfg.Mode.HasNewcomers()
}

// HasCaptchaKeys reports whether this node can check captchas.
func (a *Authenticator) HasCaptchaKeys() bool { return a.cfg.Captcha.HasKeys() }

// Captcha returns the captcha that newcomers must solve, or nil if there is none.
func (a *Authenticator) Captcha() *captcha.Widget {
	if !a.HasCaptchaKeys() || !a.captchaOn() {
		return nil
	}
	return a.cfg.Captcha.Widget()
}

// CaptchaWarning says why the captcha keeps all newcomers out, or none. Otherwise it returns "".
func (a *Authenticator) CaptchaWarning() string {
	switch {
	case !a.captchaOn():
		return ""
	case !a.HasCaptchaKeys():
		return "newcomers cannot join, because the captcha is on and this node has no keys for it. " +
			"Start the node with --captcha-site-key and the secret key, or turn the captcha off"
	}
	return cmp.Or(a.cfg.Captcha.TestKeyWarning(), a.captcha.health.Warning(time.Now()))
}

// captchaVerdictKey is the key of a func() error in a request's context, which answers in place of checkCaptcha.
type captchaVerdictKey struct{}

func withCaptchaVerdict(r *http.Request, verdict func() error) *http.Request {
	return r.WithContext(context.WithValue(r.Context(), captchaVerdictKey{}, verdict))
}

// checkCaptchaOnce returns a request that can pass through admit several times, although its token is valid only once.
func (a *Authenticator) checkCaptchaOnce(r *http.Request) *http.Request {
	return withCaptchaVerdict(r, sync.OnceValue(func() error { return a.checkCaptcha(r) }))
}

// checkCaptcha refuses a newcomer who has to solve the captcha, and has not.
func (a *Authenticator) checkCaptcha(r *http.Request) error {
	if verdict, ok := r.Context().Value(captchaVerdictKey{}).(func() error); ok {
		return verdict()
	}
	token, client := r.Header.Get(captchaHeader), a.deps.Clients.Of(r)
	switch {
	case !a.captchaOn():
		return nil
	case !a.HasCaptchaKeys():
		return problem.New(problem.CaptchaUnavailable, "")
	case token == "":
		return problem.New(problem.Captcha, "")
	case client.Unlimited:
		return a.verifyCaptcha(r, token)
	}
	if err := a.captcha.rejected.Take(client.Network()); err != nil {
		return err
	}
	err := a.verifyCaptcha(r, token)
	if !problem.Is(err, problem.Captcha) {
		a.captcha.rejected.Refund(client.Network())
	}
	return err
}

// verifyCaptcha asks the provider, and records whether it is working.
func (a *Authenticator) verifyCaptcha(r *http.Request, token string) error {
	// A visitor who hangs up does not end the call. That would look like an outage, and a false token would cost no quota.
	err := a.captcha.verifier.Verify(context.WithoutCancel(r.Context()), token, a.captchaSites(r))
	a.captcha.health.Note(err, time.Now())
	otherSite, isOtherSite := errors.AsType[*captcha.OtherSiteError](err)
	switch {
	case err == nil:
		return nil
	case isOtherSite:
		return problem.New(problem.Captcha, otherSite.Error())
	case errors.Is(err, captcha.ErrRejected):
		return problem.New(problem.Captcha, "this captcha is false, has expired, or was used before: solve a new one")
	}
	return problem.New(problem.CaptchaUnavailable, "")
}

// captchaSites lists where the captcha of a request may have been solved. Host is among them, because a board may have
// several names. A node without a public URL may sit behind a proxy that changes Host, so it believes the request.
func (a *Authenticator) captchaSites(r *http.Request) []string {
	sites := slices.Concat([]string{r.Host}, a.cfg.AllowedOrigins, a.cfg.EmbedOrigins)
	if a.cfg.PublicURL != "" {
		return append(sites, a.cfg.PublicURL)
	}
	return append(sites, r.Header.Get("Origin"), r.Header.Get("X-Forwarded-Host"))
}
