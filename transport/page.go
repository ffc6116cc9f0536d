package transport

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"strings"
	"sync"

	"github.com/placed-board/placed/transport/route"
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

// mediaTypes are those of the page's files. The system's own table differs from one machine to the next.
var mediaTypes = map[string]string{
	".css": "text/css; charset=utf-8", ".html": "text/html; charset=utf-8", ".ico": "image/x-icon", ".js": "text/javascript; charset=utf-8",
	".json": "application/json", ".map": "application/json", ".png": "image/png", ".svg": "image/svg+xml", ".txt": "text/plain; charset=utf-8",
	".wasm": "application/wasm", ".webmanifest": "application/manifest+json", ".woff2": "font/woff2", ".gif": "image/gif", ".zip": "application/zip",
}

func newFile(name string, body []byte) *file {
	sum := sha256.Sum256(body)
	return &file{
		mediaType: cmp.Or(mediaTypes[path.Ext(name)], "application/octet-stream"),
		etag:      hex.EncodeToString(sum[:16]),
		body:      body,
		gzip:      sync.OnceValue(func() []byte { return compressIfSmaller(body) }),
	}
}

// contentSecurityPolicy lets the page load what this server serves and talk to it, and nothing else.
const contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' blob: data:; connect-src 'self'; " +
	"manifest-src 'self'; worker-src 'self'; font-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'"

// policyHost matches the hosts that a policy can name, which excludes IPv6 addresses.
var policyHost = regexp.MustCompile(`^[A-Za-z0-9.-]+(:[0-9]+)?$`)

// policyFor returns the Content-Security-Policy of the page for the host that r asks for. It names the websocket's origin, which Safari 15
// does not count as 'self'. While the captcha is on, it also allows the provider's script and frame.
func (s *Server) policyFor(r *http.Request) string {
	policy := s.policy
	if origin := s.cfg.Captcha.Origin; s.auth.Captcha() != nil {
		policy = strings.Replace(policy, "script-src 'self'", "frame-src "+origin+"; script-src 'self' "+origin, 1)
	}
	if !policyHost.MatchString(r.Host) {
		return policy
	}
	return strings.Replace(policy, "connect-src 'self'", "connect-src 'self' ws://"+r.Host+" wss://"+r.Host, 1)
}

// Cache-Control of responses that may change, and of those that never do.
// Fastly ignores "no-cache" alone, and would keep such a response for an hour.
const (
	cacheRevalidate = "private, no-cache"
	cacheForever    = "public, max-age=31536000, immutable"
)

// getIndex answers GET /. A browser without a valid cookie gets an anonymous identity, so that its user can place at once. When the
// sign-in quota of its network is used up, the page comes without one.
// While pages poll, nobody gets an identity here, so that caches can keep the index.
// On a private board, strangers get neither an identity nor the event's title, logo and link preview.
func (s *Server) getIndex(w http.ResponseWriter, r *http.Request) error {
	if _, err := s.identifyPlayer(w, r, route.Anyone); err != nil {
		s.serveFile(w, r, s.page.gate, cachePrivate)
		return nil
	}
	if s.redirectToNext(w, r) {
		return nil
	}
	poll, cache := s.pagesPoll(), cachePrivate
	if !poll {
		s.auth.Welcome(w, r)
		s.auth.SetHint(w, r)
	} else if s.mayShareIndex(r) {
		cache = cacheIndex
	}
	s.serveFile(w, r, s.indexFor(r, poll), cache)
	return nil
}

// getFile serves a file of the page by its bare name or under /assets/<hash>/. It returns false if there is no such file.
// Files are not routes, so they do not affect the choice between 404 and 405.
// An outdated hash gets the current file without long caching, so an open page still gets its features.
// But the main script would not fit the index of another version, so that index gets the script that reloads it.
func (s *Server) getFile(w http.ResponseWriter, r *http.Request) bool {
	name, cache := strings.TrimPrefix(r.URL.Path, "/"), s.cacheUnhashed()
	otherVersion := false
	if rest, ok := strings.CutPrefix(name, "assets/"); ok {
		name, cache = rest, cacheRevalidate
		if hash, rest, ok := strings.Cut(rest, "/"); ok && len(hash) == pageHashDigits {
			name = rest
			if otherVersion = hash != s.page.hash; !otherVersion {
				cache = cacheForever
			}
		}
	}
	f, ok := s.page.files[name]
	if !ok || (r.Method != http.MethodGet && r.Method != http.MethodHead) {
		return false
	}
	if otherVersion && name == scriptName {
		f = cmp.Or(s.page.files[reloadName], f)
	}
	s.metrics.requests.WithLabelValues(routeFile).Inc()
	if ext := path.Ext(name); r.ProtoMajor == 1 && (ext == ".css" || ext == ".svg") {
		// Browsers fetch the style sheet and the icon while they fetch the script, over a second connection. The page needs no second one later.
		w.Header().Set("Connection", "close")
	}
	s.serveFile(w, r, f, cache)
	return true
}

func (s *Server) serveFile(w http.ResponseWriter, r *http.Request, f *file, cache string) {
	h := w.Header()
	h.Set("Cache-Control", cache)
	h.Set("Content-Security-Policy", s.policyFor(r))
	h.Set("Referrer-Policy", "same-origin")
	etag := f.etag
	if s.auth.Captcha() != nil {
		etag += "-captcha" // after a 304, a cache may keep the old policy
	}
	writeNegotiated(w, r, f.mediaType, etag, f.body, f.gzip())
}

// policy returns the page's Content-Security-Policy. Only embedOrigins may show the page in a frame.
func (p *page) policy(embedOrigins []string) string {
	policy := strings.Replace(contentSecurityPolicy, "script-src 'self'", "script-src 'self'"+p.scriptSources, 1)
	if len(embedOrigins) == 0 {
		return policy
	}
	return strings.Replace(policy, "frame-ancestors 'none'", "frame-ancestors "+strings.Join(embedOrigins, " "), 1)
}
