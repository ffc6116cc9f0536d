//go:build integration

package browser

import (
	"image/png"
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	goqr "github.com/piglig/go-qr"

	"github.com/placed-board/placed/test/kit/testfile"
)

// TestTemplatesInChromium loads, lists, links and paints templates.
func TestTemplatesInChromium(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0), "templates.test.mjs", t.ArtifactDir())
}

// TestSharingInChromium checks shared pictures and films, link previews, the stream view and the page's offers.
// It scans screenshots of the projector's QR codes, which are named after the links that they must hold.
func TestSharingInChromium(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0), "share.test.mjs", t.ArtifactDir())
	paths, err := filepath.Glob(filepath.Join(t.ArtifactDir(), "qr-*.png"))
	if err != nil || len(paths) != 2 {
		t.Fatalf("got the QR codes %q (%v), want two", paths, err)
	}
	for _, path := range paths {
		picture, err := png.Decode(strings.NewReader(testfile.Text(t, path)))
		if err != nil {
			t.Fatal(err)
		}
		if link, err := goqr.Decode(picture); err != nil || "qr-"+url.QueryEscape(link)+".png" != filepath.Base(path) {
			t.Errorf("%s holds %q (%v)", filepath.Base(path), link, err)
		}
	}
}

// TestGroupsInChromium fails if a group cannot be founded, followed or edited on the page, or if followers paint the same tile.
func TestGroupsInChromium(t *testing.T) {
	t.Parallel()
	runScript(t, startServer(t, 0), "groups.test.mjs", t.ArtifactDir())
}
