package transport

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/services/people/captchas"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testcaptcha"
	"github.com/placed-board/placed/test/kit/testprovider"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/problem"
)

// captchaKeys gives a node the keys of a stand-in, and limits its clients.
func captchaKeys(provider *testcaptcha.Server, secret string) func(*Config) {
	return func(cfg *Config) {
		cfg.Captcha, cfg.Unlimited = captcha.Config{SiteKey: testcaptcha.SiteKey, Secret: secret, Origin: provider.URL}, nil
	}
}

// startCaptcha starts a node whose captcha is still off.
func startCaptcha(t *testing.T) (*harness, *testcaptcha.Server) {
	provider := testcaptcha.Start(t)
	return startNamed(t, mem.NewData(), auth.Open, captchaKeys(provider, testcaptcha.Secret)), provider
}

// startCaptchaOn starts a node whose captcha is on, and which records used tokens in st.
func startCaptchaOn(t *testing.T, provider *testcaptcha.Server, st store.Store) *harness {
	h := startWith(t, captchaKeys(provider, testcaptcha.Secret), func(d *Deps) { d.Captchas = captchas.NewUsedTokens(st) })
	h.patchSettings(`"captcha":true`)
	return h
}

func solved(provider *testcaptcha.Server) string { return "Placed-Captcha: " + provider.Token() }

func (h *harness) newGuest(header ...string) response {
	return h.do("POST", "/api/v1/anonymous", "", header...)
}

func TestCaptchaGuardsEveryNewIdentity(t *testing.T) {
	h, provider := startCaptcha(t)
	ann := h.authHeader(h.login("Ann"))
	h.patchSettings(`"captcha":true`)
	for what, join := range map[string]func(token string) response{
		"anonymous":     func(token string) response { return h.newGuest(token) },
		"a name":        func(token string) response { return h.login("Bob", token) },
		"a program":     func(token string) response { return h.do("POST", "/api/login/bot", "", token) },
		"a second name": func(token string) response { return h.login("Cyd", ann, token) },
	} {
		for _, token := range []string{"", "invented", strings.Repeat("x", 2049)} {
			wantProblem(t, what, join("Placed-Captcha: "+token), 403, problem.Captcha)
		}
		token := solved(provider)
		wantStatus(t, what, join(token), 200)
		wantContain(t, wantProblem(t, "a token used twice", h.newGuest(token), 403, problem.Captcha).Detail, "used before")
	}
	for _, path := range []string{"/", "/place"} {
		if res := h.do("GET", path, "", "Accept: text/html"); res.StatusCode != 200 || len(res.Cookies()) > 0 {
			t.Errorf("%s: got %d with the cookies %v, want the page without an identity", path, res.StatusCode, res.Cookies())
		}
	}
	for _, path := range []string{"/api/login", "/api/login/old", "/post/login"} {
		if res := h.do("POST", path, "user=old&passwd=x", contentForm); len(res.Cookies()) > 0 || !strings.Contains(string(res.body), "captcha") {
			t.Errorf("%s: got %s, want a refusal that names the captcha", path, res.body)
		}
	}
}

func TestCaptchaAsksNobodyElse(t *testing.T) {
	h, provider := startCaptcha(t)
	early := h.authHeader(h.newGuest())
	h.do("POST", "/api/login", "user=old&passwd=x", contentForm)
	h.patchSettings(`"captcha":true`)
	newcomer := h.authHeader(h.newGuest(solved(provider)))
	if res := h.do("POST", "/api/login", "user=old&passwd=x", contentForm); len(res.Cookies()) == 0 {
		t.Errorf("a program cannot come back with its password: %s", res.body)
	}
	for what, who := range map[string]string{
		"an earlier visitor":     h.authHeader(h.newGuest(early)),
		"a newcomer with a name": h.authHeader(h.login("Bob", newcomer)),
		"an invited bot":         bearerHeader(h.useLink(h.invite(`{"names":["Bot"]}`))),
	} {
		wantStatus(t, what, h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, who, contentJSON, "Idempotency-Key: a"), 200)
	}
	if calls := provider.Calls.Load(); calls != 1 {
		t.Errorf("the provider got %d calls, want one for the newcomer", calls)
	}
}

