package names

import (
	"strings"

	"golang.org/x/text/unicode/norm"
)

// SearchForm returns the form in which searches compare texts. It ignores case and the width of characters.
func SearchForm[Text ~string](text Text) string {
	return strings.ToLower(norm.NFKC.String(string(text)))
}

// Search returns a function that reports whether any of its texts contains the query, by their SearchForm.
// The query may be an anonymous name as the page shows it. An empty query matches every text.
func Search(query string) func(texts ...string) bool {
	part := SearchForm(strings.TrimSpace(query))
	prefix, anonymous := AnonymousPrefixOf(part)
	return func(texts ...string) bool {
		for _, text := range texts {
			if strings.Contains(SearchForm(text), part) || anonymous && strings.HasPrefix(text, prefix) {
				return true
			}
		}
		return false
	}
}

// shortPartChars is how many random characters of an anonymous name the page shows.
const shortPartChars = 4

// AnonymousPrefixOf converts an anonymous user's short name to a prefix of the full name.
// It accepts "anon xk67", "anon-xk67", and translations such as "anonym xk67".
func AnonymousPrefixOf(name string) (string, bool) {
	lower := SearchForm(name)
	part, ok := strings.CutPrefix(lower, AnonymousPrefix)
	if !ok {
		var word string
		word, part, ok = strings.Cut(lower, " ")
		ok = ok && (strings.HasPrefix(word, "anon") || strings.HasPrefix(word, "anón"))
	}
	return AnonymousPrefix + part, ok && len(part) >= shortPartChars
}
