package page

import (
	"net/http"
	"regexp"
	"strings"
)

// The directives of basePolicy that are changed later.
const (
	ownScripts     = "script-src 'self'"
	ownConnections = "connect-src 'self'"
	noFraming      = "frame-ancestors 'none'"
)

// basePolicy is a Content-Security-Policy that lets the page load from this server and talk to it, and nothing else.
const basePolicy = "default-src 'none'; " +
	ownScripts + "; " +
	"style-src 'self'; " +
	"img-src 'self' blob: data:; " +
	ownConnections + "; " +
	"manifest-src 'self'; " +
	"worker-src 'self'; " +
	"font-src 'self'; " +
	"base-uri 'none'; " +
	"form-action 'self'; " +
	noFraming

// policyHost matches the hosts that a policy can name, which excludes IPv6 addresses.
var policyHost = regexp.MustCompile(`^[A-Za-z0-9.-]+(:[0-9]+)?$`)

// newPolicy returns basePolicy with the index's own scripts. Only embedOrigins may show the page in a frame.
func newPolicy(scriptHashes string, embedOrigins []string) string {
	policy := allowScripts(basePolicy, scriptHashes)
	if len(embedOrigins) == 0 {
		return policy
	}
	return strings.Replace(policy, noFraming, "frame-ancestors "+strings.Join(embedOrigins, " "), 1)
}

// allowScripts adds sources of scripts to a policy. Each source begins with a space.
func allowScripts(policy, sources string) string {
	return strings.Replace(policy, ownScripts, ownScripts+sources, 1)
}

// Policy returns the Content-Security-Policy for other pages that use this one's scripts and styles.
func (a *API) Policy() string { return a.policy }

// policyFor returns the page's Content-Security-Policy for a request.
func (a *API) policyFor(r *http.Request) string {
	policy := a.policy
	if a.captchaIsOn() {
		provider := a.deps.CaptchaOrigin
		policy = strings.Replace(policy, ownScripts, "frame-src "+provider+"; "+ownScripts+" "+provider, 1)
	}
	if policyHost.MatchString(r.Host) { // Safari 15 does not count the websocket's origin as 'self'
		websockets := " ws://" + r.Host + " wss://" + r.Host
		policy = strings.Replace(policy, ownConnections, ownConnections+websockets, 1)
	}
	return policy
}

func (a *API) captchaIsOn() bool { return a.deps.Captcha.Widget() != nil }
