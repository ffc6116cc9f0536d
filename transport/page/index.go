package page

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"html"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/respond"
)

const (
	headStart = "<head>"
	headEnd   = "</head>"
	// pollTag tells the page to poll the live feed, before it has read the config.
	pollTag = `<meta name="placed-poll" content="1">` + "\n"
)

// indexesMax is for how many links a node keeps the index, at about 15 KB each. The least recently used is evicted.
const indexesMax = 128

// indexKey identifies the index for one link, under one version of the settings.
type indexKey struct {
	tags    string // what is added to its head
	version uint64
}

// GetIndex answers GET /.
//
// A browser without a valid cookie gets an anonymous identity, so that its user can place at once. It gets none if
// its network has used up its sign-ins. While pages poll, nobody gets one here, so that caches can keep the index.
// A stranger gets neither an identity nor the event's title, logo and link preview.
func (a *API) GetIndex(w http.ResponseWriter, r *http.Request) error {
	if !a.deps.MaySeeBoard(w, r) {
		a.serveFile(w, r, a.bundle.strangersIndex, respond.CacheRevalidate)
		return nil
	}
	if a.redirectToNext(w, r) {
		return nil
	}
	poll := a.deps.Poll()
	if !poll {
		a.deps.Anonymous.Welcome(w, r)
		a.deps.Cookies.SetHint(w, r) // a cookie that tells scripts that there is a session cookie
	}
	cacheControl := respond.CacheRevalidate
	if poll && a.mayShareIndex(r) {
		cacheControl = cacheWhilePolling
	}
	a.serveFile(w, r, a.indexFor(r, poll), cacheControl)
	return nil
}

// ServeUnavailable answers with the status 503 and a stranger's index, because the node cannot tell who may see the
// board. The page says that it waits, and keeps trying to connect.
func (a *API) ServeUnavailable(w http.ResponseWriter, r *http.Request) {
	index := a.bundle.strangersIndex
	setPageHeaders(w.Header(), httpjson.CacheNone, a.policyFor(r))
	w.Header().Set("Content-Type", index.mediaType)
	w.Header().Set("Retry-After", "1")
	w.WriteHeader(http.StatusServiceUnavailable)
	_, _ = w.Write(index.body) // the visitor may have left
}

// mayShareIndex reports whether a cache may give the index for r to others.
// It may not if something in front of the node signs people in, because a cached copy would skip that step.
// The index itself depends only on the scheme, the host and the query.
func (a *API) mayShareIndex(r *http.Request) bool {
	return !a.deps.SignInInFront && r.Header.Get("Authorization") == ""
}

// indexFor returns the index with the event's title and icon, and with the preview of the link that r follows.
// Each new link costs a compression. So an address that has used up its budget gets an index without a preview.
func (a *API) indexFor(r *http.Request, poll bool) *file {
	head, rest, hasHead := bytes.Cut(a.bundle.index.body, []byte(headEnd))
	if !hasHead {
		return a.bundle.index
	}
	settings := a.deps.Settings().Settings
	var neededTags string
	if poll {
		neededTags = pollTag
	}
	key := indexKey{tags: a.deps.PreviewTags(r, &settings) + neededTags, version: settings.Version}
	if cached, ok := a.indexes.Get(key); ok {
		return cached
	}
	payer := a.deps.Meter.PayerOf(r)
	if payer.Admit() != nil {
		key.tags = neededTags
		if cached, ok := a.indexes.Get(key); ok {
			return cached
		}
	}
	endWork := payer.Begin()
	defer endWork()
	head = withEvent(head, settings.Title, settings.LogoID)
	index := newFile(indexName, slices.Concat(head, []byte(key.tags+headEnd), rest))
	index.gzipped() // now, so that the address pays for it
	a.indexes.Add(key, index)
	return index
}

// script is a script inside the index.
type script struct {
	id     string // of its element; may be empty
	source string
}

// ServeWithScripts serves the index with more scripts in its head, for the 2017 API.
// Each pair has the ID of a script's element, which may be empty, and its source.
func (a *API) ServeWithScripts(w http.ResponseWriter, r *http.Request, pairs [][2]string) {
	var scripts []script
	for _, pair := range pairs {
		scripts = append(scripts, script{id: pair[0], source: pair[1]})
	}
	body, hashes := withScripts(a.bundle.index.body, scripts)
	setPageHeaders(w.Header(), httpjson.CacheNone, allowScripts(a.policyFor(r), hashes))
	respond.Write(w, r, respond.Content{MediaType: respond.HTML, Body: body})
}

// withScripts returns an index with scripts at the start of its head, and their hashes for allowScripts.
// An index without a head, such as plainIndex, is shown as text.
func withScripts(index []byte, scripts []script) (body []byte, hashes string) {
	var elements strings.Builder
	for _, s := range scripts {
		var idAttribute string
		if s.id != "" {
			idAttribute = ` id="` + html.EscapeString(s.id) + `"`
		}
		elements.WriteString("<script" + idAttribute + ">" + s.source + "</script>\n")
		sum := sha256.Sum256([]byte(s.source))
		hashes += " 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	before, after, hasHead := strings.Cut(string(index), headStart)
	if !hasHead {
		before = "<!doctype html>\n"
		after = headEnd + "\n<pre>" + html.EscapeString(string(index)) + "</pre>"
	}
	return []byte(before + headStart + "\n" + elements.String() + "\n" + after), hashes
}
