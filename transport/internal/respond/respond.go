// Package respond writes HTTP responses: it negotiates gzip, compares ETags, and names the values of Cache-Control.
package respond

import (
	"bytes"
	"net/http"
	"strconv"
	"strings"

	"github.com/klauspost/compress/gzip"
)

// GzipLevel compresses a busy board of a million tiles in a few milliseconds.
const GzipLevel = 5

// largeBodyBytes is the size above which CompressIfSmaller prefers speed. A past board of 2000x2000 then takes a quarter of the time.
const largeBodyBytes = 1 << 20

func Compress(body []byte, level int) ([]byte, error) {
	var out bytes.Buffer
	gz, err := gzip.NewWriterLevel(&out, level)
	if err != nil {
		return nil, err
	}
	if _, err := gz.Write(body); err != nil {
		return nil, err
	}
	if err := gz.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// CompressIfSmaller returns body as gzip, or nil if that does not save a tenth.
func CompressIfSmaller(body []byte) []byte {
	level := GzipLevel
	if len(body) > largeBodyBytes {
		level = gzip.BestSpeed
	}
	compressed, err := Compress(body, level)
	if err != nil || len(compressed) >= len(body)*9/10 {
		return nil
	}
	return compressed
}

// AcceptsGzip reports whether the client takes gzip (RFC 9110, 12.5.3).
func AcceptsGzip(r *http.Request) bool {
	star := false
	for _, value := range r.Header.Values("Accept-Encoding") {
		for item := range strings.SplitSeq(value, ",") {
			coding, params, _ := strings.Cut(item, ";")
			refused := zeroQuality(params)
			switch strings.ToLower(strings.TrimSpace(coding)) {
			case "gzip", "x-gzip":
				return !refused
			case "*":
				star = !refused
			}
		}
	}
	return star
}

// VaryByEncoding sets Vary to Accept-Encoding, and keeps the Origin of setCORS. It writes one line, because some caches read only one.
func VaryByEncoding(h http.Header) {
	if h.Get("Vary") == "Origin" {
		h.Set("Vary", "Origin, Accept-Encoding")
		return
	}
	h["Vary"] = valueAcceptEncoding
}

func zeroQuality(params string) bool {
	for param := range strings.SplitSeq(params, ";") {
		name, value, _ := strings.Cut(param, "=")
		if strings.EqualFold(strings.TrimSpace(name), "q") {
			return strings.Trim(strings.TrimSpace(value), "0.") == ""
		}
	}
	return false
}

// MatchesETag reports whether If-None-Match names the strong tag (by the weak comparison, as RFC 9110, 13.1.2 asks) or is "*".
func MatchesETag(r *http.Request, tag string) bool {
	for _, value := range r.Header.Values("If-None-Match") {
		for item := range strings.SplitSeq(value, ",") {
			item = strings.TrimPrefix(strings.TrimSpace(item), "W/")
			if item == tag || item == "*" {
				return true
			}
		}
	}
	return false
}

// Body answers 200 with a whole body. A HEAD request gets only the headers.
func Body(w http.ResponseWriter, r *http.Request, mediaType string, body []byte) {
	w.Header().Set("Content-Type", mediaType)
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		w.Write(body)
	}
}

// Negotiated answers with body, or with gzipped if that is not nil and the client takes it. It answers 304 if the client has the
// response already. etag is without quotes, and empty for a response that may still change.
func Negotiated(w http.ResponseWriter, r *http.Request, mediaType, etag string, body, gzipped []byte) {
	h := w.Header()
	if gzipped != nil {
		VaryByEncoding(h)
	}
	useGzip := gzipped != nil && AcceptsGzip(r)
	if etag != "" {
		if useGzip {
			etag += "-gzip"
		}
		etag = `"` + etag + `"`
		h.Set("ETag", etag)
		if MatchesETag(r, etag) {
			w.WriteHeader(http.StatusNotModified)
			return
		}
	}
	if useGzip {
		h.Set("Content-Encoding", "gzip")
		body = gzipped
	}
	Body(w, r, mediaType, body)
}

// Cache-Control of responses that may change, and of those that never do.
// Fastly ignores "no-cache" alone, and would keep such a response for an hour.
const (
	CacheRevalidate = "private, no-cache"
	CacheForever    = "public, max-age=31536000, immutable"
)

// CacheSlow is the Cache-Control header of past boards, heat maps and previews. Together with pastTTL, it lets a rollback reach visitors
// within ten seconds.
const CacheSlow = "public, max-age=4"

// MediaTypes are those of the page's files. The system's own table differs from one machine to the next.
var MediaTypes = map[string]string{
	".css": "text/css; charset=utf-8", ".html": "text/html; charset=utf-8", ".ico": "image/x-icon", ".js": "text/javascript; charset=utf-8",
	".json": "application/json", ".map": "application/json", ".png": "image/png", ".svg": "image/svg+xml", ".txt": "text/plain; charset=utf-8",
	".wasm": "application/wasm", ".webmanifest": "application/manifest+json", ".woff2": "font/woff2", ".gif": "image/gif", ".zip": "application/zip",
}

// HeaderShrink has the side of a pixel in tiles, if the response is scaled down.
const HeaderShrink = "Placed-Shrink"

func SetShrink(h http.Header, shrink int) {
	if shrink > 1 {
		h.Set(HeaderShrink, strconv.Itoa(shrink))
	}
}

var valueAcceptEncoding = []string{"Accept-Encoding"}
