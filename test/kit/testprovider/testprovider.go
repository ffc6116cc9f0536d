// Package testprovider is an OpenID Connect and OAuth 2.0 provider on loopback, for tests. It checks the client's secret, the redirect
// address and PKCE, and it can be slow, down or wrong. It can also stand in for Discord and Twitch; see Provider.StandIn.
package testprovider

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/oauth2"
)

const clientID, clientSecret = "board", "secret of the board"

// The paths that a node calls.
const (
	Discovery = "/.well-known/openid-configuration"
	Keys      = "/keys"
	Token     = "/token"
	User      = "/user"
)

// AnyTenant may precede each path, as at Microsoft Entra.
const AnyTenant = "/common"

// Fault is how the provider misbehaves. The zero value is no fault.
type Fault struct {
	Path     string // requests for this path go to Answer
	Answer   http.HandlerFunc
	Claims   map[string]any // replace fields of ID tokens and of the user
	WrongKey bool           // signs ID tokens with a key that it does not publish
	Metadata map[string]any // replaces fields of the discovery document
	PostOnly bool           // expects the client's secret in the body instead of a header
}

// Slow answers only after the client has given up.
func Slow(_ http.ResponseWriter, r *http.Request) {
	io.Copy(io.Discard, r.Body)
	<-r.Context().Done()
}

// Down drops the connection.
func Down(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

// Nonsense answers with a web page.
func Nonsense(w http.ResponseWriter, _ *http.Request) {
	io.WriteString(w, "<h1>Under maintenance</h1>")
}

// Provider is a running provider.
type Provider struct {
	URL       string
	Exchanges atomic.Int32 // counts the requests for Token

	key    ed25519.PrivateKey
	fault  atomic.Pointer[Fault]
	codes  sync.Map // code -> grant
	tokens sync.Map // access token -> claims

	members sync.Map // Discord user ID -> member object
	grants  sync.Map // access token of Discord -> grant
}

// grant is a person's consent to one sign-in.
type grant struct {
	request  url.Values
	id, name string
}

// Start runs a provider until the test ends.
func Start(t testing.TB) *Provider {
	p := &Provider{key: newKey()}
	p.SetFault(Fault{})
	server := httptest.NewUnstartedServer(http.HandlerFunc(p.serve))
	p.URL = "http://" + server.Listener.Addr().String()
	server.Start()
	t.Cleanup(func() {
		server.CloseClientConnections()
		server.Close()
	})
	return p
}

// SetFault replaces the fault.
func (p *Provider) SetFault(f Fault) { p.fault.Store(&f) }

// Accounts returns an accounts file that lists this provider twice: as "oidc" and as "oauth2".
func (p *Provider) Accounts() []byte {
	return fmt.Appendf(nil, `[{"provider": "oidc", "client_id": %[2]q, "client_secret": %[3]q, "issuer": %[1]q},
		{"provider": "oauth2", "client_id": %[2]q, "client_secret": %[3]q,
		"auth_url": "%[1]s/authorize", "token_url": "%[1]s/token", "user_url": "%[1]s/user"}]`, p.URL, clientID, clientSecret)
}

// Agree acts as a person who agrees on the sign-in page at address. It returns where the provider sends the browser next.
func (p *Provider) Agree(t testing.TB, address, id, name string) *url.URL {
	t.Helper()
	page, query, _ := strings.Cut(address, "?")
	ours := page == p.URL+"/authorize" || page == discordPage || page == twitchIssuer+"/authorize"
	request, _ := url.ParseQuery(query)
	redirect, err := url.Parse(p.grant(request, id, name))
	if !ours || err != nil || request.Get("client_id") != clientID || request.Get("code_challenge_method") != "S256" {
		t.Fatalf("%q is not a valid sign-in request", address)
	}
	return redirect
}

// grant makes a code, and returns the address that brings it to the board.
func (p *Provider) grant(request url.Values, id, name string) string {
	code := rand.Text()
	p.codes.Store(code, grant{request, id, name})
	return redirectURL(request, "code", code)
}

func redirectURL(request url.Values, key, value string) string {
	return request.Get("redirect_uri") + "?" + url.Values{key: {value}, "state": {request.Get("state")}}.Encode()
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	if r.Host == discordHost || r.Host == twitchHost || strings.HasPrefix(r.URL.Path, discordAPI) {
		p.serveStandIn(w, r)
		return
	}
	var response any
	if r.URL.Path == Token {
		p.Exchanges.Add(1)
	}
	switch fault := p.fault.Load(); strings.TrimPrefix(r.URL.Path, AnyTenant) {
	case fault.Path:
		fault.Answer(w, r)
		return
	case "/authorize":
		yes, no := p.grant(r.URL.Query(), "1", "Ann Lee"), redirectURL(r.URL.Query(), "error", "access_denied")
		fmt.Fprintf(w, `<!doctype html><link rel="icon" href="data:,"><a href="%s">Yes</a> <a href="%s">No</a>`, html.EscapeString(yes), html.EscapeString(no))
		return
	case Discovery:
		metadata := map[string]any{
			"issuer": p.URL, "authorization_endpoint": p.URL + "/authorize", "token_endpoint": p.URL + Token, "jwks_uri": p.URL + Keys,
			"id_token_signing_alg_values_supported": []string{"EdDSA"},
		}
		maps.Copy(metadata, fault.Metadata)
		response = metadata
	case Keys:
		response = map[string]any{"keys": []any{map[string]string{"kty": "OKP", "crv": "Ed25519", "x": encode(p.key.Public().(ed25519.PublicKey))}}}
	case Token:
		if !isClient(r, fault) {
			http.Error(w, "invalid client", http.StatusUnauthorized)
			return
		}
		response = p.exchange(r, fault)
	case User:
		response, _ = p.tokens.Load(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))
	}
	w.Header().Set("Content-Type", "application/json")
	if response == nil {
		w.WriteHeader(http.StatusBadRequest)
		response = map[string]string{"error": "invalid_grant"}
	}
	json.NewEncoder(w).Encode(response)
}