// Without keep_names, a name is an identity of its own. One captcha must not give one such name on each node.
func TestCaptchaGivesOneIdentityOnAllNodes(t *testing.T) {
	provider, core := testcaptcha.Start(t), mem.NewData()
	keys := captchaKeys(provider, testcaptcha.Secret)
	first, second := startNamed(t, core, auth.Open, keys), startNamed(t, core, auth.Open, keys)
	first.patchSettings(`"captcha":true,"keep_names":false`)
	second.patchSettings(`"captcha":true,"keep_names":false`)
	used := solved(provider)
	guest := first.authHeader(first.newGuest(used))
	for _, node := range []*harness{first, second} {
		wantProblem(t, "a name without a captcha", node.login("Ann", guest), 403, problem.Captcha)
		wantProblem(t, "a name with the same captcha", node.login("Ann", guest, used), 403, problem.Captcha)
	}
	ann := first.authHeader(first.login("Ann", guest, solved(provider)))
	second.wantMe(ann, "Ann/")
	wantProblem(t, "another name on another node", second.login("Bob", guest), 403, problem.Captcha)
}

func TestNewAccountSolvesOneCaptcha(t *testing.T) {
	accounts, provider := testprovider.Start(t), testcaptcha.Start(t)
	ann := startAccountsAt(t, accounts, accounts.Accounts(), captchaKeys(provider, testcaptcha.Secret))
	ann.follow(ann.agree("oidc", "1"), "/#name=Ann+Lee", "")
	wantStatus(t, "before the captcha", ann.choose("Ann"), 200)
	for _, node := range ann.nodes {
		node.patchSettings(`"captcha":true`)
	}
	eve := ann.another()
	eve.follow(eve.agree("oidc", "2"), "/#name=Ann+Lee", "")
	wantProblem(t, "no token", eve.choose("Eve"), 403, problem.Captcha)
	wantProblem(t, "Ann's name", eve.choose("Ann", solved(provider)), 409, problem.NameTaken)
	wantStatus(t, "another name", eve.choose("Eve"), 200)
	eve.follow(eve.agree("oidc", "3"), "/#name=Ann+Lee", "Eve")
	wantProblem(t, "another account in the same browser", eve.choose("Mal"), 403, problem.Captcha)
	phone := ann.another()
	phone.follow(phone.agree("oidc", "1"), "/#sign-in=done", "Ann")
}

// A private board checks a stranger again before it says that a name is taken. That must not use their token twice.
func TestCaptchaIsCheckedOncePerRequest(t *testing.T) {
	h, provider := startCaptcha(t)
	h.authHeader(h.login("Ann"))
	h.patchSettings(`"captcha":true,"private":true`)
	wantProblem(t, "a stranger", h.login("ann", h.roomCode()), 403, problem.Captcha)
	wantProblem(t, "a person", h.login("ann", h.roomCode(), solved(provider)), 409, problem.NameTaken)
}

// The provider answers only when it has all calls, so they are really made at once.
func TestCaptchaAdmitsAClassAtOnce(t *testing.T) {
	const pupils = 40
	h, provider := startCaptcha(t)
	h.patchSettings(`"captcha":true`)
	answer := make(chan struct{})
	provider.Before.Store(new(func(http.ResponseWriter) bool { <-answer; return true }))
	var class sync.WaitGroup
	defer class.Wait()
	defer close(answer)
	for range pupils {
		token := solved(provider)
		class.Go(func() { wantStatus(t, "a pupil", h.newGuest(token), 200) })
	}
	eventually(t, "the provider has all calls", func() bool { return provider.Calls.Load() == pupils })
}

