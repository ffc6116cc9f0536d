package captcha

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/placed-board/placed/internal/worker"
)

const (
	// tokenBytesMax is the length of Turnstile's longest token. A longer one is rejected without a call.
	tokenBytesMax = 2048
	// answerBytesMax bounds an answer of the provider. A longer one counts as an outage.
	answerBytesMax = 64 * 1024
	// callsMax is how many calls a node makes at once. More wait for their turn.
	callsMax = 256
	// timeout bounds a check, including its retries and the wait for its turn. Then the check fails, as in an outage.
	timeout = 10 * time.Second
	// After a transient error, a check makes up to attemptsMax calls, retryPause apart. Then it fails, as in an outage.
	attemptsMax = 3
	retryPause  = 300 * time.Millisecond
)

// ErrRejected says that a token is false, has expired, or was used before.
// No other error of Verify is the visitor's fault.
var ErrRejected = errors.New("captcha: the token is not valid")

// errNotAsked is the ErrRejected of a token that the provider never saw.
var errNotAsked = fmt.Errorf("%w: it is too long", ErrRejected)

// transientError is a failure after which the same call may succeed.
type transientError struct{ error }

// rejections are the provider's error codes that blame the token.
var rejections = []string{"missing-input-response", "invalid-input-response", "timeout-or-duplicate"}

// UsedTokens is a record of used tokens that all nodes share.
type UsedTokens interface {
	// MarkUsed records a token as used. Among all calls with this token, at most one returns true.
	MarkUsed(ctx context.Context, token string) (first bool, err error)
}

// Verifier checks tokens. It is safe for concurrent use.
type Verifier struct {
	cfg    Config
	client *http.Client
	slots  chan struct{}
	used   UsedTokens
}

// NewVerifier returns a Verifier. It contacts the provider only when it gets a token.
func NewVerifier(cfg Config, used UsedTokens) *Verifier {
	// A redirect would pass the secret key on.
	refuseRedirect := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &Verifier{
		cfg:    cfg,
		client: &http.Client{CheckRedirect: refuseRedirect},
		slots:  make(chan struct{}, callsMax),
		used:   used,
	}
}

// Verify uses up a token. It returns nil if the provider accepts the token, it was solved on a page of one of the
// sites, and no node has used it before. A site is a URL, or a host name with or without a port.
func (v *Verifier) Verify(ctx context.Context, token string, sites []string) error {
	if len(token) > tokenBytesMax {
		return errNotAsked
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	select {
	case v.slots <- struct{}{}:
		defer func() { <-v.slots }()
	case <-ctx.Done():
		return fmt.Errorf("wait for earlier checks: %w", ctx.Err())
	}
	hostname, err := v.askWithRetries(ctx, token)
	if err != nil {
		return err
	}
	if testKeyPattern.MatchString(v.cfg.Secret) {
		return nil // with test keys, the host name is made up, and all visitors have the same token
	}
	if err := checkHostname(hostname, sites); err != nil {
		return err
	}
	return v.markUsed(ctx, token) // last, so that a false token costs no write
}

// markUsed returns ErrRejected if any node has used the token.
// The provider alone does not ensure that, because its servers need a moment to agree that a token is used up.
func (v *Verifier) markUsed(ctx context.Context, token string) error {
	first, err := v.used.MarkUsed(ctx, token)
	if err != nil {
		return err
	}
	if !first {
		return ErrRejected
	}
	return nil
}

// askWithRetries repeats ask after a transient error.
func (v *Verifier) askWithRetries(ctx context.Context, token string) (hostname string, err error) {
	// The provider repeats its verdict for the same key. So the key is random, and belongs to this check alone.
	// A key that was derived from the token would let that token pass any number of times.
	form := url.Values{"secret": {v.cfg.Secret}, "response": {token}, "idempotency_key": {uuid.NewString()}}
	for attempt := 1; ; attempt++ {
		hostname, err = v.ask(ctx, form)
		_, transient := errors.AsType[transientError](err)
		if !transient || attempt == attemptsMax || !worker.Sleep(ctx, retryPause) {
			return hostname, err
		}
	}
}

// ask makes one call, and returns where the captcha was solved. It reads the answer whatever its status, because a
// refusal may come with a status of 400.
func (v *Verifier) ask(ctx context.Context, form url.Values) (hostname string, _ error) {
	address := v.cfg.Origin + "/turnstile/v0/siteverify"
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, address, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := v.client.Do(request)
	if err != nil {
		return "", transientError{err}
	}
	defer response.Body.Close()

	var answer struct {
		Success  bool     `json:"success"`
		Hostname string   `json:"hostname"`
		Codes    []string `json:"error-codes"`
	}
	status := response.StatusCode
	err = json.NewDecoder(io.LimitReader(response.Body, answerBytesMax)).Decode(&answer)
	switch {
	case err != nil:
		return "", transientError{fmt.Errorf("the provider has answered %d without a verdict", status)}
	case answer.Success && status == http.StatusOK:
		return answer.Hostname, nil
	case slices.Contains(answer.Codes, "invalid-input-secret"):
		return "", errors.New("the provider does not accept the secret key")
	case slices.ContainsFunc(answer.Codes, func(code string) bool { return slices.Contains(rejections, code) }):
		return "", ErrRejected
	}
	err = fmt.Errorf("the provider has answered %d with the errors %.200q", status, strings.Join(answer.Codes, ", "))
	if status >= http.StatusInternalServerError || slices.Contains(answer.Codes, "internal-error") {
		return "", transientError{err}
	}
	return "", err
}
