package transport

import "regexp"

// The tests in this folder expect these values from the handlers, which do not export them.
const (
	cacheBoard = "public, max-age=1, stale-while-revalidate=30"
	cacheIndex = "public, max-age=5, stale-while-revalidate=2"
	pollTag    = `<meta name="placed-poll" content="1">` + "\n"

	boardMiss      = "miss"
	boardNotLoaded = "not_loaded"

	pastQueueMax      = 32
	previewQueueMax   = 32
	fineTimesMax      = 64
	directoryPageSize = 12
	searchBytesMax    = 200
)

// pageHash returns the hash in the addresses of the page's files.
func (h *harness) pageHash() string {
	h.t.Helper()
	index := h.do("GET", "/", "").body
	match := regexp.MustCompile(`assets/([0-9a-f]+)/`).FindSubmatch(index)
	if match == nil {
		h.t.Fatalf("the index names no file: %s", index)
	}
	return string(match[1])
}
