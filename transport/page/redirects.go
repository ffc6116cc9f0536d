package page

import (
	"net/http"
	"regexp"
	"strings"
)

// nextParameter is the index's query parameter with the page that a stranger wanted to see.
// The page reloads the index after a sign-in (client/web/src/features/account/destination.ts).
const nextParameter = "next"

// returnPath matches the pages to which people return after signing in. All who may see the index may see them.
var returnPath = regexp.MustCompile(`^/archive/(\d+/([\w-]+\.\w+)?)?$`)

// RedirectToSignIn sends a stranger on a private board to the index. Browsers keep the link's fragment.
func (a *API) RedirectToSignIn(w http.ResponseWriter, r *http.Request) {
	index := a.deps.BasePath + "/"
	if returnPath.MatchString(r.URL.Path) {
		index += "?" + nextParameter + "=" + r.URL.Path
	}
	http.Redirect(w, r, index, http.StatusSeeOther)
}

// redirectToNext sends somebody who has signed in from the index to the page that they wanted.
// It reports whether it has answered.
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
