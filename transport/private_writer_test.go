package transport

import (
	"testing"
	"testing/fstest"
)

// After a sign-out, the Back button would show a stored page without asking the node.
// Scripts and programs always ask, so they may keep their copies.
func TestBrowsersStoreNoPageOfAPrivateBoard(t *testing.T) {
	h := startReal(t, func(cfg *Config) { cfg.Web = fstest.MapFS{"index.html": {Data: []byte("<head></head>")}} }, nil)
	member := bearerHeader(h.useLink(h.invite(`{"names":["ann"]}`)))
	const navigates, fetches = "Accept: text/html,application/xhtml+xml", "Accept: */*"
	private := false
	for _, c := range []struct {
		private            bool
		path, accept, want string
	}{
		{false, "/", navigates, "private, no-cache"},
		{true, "/", navigates, "private, no-store"},
		{true, "/api/v1/board.png", navigates, "private, no-store"},
		{true, "/api/v1/board.png", fetches, "private, no-cache"},
	} {
		if c.private != private {
			private = c.private
			h.setPrivate(private)
		}
		res := h.do("GET", c.path, "", member, c.accept)
		if got := res.Header.Get("Cache-Control"); res.StatusCode != 200 || got != c.want {
			t.Errorf("%+v: status %d with Cache-Control %q", c, res.StatusCode, got)
		}
	}
}
