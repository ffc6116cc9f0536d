package transport

import (
	"crypto/sha256"
	"encoding/base64"
	"testing"
	"testing/fstest"

	"github.com/placed-board/placed/transport/internal/respond"
)

// The index of another version would break on this version's script.
func TestIndexOfAnotherVersionReloads(t *testing.T) {
	files := testPage()
	files["assets/reload.js"] = &fstest.MapFile{Data: []byte("location.reload()")}
	h := start(t, func(cfg *Config) { cfg.Web = files })
	res := h.do("GET", "/assets/0000000000000000/app.js", "")
	if string(res.body) != "location.reload()" || res.Header.Get("Cache-Control") != respond.CacheRevalidate {
		t.Errorf("got %v %.40s", res.Header, res.body)
	}
	wantContain(t, string(h.do("GET", "/assets/"+h.pageHash()+"/app.js", "").body), "console.log")
	index, sum := h.do("GET", "/", ""), sha256.Sum256(res.body)
	wantContain(t, string(index.body), ">location.reload()</script>")
	wantContain(t, index.Header.Get("Content-Security-Policy"), "script-src 'self' 'sha256-"+base64.StdEncoding.EncodeToString(sum[:])+"';")
}
