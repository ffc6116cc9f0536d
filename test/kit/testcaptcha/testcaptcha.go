// Package testcaptcha is a local stand-in for Cloudflare Turnstile. It has the widget's script, its frame, and the API that checks tokens.
package testcaptcha

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"sync/atomic"
	"testing"
)

// The keys that the stand-in accepts.
const (
	SiteKey = "site-key"
	Secret  = "secret-key"
)

// Server is a running stand-in.
type Server struct {
	URL   string
	Calls atomic.Int64 // how many tokens it was asked to check
	// Before, if set, runs at the start of each check. If it returns false, it has answered in place of the stand-in.
	Before atomic.Pointer[func(http.ResponseWriter) bool]
	// AcceptsCopies makes it accept a token again, as Turnstile's servers do until they agree that it is used up.
	AcceptsCopies atomic.Bool

	used sync.Map // for each token that it has issued, whether that is used up
}

// Start starts a stand-in, which stops at the end of the test.
func Start(t testing.TB) *Server {
	s := &Server{}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /turnstile/v0/siteverify", s.verify)
	mux.HandleFunc("GET /turnstile/v0/api.js", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		fmt.Fprintf(w, script, s.URL, r.FormValue("onload"))
	})
	mux.HandleFunc("GET /widget/"+SiteKey, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, frame, s.Token()) })
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

// Token returns the token of a solved captcha.
func (s *Server) Token() string {
	token := rand.Text()
	s.used.Store(token, false)
	return token
}

func (s *Server) verify(w http.ResponseWriter, r *http.Request) {
	s.Calls.Add(1)
	if before := s.Before.Load(); before != nil && !(*before)(w) {
		return
	}
	token, codes := r.PostFormValue("response"), []string{}
	switch _, issued := s.used.Load(token); {
	case r.PostFormValue("secret") != Secret:
		w.WriteHeader(http.StatusBadRequest)
		codes = append(codes, "invalid-input-secret")
	case !issued:
		codes = append(codes, "invalid-input-response")
	case !s.used.CompareAndSwap(token, false, true) && !s.AcceptsCopies.Load():
		codes = append(codes, "timeout-or-duplicate")
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"success": len(codes) == 0, "error-codes": codes}) // the node may have left
}

// script shows the widget in a frame of the stand-in's origin, as Turnstile does. So a page needs the same Content-Security-Policy.
// A test reports an error of the widget with failCaptcha(code).
const script = `
window.turnstile = {
  render(container, options) {
    const frame = Object.assign(document.createElement("iframe"), { src: %q + "/widget/" + options.sitekey, title: "Captcha" });
    Object.assign(frame, options.size === "compact" ? { width: 150, height: 140 } : { width: 300, height: 65 });
    addEventListener("message", (e) => e.source === frame.contentWindow && options.callback(e.data));
    window.failCaptcha = options["error-callback"];
    container.append(frame);
    return (frame.id = "widget");
  },
  remove: (id) => document.getElementById(id)?.remove(),
};
window[%q]();`

const frame = `<!doctype html><button onclick='parent.postMessage(%q, "*")'>I am a person</button>`
