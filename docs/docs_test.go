package docs

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// root is the repository, seen from this package.
const root = ".."

// checked lists the documents that TestNamesExist reads.
var checked = []string{
	"README.md", "ARCHITECTURE.md", "CONTRIBUTING.md", "docs/operations.md", "docs/sign-in.md", "docs/moderation.md",
	"docs/cluster.md", "docs/edges.md", "docs/alerts.md", "docs/failures.md", "docs/host-an-event.md", "docs/adr/*.md",
	"docs/secrets.md", "docs/backups.md", "docs/monitoring.md", "docs/upgrading.md", "docs/domain.md", "docs/watchers.md",
	"docs/README.md", "docs/install.md", "docs/glossary.md", "docs/what-survives.md",
	"docs/cluster-backups.md", "docs/cluster-reference.md", "docs/kubernetes.md", "docs/party.md",
	"docs/practice-cluster.md",
	"docs/http-api.md", "docs/privacy.md", "docs/contributing/*.md",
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

var read = testfile.Text

var (
	fences  = regexp.MustCompile("(?ms)^```.*?^```$")
	inlines = regexp.MustCompile("`([^`\n]+)`")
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
