package oauth

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testprovider"
)

var attempt = Attempt{RedirectURL: "http://localhost/back", State: "state", Verifier: strings.Repeat("v", 43), Nonce: "nonce"}

func start(t *testing.T) (remote *testprovider.Provider, openID, plain *Provider) {
	t.Helper()
	remote = testprovider.Start(t)
	providers, err := Parse(remote.Accounts())
	if err != nil {
		t.Fatal(err)
	}
	return remote, providers[0], providers[1]
}

func signIn(ctx context.Context, t *testing.T, remote *testprovider.Provider, p *Provider) (Person, error) {
	t.Helper()
	address, err := p.Begin(ctx, attempt)
	if err != nil {
		return Person{}, err
	}
	return p.Finish(ctx, attempt, remote.Agree(t, address, "7", "Ann").Query().Get("code"))
}

// These account IDs are stored. If their format changes, people lose their names.
func TestAccountIDs(t *testing.T) {
	remote, openID, plain := start(t)
	remote.SetFault(testprovider.Fault{Claims: map[string]any{"id": int64(1<<60 + 1)}})
	for p, want := range map[*Provider]string{openID: remote.URL + " 7", plain: remote.URL + "/user#id 1152921504606846977"} {
		if got, err := signIn(t.Context(), t, remote, p); err != nil || got != (Person{Account: want, Name: "Ann"}) {
			t.Errorf("%s: got %+v, %v; want account %q", p.ID(), got, err, want)
		}
	}
	fields := map[string]any{"global_name": nil, "username": "d", "login": "h", "given_name": "g"}
	for kind, want := range map[string]Person{"discord": {"discord 7", "d"}, "github": {"github 7", "h"}, "google": {"https://accounts.google.com 7", "g"}} {
		providers, err := Parse([]byte(`[{"provider": "` + kind + `", "id": "x", "client_id": "a", "client_secret": "b"}]`))
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := providers[0].person("7", fields); got != want {
			t.Errorf("%s: got %+v, want %+v", kind, got, want)
		}
	}
}

// The proposed name becomes public and permanent with one press of a button.
func TestContactDetailsAreNotProposed(t *testing.T) {
	_, openID, _ := start(t)
	for _, c := range []struct{ username, name, want string }{
		{"ann@example.org", "Ann Lee", "Ann Lee"},
		{"+15550100", "Ann Lee", "Ann Lee"},
		{"ann@corp", "ann@example.org", ""},
		{"@ann", "Ann Lee", "@ann"},
	} {
		if got, _ := openID.person("7", map[string]any{"preferred_username": c.username, "name": c.name}); got.Name != c.want {
			t.Errorf("%+v: got %q", c, got.Name)
		}
	}
}

func TestRequestsToDiscord(t *testing.T) {
	remote := testprovider.Start(t)
	providers, err := Parse([]byte(`[{"provider": "discord", "client_id": "a", "client_secret": "b"}]`))
	if err != nil {
		t.Fatal(err)
	}
	discord, agents := providers[0], make(chan string, 2)
	for _, address := range []*string{&discord.cfg.TokenURL, &discord.cfg.UserURL} {
		if !strings.HasPrefix(*address, "https://discord.com/api/v10/") {
			t.Errorf("%s names no version", *address)
		}
		*address = remote.URL + testprovider.Token
	}
	remote.SetFault(testprovider.Fault{Path: testprovider.Token, Answer: func(w http.ResponseWriter, r *http.Request) {
		agents <- r.UserAgent()
		w.Header().Set("Content-Type", "application/json")
		w.Write([]byte(`{"access_token": "t", "id": "7"}`))
	}})
	if _, err := discord.Finish(t.Context(), attempt, "code"); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if agent := <-agents; !strings.HasPrefix(agent, "DiscordBot (https://") {
			t.Errorf("got the User-Agent %q", agent)
		}
	}
}

func TestCodeIsExchangedOnce(t *testing.T) {
	postOnly := map[string]any{"token_endpoint_auth_methods_supported": []string{"client_secret_post"}}
	limited := func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "slow down", http.StatusTooManyRequests) }
	for name, c := range map[string]struct {
		fault    testprovider.Fault
		requests int32 // for three sign-ins
		err      string
	}{
		"secret in a header":       {testprovider.Fault{}, 3, ""},
		"secret in the body":       {testprovider.Fault{PostOnly: true, Metadata: postOnly}, 3, ""},
		"in the body, unannounced": {testprovider.Fault{PostOnly: true}, 4, ""},
		"a rate limit":             {testprovider.Fault{Path: testprovider.Token, Answer: limited}, 3, "429"},
	} {
		remote, openID, _ := start(t)
		remote.SetFault(c.fault)
		for range 3 {
			if _, err := signIn(t.Context(), t, remote, openID); (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("%s: got %v, want %q", name, err, c.err)
			}
		}
		if got := remote.Exchanges.Load(); got != c.requests {
			t.Errorf("%s: %d requests, want %d", name, got, c.requests)
		}
	}
	remote, _, plain := start(t)
	if _, err := plain.Finish(t.Context(), attempt, "expired"); err == nil || !strings.Contains(err.Error(), "invalid_grant") || remote.Exchanges.Load() != 1 {
		t.Errorf("an expired code: got %v after %d requests", err, remote.Exchanges.Load())
	}
}

