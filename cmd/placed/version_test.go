package main

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var (
	versionForm    = regexp.MustCompile(`^v(\d+\.\d+\.\d+)(-dev)?$`)
	changelogEntry = regexp.MustCompile(`(?m)^## (.*)\n+(.*)`) // its title and its first line
	releaseTitle   = regexp.MustCompile(`^(\d+\.\d+\.\d+) \(commit [0-9a-f]{7,40}\)$`)
)

// TestVersionMatchesChangelog: operators find the notes for the version that the program prints.
// A build between releases never claims the number of a release.
func TestVersionMatchesChangelog(t *testing.T) {
	own := versionForm.FindStringSubmatch(version())
	if own == nil {
		t.Fatalf("the version is %q: write a number such as 1.2.3 or 1.2.3-dev into cmd/placed/VERSION", version())
	}
	wantTitle := own[1] // a commit cannot name itself, so a later one adds it
	if own[2] != "" {
		wantTitle = "Unreleased"
	}
	entries := changelogEntry.FindAllStringSubmatch(readText(t, "../../CHANGELOG.md"), -1)
	if len(entries) == 0 || entries[0][1] != wantTitle {
		t.Fatalf("the version is %s, so the first entry of CHANGELOG.md must have the title %q", version(), wantTitle)
	}
	for _, entry := range entries {
		if entry[2] != "### What operators must do" {
			t.Errorf("the entry %q must begin with what operators must do", entry[1])
		}
	}
	newer := own[1]
	for _, entry := range entries[1:] {
		title := releaseTitle.FindStringSubmatch(entry[1])
		if title == nil {
			t.Fatalf("the entry %q needs a title such as \"1.2.3 (commit abc1234)\"", entry[1])
		}
		if slices.Compare(versionNumbers(title[1]), versionNumbers(newer)) >= 0 {
			t.Errorf("%s comes after the release %s, so it needs a higher number", newer, title[1])
		}
		newer = title[1]
	}
}

// versionNumbers returns the three numbers of a text such as 1.2.3.
func versionNumbers(text string) (numbers []int) {
	for digits := range strings.SplitSeq(text, ".") {
		n, _ := strconv.Atoi(digits) // the patterns above let only digits through
		numbers = append(numbers, n)
	}
	return numbers
}
