package oauth

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"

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

// pausingTransport obeys Retry-After. One such answer pauses all requests to the provider, unless it is about one
// person's limit.
type pausingTransport struct {
	next http.RoundTripper
	// limitsEachPerson says that the provider counts all requests with a person's token against that person.
	limitsEachPerson bool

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
		wait, hasRetryAfter := retryAfter(response.Header)
		personal := t.isPersonal(r, response)
		switch {
		case personal && (!hasRetryAfter || wait > time.Until(giveUp)):
			return nil, ErrPersonLimited
		case personal:
			if !worker.Sleep(r.Context(), wait) {
				return nil, r.Context().Err()
			}
		case !hasRetryAfter:
			return nil, &BusyError{Wait: pauseMin, Reason: "the provider has answered " + response.Status}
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

// isLimit reports whether a response asks for fewer requests. GitHub may say so with 403, and without Retry-After.
func isLimit(response *http.Response) bool {
	_, hasRetryAfter := retryAfter(response.Header)
	usedUp := response.Header.Get("X-RateLimit-Remaining") == "0"
	status := response.StatusCode
	return status == http.StatusTooManyRequests ||
		status == http.StatusForbidden && usedUp ||
		status >= http.StatusBadRequest && hasRetryAfter
}

// isPersonal reports whether a limit is known to concern only the person whose token the request carries.
// Discord names the scope. Its 429 without one may be a ban of this node's address.
func (t *pausingTransport) isPersonal(r *http.Request, response *http.Response) bool {
	// A POST goes to the token endpoint, and carries the application's secret.
	hasToken := r.Method == http.MethodGet && r.Header.Get("Authorization") != ""
	if !hasToken || response.StatusCode >= http.StatusInternalServerError {
		return false
	}
	return t.limitsEachPerson || response.Header.Get("X-RateLimit-Scope") == "user"
}

// retryAfter returns the wait in Retry-After, which is a number of seconds or a date.
// It compares a date with the provider's own clock. The wait is between pauseMin and pauseMax.
func retryAfter(header http.Header) (wait time.Duration, ok bool) {
	value := header.Get("Retry-After")
	if seconds, err := strconv.ParseFloat(value, 64); err == nil && seconds >= 0 {
		seconds = min(seconds, pauseMax.Seconds()) // before the conversion, which could overflow
		return max(time.Duration(seconds*float64(time.Second)), pauseMin), true
	}
	at, err := http.ParseTime(value)
	if err != nil {
		return 0, false
	}
	now, err := http.ParseTime(header.Get("Date"))
	if err != nil {
		now = time.Now()
	}
	return min(max(at.Sub(now), pauseMin), pauseMax), true
}
