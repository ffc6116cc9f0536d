package captcha

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/google/uuid"

	"github.com/placed-board/placed/services/people/captchas"
	"github.com/placed-board/placed/store/mem"
)

const (
	testSiteKey = "1x00000000000000000000AA"
	testSecret  = "1x0000000000000000000000000000000AA"
	passes      = `{"success":true,"hostname":"board.example"}`
)

var board = []string{"board.example"}

// provider stands in for Turnstile within the process. It returns a status and a body, or 0 for a broken connection.
type provider func(idempotencyKey string) (int, string)

func (p provider) RoundTrip(r *http.Request) (*http.Response, error) {
	status, body := p(r.PostFormValue("idempotency_key"))
	if status == 0 {
		return nil, io.ErrUnexpectedEOF
	}
	w := httptest.NewRecorder()
	w.WriteHeader(status)
	w.WriteString(body)
	return w.Result(), nil
}

func (p provider) verifier(secret string) *Verifier {
	v := NewVerifier(Config{SiteKey: "site", Secret: secret, Origin: "http://localhost"}, captchas.NewUsedTokens(mem.New()))
	v.client.Transport = p
	return v
}

func TestOnlyPassingErrorsAreRetried(t *testing.T) {
	for _, c := range []struct {
		status  int
		body    string
		retried bool
	}{
		{0, "", true},
		{502, "<h1>Bad gateway</h1>", true},
		{503, `{}`, true},
		{200, `{"error-codes":["internal-error"]}`, true},
		{200, `{"error-codes":["timeout-or-duplicate"]}`, false},
		{400, `{"error-codes":["invalid-input-secret"]}`, false},
		{400, `{"error-codes":["bad-request"]}`, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			for _, failures := range []int{attemptsMax - 1, attemptsMax} {
				calls := 0
				err := provider(func(string) (int, string) {
					calls++
					if calls <= failures {
						return c.status, c.body
					}
					return 200, passes
				}).verifier("secret").Verify(t.Context(), "token", board)
				wantCalls := 1
				if c.retried {
					wantCalls = attemptsMax
				}
				if wantPass := failures < wantCalls; calls != wantCalls || (err == nil) != wantPass {
					t.Errorf("%+v, %d times: got %v after %d calls", c, failures, err, calls)
				}
			}
		})
	}
}

// The provider uses up the token, but its answer is lost. The retry gets that answer. No later check on any node does.
func TestRetryPassesATokenOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var firstKey string
		p := provider(func(key string) (int, string) {
			switch {
			case uuid.Validate(key) != nil:
				return 400, `{"error-codes":["bad-request"]}`
			case firstKey == "":
				firstKey = key
				return 0, ""
			case key == firstKey:
				return 200, passes
			}
			return 200, `{"error-codes":["timeout-or-duplicate"]}`
		})
		node, otherNode := p.verifier("secret"), p.verifier("secret")
		if err := node.Verify(t.Context(), "token", board); err != nil {
			t.Errorf("the first check: %v", err)
		}
		for _, v := range []*Verifier{node, otherNode} {
			if err := v.Verify(t.Context(), "token", board); !errors.Is(err, ErrRejected) {
				t.Errorf("a later check: got %v, want ErrRejected", err)
			}
		}
	})
}

func TestHostnameMustBeOneOfTheSites(t *testing.T) {
	for _, c := range []struct {
		hostname, site string
		ok             bool
	}{
		{"board.example", "board.example:8080", true},
		{"board.example", "https://Board.Example.:8443/place", true},
		{"xn--bcher-kva.example", "https://Bücher.example", true},
		{"straße.example", "xn--strae-oqa.example", true},
		{"my_board.example", "My_Board.example", true},
		{"[2001:db8::1]", "[2001:DB8::1]:8080", true},
		{"127.0.0.1", "127.0.0.1:8080", true},
		{"", "board.example", true},
		{"other.example", "board.example", false},
		{"shop.board.example", "board.example", false},
		{"board.example", "https://other.example/board.example", false},
		{"board.example", "*", false},
		{"board.example", "", false},
	} {
		if err := checkHostname(c.hostname, []string{c.site}); (err == nil) != c.ok {
			t.Errorf("%+v: got %v", c, err)
		}
	}
	elsewhere := provider(func(string) (int, string) { return 200, `{"success":true,"hostname":"example.com"}` })
	if err := elsewhere.verifier("secret").Verify(t.Context(), "token", board); !errors.Is(err, ErrRejected) {
		t.Errorf("another site's token: got %v, want ErrRejected", err)
	}
	if err := elsewhere.verifier(testSecret).Verify(t.Context(), "token", board); err != nil {
		t.Errorf("a test key: %v", err)
	}
}

// Cloudflare's test widget gives every visitor the same token.
func TestTestKeysPassOneTokenAgain(t *testing.T) {
	node := provider(func(string) (int, string) { return 200, passes }).verifier(testSecret)
	for range 2 {
		if err := node.Verify(t.Context(), "XXXX.DUMMY.TOKEN.XXXX", board); err != nil {
			t.Error(err)
		}
	}
}

func TestOnlyTestKeysCauseTheirWarning(t *testing.T) {
	for cfg, want := range map[Config]bool{
		{SiteKey: testSiteKey, Secret: testSecret}:                                true,
		{SiteKey: "3x00000000000000000000FF", Secret: "0x4AAAAAAAsecret"}:         true,
		{SiteKey: "0x4AAAAAAAsite", Secret: "2" + testSecret[1:]}:                 true,
		{SiteKey: "0x4AAAAAAAsite", Secret: "0x4AAAAAAAsecret"}:                   false,
		{SiteKey: "0x4" + strings.Repeat("0", 20) + "AA", Secret: "1x00secretAA"}: false,
		{}: false,
	} {
		if got := cfg.TestKeyWarning(); (got != "") != want {
			t.Errorf("%+v: got %q", cfg, got)
		}
	}
}
