package page

import (
	"net/http"
	"path"
	"regexp"
	"strings"

	"github.com/placed-board/placed/transport/internal/respond"
)

// cacheWhilePolling is the Cache-Control of the index and the unhashed files while pages poll.
// Without stale-while-revalidate, nginx passes on all requests during a refresh.
const cacheWhilePolling = "public, max-age=5, stale-while-revalidate=2"

// CacheUnhashed returns the Cache-Control of a file whose URL has no hash.
// Every visitor asks for the service worker and the manifest, so shared caches keep them while pages poll.
func (a *API) CacheUnhashed() string {
	if a.deps.Poll() {
		return cacheWhilePolling
	}
	return respond.CacheRevalidate
}

// GetFile serves a file of the page, by its bare name or below /assets/<hash>/. It returns false if there is none.
// Files are not routes, so they do not affect the choice between 404 and 405.
func (a *API) GetFile(w http.ResponseWriter, r *http.Request) (served bool) {
	asked := parseFilePath(r.URL.Path)
	f := a.bundle.find(asked)
	if f == nil || (r.Method != http.MethodGet && r.Method != http.MethodHead) {
		return false
	}
	cacheControl := respond.CacheRevalidate
	ownBuild := asked.hash == a.bundle.hash
	switch {
	case !asked.inAssets, ownBuild && asked.name == sameBuildScriptName:
		cacheControl = a.CacheUnhashed()
	case ownBuild:
		cacheControl = respond.CacheForever
	}
	a.deps.FileRequests.Inc()

	// Browsers fetch the style sheet and the icon over a second connection, which the page does not need later.
	extension := path.Ext(asked.name)
	if r.ProtoMajor == 1 && (extension == ".css" || extension == ".svg") {
		w.Header().Set("Connection", "close")
	}
	a.serveFile(w, r, f, cacheControl)
	return true
}

// HasFile reports whether a path names a file of the page. These files say nothing about the board.
func (a *API) HasFile(urlPath string) bool { return a.bundle.find(parseFilePath(urlPath)) != nil }

// find returns the file for a path, or nil.
// A page of another build gets none of this build's files. In place of any script, it gets one that reloads it.
func (b *bundle) find(asked filePath) *file {
	switch {
	case asked.hash == "" || asked.hash == b.hash:
		return b.files[asked.name]
	case path.Ext(asked.name) == ".js":
		return b.files[otherBuildScriptName]
	default:
		return nil
	}
}

// filePath is the path of a request for a file: /name, /assets/name or /assets/<hash>/name.
type filePath struct {
	name     string
	inAssets bool
	hash     string // empty if the path has none
}

// hashPattern matches the hash of any build.
var hashPattern = regexp.MustCompile(`^[0-9a-f]{16,}$`)

func parseFilePath(urlPath string) filePath {
	name, inAssets := strings.CutPrefix(strings.TrimPrefix(urlPath, "/"), "assets/")
	if !inAssets {
		return filePath{name: name}
	}
	folder, rest, hasFolder := strings.Cut(name, "/")
	if hasFolder && hashPattern.MatchString(folder) {
		return filePath{name: rest, inAssets: true, hash: folder}
	}
	return filePath{name: name, inAssets: true}
}

func (a *API) serveFile(w http.ResponseWriter, r *http.Request, f *file, cacheControl string) {
	setPageHeaders(w.Header(), cacheControl, a.policyFor(r))
	etag := f.etag
	if a.captchaIsOn() {
		etag += "-captcha" // the policy differs then, and after a 304 a cache may keep the old one
	}
	respond.Write(w, r, respond.Content{MediaType: f.mediaType, Body: f.body, Gzipped: f.gzipped(), ETag: etag})
}

func setPageHeaders(h http.Header, cacheControl, policy string) {
	h.Set("Cache-Control", cacheControl)
	h.Set("Content-Security-Policy", policy)
	h.Set("Referrer-Policy", "same-origin")
}
