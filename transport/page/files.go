package page

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"html"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"strings"
	"sync"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/respond"
)

// page holds the page's files, ready to serve.
// Each has two URLs: /name is revalidated within seconds, and /assets/<hash>/name is cached forever. The hash covers all files.
// The index uses the hashed URLs, so browsers do not mix cached versions. Its URLs are relative, so a proxy may add a prefix.
type page struct {
	hash  string
	files map[string]*file // by name without a leading "assets/"
	index *file
	gate  *file // the index for strangers on a private board

	scriptSources string // for the Content-Security-Policy: the hash of the script inside the index
}

// file is one file of the page.
type file struct {
	mediaType string
	etag      string
	body      []byte
	gzip      func() []byte // compresses at the first call; returns nil where compression gains nothing
}

const (
	indexName      = "index.html"
	scriptName     = "app.js"
	reloadName     = "reload.js" // reloads a page whose files come from nodes of different versions
	pageHashDigits = 16
)

// gateTag makes the page begin by polling. Unlike a websocket, that tells it at once that it has to ask for a sign-in.
const gateTag = pollTag

// plainIndex is what a node without a page shows.
const plainIndex = "placed: a collaborative pixel board. This program was built without its page.\n\n" +
	"GET  /api/v1/config       settings\nGET  /api/v1/board        the whole board\nGET  /api/v1/board.png    as an image\n" +
	"GET  /api/v1/tiles/X/Y    who placed a tile\nPOST /api/login/NAME      sign in\nPOST /api/v1/placements   place a tile\n"

// newPage reads all files of web; nil gives the plain page.
func newPage(web fs.FS) (*page, error) {
	p := &page{files: map[string]*file{}}
	if web == nil {
		p.index = newFile("index.txt", []byte(plainIndex))
		p.gate = p.index
		return p, nil
	}
	bodies := map[string][]byte{}
	all := sha256.New()
	err := fs.WalkDir(web, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		body, err := fs.ReadFile(web, name)
		if err != nil {
			return err
		}
		bodies[strings.TrimPrefix(name, "assets/")] = body
		fmt.Fprintf(all, "%q %d ", name, len(body)) // in order: WalkDir sorts
		all.Write(body)
		return nil
	})
	if err != nil {
		return nil, err
	}
	p.hash = hex.EncodeToString(all.Sum(nil)[:pageHashDigits/2])
	index := string(bodies[indexName])
	if index == "" {
		return nil, fmt.Errorf("no %s", indexName)
	}
	delete(bodies, indexName)
	for name, body := range bodies {
		p.files[name] = newFile(name, body)
		address := `"assets/` + p.hash + "/" + name + `"`
		for _, form := range []string{name, "/" + name, "./" + name, "assets/" + name, "/assets/" + name, "./assets/" + name} {
			index = strings.ReplaceAll(index, `"`+form+`"`, address)
		}
	}
	p.index = newFile(indexName, []byte(index))
	if reload := p.files[reloadName]; reload != nil { // inline, because an older node may get the request for a file
		var head []byte
		head, p.scriptSources = inlineScripts([][2]string{{"reload", string(reload.body)}})
		p.index = newFile(indexName, insertScripts(p.index, head))
	}
	p.gate = newFile(indexName, bytes.Replace(p.index.body, []byte("</head>"), []byte(gateTag+"</head>"), 1))
	return p, nil
}

func newFile(name string, body []byte) *file {
	sum := sha256.Sum256(body)
	return &file{
		mediaType: cmp.Or(respond.MediaTypes[path.Ext(name)], "application/octet-stream"),
		etag:      hex.EncodeToString(sum[:16]),
		body:      body,
		gzip:      sync.OnceValue(func() []byte { return respond.CompressIfSmaller(body) }),
	}
}

// contentSecurityPolicy lets the page load what this server serves and talk to it, and nothing else.
const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:; connect-src 'self'; " +
	"manifest-src 'self'; worker-src 'self'; font-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// policyHost matches the hosts that a policy can name, which excludes IPv6 addresses.
var policyHost = regexp.MustCompile(`^[A-Za-z0-9.-]+(:[0-9]+)?$`)

