package auth

import (
	"crypto/hmac"
	"encoding/base64"
	"encoding/binary"
	"net/http"
	"slices"
	"time"
)

// stepTTL is how long somebody may take at the provider, and then to choose a name. After that they start again.
const stepTTL = 10 * time.Minute

// The steps of signing in with an account, and what their cookies hold.
const (
	stepAttempt = "attempt" // the random secret of a visit to the provider
	stepAccount = "account" // the verified account that has no name yet
	stepCaptcha = "captcha" // that account, once it has passed the captcha
)

// stepUsers is the step from a sign-out to the next sign-in. See browserBans.
const stepUsers = "users"

// stepCookie is a signed cookie that carries a value from one request of a sign-in to the next.
// So each request can reach another node.
type stepCookie struct {
	step    string
	name    string
	ttl     time.Duration
	signer  *Signer
	cookies *Cookies
}

func (c *Cookies) forStep(step string) stepCookie {
	name := c.signer.CookieName() + "_" + step
	return stepCookie{step: step, name: name, ttl: stepTTL, signer: c.signer, cookies: c}
}

// Get returns the cookie's value, or "" if it is missing or invalid.
func (c stepCookie) Get(r *http.Request) string {
	cookie, err := r.Cookie(c.name)
	if err != nil {
		return ""
	}
	return c.signer.openStep(c.step, cookie.Value, time.Now())
}

// Set stores a value for the cookie's ttl.
func (c stepCookie) Set(w http.ResponseWriter, r *http.Request, value string) {
	sealed := c.signer.sealStep(c.step, value, time.Now().Add(c.ttl))
	c.cookies.set(w, r, c.name, sealed, int(c.ttl/time.Second))
}

// Delete deletes the cookie.
func (c stepCookie) Delete(w http.ResponseWriter, r *http.Request) { c.cookies.delete(w, r, c.name) }

// sealStep returns base64url of a MAC, the expiry in Unix seconds, and the value.
func (s *Signer) sealStep(step, value string, expires time.Time) string {
	payload := binary.BigEndian.AppendUint64(nil, uint64(expires.Unix()))
	payload = append(payload, value...)
	mac := s.derive(step, string(payload))
	return base64.RawURLEncoding.EncodeToString(slices.Concat(mac, payload))
}

// openStep returns the value that sealStep has sealed for this step, or "" if it is forged or has expired.
func (s *Signer) openStep(step, sealed string, now time.Time) string {
	const expiryBytes = 8
	raw, err := base64.RawURLEncoding.DecodeString(sealed)
	if err != nil || len(raw) < macBytes+expiryBytes {
		return ""
	}
	mac, payload := raw[:macBytes], raw[macBytes:]
	expires := int64(binary.BigEndian.Uint64(payload))
	if !hmac.Equal(mac, s.derive(step, string(payload))) || now.Unix() >= expires {
		return ""
	}
	return string(payload[expiryBytes:])
}
