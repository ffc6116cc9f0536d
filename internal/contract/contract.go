// Package contract checks that the released interface of placed stays compatible. That is its flags, environment
// variables, routes, binary protocols, metrics, JSON, and the exported names of the Go packages.
// The lists in testdata have one line for each promise of the releases up to 0.6.0. A later version may add lines,
// but every old one must stay true. Only tests import this package. To add the entries of a new release, run:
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

var update = flag.Bool("update", false, "add what is new to the lists of the released interface, and rewrite generated files")

// Updating reports whether the tests run with -update.
func Updating() bool { return *update }

// Check compares what the program offers now with a list in testdata. It fails for every line of the list that current lacks.
// With -update it first adds what is new to the list.
func Check(t testing.TB, list string, current []string) {
	t.Helper()
	text, err := os.ReadFile(list)
	if err != nil && !(*update && os.IsNotExist(err)) {
		t.Fatal(err)
	}
	if *update {
		text = []byte(merged(string(text), current))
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

// merged returns the list with what is new in current. It keeps the comments, which come first, and every old line.
func merged(list string, current []string) string {
	var comments []string
	for line := range strings.Lines(list) {
		if strings.HasPrefix(line, "#") {
			comments = append(comments, line)
		}
	}
	lines := append(Lines(list), current...)
	slices.Sort(lines)
	return strings.Join(comments, "") + strings.Join(slices.Compact(lines), "\n") + "\n"
}
