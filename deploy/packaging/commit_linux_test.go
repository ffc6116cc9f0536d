//go:build integration && campaign

package packaging

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// TestGoBuildNamesItsCommit: go build names the commit of a clone, and never that of another project's repository.
func TestGoBuildNamesItsCommit(t *testing.T) {
	repo, commit := repository(t)
	outer, program := t.TempDir(), filepath.Join(t.TempDir(), "placed")
	source := filepath.Join(outer, "source")
	check := func(want string) {
		t.Helper()
		run(t, source, nil, "go", "build", "-buildvcs=auto", "-trimpath", "-ldflags=-s -w", "-o", program, "./cmd/placed")
		checkVersion(t, program, want)
	}
	run(t, outer, nil, "git", "clone", "-q", "--depth=1", "file://"+repo, source)
	check(commit[:commitDigits])

	run(t, source, nil, "git", "rm", "-q", "README.md")
	check(commit[:commitDigits] + "-modified")

	if err := os.RemoveAll(filepath.Join(source, ".git")); err != nil {
		t.Fatal(err)
	}
	run(t, outer, nil, "git", "init", "-q")
	run(t, outer, nil, "git", "-c", "user.name=test", "-c", "user.email=test@localhost", "commit", "--allow-empty", "-m", "other")
	check("")
}

// TestSourceArchiveGivesTheSamePackages: anybody can reproduce a release's packages, with their commit, from its source archive.
func TestSourceArchiveGivesTheSamePackages(t *testing.T) {
	repo, _ := repository(t)
	clone, unpacked := t.TempDir(), t.TempDir()
	archive := filepath.Join(t.TempDir(), "source.tar")
	run(t, clone, nil, "git", "clone", "-q", repo, ".")
	run(t, clone, nil, "git", "archive", "-o", archive, "HEAD")
	run(t, unpacked, nil, "tar", "-xf", archive)
	checksums := func(source string) string {
		t.Helper()
		out := t.TempDir()
		run(t, out, nil, filepath.Join(source, "deploy/packaging/build"), out, "linux/"+runtime.GOARCH)
		return testfile.Text(t, filepath.Join(out, "SHA256SUMS"))
	}
	if got, want := checksums(unpacked), checksums(clone); got != want {
		t.Errorf("the archive gives\n%s\nand the clone gives\n%s", got, want)
	}
}
