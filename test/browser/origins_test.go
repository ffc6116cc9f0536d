//go:build integration

package browser

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
)

// TestPagesOfOtherOrigins runs origins.test.mjs with two empty sites, of which the board allows one.
func TestPagesOfOtherOrigins(t *testing.T) {
	t.Parallel()
	site := func() string {
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "<!DOCTYPE html>") }))
		t.Cleanup(s.Close)
		return s.URL
	}
	allowed, foreign := site(), site()
	s := startServer(t, time.Hour, "--allowed-origins", allowed)
	runScript(t, s, "origins.test.mjs", t.ArtifactDir(), "PLACED_ALLOWED_URL="+allowed, "PLACED_FOREIGN_URL="+foreign)
}
