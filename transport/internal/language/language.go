// Package language chooses the language of the small pages that the node writes itself, such as error pages.
// It follows the header Accept-Language, and has one function: Of.
package language

import (
	"net/http"
	"strings"
)

// Of returns the first of the browser's languages that is a key of texts, or else "en".
// Browsers list them by preference.
func Of[T any](r *http.Request, texts map[string]T) string {
	accepted := strings.ToLower(r.Header.Get("Accept-Language"))
	for item := range strings.SplitSeq(accepted, ",") { // such as "de-ch;q=0.9"
		tag, _, _ := strings.Cut(strings.TrimSpace(item), ";")
		code, _, _ := strings.Cut(tag, "-")
		if _, ok := texts[code]; ok {
			return code
		}
	}
	return "en"
}
