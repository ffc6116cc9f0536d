package oauth

import (
	"errors"
	"net/http"
)

// boundedTransport sets the User-Agent, limits the size of responses, and refuses unsafe addresses.
// Those can come from a discovery document.
type boundedTransport struct {
	tlsOnly   bool // a remote issuer may not point at plain HTTP ports of this machine
	userAgent string
}

// RoundTrip implements http.RoundTripper.
func (t boundedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if !isSafeForSecrets(r.URL.String()) || t.tlsOnly && r.URL.Scheme != "https" {
		return nil, errors.New("the address must begin with https://")
	}
	r = r.Clone(r.Context())
	r.Header.Set("User-Agent", t.userAgent)
	response, err := http.DefaultTransport.RoundTrip(r)
	if err == nil {
		response.Body = http.MaxBytesReader(nil, response.Body, responseBytesMax)
	}
	return response, err
}
