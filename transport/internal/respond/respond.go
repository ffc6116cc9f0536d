// Package respond writes whole HTTP responses: it negotiates gzip, and compares ETags.
// It also names the header values that several packages of handlers share.
//
// Begin with Write.
package respond

import (
	"net/http"
	"strconv"
	"strings"
)

// Content is the whole body of a response. Only MediaType and Body are required.
type Content struct {
	MediaType string
	Body      []byte
	Gzipped   []byte // Body as gzip, for the clients that take it
	ETag      string // without quotes
}

// Write answers with the content, or with 304 if the client has it already. A HEAD request gets only the headers.
func Write(w http.ResponseWriter, r *http.Request, content Content) {
	h := w.Header()
	hasGzip := content.Gzipped != nil
	if hasGzip {
		VaryByEncoding(h)
	}
	useGzip := hasGzip && AcceptsGzip(r)
	if content.ETag != "" {
		etag := `"` + content.ETag + `"`
		if useGzip {
			etag = `"` + content.ETag + `-gzip"`
		}
		h.Set("ETag", etag)
		if MatchesETag(r, etag) {
			w.WriteHeader(http.StatusNotModified)
			return
		}
	}
	body := content.Body
	if useGzip {
		h.Set("Content-Encoding", "gzip")
		body = content.Gzipped
	}
	h.Set("Content-Type", content.MediaType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		w.Write(body)
	}
}

// MatchesETag reports whether If-None-Match names the quoted tag, or is "*".
// It uses the weak comparison, as RFC 9110, 13.1.2 asks.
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
