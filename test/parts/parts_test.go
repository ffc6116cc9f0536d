package main

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// repository is the root of the repository, seen from this package.
const repository = "../.."

// TestEachTestIsInOnePart: a test in no part would never run, and a test in two parts would waste time.
func TestEachTestIsInOnePart(t *testing.T) {
	const tag = "//go:build integration\n\n"
	root := t.TempDir()
	for file, text := range map[string]string{
		"go.mod":                 "module example.test/m\n",
		"a/plain_test.go":        "package a\nfunc TestPlain()\n",
		"a/long_test.go":         "//go:build integration && campaign\n\npackage a\nfunc TestLong()\n",
		"a/new_test.go":          tag + "package a\nfunc TestMain()\nfunc TestNew()\n",
		"b/external_test.go":     tag + "package b_test\nfunc TestExternal()\nfunc FuzzSeeds()\n",
		"test/browser/a_test.go": tag + "package e2e\nfunc TestPlainStart()\nfunc TestPlainStartAgain()\n",
	} {
		path := filepath.Join(root, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, path, text)
	}
	for name, want := range map[string]string{
		"journeys":  "-run ^(TestPlainStart)$ ./test/browser",
		"browser":   "-run ^(TestPlainStartAgain)$ ./test/browser",
		"processes": "-run ^(TestNew|TestExternal|FuzzSeeds)$ ./b ./a",
	} {
		if got, err := arguments(root, name); got != want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, want)
		}
	}
	if got, err := arguments(root, "proxies"); err == nil {
		t.Errorf("a part without tests would pass with %q", got)
	}
}

// TestPatternsSelectTests: a renamed test must not leave `make test` unnoticed.
func TestPatternsSelectTests(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("some patterns select tests that only Linux has")
	}
	if err := testprogram.DependOnSources(); err != nil {
		t.Fatal(err)
	}
	tests, err := findIntegrationTests(repository)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range parts {
		for _, pattern := range p.patterns {
			selected := func(candidate test) bool { return candidate.matches(pattern) && candidate.part() == p.name }
			if !slices.ContainsFunc(tests, selected) {
				t.Errorf("the pattern %q of the part %s selects no test", pattern, p.name)
			}
		}
	}
}

// TestEveryPartRuns: the Makefile must run every part, and the workflow must have a job for each of its parts.
func TestEveryPartRuns(t *testing.T) {
	targets := wordsIn(t, "Makefile", `(?m)^\w+_PARTS := (.*)$`)
	for _, p := range append(slices.Clone(parts), part{name: defaultPart}) {
		if !slices.Contains(targets, "test-"+p.name) {
			t.Errorf("no list of parts in the Makefile has test-%s", p.name)
		}
	}
	jobs := wordsIn(t, ".github/workflows/test.yml", `(?m)^ +- ([a-z-]+)$`)
	if !slices.Equal(jobs, targets) {
		t.Errorf("the workflow runs %q, but the Makefile runs %q", jobs, targets)
	}
}

// wordsIn returns the sorted words that the pattern's group matches in a file of the repository.
func wordsIn(t *testing.T, file, pattern string) (words []string) {
	text := testfile.Text(t, filepath.Join(repository, file))
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		words = append(words, strings.Fields(match[1])...)
	}
	slices.Sort(words)
	return words
}