// The provider gets all copies of a token at once, from two nodes, and accepts each of them.
func TestCopiesOfATokenGiveOneIdentity(t *testing.T) {
	const copies = 6
	provider, data := testcaptcha.Start(t), mem.NewData()
	nodes := []*harness{
		startCaptchaOn(t, provider, mem.NewShared(data)),
		startCaptchaOn(t, provider, mem.NewShared(data)),
	}
	provider.AcceptsCopies.Store(true)
	answer := make(chan struct{})
	release := sync.OnceFunc(func() { close(answer) })
	defer release()
	provider.Before.Store(new(func(http.ResponseWriter) bool { <-answer; return true }))

	token := solved(provider)
	var requests sync.WaitGroup
	var admitted atomic.Int64
	for i := range copies {
		requests.Go(func() {
			res := nodes[i%2].newGuest(token)
			if res.StatusCode == 200 {
				admitted.Add(1)
				return
			}
			wantContain(t, wantProblem(t, "a copy", res, 403, problem.Captcha).Detail, "used before")
		})
	}
	eventually(t, "the provider has all calls", func() bool { return provider.Calls.Load() == copies })
	release()
	requests.Wait()
	if got := admitted.Load(); got != 1 {
		t.Errorf("one token gave %d identities", got)
	}
	for _, node := range nodes {
		wantStatus(t, "another token", node.newGuest(solved(provider)), 200)
	}
}

// A false token never reaches the store. A true one is refused as "unavailable" if the store fails, and the staff is warned.
func TestCaptchaNeedsTheStore(t *testing.T) {
	provider, st := testcaptcha.Start(t), mem.New()
	h := startCaptchaOn(t, provider, st)
	var calls atomic.Int64
	st.SetScript(func(mem.Call) mem.Outcome {
		calls.Add(1)
		return mem.Refuse(store.ErrFull)
	})
	wantProblem(t, "a false token", h.newGuest("Placed-Captcha: invented"), 403, problem.Captcha)
	if got := calls.Load(); got != 0 {
		t.Errorf("a false token cost %d calls of the store", got)
	}
	wantProblem(t, "a true token", h.newGuest(solved(provider)), 503, problem.CaptchaUnavailable)
	wantContain(t, strings.Join(h.Warnings(), "\n"), store.ErrFull.Error())
	st.SetScript(nil)
	wantStatus(t, "after the failure", h.newGuest(solved(provider)), 200)
}

func TestCaptchaLimitsFalseTokens(t *testing.T) {
	provider := testcaptcha.Start(t)
	h := startNamed(t, mem.NewData(), auth.Open, func(cfg *Config) {
		captchaKeys(provider, testcaptcha.Secret)(cfg)
		cfg.RequestsPerSecond = countMax
	})
	h.patchSettings(`"captcha":true`)
	for range 2000 {
		if res := h.newGuest("Placed-Captcha: " + strings.Repeat("x", 2049)); res.StatusCode != 403 {
			wantContain(t, wantProblem(t, "too many", res, 429, "rate").Detail, "captchas")
			return
		}
	}
	t.Error("a network can send any number of false tokens")
}

func TestCaptchaOutageRefusesOnlyNewcomers(t *testing.T) {
	h, provider := startCaptcha(t)
	ann := h.authHeader(h.login("Ann"))
	h.patchSettings(`"captcha":true`)
	for warning, answer := range map[string]func(http.ResponseWriter){
		"502 without a verdict": func(w http.ResponseWriter) { http.Error(w, "<h1>Bad gateway</h1>", http.StatusBadGateway) },
		"internal-error":        func(w http.ResponseWriter) { w.Write([]byte(`{"success":false,"error-codes":["internal-error"]}`)) },
		"200 with the errors":   func(w http.ResponseWriter) { w.Write([]byte(`{}`)) },
		"siteverify":            func(http.ResponseWriter) { panic(http.ErrAbortHandler) },
	} {
		provider.Before.Store(new(func(w http.ResponseWriter) bool { answer(w); return false }))
		wantProblem(t, warning, h.newGuest(solved(provider)), 503, problem.CaptchaUnavailable)
		wantContain(t, strings.Join(h.Warnings(), "\n"), warning)
	}
	wantStatus(t, "a player", h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, ann, contentJSON, "Idempotency-Key: a"), 200)
	provider.Before.Store(nil)
	wantStatus(t, "after the outage", h.newGuest(solved(provider)), 200)
	if warning := h.auth.Captcha.Warning(); warning != "" {
		t.Errorf("the warning stays: %s", warning)
	}

	mistyped := startNamed(t, mem.NewData(), auth.Open, captchaKeys(provider, "mistyped"))
	mistyped.patchSettings(`"captcha":true`)
	wantProblem(t, "a wrong secret", mistyped.anonymous(solved(provider)), 503, problem.CaptchaUnavailable)
	wantContain(t, mistyped.auth.Captcha.Warning(), "does not accept the secret key")
}

