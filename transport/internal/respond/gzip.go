package respond

import (
	"bytes"
	"net/http"
	"strings"

	"github.com/klauspost/compress/gzip"
)

// gzipLevel compresses a busy board of a million tiles in a few milliseconds.
const gzipLevel = 5

// largeBodyBytes is the size above which CompressIfSmaller prefers speed.
// A past board of 2000x2000 tiles then takes a quarter of the time.
const largeBodyBytes = 1 << 20

// valueAcceptEncoding is shared by all responses, which saves an allocation. Nobody may change it.
var valueAcceptEncoding = []string{"Accept-Encoding"}

// Compress returns body as gzip.
func Compress(body []byte) ([]byte, error) { return compressAt(gzipLevel, body) }

// CompressIfSmaller returns body as gzip, or nil if that does not save a tenth.
func CompressIfSmaller(body []byte) []byte {
	level := gzipLevel
	if len(body) > largeBodyBytes {
		level = gzip.BestSpeed
	}
	compressed, err := compressAt(level, body)
	if err != nil || len(compressed) >= len(body)*9/10 {
		return nil
	}
	return compressed
}

func compressAt(level int, body []byte) ([]byte, error) {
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
	return bytes.Clone(out.Bytes()), nil // the buffer may be twice as large, and callers keep the result
}

// AcceptsGzip reports whether the client takes gzip (RFC 9110, 12.5.3).
func AcceptsGzip(r *http.Request) bool {
	acceptsAny := false
	for _, value := range r.Header.Values("Accept-Encoding") {
		for item := range strings.SplitSeq(value, ",") {
			coding, params, _ := strings.Cut(item, ";")
			accepted := !hasZeroQuality(params)
			switch strings.ToLower(strings.TrimSpace(coding)) {
			case "gzip", "x-gzip":
				return accepted
			case "*":
				acceptsAny = accepted
			}
		}
	}
	return acceptsAny
}

// hasZeroQuality reports whether the parameters of a coding contain q=0, by which a client refuses it.
func hasZeroQuality(params string) bool {
	for param := range strings.SplitSeq(params, ";") {
		name, value, _ := strings.Cut(param, "=")
		if strings.EqualFold(strings.TrimSpace(name), "q") {
			return strings.Trim(strings.TrimSpace(value), "0.") == ""
		}
	}
	return false
}

// VaryByEncoding sets Vary to Accept-Encoding, and keeps the "Origin" that CORS may have put there.
// It writes one header line, because some caches read only one.
func VaryByEncoding(h http.Header) {
	if h.Get("Vary") == "Origin" {
		h.Set("Vary", "Origin, Accept-Encoding")
		return
	}
	h["Vary"] = valueAcceptEncoding
}
