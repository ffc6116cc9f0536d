package contract

import (
	"bytes"
	"encoding/json"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestOtherPlatforms: placed still compiles for macOS and Windows. The test only checks types, because building all dependencies for both
// takes minutes. `make package-test` builds the real programs.
func TestOtherPlatforms(t *testing.T) {
	for _, system := range []string{"darwin", "windows"} {
		t.Run(system, func(t *testing.T) {
			checked := checkTypes(t, system, "amd64", module+"...")
			if checked[module+"cmd/placed"] == nil {
				t.Error("cmd/placed was not checked")
			}
		})
	}
}

// Test32Bits: bots compile for a 32-bit system. The server would panic there, so its build fails and says why.
func Test32Bits(t *testing.T) {
	checkTypes(t, "linux", "arm", module+"client", module+"board", module+"wire")

	const dir, guard = "../../actors", "needs_64_bits.go"
	for _, arch := range []string{"386", "arm", "mips", "mipsle", "amd64", "arm64", "riscv64"} {
		target := build.Context{GOOS: "linux", GOARCH: arch}
		stopped, err := target.MatchFile(dir, guard)
		if err != nil || stopped == strings.HasSuffix(arch, "64") {
			t.Errorf("%s: the build has %s: %v, %v", arch, guard, stopped, err)
		}
	}
	p := listedPackage{Dir: dir, GoFiles: []string{guard}}
	_, err := p.check(token.NewFileSet(), "arm")
	if err == nil || !strings.Contains(err.Error(), "needs_a_64_bit_system") {
		t.Errorf("got %v, want an error with the reason", err)
	}
}

// checkTypes checks packages and their dependencies for a platform, and returns them by import path.
func checkTypes(t *testing.T, system, arch string, patterns ...string) map[string]*types.Package {
	t.Helper()
	list := goList(t, append([]string{"-deps", "-json=ImportPath,Dir,GoFiles,ImportMap"}, patterns...)...)
	list.Env, list.Stderr = append(os.Environ(), "GOOS="+system, "GOARCH="+arch, "CGO_ENABLED=0"), t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	files, checked := token.NewFileSet(), map[string]*types.Package{"unsafe": types.Unsafe}
	for listed := json.NewDecoder(bytes.NewReader(out)); listed.More(); { // each package comes after its imports
		p := listedPackage{checked: checked}
		err := listed.Decode(&p)
		if err == nil && checked[p.ImportPath] == nil {
			checked[p.ImportPath], err = p.check(files, arch)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return checked
}

// listedPackage is a package as `go list` describes it.
type listedPackage struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string // renames imports that are vendored

	checked map[string]*types.Package // by import path
}

// Import implements types.Importer.
func (p *listedPackage) Import(path string) (*types.Package, error) {
	if vendored, ok := p.ImportMap[path]; ok {
		path = vendored
	}
	return p.checked[path], nil
}

// check parses the package, and returns its first type error. Of other modules, it reads only the declarations.
func (p *listedPackage) check(files *token.FileSet, arch string) (*types.Package, error) {
	var parsed []*ast.File
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		parsed = append(parsed, file)
	}
	config := types.Config{Importer: p, IgnoreFuncBodies: !strings.HasPrefix(p.ImportPath, module)}
	config.Sizes = types.SizesFor("gc", arch)
	return config.Check(p.ImportPath, files, parsed, nil)
}
