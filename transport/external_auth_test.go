package transport

import (
	"encoding/binary"
	"strings"
	"sync"
	"testing"
	"time"

	gojwt "github.com/golang-jwt/jwt/v5"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

var providerSecret = []byte("the provider's secret, which has 32 bytes")

// newJWT returns a token of the identity provider.
func newJWT(t testing.TB, user string, ttl time.Duration) string {
	t.Helper()
	text, err := gojwt.NewWithClaims(gojwt.SigningMethodHS256, gojwt.MapClaims{
		"iss": "provider", "aud": "board", "sub": user, "exp": time.Now().Add(ttl).Unix(),
	}).SignedString(providerSecret)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// startJWT is start with an identity provider.
func startJWT(t *testing.T, change func(*Config)) *harness {
	t.Helper()
	return start(t, func(c *Config) {
		useJWT(c)
		if change != nil {
			change(c)
		}
	})
}

// useJWT makes a server accept the tokens of newJWT.
func useJWT(c *Config) {
	cfg := jwt.DefaultConfig()
	cfg.Algorithm, cfg.Secret, cfg.Issuer, cfg.Audience, cfg.Leeway = jwt.HS256, providerSecret, "provider", "board", 0
	c.Auth, c.JWT = auth.JWT, cfg
}

// TestJWTSignIn signs in by bearer token, turns it into a cookie, and places with both.
func TestJWTSignIn(t *testing.T) {
	h := startJWT(t, func(cfg *Config) { cfg.SignInURL = "https://login.example.org/" })
	bearer := "Authorization: Bearer " + newJWT(t, "Zoë", time.Hour)
	if m, status := h.me(bearer); status != 200 || m.User != "Zoë" || m.Anonymous {
		t.Errorf("unexpected response: %d %+v", status, m)
	}
	got, cookie := wantSignIn(t, h.do("POST", "/api/v1/session", "", bearer))
	if got.User != "Zoë" || cookie.MaxAge < 3500 || cookie.MaxAge > 3600 {
		t.Errorf("got %+v %+v", got, cookie)
	}
	ours := h.cookieOf(cookie.Value)
	if m, _ := h.me(ours); m.User != "Zoë" {
		t.Errorf("by cookie: %+v", m)
	}
	ws := h.dial(ours, "Origin: "+h.url)
	next(t, ws)
	send(t, ws, &wire.Place{Turn: 1, Nonce: 2, X: 3, Y: 4, Colour: 5})
	h.awaitMessages(1)
	res := h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, bearer, "Idempotency-Key: a", contentJSON)
	if _, placed := h.fake.state(); res.StatusCode != 200 || placed != 1 {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	if body := string(h.do("GET", "/api/v1/config", "").body); !strings.Contains(body, `"auth":"jwt","sign_in_url":"https://login.example.org/"`) {
		t.Errorf("config %s", body)
	}
	for _, path := range []string{"/api/v1/anonymous", "/api/login/ann", "/api/v1/invite"} {
		wantProblem(t, path, h.do("POST", path, ""), 403, problem.Auth)
	}
	if res := h.do("GET", "/", "", "Sec-Fetch-Dest: document"); len(res.Cookies()) != 0 {
		t.Error("the page hands out an identity")
	}
	if cookies := h.do("POST", "/api/logout", "", ours).Cookies(); len(cookies) != 1 || cookies[0].MaxAge >= 0 {
		t.Errorf("signing out leaves %v", cookies)
	}
	h.wantCount(1, "placed_sign_ins_total", "token")
}

// TestInvalidJWTs sends bad tokens by every way; each is answered and counted, and nothing reaches the board.
func TestInvalidJWTs(t *testing.T) {
	h := startJWT(t, func(cfg *Config) { cfg.JWTCookie = "provider_token" })
	// A token that the same board issued under open sign-in.
	open := auth.NewSigner(testKey, auth.Open).Seal(auth.Identity{User: "Zoë", Expires: time.Now().Add(time.Hour)})
	invited := auth.NewSigner(testKey, auth.Invite).Seal(auth.Identity{User: "Zoë", Expires: time.Now().Add(time.Hour)})
	for name, c := range map[string]struct{ token, reason string }{
		"expired":          {newJWT(t, "Zoë", -time.Minute), "expired"},
		"cut":              {newJWT(t, "Zoë", time.Hour)[:60], string(jwt.ReasonMalformed)},
		"forged":           {newJWT(t, "Zoë", time.Hour) + "A", "forged"},
		"huge":             {strings.Repeat("a.", jwt.TokenBytesMax/2+1), string(jwt.ReasonLong)},
		"reserved name":    {newJWT(t, "anon-x", time.Hour), string(jwt.ReasonUser)},
		"from open mode":   {open, "forged"},
		"from invite mode": {invited, "forged"},
	} {
		before := h.count("placed_bad_tokens_total", c.reason)
		auth := "Authorization: Bearer " + c.token
		wantProblem(t, name, h.do("GET", "/api/v1/me", "", auth), 401, problem.Token)
		wantProblem(t, name, h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, auth, "Idempotency-Key: a", contentJSON), 401, problem.Token)
		if _, res, err := h.tryDial(auth); err == nil || res == nil || res.StatusCode != 401 {
			t.Errorf("%s: a session: %v", name, err)
		}
		if n := h.count("placed_bad_tokens_total", c.reason); n != before+3 {
			t.Errorf("%s: %v counted as %s", name, n-before, c.reason)
		}
		if c.token == open || c.token == invited {
			continue
		}
		wantProblem(t, name, h.do("POST", "/api/v1/session", "", auth), 401, problem.Token)
		if m, status := h.me("Cookie: provider_token=" + c.token); status != 200 || m.User != "" {
			t.Errorf("%s, in the provider's cookie: %d %+v", name, status, m)
		}
	}
	wantProblem(t, "no token", h.do("POST", "/api/v1/session", ""), 401, problem.Token)
	if m, _ := h.me("Cookie: provider_token=" + newJWT(t, "Zoë", time.Hour)); m.User != "Zoë" {
		t.Errorf("the provider's cookie: %+v", m)
	}
	h.wantNothingReceived()
	if strings.Contains(h.logs.String(), "eyJ") {
		t.Error("a token is logged")
	}
}

// A player whose cookie cannot be checked must be told to try again. Otherwise the page sends them away to sign in.
func TestJWTCookieWhileTheStoreIsDown(t *testing.T) {
	core := mem.NewData()
	startNamed(t, core, auth.Open, nil).join("Ann") // once a name has a row, looking up a name reads the store
	st := mem.NewShared(core)
	useCookie := func(cfg *Config) {
		useJWT(cfg)
		cfg.JWTCookie = "provider_token"
	}
	h := startWith(t, useCookie, func(deps *Deps) { deps.Names = openRegistry(t, st, auth.JWT) })
	cookie := "Cookie: provider_token=" + newJWT(t, "Zoë", time.Hour)

	st.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(store.ErrBusy) })
	res := h.do("GET", "/api/v1/me", "", cookie)
	wantProblem(t, "the store is down", res, 503, "store")
	if len(res.Cookies()) > 0 {
		t.Errorf("got the cookies %v, want none", res.Cookies())
	}

	st.SetScript(nil)
	if me, status := h.me(cookie); status != 200 || me.User != "Zoë" {
		t.Errorf("after the outage: %d %+v", status, me)
	}
}

