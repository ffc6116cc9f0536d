// Package language chooses the language of the small pages that the node writes itself.
package language

import (
	"net/http"
	"strings"
)

// Of returns the first of the browser's languages that is a key of texts, or else "en". Browsers list them by preference.
func Of[T any](r *http.Request, texts map[string]T) string {
	for tag := range strings.SplitSeq(strings.ToLower(r.Header.Get("Accept-Language")), ",") {
		tag, _, _ = strings.Cut(strings.TrimSpace(tag), ";")
		code, _, _ := strings.Cut(tag, "-")
		if _, ok := texts[code]; ok {
			return code
		}
	}
	return "en"
}
