package contract

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// manualCommit has the manual that programs may rely on.
const manualCommit = "817c29e"

// The pages of the manual, as patterns for git. The manual tells operators to import the alerts and the dashboard,
// so the metrics in those files count as shown.
var (
	benchPages  = []string{"bench/README.md", "bench/RESULTS.md"}
	placedPages = []string{
		"README.md", "docs/*.md", "docs/openapi.yaml", "examples/**",
		"deploy/prometheus/alerts.yml", "deploy/grafana/*.json",
	}
)

var (
	// word matches a word of the manual or of a list, such as --data-dir, PLACED_LISTEN or wait_ms.
	word = regexp.MustCompile(`-*\w[\w-]*`)
	// notation matches what a list spells in its own way, such as the type of a field.
	notation = regexp.MustCompile(`\b(VALUE|ARGUMENT\d+|DELETE|optional|means|bool|counter|gauge|histogram)\b`)
	// benchCommand matches a command of bench. Its second word alone proves nothing: "board" is on every page.
	benchCommand = regexp.MustCompile(`bench [\w-]+`)
)

// onlyShown returns the lines of a list that the manual shows. It needs a clone with manualCommit.
func onlyShown(list string, lines []string) ([]string, error) {
	pages := placedPages
	switch filepath.Base(list) {
	case "protocols.txt":
		return lines, nil // these are the test vectors, to which the manual refers
	case "bench.txt":
		pages = benchPages
	}
	text, err := readPages(pages)
	if err != nil {
		return nil, err
	}
	return shownIn(text, lines), nil
}

// readPages returns the text that some pages have in manualCommit.
func readPages(pages []string) (string, error) {
	args := []string{"grep", "-h", "", manualCommit, "--"} // the empty pattern matches every line
	for _, page := range pages {
		args = append(args, ":(top,glob)"+page)
	}
	text, err := exec.Command("git", args...).Output()
	if err != nil {
		return "", fmt.Errorf("read the manual of commit %s with git: %w", manualCommit, err)
	}
	return string(text), nil
}

// shownIn returns the lines of which a text has every word. The words may be far apart, so a doubtful line stays.
func shownIn(text string, lines []string) []string {
	known := map[string]bool{}
	for _, name := range names(text) {
		known[name] = true
	}
	var shown []string
	for _, line := range lines {
		needed := names(notation.ReplaceAllString(line, ""))
		if !slices.ContainsFunc(needed, func(name string) bool { return !known[name] }) {
			shown = append(shown, line)
		}
	}
	return shown
}

// names returns the words of a text, and its commands of bench. A histogram's series count as the histogram.
func names(text string) []string {
	found := benchCommand.FindAllString(text, -1)
	for _, w := range word.FindAllString(text, -1) {
		found = append(found, strings.TrimSuffix(w, "_bucket"))
	}
	return found
}
