package oauth

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"sync"
	"time"

	"github.com/placed-board/placed/internal/retryafter"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// pauseMax bounds the wait that a provider can ask for. A longer one is shortened to this.
	pauseMax = time.Hour
	// pauseMin is the shortest pause, and the wait if the provider names none.
	pauseMin = time.Second
	// holdMax is how long one request waits out pauses and is sent again. After that, it fails with a *BusyError
	// or ErrPersonLimited.
	holdMax = 3 * time.Second
)

// ErrPersonLimited says that one person has used up their own rate limit at the provider. Others can still sign in.
var ErrPersonLimited = errors.New("this person's rate limit at the provider is used up")

// BusyError says that a sign-in has to be repeated later.
type BusyError struct {
	Wait   time.Duration
	Reason string
}

// Error implements error.
func (e *BusyError) Error() string { return fmt.Sprintf("%s: wait %v", e.Reason, e.Wait) }

// pausingTransport obeys Retry-After. One such answer pauses all requests to the provider, unless it may be
// about one person's limit.
type pausingTransport struct {
	next http.RoundTripper
	kind string // Config.Provider

	mu    sync.Mutex // guards until
	until time.Time
}

// remaining returns how long the pause still lasts. It is not positive if there is none.
func (t *pausingTransport) remaining() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	return time.Until(t.until)
}

// pause starts or extends the pause.
func (t *pausingTransport) pause(wait time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if until := time.Now().Add(wait); until.After(t.until) {
		t.until = until
	}
}

// RoundTrip implements http.RoundTripper.
func (t *pausingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	giveUp := time.Now().Add(holdMax)
	for {
		if wait := t.remaining(); wait > 0 {
			if wait > time.Until(giveUp) {
				return nil, &BusyError{Wait: wait, Reason: "the provider has sent Retry-After"}
			}
			if !worker.Sleep(r.Context(), wait) {
				return nil, r.Context().Err()
			}
			continue // another answer may have extended the pause
		}
		response, err := t.next.RoundTrip(r)
		if err != nil {
			return nil, err
		}
		if !isLimit(response) {
			return response, nil
		}
		response.Body.Close()
		wait, hasRetryAfter := retryafter.Wait(response.Header)
		wait = min(max(wait, pauseMin), pauseMax)
		scope := t.scopeOf(r, response)
		canHold := hasRetryAfter && wait <= time.Until(giveUp)
		switch {
		case scope == onePerson && !canHold:
			return nil, ErrPersonLimited
		case scope != everybody && canHold:
			if !worker.Sleep(r.Context(), wait) {
				return nil, r.Context().Err()
			}
		case scope == unknownScope || !hasRetryAfter:
			return nil, &BusyError{Wait: wait, Reason: "the provider has answered " + response.Status}
		default:
			t.pause(wait)
		}
		if r.GetBody != nil { // the first try has read the body
			r = r.Clone(r.Context())
			r.Body, err = r.GetBody()
			if err != nil {
				return nil, err
			}
		}
	}
}

// isLimit reports whether a response asks for fewer requests.
func isLimit(response *http.Response) bool {
	_, hasRetryAfter := retryafter.Wait(response.Header)
	status := response.StatusCode
	return status == http.StatusTooManyRequests ||
		status >= http.StatusBadRequest && hasRetryAfter ||
		status == http.StatusForbidden && mentionsLimit(response)
}

// limitWords matches messages such as "You have exceeded a secondary rate limit" and "userRateLimitExceeded".
var limitWords = regexp.MustCompile(`(?i)rate.?limit`)

// mentionsLimit reports whether a refusal gives a rate limit as its reason. GitHub may do so only in the body.
// The body stays readable.
func mentionsLimit(response *http.Response) bool {
	if response.Header.Get("X-RateLimit-Remaining") == "0" || response.Header.Get("RateLimit-Remaining") == "0" {
		return true
	}
	body, _ := io.ReadAll(response.Body) // boundedTransport limits it. A part of a refusal is still a refusal
	response.Body.Close()
	response.Body = io.NopCloser(bytes.NewReader(body))
	return limitWords.Match(body)
}

// limitScope says whom a rate limit concerns.
type limitScope int

const (
	everybody    limitScope = iota // all sign-ins pause
	onePerson                      // that person is told so
	unknownScope                   // only this sign-in waits. If the limit is everybody's, each one learns that itself
)

// scopeOf returns whom a limit concerns. Only a request with a person's token can meet a limit of that person.
func (t *pausingTransport) scopeOf(r *http.Request, response *http.Response) limitScope {
	// A POST goes to the token endpoint, and carries the application's secret.
	hasToken := r.Method == http.MethodGet && r.Header.Get("Authorization") != ""
	named := response.Header.Get("X-RateLimit-Scope")
	switch {
	case !hasToken || response.StatusCode >= http.StatusInternalServerError || named == "shared":
		return everybody
	case t.kind == "github" || named == "user" || named == "global": // Discord's "global" is one person's, on all routes
		return onePerson
	case t.kind == "discord": // a limit without a scope may be a ban of this node's address
		return everybody
	}
	return unknownScope
}
