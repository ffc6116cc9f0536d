// Package testrequest sends HTTP requests for tests, and reads the responses to their end.
// Each header is a line of the form "Name: value".
package testrequest

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
)

// Try sends a request. If the body breaks off, it returns the response together with the error.
func Try(ctx context.Context, client *http.Client, method, url, body string, header ...string) (*http.Response, []byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	for _, line := range header {
		if name, value, _ := strings.Cut(line, ": "); name == "Host" {
			request.Host = value
		} else {
			request.Header.Add(name, value)
		}
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return response, content, err
}

// Do is like Try, but stops the test if there is no complete response.
func Do(t testing.TB, client *http.Client, method, url, body string, header ...string) (*http.Response, []byte) {
	t.Helper()
	response, content, err := Try(t.Context(), client, method, url, body, header...)
	if err != nil {
		t.Fatal(err)
	}
	return response, content
}

// Get returns the body at a URL. It stops the test unless the status is 200.
func Get(t testing.TB, url string, header ...string) []byte {
	t.Helper()
	response, content := Do(t, http.DefaultClient, http.MethodGet, url, "", header...)
	if response.StatusCode != http.StatusOK {
		t.Fatalf("GET %s: got %s %.300q, want 200", url, response.Status, content)
	}
	return content
}
