package main

import (
	"regexp"
	"runtime/debug"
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

// TestCommitOf: a build names its commit if it knows it. A wrong one would send a bug report to the wrong code.
func TestCommitOf(t *testing.T) {
	const (
		short       = "0123456789ab"
		full        = short + "cdef0123456789abcdef01234567"
		other       = "fedcba9876543210fedcba9876543210fedcba98"
		pseudo      = "v0.0.0-20260101000000-" + short
		placeholder = "$Format:%H$\n"
	)
	built := func(version, revision, modified string) debug.BuildInfo {
		settings := []debug.BuildSetting{{Key: "vcs.revision", Value: revision}, {Key: "vcs.modified", Value: modified}}
		return debug.BuildInfo{Main: debug.Module{Version: version}, Settings: settings}
	}
	installed := func(version string) debug.BuildInfo {
		return debug.BuildInfo{Main: debug.Module{Version: version, Sum: "h1:sum"}}
	}
	replaced := debug.BuildInfo{Main: debug.Module{Version: pseudo, Replace: &debug.Module{Path: "../fork"}}}
	for name, c := range map[string]struct {
		info       debug.BuildInfo
		file, want string
	}{
		"a clone":                          {built(pseudo, full, "false"), placeholder, short},
		"a clone at a tag":                 {built("v0.4.0", full, "false"), placeholder, short},
		"a modified clone":                 {built(pseudo+"+dirty", full, "true"), placeholder, short + "-modified"},
		"a copy without git":               {built("(devel)", "", ""), placeholder, ""},
		"a copy in another repository":     {built("(devel)", other, "true"), placeholder, ""},
		"an archive":                       {built("(devel)", "", ""), full + "\n", short},
		"an archive in another repository": {built("(devel)", other, "true"), full + "\n", short},
		"an archive in a clone":            {built(pseudo, full, "false"), other + "\n", ""},
		"go install of a commit":           {installed(pseudo), placeholder, short},
		"go install after a tag":           {installed("v0.4.1-0.20260101000000-" + short), placeholder, short},
		"go install of a tag":              {installed("v0.4.0"), placeholder, ""},
		"a replaced module":                {replaced, placeholder, ""},
	} {
		if got := commitOf(&c.info, c.file); got != c.want {
			t.Errorf("%s: got the commit %q, want %q", name, got, c.want)
		}
	}
}
