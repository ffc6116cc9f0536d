package signin

import (
	"mime"
	"net/http"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// loginBytesMax bounds the body of a sign-in. The fields of a longer form count as empty.
const loginBytesMax = 1024

// loginResponse is the response to a sign-in without a form. It has the fields of both APIs.
type loginResponse struct {
	auth.SignedIn
	JSON any `json:"json"` // the answer of the 2017 API
}

// formResponse is the response to a sign-in with a form, as programs of 2017 send it.
type formResponse struct {
	JSON any `json:"json"`
}

// PostLogin answers POST /api/login/{name}, for this API and that of 2017.
func (a *API) PostLogin(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, loginBytesMax)
	signedIn, err := a.deps.Auth.Names.Login(w, r, auth.PathName(r, "name"), r.FormValue("passwd"))
	if a.deps.API2017 == nil {
		if err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, signedIn)
	}
	if err != nil {
		return a.refuseForBothAPIs(w, r, err)
	}
	return a.acceptForBothAPIs(w, r, signedIn)
}

// PostLoginForm answers POST /api/login and /post/login, which name the user in a form of 2017.
func (a *API) PostLoginForm(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, loginBytesMax)
	r.SetPathValue("name", r.FormValue("user")) // a malformed form gives an empty name, which is refused
	return a.PostLogin(w, r)
}

// hasForm reports whether the body is a form. Only programs of 2017 send one.
func hasForm(r *http.Request) bool {
	mediaType, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return err == nil && (mediaType == "application/x-www-form-urlencoded" || mediaType == "multipart/form-data")
}

// acceptForBothAPIs answers a form with the fields of the 2017 API, and other requests with those of both APIs.
func (a *API) acceptForBothAPIs(w http.ResponseWriter, r *http.Request, signedIn auth.SignedIn) error {
	a.deps.Auth.Cookies.Set2017(w, r, signedIn.Token)
	const noRefusal = ""
	answer2017 := a.deps.API2017.SignIn(signedIn.ID, signedIn.Token, noRefusal)
	if hasForm(r) {
		return httpjson.Write(w, http.StatusOK, formResponse{JSON: answer2017})
	}
	return httpjson.Write(w, http.StatusOK, loginResponse{SignedIn: signedIn, JSON: answer2017})
}

// refuseForBothAPIs answers a refused form in the format of 2017. For other requests, it returns the error.
func (a *API) refuseForBothAPIs(w http.ResponseWriter, r *http.Request, err error) error {
	if !hasForm(r) {
		return err
	}
	refusal := problem.From(err)
	if refusal.RetryAfterMs > 0 {
		a.deps.Fail2017(w, refusal)
		return nil
	}
	// The 2017 API reports other refusals with status 200.
	a.deps.Problems.Count(refusal.Code)
	const noUser, noCookie = "", ""
	answer2017 := a.deps.API2017.SignIn(noUser, noCookie, refusal.Title)
	return httpjson.Write(w, http.StatusOK, formResponse{JSON: answer2017})
}