// Discord blocks an address that ignores its limits.
func TestRetryAfterPausesTheProvider(t *testing.T) {
	for _, value := range []string{"600", "600.0", "Mon, 01 Jan 2001 00:10:00 GMT"} {
		remote, _, plain := start(t)
		remote.SetFault(testprovider.Fault{Path: testprovider.Token, Answer: func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Date", "Mon, 01 Jan 2001 00:00:00 GMT")
			w.Header().Set("Retry-After", value)
			w.WriteHeader(http.StatusTooManyRequests)
		}})
		for range 3 {
			_, err := signIn(t.Context(), t, remote, plain)
			if busy, ok := errors.AsType[*BusyError](err); !ok || busy.Wait > 10*time.Minute || busy.Wait < 8*time.Minute {
				t.Errorf("%s: got %v, want a wait of ten minutes", value, err)
			}
		}
		if got := remote.Exchanges.Load(); got != 1 {
			t.Errorf("%s: %d requests, want 1", value, got)
		}
	}
}

// While all slots are taken, a sign-in is told to wait, and keeps its code.
func TestSignInWaitsForASlot(t *testing.T) {
	remote, _, plain := start(t)
	address, err := plain.Begin(t.Context(), attempt)
	if err != nil {
		t.Fatal(err)
	}
	code := remote.Agree(t, address, "7", "Ann").Query().Get("code")
	for range callsMax {
		plain.slots <- struct{}{}
	}
	_, err = plain.Finish(t.Context(), attempt, code)
	if _, busy := errors.AsType[*BusyError](err); !busy || plain.Wait() != pauseMin {
		t.Errorf("got %v and a wait of %v, want %v", err, plain.Wait(), pauseMin)
	}
	<-plain.slots
	if got, err := plain.Finish(t.Context(), attempt, code); err != nil || got.Name != "Ann" || plain.Wait() != 0 {
		t.Errorf("with a free slot: got %+v, %v and a wait of %v", got, err, plain.Wait())
	}
}

func TestShortPauseKeepsTheSignIn(t *testing.T) {
	remote, _, plain := start(t)
	remote.SetFault(testprovider.Fault{Path: testprovider.Token, Answer: func(w http.ResponseWriter, _ *http.Request) {
		remote.SetFault(testprovider.Fault{})
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusServiceUnavailable)
	}})
	if got, err := signIn(t.Context(), t, remote, plain); err != nil || got.Name != "Ann" {
		t.Errorf("got %+v, %v", got, err)
	}
}