// A captcha from another site is refused, but each name under which people reach the board works.
func TestCaptchaMustBeSolvedAtTheBoard(t *testing.T) {
	const sameOrigin = "Sec-Fetch-Site: same-origin"
	provider := testcaptcha.Start(t)
	keys := captchaKeys(provider, testcaptcha.Secret)
	unnamed := startNamed(t, mem.NewData(), auth.Open, keys)
	named := startNamed(t, mem.NewData(), auth.Open, func(cfg *Config) {
		keys(cfg)
		cfg.PublicURL = "https://board.example/place"
		cfg.AllowedOrigins, cfg.EmbedOrigins = []string{"https://friend.example"}, []string{"https://frame.example"}
	})
	unnamed.patchSettings(`"captcha":true`)
	named.patchSettings(`"captcha":true`)
	for _, c := range []struct {
		node             *harness
		solvedAt, header string
		want             int
	}{
		{named, "board.example", sameOrigin, 200},
		{named, "friend.example", sameOrigin, 200},
		{named, "frame.example", sameOrigin, 200},
		{named, "127.0.0.1", sameOrigin, 200}, // the request's Host
		{named, "other.example", "Origin: https://other.example", 403},
		{named, "other.example", "X-Forwarded-Host: other.example", 403},
		{unnamed, "proxy.example", "Origin: https://proxy.example", 200},
		{unnamed, "proxy.example", "X-Forwarded-Host: proxy.example", 200},
		{unnamed, "other.example", "Origin: https://proxy.example", 403},
	} {
		provider.Before.Store(new(func(w http.ResponseWriter) bool {
			fmt.Fprintf(w, `{"success":true,"hostname":%q}`, c.solvedAt)
			return false
		}))
		res := c.node.newGuest(solved(provider), sameOrigin, c.header)
		wantStatus(t, c.solvedAt+" with "+c.header, res, c.want)
		if c.want == 403 {
			wantContain(t, string(res.body), "was solved at")
		}
	}
}

func TestStatusWarnsOfUselessCaptchaKeys(t *testing.T) {
	h, provider := startCaptcha(t)
	h.patchSettings(`"captcha":true`)
	for range 10 {
		h.newGuest("Placed-Captcha: invented")
	}
	wantContain(t, strings.Join(h.Warnings(), "\n"), "rejected every recent captcha")
	wantStatus(t, "a person", h.newGuest(solved(provider)), 200)
	if warning := h.auth.Captcha.Warning(); warning != "" || h.logs.Count("test keys") > 0 {
		t.Errorf("with working keys: got the warning %q, or one about test keys in the log", warning)
	}

	h = startNamed(t, mem.NewData(), auth.Open, captchaKeys(provider, "1x0000000000000000000000000000000AA"))
	if warning := h.auth.Captcha.Warning(); warning != "" || h.logs.Count("test keys") != 1 {
		t.Errorf("test keys while the captcha is off: got the warning %q, want only a line in the log", warning)
	}
	h.patchSettings(`"captcha":true`)
	wantContain(t, strings.Join(h.Warnings(), "\n"), "test keys")
}

func TestPageNamesTheProviderOnlyWhileTheCaptchaIsOn(t *testing.T) {
	h, provider := startCaptcha(t)
	off := h.do("GET", "/", "")
	if all := off.Header.Get("Content-Security-Policy") + string(h.do("GET", "/api/v1/config", "").body); strings.Contains(all, provider.URL) {
		t.Errorf("the captcha is off, but the page may use it: %s", all)
	}
	h.patchSettings(`"captcha":true`)
	on := h.do("GET", "/", "", "If-None-Match: "+off.Header.Get("ETag"))
	wantStatus(t, "the page that was cached with the old policy", on, 200)
	wantContain(t, on.Header.Get("Content-Security-Policy"), "frame-src "+provider.URL+"; script-src 'self' "+provider.URL)
	wantContain(t, string(h.do("GET", "/api/v1/sign-in", "").body), `"site_key":"site-key"`)
}
