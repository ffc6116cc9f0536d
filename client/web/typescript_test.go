//go:build integration

package web

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// refusalsJSON encodes board.Refusals for the TypeScript tests.
func refusalsJSON(t *testing.T) string {
	type refusal struct {
		Code  board.Code `json:"code"`
		Label string     `json:"label"`
	}
	var list []refusal
	for _, r := range board.Refusals {
		list = append(list, refusal{r.Code, r.Label})
	}
	return string(testjson.Encode(t, list))
}

// TestUnitTypeScript bundles the unit tests with esbuild and runs them with node's own test runner.
func TestUnitTypeScript(t *testing.T) {
	node, err := testprogram.Find("node")
	if err != nil {
		t.Fatalf("Node.js is needed for the page's unit tests and was not found (%v): install it, or run `make deps`", err)
	}
	tests, err := filepath.Glob("test/*.test.ts")
	if err != nil || len(tests) == 0 {
		t.Fatalf("no tests in test/: %v", err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	out := t.TempDir()
	args := append([]string{"tool", "-modfile=../../tools.mod", "esbuild"}, tests...)
	args = append(args, "--bundle", "--platform=node", "--format=esm", "--out-extension:.js=.mjs", "--outdir="+out, "--log-level=warning")
	if b, err := exec.CommandContext(ctx, "go", args...).CombinedOutput(); err != nil {
		t.Fatalf("esbuild: %v\n%s", err, b)
	}
	testdata, err := filepath.Abs("../../wire/testdata")
	if err != nil {
		t.Fatal(err)
	}
	// By default, Node.js leaves one core idle.
	run := []string{"--test", "--test-reporter=spec", fmt.Sprint("--test-concurrency=", runtime.NumCPU())}
	for _, name := range tests {
		run = append(run, filepath.Join(out, strings.TrimSuffix(filepath.Base(name), ".ts")+".mjs"))
	}
	cmd := exec.CommandContext(ctx, node, run...)
	cmd.Env = append(os.Environ(), "PLACED_WIRE_TESTDATA="+testdata, "PLACED_REFUSALS="+refusalsJSON(t))
	b, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("node --test: %v\n%s", err, b)
	}
	if !regexp.MustCompile(`(?m)^. pass [1-9]\d*$`).Match(b) {
		t.Fatalf("node ran no test:\n%s", b)
	}
	t.Logf("%s", b[max(0, len(b)-400):])
}