// Twitch refuses the scope "profile", and sends a name only if the claims parameter asks for it.
func TestProviderWithoutProfileScope(t *testing.T) {
	remote, openID, _ := start(t)
	remote.SetFault(testprovider.Fault{Metadata: map[string]any{"scopes_supported": []string{"openid"}, "claims_parameter_supported": true}})
	address, err := openID.Begin(t.Context(), attempt)
	_, query, _ := strings.Cut(address, "?")
	if got, _ := url.ParseQuery(query); err != nil || got.Get("scope") != "openid" || got.Get("claims") != `{"id_token":{"preferred_username":null}}` {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestIssuerOfManyTenants(t *testing.T) {
	remote, openID, _ := start(t)
	openID.cfg.Issuer += testprovider.AnyTenant
	metadata := map[string]any{"issuer": remote.URL + "/{tenantid}"}
	for _, c := range []struct{ issuer, tenant, account string }{
		{"/a", "a", remote.URL + "/a 7"},
		{"/b", "b", remote.URL + "/b 7"},
		{"/a", "b", ""},
		{"/", "", ""},
	} {
		remote.SetFault(testprovider.Fault{Metadata: metadata, Claims: map[string]any{"iss": remote.URL + c.issuer, "tid": c.tenant}})
		if got, err := signIn(t.Context(), t, remote, openID); got.Account != c.account || errors.Is(err, ErrIDToken) != (c.account == "") {
			t.Errorf("%+v: got %+v, %v", c, got, err)
		}
	}
}

func TestUnusableProvidersSayWhatToDo(t *testing.T) {
	for want, metadata := range map[string]map[string]any{
		"choose a signing key":                          {"id_token_signing_alg_values_supported": []string{"HS256"}},
		`set issuer to "https://id.example/"`:           {"issuer": "https://id.example/"},
		`set issuer to "https://id.example/{tenantid}"`: {"issuer": "https://id.example/{tenantid}"},
	} {
		remote, openID, _ := start(t)
		remote.SetFault(testprovider.Fault{Metadata: metadata})
		if _, err := openID.Begin(t.Context(), attempt); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestInvalidIDTokensAreRejected(t *testing.T) {
	remote, openID, _ := start(t)
	for _, fault := range []testprovider.Fault{
		{WrongKey: true},
		{Claims: map[string]any{"iss": remote.URL + "/other"}},
		{Claims: map[string]any{"aud": "other"}},
		{Claims: map[string]any{"nonce": "other"}},
		{Claims: map[string]any{"exp": 1}},
	} {
		remote.SetFault(fault)
		if got, err := signIn(t.Context(), t, remote, openID); !errors.Is(err, ErrIDToken) {
			t.Errorf("%+v: got %+v, %v; want ErrIDToken", fault, got, err)
		}
	}
}

func TestInvalidUsersAreRejected(t *testing.T) {
	remote, openID, plain := start(t)
	long := strings.Repeat("x", subjectBytesMax+1)
	for i, claims := range []map[string]any{
		{"id": nil, "sub": nil}, {"id": true, "sub": true}, {"id": long, "sub": long}, {"name": strings.Repeat("x", responseBytesMax)},
	} {
		remote.SetFault(testprovider.Fault{Claims: claims})
		for _, p := range []*Provider{openID, plain} {
			if got, err := signIn(t.Context(), t, remote, p); err == nil {
				t.Errorf("case %d, %s: got account %q, want an error", i, p.ID(), got.Account)
			}
		}
	}
}

func TestSignInWorksAgainAfterAnOutage(t *testing.T) {
	redirect := func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery != "" {
			t.Error("the node followed a redirect")
		}
		http.Redirect(w, r, r.URL.Path+"?moved", http.StatusTemporaryRedirect)
	}
	for _, path := range []string{testprovider.Discovery, testprovider.Token, testprovider.Keys, testprovider.User} {
		for name, answer := range map[string]http.HandlerFunc{"down": testprovider.Down, "nonsense": testprovider.Nonsense, "redirect": redirect} {
			remote, p, plain := start(t)
			if path == testprovider.User {
				p = plain
			}
			remote.SetFault(testprovider.Fault{Path: path, Answer: answer})
			if got, err := signIn(t.Context(), t, remote, p); err == nil {
				t.Errorf("%s is %s: got %+v, want an error", path, name, got)
			}
			remote.SetFault(testprovider.Fault{})
			for deadline := time.Now().Add(time.Minute); ; { // a sign-in may still join the failed fetch of the keys
				if _, err := signIn(t.Context(), t, remote, p); err == nil {
					break
				} else if time.Now().After(deadline) {
					t.Fatalf("after %s was %s: %v", path, name, err)
				}
			}
		}
	}
}

func TestSlowProviderTimesOut(t *testing.T) {
	remote, openID, _ := start(t)
	remote.SetFault(testprovider.Fault{Path: testprovider.Token, Answer: testprovider.Slow})
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	if _, err := signIn(ctx, t, remote, openID); err == nil || ctx.Err() == nil || len(openID.slots) != 0 {
		t.Errorf("got %v and %d slots in use, want a timeout and none", err, len(openID.slots))
	}
}

func TestBadFilesSayWhatToDo(t *testing.T) {
	const client = `"client_id": "a", "client_secret": "hush"`
	for text, want := range map[string]string{
		`{}`:                                     "write a JSON list",
		`[]`:                                     "add a provider",
		`[{"provider": "gitlab"}]`:               "choose discord",
		`[{"provider": "github"}]`:               "client_secret",
		`[{"provider": "oidc", ` + client + `}]`: "issuer must begin",
		`[{"provider": "oidc", "issuer": "http://id.example", ` + client + `}]`:            "issuer must begin",
		`[{"provider": "github", "id_field": "login", ` + client + `}]`:                    "only for the provider oauth2",
		`[{"provider": "github", ` + client + `}, {"provider": "github", ` + client + `}]`: "used twice",
	} {
		if _, err := Parse([]byte(text)); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
