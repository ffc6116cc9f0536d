//go:build integration && unix

package system_test

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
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
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = headerOf(lines)
	response, err := hc.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return &httpResult{response.StatusCode, response.Header, content}, err
}

// mustRequest is like tryRequest, but fails the test if there is no complete response.
func mustRequest(t testing.TB, hc *http.Client, method, url, body string, lines ...string) *httpResult {
	t.Helper()
	a, err := tryRequest(t.Context(), hc, method, url, body, lines...)
	if err != nil {
		t.Fatal(err)
	}
	return a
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
