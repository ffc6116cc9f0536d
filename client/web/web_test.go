package web

import (
	"bytes"
	"compress/gzip"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/placed-board/placed/client/web/internal/source"
	"github.com/placed-board/placed/test/kit/testjson"
)

// Size limits of the first load.
const (
	scriptGzipBytesMax = 55_000
	styleGzipBytesMax  = 10_000
)

// sources is the directory client/web.
var sources = os.DirFS(".")

func readFile(t *testing.T, dir fs.FS, name string) []byte {
	t.Helper()
	body, err := fs.ReadFile(dir, name)
	if err != nil {
		t.Fatal(err)
	}
	return body
}

func TestDistIsBuiltFromTheSources(t *testing.T) {
	want, err := source.Hash(sources)
	if err != nil {
		t.Fatal(err)
	}
	if got := readFile(t, FS(), source.HashName); strings.TrimSpace(string(got)) != want {
		t.Error("client/web/dist is stale: run `make web` and commit dist")
	}
}

func TestHashCoversEverySource(t *testing.T) {
	names := []string{"src/page/main.ts", "style.css", "index.html", "icon.svg", "manifest.webmanifest", "lang/en.json", "browsers.json"}
	dir := fstest.MapFS{}
	for _, name := range names {
		dir[name] = &fstest.MapFile{Data: []byte("old")}
	}
	seen := map[string]string{}
	checkNewHash := func(what string) {
		t.Helper()
		hash, err := source.Hash(dir)
		if err != nil {
			t.Fatal(err)
		}
		if other, ok := seen[hash]; ok {
			t.Errorf("%s: the same hash as %s", what, other)
		}
		seen[hash] = what
	}
	checkNewHash("unchanged sources")
	for _, name := range names {
		dir[name].Data = []byte("new")
		checkNewHash(name + " changed")
	}
	dir["src/other.ts"] = dir["src/page/main.ts"]
	delete(dir, "src/page/main.ts")
	checkNewHash("main.ts renamed")
}

// textKeys matches the uses of a text: t("key") in scripts, and data-t="key" in HTML.
var textKeys = regexp.MustCompile(`(?:\bt\(|data-t="|data-t-label=")"?([a-zA-Z]+\.[a-zA-Z.]+)"`)

// TestTextsExist checks that every literal text key has an English text.
func TestTextsExist(t *testing.T) {
	english := map[string]string{}
	testjson.Decode(t, readFile(t, sources, "lang/en.json"), &english)
	found := 0
	for _, name := range append(scripts(t), "index.html") {
		var feature struct{ En map[string]string }
		if body, err := os.ReadFile(filepath.Join(filepath.Dir(name), "texts.json")); err == nil {
			testjson.Decode(t, body, &feature)
		}
		for _, m := range textKeys.FindAllSubmatch(readFile(t, sources, name), -1) {
			found++
			key := string(m[1])
			if english[key]+english[key+".other"]+feature.En[key]+feature.En[key+".other"] == "" {
				t.Errorf("%s uses the key %q, which has no English text", name, key)
			}
		}
	}
	if found < 100 {
		t.Errorf("found %d text keys, want at least 100", found)
	}
}

var links = regexp.MustCompile(`\b(?:src|href)="([^"]*)"`)

func TestIndexLinksExist(t *testing.T) {
	found := links.FindAllSubmatch(readFile(t, FS(), "index.html"), -1)
	if len(found) < 3 {
		t.Fatalf("index.html refers to %d files, want at least its script, style and icon", len(found))
	}
	for _, m := range found {
		name := string(m[1])
		if !strings.HasPrefix(name, "assets/") {
			t.Errorf("index.html refers to %q, want a relative URL under assets/", name)
		}
		if _, err := fs.Stat(FS(), name); err != nil {
			t.Errorf("index.html refers to %q: %v", name, err)
		}
	}
}

// inline matches what a strict Content-Security-Policy forbids. thirdParty matches URLs of other hosts.
var (
	inline     = regexp.MustCompile(`(?i)<style|\sstyle=|\son[a-z]+=|javascript:|<script(?:\s[^>]*)?>\s*[^<\s]`)
	thirdParty = regexp.MustCompile(`(?i)(?:https?:)?//[a-z0-9-]+\.[a-z]`)
	xmlns      = regexp.MustCompile(`http://www\.w3\.org/(?:1999/xhtml|2000/svg)`)
)

func TestPageObeysStrictCSP(t *testing.T) {
	err := fs.WalkDir(FS(), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		body := readFile(t, FS(), name)
		if m := inline.Find(body); filepath.Ext(name) == ".html" && m != nil {
			t.Errorf("%s: inline code or style: %q", name, m)
		}
		if m := thirdParty.Find(xmlns.ReplaceAll(body, nil)); m != nil {
			t.Errorf("%s: third-party URL %q", name, m)
		}
		if filepath.Ext(name) == ".js" {
			for _, forbidden := range []string{"innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(", "new Function"} {
				if bytes.Contains(body, []byte(forbidden)) {
					t.Errorf("%s: %s", name, forbidden)
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, bad := range []string{`<p style="a">`, `<b onclick="x()">`, `<script>x()</script>`} {
		if !inline.MatchString(bad) {
			t.Errorf("the pattern for inline code does not match %q", bad)
		}
	}
}

// TestManualNamesTheOldestBrowsers keeps the manual from promising a browser that nothing checks.
func TestManualNamesTheOldestBrowsers(t *testing.T) {
	var oldest map[string]string
	testjson.Decode(t, readFile(t, sources, "browsers.json"), &oldest)
	manual := readFile(t, os.DirFS("../../docs"), "playing.md")
	for browser, version := range oldest {
		name, _, _ := strings.Cut(strings.Replace(browser, "internet", " internet", 1), "_")
		row := regexp.MustCompile(`(?i)\|[^|]*` + name + `[^|]*\| ` + regexp.QuoteMeta(version) + ` \|`)
		if !row.Match(manual) {
			t.Errorf("docs/playing.md has no row for %s %s", name, version)
		}
	}
}

func TestPageSize(t *testing.T) {
	for kind, limit := range map[string]int{"js": scriptGzipBytesMax, "css": styleGzipBytesMax} {
		names, err := fs.Glob(FS(), "assets/*."+kind)
		if err != nil || len(names) == 0 {
			t.Fatalf("no files of kind %s: %v", kind, err)
		}
		sum := 0
		for _, name := range names {
			sum += gzipSize(t, name)
		}
		t.Logf("%v: %d bytes gzip", names, sum)
		if sum > limit {
			t.Errorf("%v: %d bytes gzip, want at most %d", names, sum, limit)
		}
	}
}

// gzipSize returns the compressed size of a file in dist.
func gzipSize(t *testing.T, name string) int {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if _, err := w.Write(readFile(t, FS(), name)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return packed.Len()
}