// TestSessionOutlivesItsToken places on a session whose token has ended.
func TestSessionOutlivesItsToken(t *testing.T) {
	bubbleHTTP(t, useJWT, func(t *testing.T, h *harness) {
		const lifetime = 2 * time.Second
		ws := h.dial("Authorization: Bearer " + newJWT(t, "Zoë", lifetime))
		next(t, ws)
		send(t, ws, &wire.Place{Turn: 1, Nonce: 2, X: 3, Y: 4, Colour: 5})
		h.awaitMessages(1) // the fake gets it, and does not reply
		<-time.After(lifetime)
		send(t, ws, &wire.Place{Turn: 1, Nonce: 3, X: 3, Y: 4, Colour: 5})
		if answer, ok := next(t, ws).(*wire.Placed); !ok || answer.Nonce != 3 || answer.Code != board.CodeSignIn {
			t.Errorf("got %+v, want the second placement refused", answer)
		}
		if n := h.count("placed_ws_bad_messages_total", "signed_out"); n != 1 {
			t.Errorf("%v messages were counted as signed out, want 1", n)
		}
	})
}

// TestProxySignIn takes the user from a header of a trusted proxy, and of nobody else.
func TestProxySignIn(t *testing.T) {
	trusted := func(prefix string) func(*Config) {
		return func(cfg *Config) {
			cfg.Auth, cfg.AuthHeader = auth.Proxy, "Remote-User"
			cfg.TrustedProxies = prefixes(prefix)
		}
	}
	h := start(t, trusted("127.0.0.0/8"))
	if m, status := h.me("Remote-User: Zoë"); status != 200 || m.User != "Zoë" {
		t.Errorf("unexpected response: %d %+v", status, m)
	}
	if m, status := h.me("Remote-User: Zoë", "X-Forwarded-For: 192.0.2.1"); status != 200 || m.User != "Zoë" {
		t.Errorf("with an address: %d %+v", status, m)
	}
	for _, none := range [][]string{nil, {"Remote-User: "}, {"Cookie: " + auth.CookieName + "=" + h.token("ann")}} {
		if m, status := h.me(none...); status != 200 || m.User != "" {
			t.Errorf("%q: %d %+v", none, status, m)
		}
	}
	ws := h.dial("Remote-User: Zoë", "Origin: "+h.url)
	next(t, ws)
	send(t, ws, &wire.Place{Turn: 1, Nonce: 2, X: 3, Y: 4, Colour: 5})
	h.awaitMessages(1)
	wantProblem(t, "twice", h.do("GET", "/api/v1/me", "", "Remote-User: ann", "Remote-User: bob"), 403, problem.Proxy)
	wantProblem(t, "no name", h.do("GET", "/api/v1/me", "", "Remote-User: "+strings.Repeat("x", 49)), 422, problem.UserName)
	wantProblem(t, "a reserved name", h.do("GET", "/api/v1/me", "", "Remote-User: anon-x"), 422, problem.UserName)
	if _, res, err := h.tryDial("Remote-User: Zoë", "Origin: https://evil.example"); err == nil || res.StatusCode != 403 {
		t.Errorf("a foreign page opens a session of the proxy's user: %v", err)
	}

	untrusted := start(t, trusted("10.0.0.0/8"))
	for _, header := range [][]string{{"Remote-User: Zoë"}, {"Remote-User: Zoë", "X-Forwarded-For: 10.0.0.1"}, {"remote-user: Zoë"}} {
		wantProblem(t, "an untrusted proxy", untrusted.do("GET", "/api/v1/me", "", header...), 403, problem.Proxy)
	}
	if _, res, err := untrusted.tryDial("Remote-User: Zoë"); err == nil || res.StatusCode != 403 {
		t.Errorf("a session through an untrusted proxy: %v", err)
	}
	untrusted.wantCount(4, "placed_bad_tokens_total", "untrusted")
	if m, status := untrusted.me(); status != 200 || m.User != "" {
		t.Errorf("a spectator: %d %+v", status, m)
	}
}

