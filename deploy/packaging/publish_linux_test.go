//go:build integration

package packaging

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// publish runs the script publish in a small repository with the tag v1.2.3, after the shell command prepare.
// Scripts stand in for the packages' build, docker and gh. The stand-in for gh prints its arguments and its input.
func publish(t *testing.T, prepare, tag string) (root, output string, err error) {
	t.Helper()
	root = t.TempDir()
	for file, text := range map[string]string{
		".gitignore":               "/bin/\n",
		"CHANGELOG.md":             "# Changelog\n## 1.2.3\n### Fixed\nnew\n## 1.2.2 (commit abc)\nold\n",
		"cmd/placed/VERSION":       "1.2.3\n",
		"deploy/packaging/publish": testfile.Text(t, "publish"),
		"deploy/packaging/build":   "#!/bin/sh -e\nmkdir $1; cd $1; echo a >placed_1.deb; sha256sum p* >SHA256SUMS\n",
		"bin/docker":               "#!/bin/sh\necho docker $*\n",
		"bin/gh":                   "#!/bin/sh\necho gh $*; cat\n",
	} {
		path := filepath.Join(root, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	env := []string{"GIT_CONFIG_GLOBAL=/dev/null", "LC_ALL=C", "PATH=" + root + "/bin:" + os.Getenv("PATH")}
	run(t, root, env, "sh", "-ec", `git init -q; git config user.name test; git config user.email test@localhost
		git add -A; git commit -qm source; git tag -m release v1.2.3; `+prepare)
	command := exec.CommandContext(t.Context(), "deploy/packaging/publish", tag)
	command.Dir, command.Env = root, append(os.Environ(), env...)
	out, err := command.CombinedOutput()
	return root, string(out), err
}

// TestPublish: a release has the packages, the image, a checksum of each, and its own entry of the changelog.
func TestPublish(t *testing.T) {
	root, output, err := publish(t, "", "v1.2.3")
	image := "placed-v1.2.3-image-linux-" + runtime.GOARCH + ".tar.gz"
	want := "docker build -t placed:1.2.3 .\n" +
		"gh release create v1.2.3 --verify-tag --title placed 1.2.3 --notes-file - " +
		"bin/package/" + image + " bin/package/placed_1.deb bin/package/SHA256SUMS\n" +
		"### Fixed\nnew\n"
	if err != nil || output != want {
		t.Fatalf("got %v and\n%s\nwant\n%s", err, output, want)
	}
	files := filepath.Join(root, "bin/package")
	if got := run(t, files, nil, "sha256sum", "-c", "SHA256SUMS"); got != "placed_1.deb: OK\n"+image+": OK" {
		t.Errorf("the checksums cover:\n%s", got)
	}
	if got := run(t, files, nil, "zcat", image); got != "docker save placed:1.2.3" {
		t.Errorf("the image is the output of %q", got)
	}
}

// TestPublishRefuses: nothing is published if the files would differ from what the tag promises.
func TestPublishRefuses(t *testing.T) {
	const tagAgain = "; git commit -qam change; git tag -f v1.2.3"
	for _, c := range []struct{ prepare, tag, want string }{
		{"", "", "asks for v1.2.3"},
		{"git tag v1.2.4", "v1.2.4", "asks for v1.2.3"},
		{"echo 1.2.3-dev >cmd/placed/VERSION" + tagAgain, "v1.2.3", "is not a release"},
		{"git tag -d v1.2.3", "v1.2.3", "there is no tag"},
		{"git commit -q --allow-empty -m later", "v1.2.3", "names another commit"},
		{"touch new.go", "v1.2.3", "uncommitted changes"},
		{"sed -i s/1.2.3/Unreleased/ CHANGELOG.md" + tagAgain, "v1.2.3", "has no entry"},
		{"echo '[ $1 != save ]' >>bin/docker", "v1.2.3", "docker build"},
	} {
		_, output, err := publish(t, c.prepare, c.tag)
		if err == nil || !strings.Contains(output, c.want) || strings.Contains(output, "gh release") {
			t.Errorf("after %q: got %v and %q, want a failure with %q", c.prepare, err, output, c.want)
		}
	}
}
