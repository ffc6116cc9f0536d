//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// buildTimeout bounds the build of another module's program.
const buildTimeout = 3 * time.Minute

// TestClientExamples copies the examples of package client into a separate module, runs them and checks their output.
func TestClientExamples(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	n := newNode(t, "--cooldown", "0s")
	expected := copyExamples(t, dir, strings.NewReplacer("http://localhost:8080", n.url, "http://localhost:8081", n.adminURL))
	program := filepath.Join(dir, "examples")
	ctx, cancel := context.WithTimeout(t.Context(), buildTimeout)
	defer cancel()
	build := exec.CommandContext(ctx, "go", "build", "-o", program)
	build.Dir = dir
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the examples outside of placed's module: %v\n%s", err, out)
	}
	for name, want := range expected {
		t.Run(name, func(t *testing.T) {
			home := t.TempDir()
			n.dir = filepath.Join(home, "placed-data") // where the node has its data if nobody says otherwise
			n.start()
			defer n.stop()
			ctx, cancel := context.WithTimeout(t.Context(), ctlTimeout)
			defer cancel()
			example := exec.CommandContext(ctx, program, name)
			example.Dir = home
			if out, err := example.CombinedOutput(); err != nil || string(out) != want {
				t.Errorf("%v, it prints\n%swant\n%s", err, out, want)
			}
		})
	}
}

var (
	exampleName   = regexp.MustCompile(`(?m)^func (Example\w*)\(\) \{$`)
	examplePrints = regexp.MustCompile(`(?m)^\t// It prints:\n((?:\t// .*\n)+)\}$`)
)

// copyExamples writes a module whose program runs an example by name. It returns each example's expected output.
func copyExamples(t *testing.T, dir string, addresses *strings.Replacer) map[string]string {
	t.Helper()
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	write := func(name, text string) {
		writeFile(t, filepath.Join(dir, name), text)
	}
	const module = "github.com/placed-board/placed"
	// Reuse placed's dependency versions, which are already in the module cache.
	needs := strings.Replace(readFile(t, filepath.Join(root, "go.mod")), "module "+module, "module example.org/examples", 1)
	write("go.mod", fmt.Sprintf("%s\nrequire %s v0.0.0\nreplace %s => %s\n", needs, module, module, root))
	write("go.sum", readFile(t, filepath.Join(root, "go.sum")))

	files, err := filepath.Glob("../../client/example*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	prints, cases := map[string]string{}, ""
	for _, file := range files {
		text := readFile(t, file)
		names, outputs := exampleName.FindAllStringSubmatch(text, -1), examplePrints.FindAllStringSubmatch(text, -1)
		if len(names) != len(outputs) {
			t.Fatalf("%s: %d examples, %d say what they print", file, len(names), len(outputs))
		}
		for i, name := range names {
			prints[name[1]] = strings.ReplaceAll(outputs[i][1], "\t// ", "")
			cases += fmt.Sprintf("\tcase %q:\n\t\t%s()\n", name[1], name[1])
		}
		text = strings.Replace(text, "package client_test", "package main", 1)
		write(strings.Replace(filepath.Base(file), "_test.go", ".go", 1), addresses.Replace(text))
	}
	write("main.go", "package main\n\nimport \"os\"\n\nfunc main() {\n\tswitch os.Args[1] {\n"+cases+"\t}\n}\n")
	if len(prints) < 3 {
		t.Fatalf("only %d examples were found", len(prints))
	}
	return prints
}
