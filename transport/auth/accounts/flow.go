// Package accounts leads a browser to an account provider and back. Package oauth talks to the provider, and package
// auth signs in the person whom it has verified. Begin reading at Flow.Begin, then Flow.Finish.
//
// A node keeps no state between the two. A cookie holds a random secret, from which both derive the OAuth state, the
// PKCE verifier and the nonce. The secret is in no URL, so a stolen callback address is useless in another browser.
package accounts

import (
	"crypto/hmac"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/transport/auth/oauth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Labels of placed_accounts_refused_total.
const (
	refusedTooNew    = "too_new"
	refusedNotMember = "not_member"
)

// Cookie is a signed cookie that lasts for a few minutes.
type Cookie interface {
	// Get returns the value, or "" if the cookie is missing or invalid.
	Get(r *http.Request) string
	Set(w http.ResponseWriter, r *http.Request, value string)
	Delete(w http.ResponseWriter, r *http.Request)
}

// Deps are the dependencies of a Flow.
type Deps struct {
	BasePath     string                           // precedes all paths of the board
	PublicURL    func() string                    // the page's address, without a slash at the end
	Providers    *reload.Value[[]*oauth.Provider] // nil on a board without accounts, which never calls Begin or Finish
	SecretCookie Cookie
	// Derive returns a secret that all nodes agree on. Different arguments give unrelated secrets.
	Derive func(purpose, value string) []byte
	// SignIn gets the person whom a provider has verified. It may set cookies, but writes no response.
	SignIn func(w http.ResponseWriter, r *http.Request, person oauth.Person) Outcome

	Clients     *limit.Clients
	Log         *slog.Logger
	Metrics     *counters.Set
	BadIDTokens prometheus.Counter
}

// Flow has the handlers for the way to a provider and back. It is safe for concurrent use.
type Flow struct {
	deps    Deps
	refused map[string]prometheus.Counter // by reason
}

// NewFlow returns a Flow and registers its metric.
func NewFlow(deps Deps) *Flow {
	refused := deps.Metrics.Vec("placed_accounts_refused_total",
		"Sign-ins of Discord accounts that miss a requirement, by reason.",
		"reason", refusedTooNew, refusedNotMember)
	return &Flow{deps: deps, refused: refused}
}

// Provider describes a place to sign in, for the page.
type Provider struct {
	ID    string `json:"id"`
	Title string `json:"title"`
}

// Providers lists where people can sign in with an account.
func (f *Flow) Providers() []Provider {
	if f.deps.Providers == nil {
		return nil
	}
	var list []Provider
	for _, provider := range f.deps.Providers.Get() {
		list = append(list, Provider{ID: provider.ID(), Title: provider.Title()})
	}
	return list
}

// RedirectURL returns the address that the host registers at a provider.
// It comes from the configuration, never from a Host header.
func (f *Flow) RedirectURL(providerID string) string {
	return f.deps.PublicURL() + "/api/v1/accounts/" + providerID + "/back"
}

// Begin answers GET /api/v1/accounts/{provider}. It sends the browser to the provider.
func (f *Flow) Begin(w http.ResponseWriter, r *http.Request) error {
	provider, err := f.providerInPath(r)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	f.sendToProvider(w, r, provider)
	return nil
}

// Finish answers GET /api/v1/accounts/{provider}/back, where the provider sends the browser with a code.
// It normally sends the browser on to the page, with an Outcome.
func (f *Flow) Finish(w http.ResponseWriter, r *http.Request) error {
	provider, err := f.providerInPath(r)
	if err != nil {
		return err
	}
	w.Header().Set("Cache-Control", httpjson.CacheNone)

	query := r.URL.Query()
	secret := f.deps.SecretCookie.Get(r)
	state := f.attempt(provider, secret).State
	if secret == "" || !hmac.Equal([]byte(query.Get("state")), []byte(state)) {
		f.sendToPage(w, expired)
		return nil
	}
	hasCode := query.Get("code") != ""
	if wait := provider.Wait(); wait > 0 && hasCode { // waiting uses up neither the code nor the network's quota
		f.retryLater(w, r, secret, wait)
		return nil
	}
	f.deps.SecretCookie.Delete(w, r) // a later cookie in the same answer overrides this
	if query.Get("error") == "access_denied" {
		f.sendToPage(w, denied)
		return nil
	}
	// The sign-in quota also bounds the calls that one network can cause at the provider.
	quotaErr := f.deps.Clients.TakeSignIn(r)
	switch {
	case quotaErr != nil:
		f.sendToPage(w, Busy)
	case !hasCode:
		f.reportFailure(w, provider, fmt.Errorf("it sent no code, but the error %q", query.Get("error")))
	default:
		f.exchangeCode(w, r, provider, secret)
	}
	return nil
}

func (f *Flow) providerInPath(r *http.Request) (*oauth.Provider, error) {
	for _, provider := range f.deps.Providers.Get() {
		if provider.ID() == r.PathValue("provider") {
			return provider, nil
		}
	}
	return nil, problem.New(problem.NotFound, "this board has no such provider: reload the page")
}

// attempt derives the values of one visit to a provider from its secret.
func (f *Flow) attempt(provider *oauth.Provider, secret string) oauth.Attempt {
	derive := func(purpose string) string {
		return hex.EncodeToString(f.deps.Derive(purpose, provider.ID()+" "+secret))
	}
	return oauth.Attempt{
		RedirectURL: f.RedirectURL(provider.ID()),
		State:       derive("state"),
		Verifier:    derive("verifier"),
		Nonce:       derive("nonce"),
	}
}

// sendToProvider begins a visit with a new secret.
func (f *Flow) sendToProvider(w http.ResponseWriter, r *http.Request, provider *oauth.Provider) {
	secret := rand.Text()
	address, err := provider.Begin(r.Context(), f.attempt(provider, secret))
	busy, isBusy := errors.AsType[*oauth.BusyError](err)
	switch {
	case isBusy:
		writeWaitingPage(w, r, busy.Wait)
	case err != nil:
		f.reportFailure(w, provider, err)
	default:
		f.deps.SecretCookie.Set(w, r, secret)
		redirect(w, address)
	}
}

// exchangeCode asks the provider whom the request's code belongs to, and signs that person in.
func (f *Flow) exchangeCode(w http.ResponseWriter, r *http.Request, provider *oauth.Provider, secret string) {
	query := r.URL.Query()
	person, err := provider.Finish(r.Context(), f.attempt(provider, secret), query.Get("code"))
	busy, isBusy := errors.AsType[*oauth.BusyError](err)
	young, isTooNew := errors.AsType[*oauth.TooNewError](err)
	switch {
	case isBusy:
		f.deps.Log.Warn("a sign-in waits, because its provider is busy", "provider", provider.ID(), "err", busy)
		f.retryLater(w, r, secret, busy.Wait)
	case isTooNew:
		f.refused[refusedTooNew].Inc()
		f.sendToPage(w, tooNew(young.MinDays))
	case errors.Is(err, oauth.ErrNotMember):
		f.refused[refusedNotMember].Inc()
		f.sendToPage(w, notMember)
	case errors.Is(err, oauth.ErrPersonLimited):
		f.sendToPage(w, personLimited)
	case query.Has(waitedParameter) && oauth.IsCodeRefused(err): // it has expired, or was used before the wait
		f.sendToProvider(w, r, provider)
	case err != nil:
		f.reportFailure(w, provider, err)
	default:
		outcome := f.deps.SignIn(w, r, person)
		f.sendToPage(w, outcome)
	}
}

// retryLater renews the cookie, and lets the browser repeat its request after a wait.
func (f *Flow) retryLater(w http.ResponseWriter, r *http.Request, secret string, wait time.Duration) {
	f.deps.SecretCookie.Set(w, r, secret)
	writeWaitingPage(w, r, wait)
}

// reportFailure logs a provider's error, and tells the page that the provider has failed.
func (f *Flow) reportFailure(w http.ResponseWriter, provider *oauth.Provider, err error) {
	if errors.Is(err, oauth.ErrIDToken) {
		f.deps.BadIDTokens.Inc()
	}
	f.deps.Log.Warn("a sign-in at a provider failed. If all do, check its entry in the accounts file",
		"provider", provider.ID(), "err", fmt.Sprintf("%.300s", err))
	f.sendToPage(w, providerFailed)
}

func (f *Flow) sendToPage(w http.ResponseWriter, outcome Outcome) {
	redirect(w, f.deps.BasePath+"/"+string(outcome))
}

// redirect answers with 303 and no body.
func redirect(w http.ResponseWriter, address string) {
	w.Header().Set("Location", address)
	w.WriteHeader(http.StatusSeeOther)
}
