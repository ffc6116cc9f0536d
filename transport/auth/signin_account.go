package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/auth/oauth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Signing in with an account takes up to three requests: getAccount, getAccountCallback, and for new people postAccountName. Signed cookies
// carry the state between them, so each request can reach another node.

// stepTTL is how long somebody may take at the provider, and then to choose a name. After that they start again.
const stepTTL = 10 * time.Minute

// The cookies of the steps.
const (
	stepAttempt = "attempt" // a random secret, from which state, PKCE verifier and nonce are derived
	stepAccount = "account" // the verified account that has no name yet
	stepCaptcha = "captcha" // that account, once it has passed the captcha. So a refused name costs no second one
)

// Why a sign-in failed, as fragments of the page's address. The page puts them into words.
const (
	fragmentDenied         = "#sign-in=denied"
	fragmentExpired        = "#sign-in=expired"
	fragmentProviderFailed = "#sign-in=away"
	fragmentBusy           = "#sign-in=busy"
	fragmentLimited        = "#sign-in=limited"
	fragmentRevoked        = "#sign-in=revoked"
	fragmentNotMember      = "#sign-in=outsider"
	fragmentTooNew         = "#sign-in=new&days=" // followed by the required age
)

// fragmentDone tells the page to go on to the address from which the sign-in began.
const fragmentDone = "#sign-in=done"

// Provider describes a place to sign in, for the page.
type Provider struct {
	ID    string `json:"id"`
	Title string `json:"title"`
}

// Providers lists where people can sign in with an account.
func (a *Authenticator) Providers() []Provider {
	if a.cfg.Mode != Accounts {
		return nil
	}
	var list []Provider
	for _, provider := range a.deps.Providers.Get() {
		list = append(list, Provider{ID: provider.ID(), Title: provider.Title()})
	}
	return list
}

// RedirectURL returns the address that the host registers at a provider. It comes from the configuration, never from a Host header.
func (a *Authenticator) RedirectURL(provider string) string {
	return a.deps.PublicURL() + "/api/v1/accounts/" + provider + "/back"
}

// withProvider finds the provider in the path, and calls handle. That returns where the browser goes next: a URL, or a fragment of the page.
// It returns "" if it has answered with the waiting page.
func (a *Authenticator) withProvider(handle func(http.ResponseWriter, *http.Request, *oauth.Provider) string) route.Handler {
	return a.Only(Accounts, func(w http.ResponseWriter, r *http.Request) error {
		for _, provider := range a.deps.Providers.Get() {
			if provider.ID() != r.PathValue("provider") {
				continue
			}
			w.Header().Set("Cache-Control", httpjson.CacheNone)
			next := handle(w, r, provider)
			if next == "" {
				return nil
			}
			if strings.HasPrefix(next, "#") {
				next = a.cfg.BasePath + "/" + next
			}
			w.Header().Set("Location", next)
			w.WriteHeader(http.StatusSeeOther)
			return nil
		}
		return problem.New(problem.NotFound, "this board has no such provider: reload the page")
	})
}

// attempt derives the values of a sign-in. The secret appears in no URL, so a stolen callback address is useless in another browser.
func (a *Authenticator) attempt(provider *oauth.Provider, secret string) oauth.Attempt {
	derive := func(what string) string { return hex.EncodeToString(a.signer.derive(what, provider.ID()+" "+secret)) }
	return oauth.Attempt{RedirectURL: a.RedirectURL(provider.ID()), State: derive("state"), Verifier: derive("verifier"), Nonce: derive("nonce")}
}

// getAccount answers GET /api/v1/accounts/{provider}.
func (a *Authenticator) getAccount(w http.ResponseWriter, r *http.Request, provider *oauth.Provider) string {
	secret := rand.Text()
	address, err := provider.Begin(r.Context(), a.attempt(provider, secret))
	if busy, ok := errors.AsType[*oauth.BusyError](err); ok {
		writeWaitingPage(w, r, busy.Wait)
		return ""
	}
	if err != nil {
		return a.providerFailed(provider, err)
	}
	a.setStepCookie(w, r, stepAttempt, secret)
	return address
}

// getAccountCallback answers GET /api/v1/accounts/{provider}/back.
func (a *Authenticator) getAccountCallback(w http.ResponseWriter, r *http.Request, provider *oauth.Provider) string {
	secret, query := a.stepCookie(r, stepAttempt), r.URL.Query()
	attempt := a.attempt(provider, secret)
	if secret == "" || !hmac.Equal([]byte(query.Get("state")), []byte(attempt.State)) {
		return fragmentExpired
	}
	retryLater := func(wait time.Duration) string {
		a.setStepCookie(w, r, stepAttempt, secret) // renews it
		writeWaitingPage(w, r, wait)
		return ""
	}
	if wait := provider.Wait(); wait > 0 && query.Get("code") != "" { // waiting uses up neither the code nor the network's quota
		return retryLater(wait)
	}
	a.setStepCookie(w, r, stepAttempt, "") // a later cookie in the same answer overrides this
	switch {
	case query.Get("error") == "access_denied":
		return fragmentDenied
	case a.deps.Clients.TakeSignIn(r) != nil: // also bounds the calls that one network can cause at the provider
		return fragmentBusy
	case query.Get("code") == "":
		return a.providerFailed(provider, fmt.Errorf("it sent no code, but the error %q", query.Get("error")))
	}
	person, err := provider.Finish(r.Context(), attempt, query.Get("code"))
	if busy, ok := errors.AsType[*oauth.BusyError](err); ok {
		a.deps.Log.Warn("a sign-in waits, because its provider is busy", "provider", provider.ID(), "err", busy)
		return retryLater(busy.Wait)
	}
	switch tooNew, isTooNew := errors.AsType[*oauth.TooNewError](err); {
	case isTooNew:
		a.metrics.accountsRefused[refusedTooNew].Inc()
		return fragmentTooNew + strconv.Itoa(tooNew.MinDays)
	case errors.Is(err, oauth.ErrNotMember):
		a.metrics.accountsRefused[refusedNotMember].Inc()
		return fragmentNotMember
	case errors.Is(err, oauth.ErrPersonLimited):
		return fragmentLimited
	case query.Has(waitedParameter) && oauth.IsCodeRefused(err): // it has expired, or was used before the wait
		return a.getAccount(w, r, provider)
	case err != nil:
		return a.providerFailed(provider, err)
	}
	return a.signInAccount(w, r, person)
}

