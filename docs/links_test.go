package docs

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

var (
	// links matches the target of a Markdown link, or the source of an HTML image.
	links    = regexp.MustCompile(`\]\(([^)\s]+)\)|<img src="([^"]+)"`)
	headings = regexp.MustCompile(`^#{1,6} +(.+?) *$`)
	// notInAnchors matches what GitHub drops from a heading to make its anchor.
	notInAnchors = regexp.MustCompile(`[^\pL\pN _-]`)
)

// link is a relative link in a document.
type link struct {
	line   int
	path   string // of the target, seen from this package
	anchor string // without the "#"; empty if the link has none
}

// linksOf returns the relative links and images of a document.
func linksOf(t *testing.T, path string) []link {
	t.Helper()
	var found []link
	for i, line := range prose(read(t, path)) {
		for _, match := range links.FindAllStringSubmatch(line, -1) {
			target := match[1] + match[2]
			if strings.Contains(target, "://") {
				continue
			}
			file, anchor, _ := strings.Cut(target, "#")
			if file == "" {
				file = filepath.Base(path)
			}
			found = append(found, link{line: i + 1, path: filepath.Join(filepath.Dir(path), file), anchor: anchor})
		}
	}
	return found
}

// anchors returns the anchors that GitHub gives to the headings of a document. It numbers repeated ones.
func anchors(text string) []string {
	var all []string
	seen := map[string]int{}
	for _, line := range prose(text) {
		heading := headings.FindStringSubmatch(line)
		if heading == nil {
			continue
		}
		anchor := strings.ReplaceAll(notInAnchors.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor = fmt.Sprintf("%s-%d", anchor, seen[anchor]-1)
		}
		all = append(all, anchor)
	}
	return all
}

// follow returns an error if the link's file or heading does not exist.
func (l link) follow() error {
	if l.anchor == "" {
		_, err := os.Stat(l.path)
		return err
	}
	text, err := os.ReadFile(l.path)
	if err != nil {
		return err
	}
	if !slices.Contains(anchors(string(text)), l.anchor) {
		return errors.New("no heading has the anchor #" + l.anchor)
	}
	return nil
}

// TestNoBrokenLinks: every relative link leads to a file, and to the heading that it names.
func TestNoBrokenLinks(t *testing.T) {
	for _, path := range documents(t, "*.md", "*/*.md", "docs/*/*.md", "client/web/*.md") {
		for _, l := range linksOf(t, path) {
			if err := l.follow(); err != nil {
				t.Errorf("%s:%d: the link to %s: %v", path, l.line, l.path, err)
			}
		}
	}
}

// TestBrokenLinksAreFound shows that TestNoBrokenLinks can fail.
func TestBrokenLinksAreFound(t *testing.T) {
	const page = "# 5. What's `new`?\n## Twice\n## Twice\n```\n# a comment\n```\n"
	for text, works := range map[string]bool{
		"[a](page.md)":              true,
		"[a](page.md#5-whats-new)":  true,
		"[a](#twice-1)":             true,
		"[a](#twice-2)":             false,
		"[a](page.md#a-comment)":    false,
		"[a](other.md)":             false,
		"[a](other.md#twice)":       false,
		`<img src="a.png" alt="a">`: false,
	} {
		path := testfile.Temp(t, "page.md", page+text)
		found := linksOf(t, path)
		if len(found) != 1 {
			t.Fatalf("%s has %d links, want 1", text, len(found))
		}
		if err := found[0].follow(); (err == nil) != works {
			t.Errorf("following %s: %v, want success: %v", text, err, works)
		}
	}
}

// TestIndexListsEveryPage: a reader who begins at the index can find each page of the manual.
func TestIndexListsEveryPage(t *testing.T) {
	index := filepath.Join(root, "docs", "README.md")
	listed := []string{index}
	for _, l := range linksOf(t, index) {
		listed = append(listed, l.path)
	}
	for _, page := range documents(t, "docs/*.md", "docs/*.yaml", "bench/*.md") {
		if !slices.Contains(listed, page) {
			t.Errorf("%s has no link to %s: add a row under the page's reader", index, page)
		}
	}
}
