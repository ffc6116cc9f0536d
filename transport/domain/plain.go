package domain

import (
	"io"
	"net/http"
	"strings"
)

// challengePath, followed by a token, is where an authority asks for the proof that this node serves the name.
const challengePath = "/.well-known/acme-challenge/"

const loopExplanation = "A proxy takes HTTPS from you, but asks this board over plain HTTP, " +
	"which would redirect forever. If you run the board, make the proxy use HTTPS on port 443. " +
	`At Cloudflare, set the SSL/TLS mode to "Full (strict)".`

// loopWarning is the operator's warning about the same. It ends when somebody connects over HTTPS.
const loopWarning = "a proxy seems to take HTTPS from visitors, but asks this node over plain HTTP, " +
	"so they would get a redirect loop. " +
	`Make the proxy use HTTPS on port 443. At Cloudflare, set the SSL/TLS mode to "Full (strict)"`

// cacheNone is the Cache-Control of all answers. A CDN that kept the redirect could also give it to HTTPS visitors.
const cacheNone = "private, no-store"

// AnswerChallenge answers a request for a challenge, and reports whether r is one.
// The HTTPS listener needs it too, because the authority follows a proxy's redirect.
func (m *Manager) AnswerChallenge(w http.ResponseWriter, r *http.Request) bool {
	token, ok := strings.CutPrefix(r.URL.Path, challengePath)
	if !ok {
		return false
	}
	w.Header().Set("Cache-Control", cacheNone)
	if answer, ok := m.answers.Load(token); ok {
		io.WriteString(w, answer.(string))
	} else {
		http.NotFound(w, r)
	}
	return true
}

// ServeHTTP answers plain HTTP. It never serves the board, and it redirects only to the public URL's host.
func (m *Manager) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if m.AnswerChallenge(w, r) {
		return
	}
	w.Header().Set("Cache-Control", cacheNone)
	// Anybody can send these headers, so they change only the sender's own answer, and raise a warning.
	if r.Header.Get("X-Forwarded-Proto") == "https" || r.Header.Get("CloudFront-Forwarded-Proto") == "https" {
		m.looping.Store(true)
		m.loopOnce.Do(func() { m.log.Warn(loopWarning) })
		http.Error(w, loopExplanation, http.StatusLoopDetected)
		return
	}
	if m.Certificate() == nil {
		const notYet = "This board has no certificate yet. Try again in a minute. " +
			"If you run it, its log says what is missing."
		http.Error(w, notYet, http.StatusServiceUnavailable)
		return
	}
	target := *m.page
	target.RawQuery = r.URL.RawQuery
	if r.URL.Path != "/" { // the bare name leads to the page, even below a base path
		target.Path, target.RawPath = r.URL.Path, r.URL.RawPath
	}
	http.Redirect(w, r, target.String(), http.StatusPermanentRedirect)
}
