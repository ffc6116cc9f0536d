// Package docs holds the manual. Its tests check that every path, identifier, flag and target in backticks exists,
// and that no link is broken.
package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// root is the repository, seen from this package.
const root = ".."

// checked lists the documents that TestNamesExist reads.
var checked = []string{
	"README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "docs/operations.md", "docs/sign-in.md", "docs/moderation.md",
	"docs/cluster.md", "docs/edges.md", "docs/alerts.md", "docs/failures.md", "docs/host-an-event.md", "docs/adr/*.md",
}

// documents returns the paths of the documents that the patterns name; each pattern names at least one.
func documents(t *testing.T, patterns ...string) []string {
	t.Helper()
	var paths []string
	for _, pattern := range patterns {
		found, err := filepath.Glob(filepath.Join(root, pattern))
		if err != nil || len(found) == 0 {
			t.Fatalf("%s: no such document (%v)", pattern, err)
		}
		paths = append(paths, found...)
	}
	return paths
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var (
	fences  = regexp.MustCompile("(?ms)^```.*?^```$")
	inlines = regexp.MustCompile("`([^`\n]+)`")
	links   = regexp.MustCompile(`\]\(([^)#\s]+)(?:#[^)]*)?\)`)
)

// prose returns a document without its fenced blocks, line by line.
func prose(text string) []string {
	blank := fences.ReplaceAllStringFunc(text, func(block string) string { return strings.Repeat("\n", strings.Count(block, "\n")) })
	return strings.Split(blank, "\n")
}

// TestNamesExist looks up everything in backticks.
func TestNamesExist(t *testing.T) {
	tree := readTree(t)
	names := 0
	for _, path := range documents(t, checked...) {
		for i, line := range prose(read(t, path)) {
			for _, found := range inlines.FindAllStringSubmatch(line, -1) {
				names++
				if why := tree.unknown(found[1]); why != "" {
					t.Errorf("%s:%d: `%s`: %s", filepath.ToSlash(path[len(root)+1:]), i+1, found[1], why)
				}
			}
		}
	}
	if names < 300 {
		t.Errorf("only %d names were found in backticks: is the pattern right?", names)
	}
}

// TestNamesThatDoNotExist shows that TestNamesExist can fail.
func TestNamesThatDoNotExist(t *testing.T) {
	tree := readTree(t)
	for _, name := range []string{
		"actors/nobody.go", "actors/*_nothing.go", "Nobody", "Shard.Nobody", "actors.Nobody", "board.ShardUnconfirmedMax", "Feed.FeedTickMs",
		"--nobody", "make nobody", "go run ./cmd/nobody", "GET /api/v1/nobody", "/nobody", "PLACED_NOBODY", "github.com/nobody/nothing",
		"placed nobody", "pebble.Nobody", "placed ctl settings set --nobody 1m",
	} {
		if tree.unknown(name) == "" {
			t.Errorf("`%s` was accepted, but does not exist", name)
		}
	}
}

// TestNoBrokenLinks follows every relative link.
func TestNoBrokenLinks(t *testing.T) {
	for _, path := range documents(t, "*.md", "*/*.md", "docs/adr/*.md") {
		for i, line := range prose(read(t, path)) {
			for _, found := range links.FindAllStringSubmatch(line, -1) {
				target := found[1]
				if strings.Contains(target, "://") {
					continue
				}
				if _, err := os.Stat(filepath.Join(filepath.Dir(path), target)); err != nil {
					t.Errorf("%s:%d: the link to %s: %v", path, i+1, target, err)
				}
			}
		}
	}
}

// The documents are a short manual. When one reaches its limit, cut it or move a topic to a page of its own.
func TestDocumentsStayShort(t *testing.T) {
	for pattern, limit := range map[string]struct{ lines, words int }{
		"README.md":             {100, 700},
		"ARCHITECTURE.md":       {140, 1900},
		"CONTRIBUTING.md":       {80, 900},
		"CHANGELOG.md":          {60, 700},
		"bench/README.md":       {70, 800},
		"client/web/README.md":  {20, 200},
		"docs/alerts.md":        {110, 1200},
		"docs/api-2017.md":      {50, 900},
		"docs/data.md":          {70, 1300},
		"docs/host-an-event.md": {40, 700},
		"docs/operations.md":    {240, 3600},
		"docs/protocol.md":      {480, 5000},
		"docs/adr/*.md":         {20, 400},
	} {
		for _, path := range documents(t, pattern) {
			text := read(t, path)
			if lines, words := strings.Count(text, "\n"), len(strings.Fields(text)); lines > limit.lines || words > limit.words {
				t.Errorf("%s has %d lines and %d words, want at most %d and %d", path, lines, words, limit.lines, limit.words)
			}
		}
	}
}
