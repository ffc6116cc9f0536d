package page

import (
	"net/http"
	"regexp"
	"strings"

	"github.com/placed-board/placed/transport/problem"
)

// This file repairs links that a chat app has damaged, and returns people to their page after a sign-in.

const encodedHash = "%23"

// knownFragment matches an encoded # before a spot or one of the page's fields. Any other %23 in a query belongs to a value.
var knownFragment = regexp.MustCompile(`%23(\d+(,|%2[Cc])\d|(invite|room|template|join|code|x|y)(=|%3[Dd]))`)

// decodeSeparators undoes what an app does that encodes a whole fragment. It leaves all other escapes, so the result is a valid URL.
var decodeSeparators = strings.NewReplacer("%3D", "=", "%3d", "=", "%26", "&", "%2C", ",", "%2c", ",", "%25", "%")

// RepairLink redirects a browser whose link has %23 in place of #, as some chat apps write it. It reports whether it has answered.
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
	link := strings.TrimSuffix(path+"?"+query, "?")
	at := strings.Index(path, encodedHash)
	if at < 0 {
		match := knownFragment.FindStringIndex(query)
		if match == nil {
			return ""
		}
		at = len(path) + len("?") + match[0]
	}
	pagePath := path[:min(at, len(path))]
	if strings.Contains(pagePath, "/api/") { // a name may have a #
		return ""
	}
	file := link[strings.LastIndex(pagePath, "/")+1 : at]
	fragment := link[at+len(encodedHash):]
	if at < len(path) && query != "" && !strings.Contains(fragment, "template") {
		// The app has added a query, such as ?fbclid=1. Only a template's address can have one of its own.
		file += "?" + query
		fragment = path[at+len(encodedHash):]
	}
	if !strings.Contains(fragment, "=") {
		fragment = decodeSeparators.Replace(fragment)
	}
	up := strings.Repeat("../", strings.Count(path[len(pagePath):], "/")) // a template's address has slashes
	return "./" + up + file + "#" + fragment
}

// nextParameter is the index's query parameter with the page that a stranger wanted to see.
// The page reloads the index after a sign-in (client/web/src/features/account/destination.ts).
const nextParameter = "next"

// returnPath matches the pages to which people return after signing in. All who may see the index may see them.
var returnPath = regexp.MustCompile(`^/archive/(\d+/([\w-]+\.\w+)?)?$`)

// RedirectToSignIn sends a stranger on a private board to the index. Browsers carry the fragment along.
func (a *API) RedirectToSignIn(w http.ResponseWriter, r *http.Request) {
	index := a.deps.BasePath + "/"
	if returnPath.MatchString(r.URL.Path) {
		index += "?" + nextParameter + "=" + r.URL.Path
	}
	http.Redirect(w, r, index, http.StatusSeeOther)
}

// redirectToNext sends somebody who has signed in from the index to the page that they wanted. It reports whether it has answered.
func (a *API) redirectToNext(w http.ResponseWriter, r *http.Request) bool {
	next := r.URL.Query().Get(nextParameter)
	if !returnPath.MatchString(next) {
		return false
	}
	http.Redirect(w, r, a.deps.BasePath+next, http.StatusSeeOther)
	return true
}

// OpensPage reports whether a browser will show the response to a person.
func OpensPage(r *http.Request) bool {
	return !strings.HasPrefix(r.URL.Path, "/api/") && strings.Contains(r.Header.Get("Accept"), "text/html")
}
