package webhook

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/placed-board/placed/internal/retryafter"
	"github.com/placed-board/placed/internal/worker"
)

const (
	// requestTimeout bounds one attempt. An attempt that times out is retried.
	requestTimeout = 15 * time.Second
	// responseBytesMax is how much of a response is read. The rest is ignored.
	responseBytesMax = 8 << 10
	// requestGap is the least time between two requests of a node to a receiver.
	// It is Slack's limit; Discord sends its limit in each response.
	requestGap = time.Second
	// retryAfterMax bounds the wait that a receiver can ask for. A longer one is shortened to this.
	retryAfterMax = time.Hour
)

// retryPauses are the least waits before each retry. When the last retry fails, the message is dropped.
var retryPauses = []time.Duration{2 * time.Second, 10 * time.Second, 30 * time.Second, 2 * time.Minute}

// outcome is the result of one attempt.
type outcome struct {
	err   error         // nil if the receiver took the message. It never has the URL
	retry bool          // the same request may succeed later
	gone  bool          // no request will ever succeed
	wait  time.Duration // the receiver wants no request for this long
}

// Test sends a test message, without retries. The error says what to do, and never has the URL.
func (r *Receiver) Test(ctx context.Context) error {
	return r.post(ctx, http.DefaultTransport, site{title: defaultTitle}.test()).err
}

// post makes one attempt. It uses no http.Client, which would follow redirects and put the URL into its errors.
func (r *Receiver) post(ctx context.Context, transport http.RoundTripper, m *message) outcome {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	header, body, err := r.encode(m)
	if err != nil {
		return outcome{err: fmt.Errorf("encode the message: %w", err)}
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, r.url.String(), bytes.NewReader(body))
	if err != nil {
		return outcome{err: errors.New("the url is invalid")}
	}
	request.Header = header
	response, err := transport.RoundTrip(request)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return outcome{err: fmt.Errorf("it did not answer within %v", requestTimeout), retry: true}
	case err != nil && strings.Contains(err.Error(), "malformed"):
		// Such an error quotes the response, which may quote the secret URL.
		return outcome{err: errors.New("its answer is not HTTP: check the scheme and the port of the url"), retry: true}
	case err != nil:
		return outcome{err: fmt.Errorf("it cannot be reached: %w", err), retry: true}
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(io.LimitReader(response.Body, responseBytesMax)) // the status decides
	o := r.judge(response.StatusCode, answer)
	o.wait = askedWait(response.Header)
	return o
}

// judge says what a response means.
func (r *Receiver) judge(status int, body []byte) outcome {
	answered := fmt.Sprintf("it answered %d%s", status, r.errorCode(body))
	// Discord restricts addresses that keep using a deleted webhook or a wrong token.
	// Another receiver may give the same answers while it is redeployed.
	deleted := r.service != serviceJSON && (status == http.StatusNotFound || status == http.StatusUnauthorized)
	switch {
	case status/100 == 2:
		return outcome{}
	case status/100 == 3:
		return outcome{err: fmt.Errorf("%s, and redirects are not followed: set url to the final address", answered)}
	case status == http.StatusGone && r.service == serviceSlack:
		return outcome{err: fmt.Errorf("%s, so its channel is archived: unarchive it, or replace the url", answered)}
	case status == http.StatusGone || deleted:
		err := fmt.Errorf("%s, so this webhook no longer exists: make a new one and replace the url", answered)
		return outcome{err: err, gone: true}
	case status == http.StatusTooManyRequests:
		return outcome{err: fmt.Errorf("%s, because it gets too many requests", answered), retry: true}
	case status >= 500 || status == http.StatusRequestTimeout || status == http.StatusNotFound:
		return outcome{err: errors.New(answered), retry: true}
	}
	return outcome{err: fmt.Errorf("%s: check the webhook's entry, and the receiver's settings", answered)}
}

var slackError = regexp.MustCompile(`^[a-z_]{1,40}$`)

// errorCode returns the service's name for an error, such as " (channel_is_archived)", or "".
// It returns no other text of the body, because that may quote the URL.
func (r *Receiver) errorCode(body []byte) string {
	var discord struct{ Code int }
	switch {
	case r.service == serviceSlack && slackError.Match(body):
		return fmt.Sprintf(" (%s)", body)
	case r.service == serviceDiscord && json.Unmarshal(body, &discord) == nil && discord.Code != 0:
		return fmt.Sprintf(" (Discord's code %d)", discord.Code)
	}
	return ""
}

// askedWait returns the wait of Retry-After, or the time until Discord's exhausted quota is refilled.
func askedWait(header http.Header) time.Duration {
	wait, _ := retryafter.Wait(header)
	if header.Get("X-RateLimit-Remaining") == "0" {
		refill, _ := retryafter.Seconds(header.Get("X-RateLimit-Reset-After"))
		wait = max(wait, refill)
	}
	return min(wait, retryAfterMax)
}

// send delivers a message with retries, and reports whether the receiver took it.
func (w *watcher) send(ctx context.Context, m *message) bool {
	for attempt := 0; !w.gone && worker.Sleep(ctx, time.Until(w.quietUntil)); attempt++ {
		o := w.receiver.post(ctx, w.deps.Transport, m)
		w.quietUntil, w.gone = time.Now().Add(max(requestGap, o.wait)), o.gone
		w.record(o)
		switch {
		case o.err == nil:
			w.count(resultSent)
			return true
		case !o.retry || attempt == len(retryPauses) || ctx.Err() != nil:
			w.count(resultDropped)
			w.log.Warn("a webhook did not take a message, so it is dropped",
				"type", m.Type, "attempts", attempt+1, "err", o.err)
			return false
		}
		pause := max(retryPauses[attempt], o.wait)
		w.quietUntil = time.Now().Add(pause)
		w.count(resultRetried)
		w.log.Warn("a webhook did not take a message, and gets it again", "type", m.Type, "after", pause, "err", o.err)
	}
	w.count(resultDropped)
	w.log.Warn("a message is dropped, because its webhook is gone or the node stops using it", "type", m.Type)
	return false
}
