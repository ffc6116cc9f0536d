//go:build integration && unix

package system

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testrequest"
)

// httpResult is an HTTP response with its whole body.
type httpResult struct {
	status int
	header http.Header
	body   []byte
}

// problem returns the code of a problem+json body, "" for something else.
func (a *httpResult) problem() string {
	var p struct {
		Code string `json:"code"`
	}
	if a.header.Get("Content-Type") != "application/problem+json" || json.Unmarshal(a.body, &p) != nil {
		return ""
	}
	return p.Code
}

// headerOf parses lines of the form "Name: value".
func headerOf(lines []string) http.Header {
	header := http.Header{}
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		header.Add(name, value)
	}
	return header
}

// tryRequest sends a request with the given header lines and reads the whole response.
func tryRequest(ctx context.Context, hc *http.Client, method, url, body string, lines ...string) (*httpResult, error) {
	response, content, err := testrequest.Try(ctx, hc, method, url, body, lines...)
	if response == nil {
		return nil, err
	}
	return &httpResult{response.StatusCode, response.Header, content}, err
}

// mustRequest is like tryRequest, but fails the test if there is no complete response.
func mustRequest(t testing.TB, hc *http.Client, method, url, body string, lines ...string) *httpResult {
	t.Helper()
	response, content := testrequest.Do(t, hc, method, url, body, lines...)
	return &httpResult{response.StatusCode, response.Header, content}
}

// fetch makes a request to the public listener. The token may be empty.
func (n *node) fetch(method, path, token string) *httpResult {
	n.t.Helper()
	var lines []string
	if token != "" {
		lines = append(lines, "Authorization: Bearer "+token)
	}
	return mustRequest(n.t, http.DefaultClient, method, n.url+path, "", lines...)
}
