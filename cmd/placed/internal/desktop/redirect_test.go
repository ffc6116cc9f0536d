package desktop

import (
	"context"
	"net/http"
	"testing"

	"github.com/placed-board/placed/test/kit/testrequest"
)

// TestRedirect: a program that tries the port neither gets the link nor uses it up.
// Wait ends without a browser too, or the party could not stop.
func TestRedirect(t *testing.T) {
	const link = "http://127.0.0.1:8080/#invite=secret"
	redirect, err := NewRedirect(link)
	if err != nil {
		t.Fatal(err)
	}
	defer redirect.Close()
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	redirect.Wait(ended)

	stop := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	browser := &http.Client{CheckRedirect: stop}
	for i, c := range []struct{ url, want string }{{redirect.URL + "x", ""}, {redirect.URL, link}, {redirect.URL, ""}} {
		response, _ := testrequest.Do(t, browser, http.MethodGet, c.url, "")
		if got := response.Header.Get("Location"); got != c.want {
			t.Errorf("request %d leads to %q, want %q", i+1, got, c.want)
		}
	}
}
