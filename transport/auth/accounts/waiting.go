package accounts

import (
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/placed-board/placed/transport/internal/language"
)

const (
	// waitingPageMax is the longest wait before the waiting page asks again.
	// The secret's cookie lasts much longer, so it stays valid.
	waitingPageMax = time.Minute
	// waitingSpread is the most that is added to a wait at random, so that the browsers do not all return at once.
	waitingSpread = 4 * time.Second
	// waitedParameter marks a callback that the waiting page has repeated.
	waitedParameter = "waited"
)

// waitingTexts has the waiting page's text in each language of the page.
var waitingTexts = map[string]string{
	"en": "Many people are signing in. Keep this page open: it continues by itself.",
	"de": "Gerade melden sich viele an. Lass diese Seite offen: Es geht von selbst weiter.",
	"es": "Mucha gente está iniciando sesión. Deja esta página abierta: continuará sola.",
	"fr": "Beaucoup de personnes se connectent. Gardez cette page ouverte : elle continuera toute seule.",
	"pl": "Loguje się teraz wiele osób. Nie zamykaj tej strony: przejdzie dalej sama.",
}

const waitingPage = `<!doctype html>
<html lang="%s">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<meta http-equiv="refresh" content="%d; url=%s">
<title>%[4]s</title>
<p role="status">%[4]s</p>
<progress></progress>
</html>
`

// writeWaitingPage answers with a page that repeats the request after a wait.
// So the node queues nobody, and no request stays silent until a proxy times out.
// The status is 200, because CDNs may replace the page of an error.
func writeWaitingPage(w http.ResponseWriter, r *http.Request, wait time.Duration) {
	wait = min(wait, waitingPageMax) + rand.N(waitingSpread)
	seconds := int(wait/time.Second) + 1
	query := r.URL.Query()
	query.Set(waitedParameter, "1")
	lang := language.Of(r, waitingTexts)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	w.Header().Set("Referrer-Policy", "no-referrer") // the address has the provider's code
	target := html.EscapeString("?" + query.Encode())
	page := fmt.Sprintf(waitingPage, lang, seconds, target, waitingTexts[lang])
	_, _ = io.WriteString(w, page) // the browser may have left
}