// policyFor returns the Content-Security-Policy of the page for the host that r asks for. It names the websocket's origin, which Safari 15
// does not count as 'self'. While the captcha is on, it also allows the provider's script and frame.
func (a *API) policyFor(r *http.Request) string {
	policy := a.policy
	if origin := a.deps.CaptchaOrigin; a.deps.Auth.Captcha.Widget() != nil {
		policy = strings.Replace(policy, "script-src 'self'", "frame-src "+origin+"; script-src 'self' "+origin, 1)
	}
	if !policyHost.MatchString(r.Host) {
		return policy
	}
	return strings.Replace(policy, "connect-src 'self'", "connect-src 'self' ws://"+r.Host+" wss://"+r.Host, 1)
}

// GetIndex answers GET /. A browser without a valid cookie gets an anonymous identity, so that its user can place at once. When the
// sign-in quota of its network is used up, the page comes without one.
// While pages poll, nobody gets an identity here, so that caches can keep the index.
// On a private board, strangers get neither an identity nor the event's title, logo and link preview.
func (a *API) GetIndex(w http.ResponseWriter, r *http.Request) error {
	if !a.deps.MaySeeBoard(w, r) {
		a.serveFile(w, r, a.page.gate, respond.CacheRevalidate)
		return nil
	}
	if a.redirectToNext(w, r) {
		return nil
	}
	poll, cache := a.deps.Poll(), respond.CacheRevalidate
	if !poll {
		a.deps.Auth.Anonymous.Welcome(w, r)
		a.deps.Auth.Cookies.SetHint(w, r)
	} else if a.mayShareIndex(r) {
		cache = cacheIndex
	}
	a.serveFile(w, r, a.indexFor(r, poll), cache)
	return nil
}

// GetFile serves a file of the page by its bare name or under /assets/<hash>/. It returns false if there is no such file.
// Files are not routes, so they do not affect the choice between 404 and 405.
// An outdated hash gets the current file without long caching, so an open page still gets its features.
// But the main script would not fit the index of another version, so that index gets the script that reloads it.
func (a *API) GetFile(w http.ResponseWriter, r *http.Request) bool {
	name, cache := strings.TrimPrefix(r.URL.Path, "/"), a.CacheUnhashed()
	otherVersion := false
	if rest, ok := strings.CutPrefix(name, "assets/"); ok {
		name, cache = rest, respond.CacheRevalidate
		if hash, rest, ok := strings.Cut(rest, "/"); ok && len(hash) == pageHashDigits {
			name = rest
			if otherVersion = hash != a.page.hash; !otherVersion {
				cache = respond.CacheForever
			}
		}
	}
	f, ok := a.page.files[name]
	if !ok || (r.Method != http.MethodGet && r.Method != http.MethodHead) {
		return false
	}
	if otherVersion && name == scriptName {
		f = cmp.Or(a.page.files[reloadName], f)
	}
	a.deps.FileRequests.Inc()
	if ext := path.Ext(name); r.ProtoMajor == 1 && (ext == ".css" || ext == ".svg") {
		// Browsers fetch the style sheet and the icon while they fetch the script, over a second connection. The page needs no second one later.
		w.Header().Set("Connection", "close")
	}
	a.serveFile(w, r, f, cache)
	return true
}

func (a *API) serveFile(w http.ResponseWriter, r *http.Request, f *file, cache string) {
	h := w.Header()
	h.Set("Cache-Control", cache)
	h.Set("Content-Security-Policy", a.policyFor(r))
	h.Set("Referrer-Policy", "same-origin")
	etag := f.etag
	if a.deps.Auth.Captcha.Widget() != nil {
		etag += "-captcha" // after a 304, a cache may keep the old policy
	}
	respond.Negotiated(w, r, f.mediaType, etag, f.body, f.gzip())
}

// policy returns the page's Content-Security-Policy. Only embedOrigins may show the page in a frame.
func (p *page) policy(embedOrigins []string) string {
	policy := strings.Replace(contentSecurityPolicy, "script-src 'self'", "script-src 'self'"+p.scriptSources, 1)
	if len(embedOrigins) == 0 {
		return policy
	}
	return strings.Replace(policy, "frame-ancestors 'none'", "frame-ancestors "+strings.Join(embedOrigins, " "), 1)
}