// isClient reports whether the request has the client's ID and secret.
func isClient(r *http.Request, fault *Fault) bool {
	if fault.PostOnly {
		return r.PostFormValue("client_id") == clientID && r.PostFormValue("client_secret") == clientSecret
	}
	id, secret, _ := r.BasicAuth()
	return id == clientID && secret == url.QueryEscape(clientSecret)
}

// exchange returns the tokens for a code, or nil if the request is invalid.
func (p *Provider) exchange(r *http.Request, fault *Fault) any {
	stored, _ := p.codes.LoadAndDelete(r.FormValue("code"))
	g, ok := stored.(grant)
	if !ok || r.FormValue("redirect_uri") != g.request.Get("redirect_uri") ||
		oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier")) != g.request.Get("code_challenge") {
		return nil
	}
	claims := map[string]any{
		"iss": p.URL, "aud": clientID, "exp": time.Now().Add(time.Hour).Unix(), "nonce": g.request.Get("nonce"),
		"sub": g.id, "id": g.id, "name": g.name,
	}
	maps.Copy(claims, fault.Claims)
	key := p.key
	if fault.WrongKey {
		key = newKey()
	}
	payload, _ := json.Marshal(claims)
	signed := encode([]byte(`{"alg":"EdDSA"}`)) + "." + encode(payload)
	access := rand.Text()
	p.tokens.Store(access, claims)
	return map[string]string{"token_type": "Bearer", "access_token": access, "id_token": signed + "." + encode(ed25519.Sign(key, []byte(signed)))}
}

func newKey() ed25519.PrivateKey {
	_, key, _ := ed25519.GenerateKey(nil)
	return key
}

func encode(b []byte) string { return base64.RawURLEncoding.EncodeToString(b) }
