// Package captcha asks Cloudflare Turnstile whether a token stands for a solved captcha.
//
// The page loads Turnstile's widget, which gives the browser a token. A token is valid once, and for five minutes.
// See https://developers.cloudflare.com/turnstile/get-started/server-side-validation/.
package captcha

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/transport/auth/oauth"
)

const (
	// tokenBytesMax is the length of Turnstile's longest token. A longer one is rejected without a call.
	tokenBytesMax = 2048
	// answerBytesMax bounds an answer of the provider. A longer one counts as an outage.
	answerBytesMax = 64 * 1024
	// callsMax is how many calls a node makes at once. More wait for their turn.
	callsMax = 256
	// timeout bounds a check, including the wait for its turn. Then the check fails, as in an outage.
	timeout = 10 * time.Second
)

// ErrRejected says that a token is false, has expired, or was used before. Every other error of Verify is not the visitor's fault.
var ErrRejected = errors.New("captcha: the token is not valid")

// rejections are the provider's error codes that blame the token.
var rejections = []string{"missing-input-response", "invalid-input-response", "timeout-or-duplicate"}

// Config holds the keys of a Turnstile widget. A node without keys has neither of them.
type Config struct {
	SiteKey string // public
	Secret  string // never logged
	Origin  string // of the provider, such as "https://challenges.cloudflare.com"
}

// HasKeys reports whether the node can check captchas.
func (c Config) HasKeys() bool { return c.SiteKey != "" }

var (
	keyPattern    = regexp.MustCompile(`^[\w-]+$`)
	originPattern = regexp.MustCompile(`^https?://[A-Za-z0-9.-]+(:[0-9]+)?$`) // what a Content-Security-Policy can name
)

// Validate reports the first invalid value.
func (c Config) Validate() error {
	switch {
	case c.SiteKey == "" && c.Secret == "":
		return nil
	case c.SiteKey == "" || c.Secret == "":
		return errors.New("the captcha needs two keys: --captcha-site-key, and --captcha-secret-file or PLACED_CAPTCHA_SECRET")
	case !keyPattern.MatchString(c.SiteKey) || !keyPattern.MatchString(c.Secret):
		return errors.New("a key of the captcha has only letters, digits, - and _: copy it again from Cloudflare's dashboard")
	case c.SiteKey == c.Secret:
		return errors.New("the captcha's site key and secret key are the same: Cloudflare's dashboard shows two keys")
	case !originPattern.MatchString(c.Origin):
		return fmt.Errorf("--captcha-origin %q is not of the form https://host[:port]", c.Origin)
	}
	return oauth.CheckURL("--captcha-origin", c.Origin)
}

// Widget is what a page needs to show the captcha.
type Widget struct {
	SiteKey   string `json:"site_key"`
	ScriptURL string `json:"script_url"`
}

// Widget returns the public part of the configuration.
func (c Config) Widget() *Widget {
	return &Widget{SiteKey: c.SiteKey, ScriptURL: c.Origin + "/turnstile/v0/api.js"}
}

// Verifier checks tokens. It is safe for concurrent use.
type Verifier struct {
	cfg      Config
	client   *http.Client
	slots    chan struct{}
	checking sync.Map // the tokens of the checks that are under way
}

// New returns a Verifier. It contacts the provider only when it gets a token.
func New(cfg Config) *Verifier {
	keepSecret := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse } // a redirect would pass it on
	return &Verifier{cfg: cfg, client: &http.Client{CheckRedirect: keepSecret}, slots: make(chan struct{}, callsMax)}
}

// Verify uses up a token. It returns nil if the provider accepts it.
func (v *Verifier) Verify(ctx context.Context, token string) error {
	if len(token) > tokenBytesMax {
		return ErrRejected
	}
	// The provider's servers need a moment to agree that a token is used up. So they must not get copies of it at the same time.
	if _, isCopy := v.checking.LoadOrStore(token, nil); isCopy {
		return ErrRejected
	}
	defer v.checking.Delete(token)

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	select {
	case v.slots <- struct{}{}:
		defer func() { <-v.slots }()
		return v.ask(ctx, token)
	case <-ctx.Done():
		return fmt.Errorf("wait for earlier checks: %w", ctx.Err())
	}
}

// ask makes the call. It reads the answer whatever its status, because a refusal may come with a status of 400.
func (v *Verifier) ask(ctx context.Context, token string) error {
	form := url.Values{"secret": {v.cfg.Secret}, "response": {token}}.Encode()
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, v.cfg.Origin+"/turnstile/v0/siteverify", strings.NewReader(form))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := v.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	var answer struct {
		Success bool     `json:"success"`
		Codes   []string `json:"error-codes"`
	}
	switch err := json.NewDecoder(io.LimitReader(response.Body, answerBytesMax)).Decode(&answer); {
	case err != nil:
		return fmt.Errorf("the provider has answered %d without a verdict", response.StatusCode)
	case answer.Success && response.StatusCode == http.StatusOK:
		return nil
	case slices.Contains(answer.Codes, "invalid-input-secret"):
		return errors.New("the provider does not accept the secret key")
	case slices.ContainsFunc(answer.Codes, func(code string) bool { return slices.Contains(rejections, code) }):
		return ErrRejected
	}
	return fmt.Errorf("the provider has answered %d with the errors %.200q", response.StatusCode, strings.Join(answer.Codes, ", "))
}
