package page

import (
	"bytes"
	"testing"
	"testing/fstest"
)

func testPage() fstest.MapFS {
	return fstest.MapFS{
		"index.html":           {Data: []byte(`<!doctype html><link href="style.css"><script type="module" src="/assets/app.js"></script><p>"app.js.map"</p>`)},
		"style.css":            {Data: []byte("body{}")},
		"assets/app.js":        {Data: bytes.Repeat([]byte("console.log('placed');\n"), 200)},
		"assets/icon.svg":      {Data: []byte("<svg/>")},
		"manifest.webmanifest": {Data: []byte("{}")},
	}
}

// TestPageHash checks that changing any file changes the URLs of all files.
func TestPageHash(t *testing.T) {
	hash := func(change func(fstest.MapFS)) string {
		web := testPage()
		change(web)
		p, err := readBundle(web)
		if err != nil {
			t.Fatal(err)
		}
		return p.hash
	}
	seen := map[string]string{}
	for name, change := range map[string]func(fstest.MapFS){
		"none":    func(fstest.MapFS) {},
		"css":     func(m fstest.MapFS) { m["style.css"].Data = []byte("body{ }") },
		"index":   func(m fstest.MapFS) { m["index.html"].Data = []byte("x") },
		"new":     func(m fstest.MapFS) { m["new.js"] = &fstest.MapFile{} },
		"renamed": func(m fstest.MapFS) { m["styles.css"] = m["style.css"]; delete(m, "style.css") },
	} {
		h := hash(change)
		if other, ok := seen[h]; ok {
			t.Errorf("%s and %s have the same hash", name, other)
		}
		seen[h] = name
	}
	web := testPage()
	delete(web, "index.html")
	if _, err := readBundle(web); err == nil {
		t.Error("a page without an index")
	}
}
