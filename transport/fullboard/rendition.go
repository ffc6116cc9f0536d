package fullboard

import (
	"net/http"
	"strconv"
	"sync/atomic"

	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/polling"
)

// Header values that all responses share, which saves an allocation. Nobody may change them.
var (
	// With this Cache-Control, a shared cache asks the node about once a second, and answers everybody else itself.
	valueCacheControl = []string{"public, max-age=1, stale-while-revalidate=30"}
	valueGzip         = []string{"gzip"}
)

// rendition is one encoded form of the board, or of a chunk. All responses share it, so serving it allocates nothing.
type rendition struct {
	body []byte
	etag string

	// Header values.
	etagValue       []string
	contentType     []string
	contentLength   []string
	contentEncoding []string // nil unless the body is compressed

	second *secondHeader // only for the packed board. Its plain and its gzip rendition share it
	shrink int           // only for a picture; see picture.View
}

func newRendition(body []byte, etag, mediaType string) *rendition {
	return &rendition{
		body:          body,
		etag:          etag,
		etagValue:     []string{etag},
		contentType:   []string{mediaType},
		contentLength: []string{strconv.Itoa(len(body))},
	}
}

// serve answers with a rendition, and counts that as result. It answers 304 if the client has the rendition.
func (a *API) serve(w http.ResponseWriter, r *http.Request, out *rendition, result string) {
	h := w.Header()
	h["Etag"] = out.etagValue
	h["Cache-Control"] = valueCacheControl
	if out.second != nil {
		h[polling.HeaderSecond] = out.second.value()
	}
	respond.SetShrink(h, out.shrink)
	if respond.MatchesETag(r, out.etag) {
		a.answers[resultNotModified].Inc()
		w.WriteHeader(http.StatusNotModified)
		return
	}
	a.answers[result].Inc()
	if out.contentEncoding != nil {
		h["Content-Encoding"] = out.contentEncoding
	}
	h["Content-Type"] = out.contentType
	h["Content-Length"] = out.contentLength
	w.WriteHeader(http.StatusOK)
	if r.Method != http.MethodHead {
		w.Write(out.body)
	}
}

// secondHeader holds the value of polling.HeaderSecond: the latest second in which a board was known to be current.
// A page that polls fetches the live feed from that second on. It is safe for concurrent use.
type secondHeader struct {
	latest atomic.Pointer[formattedSecond]
}

type formattedSecond struct {
	second int64
	value  []string
}

// set allocates only when the second changes.
func (h *secondHeader) set(second int64) {
	latest := h.latest.Load()
	if latest == nil || latest.second != second {
		h.latest.Store(&formattedSecond{second: second, value: []string{strconv.FormatInt(second, 10)}})
	}
}

// value returns the header's value. Call set first.
func (h *secondHeader) value() []string { return h.latest.Load().value }
