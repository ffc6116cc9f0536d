package accounts

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// The waiting page speaks the browser's first known language, and repeats the request with its code.
func TestWaitingPage(t *testing.T) {
	for header, language := range map[string]string{"": "en", "ja": "en", "DE-at,en;q=0.9": "de", "ja, pl;q=0.8, fr;q=0.5": "pl"} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/back?code=a%22b", nil)
		r.Header.Set("Accept-Language", header)
		writeWaitingPage(w, r, time.Second)
		for _, want := range []string{`lang="` + language, waitingTexts[language], `url=?code=a%22b&amp;waited=1"`} {
			if !strings.Contains(w.Body.String(), want) {
				t.Errorf("%q: the page lacks %s:\n%s", header, want, w.Body)
			}
		}
	}
}
