package page

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/placed-board/placed/transport/problem"
)

// Some chat apps damage links: they write %23 in place of the # before the fragment.

const encodedHash = "%23"

// knownFragment matches an encoded # before a spot, such as "70,30", or before a field that the page knows.
// Any other %23 in a query belongs to a value.
var knownFragment = regexp.MustCompile(`%23(\d+(,|%2[Cc])\d|(invite|room|pass|template|join|code|x|y)(=|%3[Dd]))`)

// decodeSeparators repairs a fragment that an app has encoded as a whole.
// It leaves all other escapes, so the result is a valid URL.
var decodeSeparators = strings.NewReplacer("%3D", "=", "%3d", "=", "%26", "&", "%2C", ",", "%2c", ",", "%25", "%")

// RepairLink redirects a browser whose link has %23 in place of #. It reports whether it has answered.
// The fragment may be an invite, so call it before anything that logs the path.
func RepairLink(w http.ResponseWriter, r *http.Request) bool {
	if r.Method != http.MethodGet || !problem.Navigates(r) {
		return false
	}
	location := repairedLink(r.URL.EscapedPath(), r.URL.RawQuery)
	if location == "" {
		return false
	}
	w.Header().Set("Location", location)
	w.WriteHeader(http.StatusSeeOther)
	return true
}

// repairedLink returns the link with its #, or "" if it needs no repair. path and query are still escaped.
// The result is relative and begins with "./", so it stays on this host and keeps a proxy's prefix.
func repairedLink(path, query string) string {
	link, ok := splitAtEncodedHash(path, query)
	if !ok || strings.Contains(link.path, "/api/") { // a user's name in a path of the API may have a #
		return ""
	}
	if !strings.Contains(link.fragment, "=") {
		link.fragment = decodeSeparators.Replace(link.fragment)
	}
	// The browser takes each slash in the damaged part of the path for a folder, so the link has to climb out of them.
	damagedPart := path[len(link.path):]
	up := strings.Repeat("../", strings.Count(damagedPart, "/"))
	fileName := link.path[strings.LastIndex(link.path, "/")+1:]
	return "./" + up + fileName + link.query + "#" + link.fragment
}

// linkParts are the parts that a link had before it was damaged.
type linkParts struct {
	path     string
	query    string // with its question mark; may be empty
	fragment string
}

// splitAtEncodedHash finds the fragment of a damaged link. ok is false if the link has none.
func splitAtEncodedHash(path, query string) (link linkParts, ok bool) {
	pagePath, fragment, inPath := strings.Cut(path, encodedHash)
	if !inPath {
		match := knownFragment.FindStringIndex(query)
		if match == nil {
			return linkParts{}, false
		}
		start := match[0]
		fragment = strings.TrimSuffix(query[start+len(encodedHash):], "?")
		return linkParts{path: path, query: "?" + query[:start], fragment: fragment}, true
	}
	if query == "" {
		return linkParts{path: pagePath, fragment: fragment}, true
	}
	// A query follows the fragment. It belongs to the fragment only if that has the address of a template.
	withQuery := strings.TrimSuffix(fragment+"?"+query, "?")
	if strings.Contains(withQuery, "template") {
		return linkParts{path: pagePath, fragment: withQuery}, true
	}
	// The app has added the query, as in ?fbclid=1.
	return linkParts{path: pagePath, query: "?" + query, fragment: fragment}, true
}
