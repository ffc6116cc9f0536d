package mappage

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io/fs"
	"net/http"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/respond"
)

// pageFormat takes whether this is the demo, the style sheet and the script. The script builds the content.
const pageFormat = `<!doctype html>
<html lang="en" data-demo="%t">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="darkreader-lock">
<link rel="icon" href="data:,">
<title>placed</title>
<style>%s</style>
<body>
<noscript>This page needs JavaScript. Without it, run placed ctl region top.</noscript>
<script type="module">%s</script>
</html>
`

// policyFormat is the Content-Security-Policy. It takes the hashes of the style sheet and the script.
const policyFormat = "default-src 'none'; style-src '%s'; script-src '%s'; connect-src 'self'; img-src data:; " +
	"base-uri 'none'; form-action 'none'; frame-ancestors 'none'"

// Page returns the handler for Path. web has the built files of package web; without them, the page is empty.
// If demo is set, the page also uses Path + "/demo", which the caller must serve.
//
// The HTML contains the script and the style sheet, so they cannot come from nodes of different releases.
func Page(web fs.FS, demo bool) http.HandlerFunc {
	var style, script []byte
	if web != nil {
		style, _ = fs.ReadFile(web, "assets/operators/style.css")
		script, _ = fs.ReadFile(web, "assets/operators/index.js")
	}
	html := fmt.Appendf(nil, pageFormat, demo, style, script)
	policy := fmt.Sprintf(policyFormat, hashSource(style), hashSource(script))
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", policy)
		w.Header().Set("Cache-Control", httpjson.CacheNone)
		respond.Write(w, r, respond.Content{MediaType: "text/html; charset=utf-8", Body: html})
	}
}

// hashSource returns the expression by which a policy allows an inline element with this content.
func hashSource(content []byte) string {
	sum := sha256.Sum256(content)
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}
