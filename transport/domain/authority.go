package domain

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/mholt/acmez/v3/acme"

	"github.com/placed-board/placed/internal/retryafter"
)

const (
	// requestTimeout bounds one request to the authority. The client repeats a failed one a few times.
	requestTimeout = 30 * time.Second
	// jsonBytesMax bounds the directory and the advice on renewal. A longer answer is an error.
	jsonBytesMax = 64 << 10
)

const userAgent = "placed"

// directory is the part of the authority's directory that the node reads itself.
type directory struct {
	RenewalInfo string // "" if the authority does not offer ARI
	Meta        struct{ TermsOfService string }
}

// authority is a client of the certificate authority, for one attempt. It is not safe for concurrent use.
type authority struct {
	client    *acme.Client
	directory directory

	transport http.RoundTripper
	notBefore time.Time // the Retry-After of the last refusal, which acme.Client does not report; zero for none
}

// contactAuthority reads the authority's directory. That costs no quota, and shows whether the authority is up.
// acme.Client cannot show that, because it caches directories.
func contactAuthority(ctx context.Context, cfg Config) (*authority, error) {
	ca := &authority{transport: &http.Transport{
		Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: cfg.Roots}, DisableKeepAlives: true,
	}}
	ca.client = &acme.Client{
		Directory:  cfg.Directory,
		UserAgent:  userAgent,
		HTTPClient: &http.Client{Transport: ca, Timeout: requestTimeout},
	}
	_, err := ca.getJSON(ctx, cfg.Directory, &ca.directory)
	return ca, err
}

// RoundTrip implements http.RoundTripper.
func (ca *authority) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := ca.transport.RoundTrip(r)
	if err == nil && response.StatusCode >= http.StatusBadRequest {
		ca.notBefore = time.Time{}
		if wait, ok := retryafter.Wait(response.Header); ok {
			ca.notBefore = time.Now().Add(wait)
		}
	}
	return response, err
}

// retryAfter returns the time that the authority has set for the next order after this error, or zero.
func (ca *authority) retryAfter(err error) time.Time {
	if !isRateLimit(err) {
		return time.Time{}
	}
	return ca.notBefore
}

func (ca *authority) getJSON(ctx context.Context, url string, value any) (http.Header, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("User-Agent", userAgent)
	response, err := ca.client.HTTPClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("status %d", response.StatusCode)
	}
	return response.Header, json.NewDecoder(io.LimitReader(response.Body, jsonBytesMax)).Decode(value)
}

func isRateLimit(err error) bool {
	problem, ok := problemOf(err)
	return ok && problem.Type == acme.ProblemTypeRateLimited
}

// problemOf returns the authority's problem in an error. acmez wraps that of an invalid order as a pointer.
func problemOf(err error) (acme.Problem, bool) {
	pointer, _ := errors.AsType[*acme.Problem](err)
	if pointer != nil {
		return *pointer, true
	}
	return errors.AsType[acme.Problem](err)
}