// TestProxySessionsReauthenticate opens a thousand sessions at once behind a proxy that signs people in, as after a restart. Each is asked to
// connect again, spread over minutes, and closed within ten minutes if it stays. A spectator may stay.
func TestProxySessionsReauthenticate(t *testing.T) {
	const sessions = 1000
	bubble(t, func(cfg *Config) {
		cfg.Auth, cfg.AuthHeader, cfg.TrustedProxies = auth.Proxy, "Remote-User", prefixes("192.0.2.1/32")
		cfg.Unlimited = cfg.TrustedProxies
	}, func(t *testing.T, b *bubbleServer) {
		began := time.Now()
		var all sync.WaitGroup
		moved, closed := make([]time.Duration, sessions), make([]time.Duration, sessions)
		for i := range sessions {
			r := b.dial(t, "Remote-User: ann")
			all.Go(func() { moved[i], closed[i] = r.ignoreMove(t, began) })
		}
		spectator := b.dial(t)
		time.AfterFunc(time.Hour, func() { spectator.Close() })
		if moved, closed := spectator.ignoreMove(t, began); moved != 0 || closed != 0 {
			t.Errorf("a spectator was asked to connect again after %v and closed after %v", moved, closed)
		}
		all.Wait()
		minutes := map[int]int{}
		for i := range sessions {
			minutes[int(moved[i]/time.Minute)]++
			if closed[i] != moved[i]+time.Minute || closed[i] > 10*time.Minute {
				t.Errorf("asked to connect again after %v, closed after %v", moved[i], closed[i])
			}
		}
		for minute := 5; minute < 9; minute++ {
			if n := minutes[minute]; n < 150 || n > 350 {
				t.Errorf("of %d sessions %d were asked in minute %d, want about 250: %v", sessions, n, minute, minutes)
			}
		}
	})
}

// ignoreMove answers pings and does nothing else until the connection ends. It returns when the node asked to connect again, and when it
// closed for that reason.
func (r *rawConn) ignoreMove(t *testing.T, began time.Time) (moved, closed time.Duration) {
	r.readFrame() // hello
	for {
		op, payload, err := r.awaitFrame()
		switch {
		case err != nil:
			return moved, closed
		case op == opPing:
			r.Write(frame(0x8a, nil))
		case op == opClose:
			if code := binary.BigEndian.Uint16(payload); code != wire.CloseRestart {
				t.Errorf("closed with %d, want %v", code, wire.CloseRestart)
			}
			closed = time.Since(began)
			r.Close()
		default:
			if m, err := wire.DecodeServer(payload); err != nil {
				t.Error(err)
			} else if move, ok := m.(*wire.Move); ok && move.WithinMs == 60_000 {
				moved = time.Since(began)
			}
		}
	}
}