// signInAccount signs in somebody whom a provider has verified, or asks for their name. It returns a fragment of the page.
func (a *Authenticator) signInAccount(w http.ResponseWriter, r *http.Request, person oauth.Person) string {
	ctx, cancel := a.readContext(r)
	defer cancel()
	entry, err := a.deps.Registry.ByAccount(ctx, person.Account)
	switch {
	case errors.Is(err, board.ErrEntryUnknown):
		a.setStepCookie(w, r, stepAccount, person.Account)
		proposal, _ := names.Choose(person.Name)
		return "#name=" + url.QueryEscape(string(proposal))
	case isInvalidEntry(err):
		return fragmentRevoked
	case err != nil:
		return fragmentBusy
	}
	a.metrics.signIns[signInAccount].Inc()
	a.issue(w, r, identityOf(entry))
	return fragmentDone
}

func (a *Authenticator) providerFailed(provider *oauth.Provider, err error) string {
	if errors.Is(err, oauth.ErrIDToken) {
		a.metrics.tokens[tokenOfAccount].Inc()
	}
	a.deps.Log.Warn("a sign-in at a provider failed. If all do, check its entry in the accounts file", "provider", provider.ID(), "err", fmt.Sprintf("%.300s", err))
	return fragmentProviderFailed
}

// postAccountName answers POST /api/v1/accounts/name.
func (a *Authenticator) postAccountName(w http.ResponseWriter, r *http.Request) (Identity, error) {
	var body struct {
		Name string `json:"name"`
	}
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return Identity{}, err
	}
	account := a.stepCookie(r, stepAccount)
	if account == "" {
		return Identity{}, problem.New(problem.Token, "choose a name within ten minutes of signing in")
	}
	name, err := names.Choose(body.Name)
	if err != nil {
		return Identity{}, nameProblem(err)
	}
	if current, _ := a.Identify(r); a.isBanned(r, current) {
		return Identity{}, errBannedName()
	}
	known, err := a.checkChoice(r, name, true)
	if err != nil {
		return Identity{}, err
	}
	user := names.GeneratedID(a.signer.derive("user of account", account))
	if known || a.deps.Registry.NamesAreIDs() { // a known user is from another sign-in mode, and keeps their cooldown and ban
		user = name.Short()
	}
	if a.stepCookie(r, stepCaptcha) == account {
		r = withCaptchaVerdict(r, func() error { return nil })
	}
	who, err := a.admit(r, user)
	if err != nil {
		return Identity{}, err
	}
	who.Name = name
	if who, err = a.claim(r, who, board.Claim{Account: account}); err == nil {
		a.setStepCookie(w, r, stepAccount, "")
	} else if a.captchaOn() {
		a.setStepCookie(w, r, stepCaptcha, account)
	}
	return who, err
}

// setStepCookie stores a value in a step's cookie; "" deletes the cookie.
func (a *Authenticator) setStepCookie(w http.ResponseWriter, r *http.Request, step, value string) {
	c := a.cookie(r, "", -1)
	if value != "" {
		c = a.cookie(r, a.signer.sealStep(step, value, time.Now()), int(stepTTL/time.Second))
	}
	c.Name += "_" + step
	http.SetCookie(w, c)
}

// stepCookie returns the value in a step's cookie, or "" if that is missing or invalid.
func (a *Authenticator) stepCookie(r *http.Request, step string) string {
	c, err := r.Cookie(a.signer.cookie + "_" + step)
	if err != nil {
		return ""
	}
	return a.signer.openStep(step, c.Value, time.Now())
}

// sealStep returns base64url of a signature, the expiry in Unix seconds, and the value.
func (s *Signer) sealStep(step, value string, now time.Time) string {
	payload := append(binary.BigEndian.AppendUint64(nil, uint64(now.Add(stepTTL).Unix())), value...)
	return base64.RawURLEncoding.EncodeToString(append(s.derive(step, string(payload)), payload...))
}

func (s *Signer) openStep(step, sealed string, now time.Time) string {
	b, err := base64.RawURLEncoding.DecodeString(sealed)
	if err != nil || len(b) < tokenMacBytes+8 {
		return ""
	}
	mac, payload := b[:tokenMacBytes], b[tokenMacBytes:]
	if !hmac.Equal(mac, s.derive(step, string(payload))) || now.Unix() >= int64(binary.BigEndian.Uint64(payload)) {
		return ""
	}
	return string(payload[8:])
}
