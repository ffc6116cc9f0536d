//go:build integration

package browser

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testfile"
)

const signInElsewhere = "--sign-in-url=https://sso.example.org/in"

// TestPageBehindAProxy runs proxy.test.mjs behind a real proxy, which takes the user's name from the cookie "sso".
func TestPageBehindAProxy(t *testing.T) {
	t.Parallel()
	s := startServer(t, cooldown, "--auth=proxy", "--trusted-proxies=127.0.0.1", signInElsewhere)
	target, err := url.Parse(s.url)
	if err != nil {
		t.Fatal(err)
	}
	proxy := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(target)
		r.SetXForwarded()
		r.Out.Host = r.In.Host
		r.Out.Header.Del("X-Forwarded-User")
		if c, err := r.In.Cookie("sso"); err == nil {
			r.Out.Header.Set("X-Forwarded-User", c.Value)
		}
	}})
	t.Cleanup(proxy.Close)
	runScript(t, s, "proxy.test.mjs", t.ArtifactDir(), "PLACED_PAGE_URL="+proxy.URL, "PLACED_COOKIE=grace")
}

// TestPageWithAJWT runs the same script without a proxy. The cookie holds a JWT.
func TestPageWithAJWT(t *testing.T) {
	t.Parallel()
	secret, file := []byte(rand.Text()+rand.Text()), filepath.Join(t.TempDir(), "secret")
	testfile.Write(t, file, secret)
	s := startServer(t, cooldown, "--auth=jwt", "--jwt-alg=HS256", "--jwt-key-file", file,
		"--jwt-issuer=club", "--jwt-audience=board", "--jwt-cookie=sso", signInElsewhere)
	encode := base64.RawURLEncoding.EncodeToString
	claims := fmt.Appendf(nil, `{"iss":"club","aud":"board","sub":"grace","exp":%d}`, time.Now().Add(time.Hour).Unix())
	payload := encode([]byte(`{"alg":"HS256"}`)) + "." + encode(claims)
	mac := hmac.New(sha256.New, secret)
	mac.Write([]byte(payload))
	runScript(t, s, "proxy.test.mjs", t.ArtifactDir(), "PLACED_PAGE_URL="+s.url, "PLACED_COOKIE="+payload+"."+encode(mac.Sum(nil)))
}