const (
	// pollTag tells the page to poll before it has the config.
	pollTag = `<meta name="placed-poll" content="1">` + "\n"
	// cacheIndex is the Cache-Control of the index while pages poll. Without the second part, nginx passes on all requests during a refresh.
	cacheIndex = "public, max-age=5, stale-while-revalidate=2"
)

// mayShareIndex reports whether a cache may give the index for r to others. It may not if something in front of the node signs people in
// when they ask for the index: a cached copy would skip that step. The index itself depends only on the scheme, the host and the query.
func (a *API) mayShareIndex(r *http.Request) bool {
	return a.deps.Auth.Mode() != auth.Proxy && a.deps.JWTCookie == "" && r.Header.Get("Authorization") == ""
}

// CacheUnhashed returns the Cache-Control of the page's files whose URL has no hash. Every visitor asks for the service worker and the
// manifest, so caches keep them like the index while pages poll.
func (a *API) CacheUnhashed() string {
	if a.deps.Poll() {
		return cacheIndex
	}
	return respond.CacheRevalidate
}

// ServeWithScripts serves the page with inline scripts in its head, and allows their hashes in the Content-Security-Policy.
// scripts has pairs of element ID (or "") and source.
func (a *API) ServeWithScripts(w http.ResponseWriter, r *http.Request, scripts [][2]string) {
	head, sources := inlineScripts(scripts)
	body := insertScripts(a.page.index, head)
	header := w.Header()
	header.Set("Cache-Control", httpjson.CacheNone)
	header.Set("Content-Security-Policy", strings.Replace(a.policyFor(r), "script-src 'self'", "script-src 'self'"+sources, 1))
	header.Set("Referrer-Policy", "same-origin")
	respond.Body(w, r, respond.MediaTypes[".html"], body)
}

// inlineScripts returns the scripts as HTML, and their hashes as sources of a Content-Security-Policy.
func inlineScripts(scripts [][2]string) (head []byte, sources string) {
	for _, script := range scripts {
		id, text := script[0], script[1]
		if id != "" {
			id = ` id="` + html.EscapeString(id) + `"`
		}
		head = append(head, "<script"+id+">"+text+"</script>\n"...)
		sum := sha256.Sum256([]byte(text))
		sources += " 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return head, sources
}

// insertScripts returns the index with scripts at the beginning of its head. A node without a page shows its plain text.
func insertScripts(index *file, head []byte) []byte {
	mark := []byte("<head>")
	if at := bytes.Index(index.body, mark); at >= 0 {
		at += len(mark)
		return bytes.Join([][]byte{index.body[:at], head, index.body[at:]}, []byte("\n"))
	}
	return bytes.Join([][]byte{[]byte("<!doctype html>\n<head>"), head, []byte("</head>\n<pre>" + html.EscapeString(string(index.body)) + "</pre>")}, []byte("\n"))
}

// taggedIndexesMax is how many links' indexes a node keeps, at about 15 KB each. The least recently used is evicted.
const taggedIndexesMax = 128

// indexKey identifies the index with the Open Graph tags of one link, under one version of the settings.
type indexKey struct {
	tags    string
	version uint64
}

// indexFor returns the index with Open Graph tags for the link that r follows, and with pollTag if pages poll.
func (a *API) indexFor(r *http.Request, poll bool) *file {
	head, rest, ok := bytes.Cut(a.page.index.body, []byte("</head>"))
	if !ok {
		return a.page.index
	}
	settings := a.deps.Settings().Settings
	tags := a.deps.PreviewTags(r, &settings)
	if poll {
		tags += pollTag
	}
	key := indexKey{tags, settings.Version}
	if index, ok := a.indexes.Get(key); ok {
		return index.(*file)
	}
	head = withEvent(head, settings.Title, settings.LogoID)
	index := newFile(indexName, fmt.Appendf(nil, "%s%s</head>%s", head, tags, rest))
	a.indexes.Add(key, index)
	return index
}
