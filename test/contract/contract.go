// Package contract checks that a program that follows the manual keeps working. It covers flags, environment
// variables, routes, binary protocols, metrics, JSON, and the Go client. The lists in testdata have one line for each
// promise, and hold only what the manual of manualCommit shows. Everything else may change.
// Only tests import this package. To update the lists, run:
//
//	make contract
//
// Begin reading at Check. imports_test.go says which package may import which.
package contract

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "update the lists of promises, and rewrite generated files")

// Updating reports whether the tests run with -update.
func Updating() bool { return *update }

// Check compares what the program offers now with a list in testdata. It fails for every line of the list that current lacks.
// With -update it first adds the lines of current, and then drops every line that the manual does not show.
func Check(t testing.TB, list string, current []string) {
	t.Helper()
	text, err := os.ReadFile(list)
	if err != nil && !(*update && os.IsNotExist(err)) {
		t.Fatal(err)
	}
	if *update {
		lines, err := onlyShown(list, append(Lines(string(text)), current...))
		if err != nil {
			t.Fatal(err)
		}
		text = []byte(rewritten(string(text), lines))
		if err := os.WriteFile(list, text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for _, line := range missing(string(text), current) {
		t.Errorf("%s promises this, but it is gone or has changed:\n\t%s\nOther people's programs rely on it: bring it back, and add new things beside it.", list, line)
	}
}

// Lines returns the promises of a list, without its comments.
func Lines(list string) []string {
	return slices.DeleteFunc(strings.Split(list, "\n"), func(line string) bool { return line == "" || strings.HasPrefix(line, "#") })
}

// missing returns the promises that current does not keep.
func missing(list string, current []string) []string {
	return slices.DeleteFunc(Lines(list), func(line string) bool { return slices.Contains(current, line) })
}

// rewritten returns the comments of a list, followed by lines. It sorts the lines, and drops repeated ones.
func rewritten(list string, lines []string) string {
	var comments []string
	for line := range strings.Lines(list) {
		if strings.HasPrefix(line, "#") {
			comments = append(comments, line)
		}
	}
	slices.Sort(lines)
	return strings.Join(comments, "") + strings.Join(slices.Compact(lines), "\n") + "\n"
}
