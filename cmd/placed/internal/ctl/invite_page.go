package ctl

import (
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/qr"
)

// invitePage is a sheet of cards to print and cut up. It loads no external resources.
var invitePage = template.Must(template.New("invites").Parse(`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="darkreader-lock">
<meta name="referrer" content="no-referrer">
<title>{{or .Title "Invites"}}</title>
<style>
:root { color-scheme: only light; }
body { font: 11pt/1.3 sans-serif; margin: 8mm; }
main { display: grid; grid-template-columns: repeat(3, 1fr); }
section { border: 1px dashed #999; padding: 4mm; text-align: center; break-inside: avoid; }
svg { width: 38mm; height: 38mm; forced-color-adjust: none; }
h2 { font-size: 1em; margin: 0 0 2mm; overflow-wrap: anywhere; }
b { display: block; min-height: 1.3em; overflow-wrap: anywhere; }
p { margin: 0; }
code { display: block; margin: 1mm 0; font: bold 14pt monospace; white-space: nowrap; }
small { display: block; font-size: 8pt; overflow-wrap: anywhere; }
{{if .Logo}}section::before { content: ""; display: block; height: 12mm; margin-bottom: 2mm; background: url("{{.Logo}}") center / contain no-repeat; print-color-adjust: exact; -webkit-print-color-adjust: exact; }
{{end}}</style>
</head>
<body>
<main>
{{range .Cards}}<section>{{if $.Title}}<h2>{{$.Title}}</h2>{{end}}<b>{{.Name}}</b>{{.QR}}
{{- if .Code}}<p>Scan it, or open<br><b>{{.Address}}</b>and sign in with your code:</p><code>{{.Code}}</code>
<small>If that address does not work, ask for today's. Your code stays the same. Keep it secret.</small>
{{- else}}<p>Scan it, or open the link. It is yours alone.</p>{{end}}<small>{{.Link}}</small></section>
{{end}}</main>
</body>
</html>
`))

// writeInvitePage writes a page with a QR code for each invite, under a title and a logo (PNG) unless they are empty.
func writeInvitePage(w io.Writer, title string, logo []byte, invites []client.Invitation) error {
	type card struct {
		Name, Link, Address string
		Code                string // "" for a name that a player has chosen
		QR                  template.HTML
	}
	cards := make([]card, 0, len(invites))
	for _, i := range invites {
		svg, err := svgOf(i.Link)
		if err != nil {
			return fmt.Errorf("QR code of invite %s: %w", i.ID, err)
		}
		address, _, _ := strings.Cut(i.Link, "/#")
		cards = append(cards, card{
			Name:    string(i.FullName()),
			Link:    i.Link,
			Address: strings.TrimPrefix(address, "http://"),
			Code:    i.Code,
			QR:      template.HTML(svg), // safe: only numbers and fixed text
		})
	}
	var logoURL template.URL // in the style sheet, so that the file holds it once
	if logo != nil {
		logoURL = template.URL("data:image/png;base64," + base64.StdEncoding.EncodeToString(logo))
	}
	return invitePage.Execute(w, struct {
		Title string
		Logo  template.URL
		Cards []card
	}{title, logoURL, cards})
}

// svgOf draws the text as a QR code.
func svgOf(text string) (string, error) {
	code, err := qr.New(text)
	if err != nil {
		return "", err
	}
	side := code.Size()
	return fmt.Sprintf(`<svg viewBox="0 0 %d %d" role="img" aria-label="QR code"><rect width="%d" height="%d" fill="#fff"/><path d="%s"/></svg>`,
		side, side, side, side, code.Path()), nil
}
