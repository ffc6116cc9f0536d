package respond

import (
	"net/http"
	"path"
	"strconv"
)

// Values of Cache-Control.
const (
	// CacheForever is for a response that never changes.
	CacheForever = "public, max-age=31536000, immutable"
	// CacheUntilRemoved is for a response that never changes, but may be removed or turn private, such as a logo.
	// A browser keeps its own copy. A shared cache asks again after a minute.
	CacheUntilRemoved = "public, max-age=31536000, s-maxage=60, immutable"
	// CacheSlow is for a response that is slow to compute, such as a past board. Package slowcache keeps it for
	// another four seconds, so a rollback reaches visitors within ten.
	CacheSlow = "public, max-age=4"
	// CacheRevalidate lets only the browser keep a response, and makes it ask again before each use.
	// Fastly ignores "no-cache" alone, and would keep the response for an hour.
	CacheRevalidate = "private, no-cache"
)

// Media types.
const (
	HTML = "text/html; charset=utf-8"
	JSON = "application/json"
	PNG  = "image/png"
)

// mediaTypes replaces the table of package mime, which differs from one machine to the next.
var mediaTypes = map[string]string{
	".css":         "text/css; charset=utf-8",
	".gif":         "image/gif",
	".html":        HTML,
	".ico":         "image/x-icon",
	".js":          "text/javascript; charset=utf-8",
	".json":        JSON,
	".map":         JSON,
	".png":         PNG,
	".svg":         "image/svg+xml",
	".txt":         "text/plain; charset=utf-8",
	".wasm":        "application/wasm",
	".webmanifest": "application/manifest+json",
	".woff2":       "font/woff2",
	".zip":         "application/zip",
}

// MediaTypeOf returns the media type for the extension of a file's name, or "" if it is unknown.
func MediaTypeOf(name string) string { return mediaTypes[path.Ext(name)] }

// HeaderShrink says how far a picture of the board is scaled down: it has the side of a pixel in tiles.
const HeaderShrink = "Placed-Shrink"

// SetShrink sets HeaderShrink, if the picture is scaled down.
func SetShrink(h http.Header, shrink int) {
	if shrink > 1 {
		h.Set(HeaderShrink, strconv.Itoa(shrink))
	}
}
