package transport

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// TestOneGuestCountsOnce: opening the page and then choosing a name counts once against the quota.
// The retired identity cannot be used again.
func TestOneGuestCountsOnce(t *testing.T) {
	const guests = 10
	h := start(t, func(cfg *Config) { cfg.Unlimited = nil; cfg.SignInsPerHour = guests; cfg.RequestsPerSecond = 10_000 })
	var cookies []*http.Cookie
	for i := range guests {
		page := h.do("GET", "/", "", "Sec-Fetch-Dest: document")
		if len(page.Cookies()) != 1 {
			t.Fatalf("guest %d gets no identity with the page", i)
		}
		cookie := page.Cookies()[0]
		cookies = append(cookies, cookie)
		got, _ := sign(t, h.do("POST", fmt.Sprintf("/api/login/guest-%d", i), "", h.cookieOf(cookie.Value)))
		if got.User != board.UserID(fmt.Sprintf("guest-%d", i)) || got.Anonymous {
			t.Fatalf("guest %d is %+v", i, got)
		}
	}
	for _, cookie := range cookies {
		old := h.cookieOf(cookie.Value)
		p := wantProblem(t, "a second name for one identity", h.do("POST", "/api/login/more", "", old), 429, problem.SignIns)
		if !strings.Contains(p.Detail, "10 new guests an hour") || p.RetryAfterMs < 1000 {
			t.Errorf("the refusal does not say how many and when: %+v", p)
		}
		wantProblem(t, "an identity that was given up", h.do("GET", "/api/v1/me", "", old), 401, problem.Token)
	}
	if n := h.count("placed_bad_tokens_total", "reason", "given_up"); n != 2*guests {
		t.Errorf("%v counted", n)
	}
}
