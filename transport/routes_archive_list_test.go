package transport

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testrequest"
)

// unreadyArchive never finishes the page of event 1, cannot read event 2, and has no other event.
type unreadyArchive struct{ Archive }

func (unreadyArchive) OpenEvent(ctx context.Context, number int, _ bool) (*os.File, error) {
	switch number {
	case 1:
		<-ctx.Done()
		return nil, ctx.Err()
	case 2:
		return nil, errors.New("the store is down")
	}
	return nil, os.ErrNotExist
}

// A browser must get HTML, and a program must get JSON. Caches must store neither.
func TestEventWithoutAPage(t *testing.T) {
	const html, json = "text/html", "application/problem+json"
	withArchive := func(deps *Deps) { deps.Archive = unreadyArchive{deps.Archive} }
	bubbleHTTPWith(t, nil, withArchive, func(t *testing.T, h *harness) {
		h.client.Timeout = 0
		for _, c := range []struct {
			path, accept    string
			status          int
			mediaType, text string
			reloads         bool
		}{
			{"/archive/1/", html, 503, html, "not ready yet", true},
			{"/archive/2/", html, 503, html, "not ready yet", true},
			{"/archive/3/", html, 404, html, "no public atlas", false},
			{"/archive/x/index.html", html, 404, html, "no public atlas", false},
			{"/archive/1/", "*/*", 503, json, `"busy"`, true},
			{"/archive/3/", "*/*", 404, json, "no event with this number", false},
			{"/archive/3/totals.json", html, 404, json, "no event with this number", false},
		} {
			res, body := testrequest.Do(t, h.client, "GET", h.url+c.path, "", "Accept: "+c.accept)
			if res.StatusCode != c.status || !strings.Contains(string(body), c.text) {
				t.Errorf("%+v: got %d %s", c, res.StatusCode, body)
			}
			get := res.Header.Get
			if !strings.HasPrefix(get("Content-Type"), c.mediaType) || (get("Refresh") != "") != c.reloads ||
				get("Cache-Control") != "private, no-store" {
				t.Errorf("%+v: got the header %v", c, res.Header)
			}
		}
	})
}
