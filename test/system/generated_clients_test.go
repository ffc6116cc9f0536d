//go:build integration && unix

package system

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/apidoc"
)

// TestGeneratedClients generates both clients from a node's own description, with the commands of docs/bots.md.
// Then it tries them with the programs in testdata/generated.
func TestGeneratedClients(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "100", "--height", "60", "--cooldown", "1h")
	repository, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/generated")); err != nil {
		t.Fatal(err)
	}
	// `make deps` installs the pinned generators, the compiler and perhaps Node.js into these folders.
	path := fmt.Sprintf("%[1]s/.cache/venv/bin:%[1]s/.cache/node/bin:"+
		"%[1]s/client/web/node_modules/.bin:%[1]s/client/web/apitypes/node_modules/.bin:%s",
		repository, os.Getenv("PATH"))
	run := func(script string) string {
		t.Helper()
		cmd := example(t, []string{"sh", "-ec", "exec " + script}, n.url, n.token())
		cmd.Dir = dir
		cmd.Env = append(cmd.Env, "PATH="+path, "ADMIN="+n.adminURL, "PYTHONPATH=placed-client", "PYTHONDONTWRITEBYTECODE=1")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v (if a program is missing, run `make deps`)\n%s", script, err, out)
		}
		return string(out)
	}

	_, _, generate := botCommands(t, n)
	// Without npx, a missing generator fails the test and is not downloaded.
	for line := range strings.Lines(strings.NewReplacer("npx ", "", "docs/", "'"+repository+"'/docs/").Replace(generate)) {
		if out := run(line); strings.Contains(strings.ToLower(out), "warning") {
			t.Errorf("%s%s", line, out)
		}
	}
	operations := 0
	for _, item := range apidoc.Load(t, filepath.Join(dir, "openapi.yaml")).Paths.Map() {
		operations += len(item.Operations())
	}
	modules, _ := filepath.Glob(filepath.Join(dir, "placed-client/placed_client/api/*/[a-z]*.py"))
	if len(modules) != operations {
		t.Errorf("the Python client has %d of %d operations", len(modules), operations)
	}

	run("python3 program.py") // also writes answers.ts
	run("tsc --strict --noEmit program.ts answers.ts")
}
