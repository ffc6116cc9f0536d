package problem

import (
	"crypto/sha256"
	"encoding/base64"
	"html/template"
	"net/http"
	"strconv"
	"strings"

	"github.com/placed-board/placed/transport/internal/language"
)

// reloadSeconds is how long the page of a temporary problem waits before it asks again.
// The problem may name a longer wait.
const reloadSeconds = 10

// reloadScript reloads a page whose address has a fragment. There, the Refresh header only jumps to the fragment.
const reloadScript = `if (location.href.includes("#")) ` +
	`setTimeout(() => location.reload(), 1000 * document.currentScript.dataset.seconds)`

// pagePolicy is the Content-Security-Policy of the page. The only script that it allows is reloadScript.
var pagePolicy = func() string {
	sum := sha256.Sum256([]byte(reloadScript))
	hash := base64.StdEncoding.EncodeToString(sum[:])
	return "default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-" + hash + "'"
}()

// pageTexts is what the page of a problem says in one language.
type pageTexts struct {
	missing, forbidden, later, failed string
	home                              string // the label of the link to the board
}

var pageTextsByLanguage = map[string]pageTexts{
	"en": {
		missing:   "There is nothing at this address. Check the link.",
		forbidden: "You cannot open this address. You may have to sign in first.",
		later:     "The board cannot answer at the moment. This page tries again by itself.",
		failed:    "This address cannot be opened.",
		home:      "Go to the board",
	},
	"de": {
		missing:   "Unter dieser Adresse gibt es nichts. Prüfe den Link.",
		forbidden: "Du kannst diese Adresse nicht öffnen. Vielleicht musst du dich zuerst anmelden.",
		later:     "Das Brett kann gerade nicht antworten. Diese Seite versucht es von selbst noch einmal.",
		failed:    "Diese Adresse lässt sich nicht öffnen.",
		home:      "Zum Brett",
	},
	"es": {
		missing:   "No hay nada en esta dirección. Revisa el enlace.",
		forbidden: "No puedes abrir esta dirección. Quizá tengas que iniciar sesión primero.",
		later:     "El tablero no puede responder ahora. Esta página volverá a intentarlo sola.",
		failed:    "Esta dirección no se puede abrir.",
		home:      "Ir al tablero",
	},
	"fr": {
		missing:   "Il n’y a rien à cette adresse. Vérifiez le lien.",
		forbidden: "Vous ne pouvez pas ouvrir cette adresse. Il faut peut-être d’abord vous connecter.",
		later:     "Le tableau ne peut pas répondre pour le moment. Cette page réessaiera toute seule.",
		failed:    "Cette adresse ne peut pas être ouverte.",
		home:      "Aller au tableau",
	},
	"pl": {
		missing:   "Pod tym adresem nic nie ma. Sprawdź link.",
		forbidden: "Nie możesz otworzyć tego adresu. Być może trzeba się najpierw zalogować.",
		later:     "Plansza nie może teraz odpowiedzieć. Ta strona sama spróbuje ponownie.",
		failed:    "Tego adresu nie można otworzyć.",
		home:      "Przejdź do planszy",
	},
}

// pageData fills pageTemplate.
type pageData struct {
	Language, Text  string
	Home, HomeLabel string // no link if Home is ""
	ReloadSeconds   int64  // 0 if the page does not reload
	Problem         *Problem
}

// pageTemplate needs no other file, because the node may refuse that too.
// It never repeats the address, which may hold a secret.
var pageTemplate = template.Must(template.New("").Parse(`<!doctype html>
<html lang="{{.Language}}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>{{.Text}}</title>
<style>body { max-width: 32rem; margin: 15vh auto; padding: 0 1.5rem; font: 1.1rem/1.4 system-ui, sans-serif; }</style>
<main>
<h1>{{.Text}}</h1>
{{- if .Home}}
<p><a href="{{.Home}}">{{.HomeLabel}}</a></p>
{{- end}}
<p lang="en"><small>{{.Problem.Status}}: {{.Problem.Error}}</small></p>
</main>
{{- if .ReloadSeconds}}
<script data-seconds="{{.ReloadSeconds}}">` + reloadScript + `</script>
{{- end}}
</html>
`))

// Navigates reports whether a browser will show the answer to a person.
// text/html in Accept is not enough, because Java's HTTP client sends it by default.
// Browsers send no Sec-Fetch-Mode over plain HTTP, nor does Safari 15. But they all accept XHTML when they navigate.
func Navigates(r *http.Request) bool {
	accept := r.Header.Get("Accept")
	if !strings.Contains(accept, "text/html") {
		return false
	}
	switch r.Header.Get("Sec-Fetch-Mode") { // a navigation through a service worker may say "same-origin"
	case "navigate":
		return true
	case "cors", "no-cors":
		return false
	}
	// A bot may have copied a browser's Accept. The page posts no form.
	return r.Method == http.MethodGet && strings.Contains(accept, "application/xhtml+xml")
}

// writePage answers with a problem as a page for people. It has the status of the JSON form.
func (pw *Writer) writePage(w http.ResponseWriter, r *http.Request, p Problem) {
	p.forAll = false // a cache would give the page to programs
	code := language.Of(r, pageTextsByLanguage)
	texts := pageTextsByLanguage[code]
	data := pageData{Language: code, Text: texts.failed, HomeLabel: texts.home, Problem: &p}
	isTemporary := p.Status == http.StatusTooManyRequests || p.Status == http.StatusServiceUnavailable
	switch {
	case p.Status == http.StatusNotFound:
		data.Text = texts.missing
	case p.Status == http.StatusUnauthorized || p.Status == http.StatusForbidden:
		data.Text = texts.forbidden
	case isTemporary && r.Method == http.MethodGet:
		data.Text = texts.later
		data.ReloadSeconds = max(reloadSeconds, p.RetryAfterMs/1000+1)
		w.Header().Set("Refresh", strconv.FormatInt(data.ReloadSeconds, 10))
	}
	if pw.Home != nil {
		data.Home = pw.Home(r)
	}
	w.Header().Set("Content-Security-Policy", pagePolicy)
	w.Header().Set("Referrer-Policy", "no-referrer")
	pw.WriteHeader(w, r, &p, "text/html; charset=utf-8")
	_ = pageTemplate.Execute(w, data) // the browser may have left
}
