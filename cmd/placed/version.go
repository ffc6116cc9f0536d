package main

import (
	_ "embed"
	"fmt"
	"regexp"
	"runtime/debug"
	"strings"

	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// versionFile holds the number of a release, such as 1.2.0. Between releases, it holds the next number with "-dev".
//
//go:embed VERSION
var versionFile string

// commitFile holds a placeholder, which git archive replaces by the commit (see .gitattributes).
//
//go:embed COMMIT
var commitFile string

// These patterns find the first 12 digits of a commit, which is as many as a pseudo-version has.
var (
	fullCommit    = regexp.MustCompile(`^([0-9a-f]{12})[0-9a-f]{28,}\s*$`)
	pseudoVersion = regexp.MustCompile(`[-.]\d{14}-([0-9a-f]{12})$`)
)

// version returns the version of the program as Go writes versions, such as v1.2.0. The packages take their names from it.
func version() string { return "v" + strings.TrimSpace(versionFile) }

// commit returns the commit that the program was built from, such as 0123456789ab, or "" if the build does not know it.
// It ends in "-modified" if the clone had uncommitted changes.
func commit() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return ""
	}
	return commitOf(info, commitFile)
}

// commitOf is commit for a build's information and the content of its file COMMIT.
func commitOf(info *debug.BuildInfo, file string) string {
	if info.Main.Sum != "" { // Go has downloaded the module, as for go install
		return findCommit(pseudoVersion, info.Main.Version)
	}
	ofArchive, ofClone := findCommit(fullCommit, file), commitOfClone(info)
	switch {
	case ofArchive == "":
		return ofClone
	case ofClone == "":
		return ofArchive
	}
	return "" // an archive was unpacked or committed in a clone, so either commit may be wrong
}

// commitOfClone returns the commit that go build has found in the repository around the source, or "".
func commitOfClone(info *debug.BuildInfo) string {
	// Go also records the commit of an unrelated repository around the source. But then it gives the module no version.
	if info.Main.Version == "(devel)" {
		return ""
	}
	settings := map[string]string{}
	for _, setting := range info.Settings {
		settings[setting.Key] = setting.Value
	}
	found := findCommit(fullCommit, settings["vcs.revision"])
	if found != "" && settings["vcs.modified"] == "true" {
		return found + "-modified"
	}
	return found
}

// findCommit returns the commit that pattern finds in text, or "".
func findCommit(pattern *regexp.Regexp, text string) string {
	match := pattern.FindStringSubmatch(text)
	if match == nil {
		return ""
	}
	return match[1]
}

// versionLine returns what placed version prints. The commit is build metadata in the sense of Semantic Versioning,
// so scripts still find one word after "placed".
func versionLine() string {
	if commit() == "" {
		return "placed " + version()
	}
	return "placed " + version() + "+" + commit()
}

type versionCommand struct{}

// Run prints the version and the commit.
func (versionCommand) Run(s *terminal.Streams) error {
	_, err := fmt.Fprintln(s.Out, versionLine())
	return err
}
