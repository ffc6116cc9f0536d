package transport

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/auth"
)

// TestPrivateAnswers requests everything as different users and origins.
// Responses that differ must be "private", because some shared caches ignore "no-store" and "no-cache".
func TestPrivateAnswers(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Web = testPage() })
	askers := [][]string{
		nil,
		{"Sec-Fetch-Dest: document"},
		{"Authorization: Bearer " + h.token("ann")},
		{"Cookie: " + auth.CookieName + "=" + h.token("bob"), "Sec-Fetch-Dest: document"},
		{"Cookie: " + auth.CookieName + "=nonsense"},
		{"Origin: " + h.url},
		{"Origin: https://elsewhere.example"},
	}
	moment := regexp.MustCompile(`\d{13}`) // in Unix milliseconds
	for _, pattern := range append(slices.Clone(h.routes.patterns), slices.Collect(maps.Keys(h.legacy.Routes()))...) {
		method, path, _ := strings.Cut(pattern, " ")
		body := ""
		if request, ok := openAPIRequests[pattern]; ok {
			path, body = request.path, request.body
		}
		var first string
		public := 0
		for i, asker := range askers {
			res := h.do(method, strings.TrimSuffix(path, "{$}"), body, append(asker, "Idempotency-Key: k", "Content-Type: application/json")...)
			cache := res.Header.Get("Cache-Control")
			if strings.Contains(cache, "private") {
				continue
			}
			if strings.HasSuffix(path, "/board-bitmap") {
				res.body = res.body[4:] // skip the timestamp
			}
			res.Header.Del("Date")
			answer := moment.ReplaceAllString(fmt.Sprintf("%d %v %s", res.StatusCode, res.Header, res.body), "T")
			if public++; public == 1 {
				first = answer
			} else if answer != first {
				t.Errorf("%s: %q lets caches keep an answer that depends on who asks (%v):\n%.600s\nand\n%.600s", pattern, cache, askers[i], first, answer)
			}
		}
	}
}
