package contract

import (
	"bytes"
	"encoding/json"
	"go/ast"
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
			list := goList(t, "-deps", "-json=ImportPath,Dir,GoFiles,ImportMap", module+"...")
			list.Env, list.Stderr = append(os.Environ(), "GOOS="+system, "GOARCH=amd64", "CGO_ENABLED=0"), t.Output()
			out, err := list.Output()
			if err != nil {
				t.Fatal(err)
			}
			files, checked := token.NewFileSet(), map[string]*types.Package{"unsafe": types.Unsafe}
			for listed := json.NewDecoder(bytes.NewReader(out)); listed.More(); { // each package comes after its imports
				p := listedPackage{checked: checked}
				if err := listed.Decode(&p); err != nil {
					t.Fatal(err)
				}
				if checked[p.ImportPath] == nil {
					checked[p.ImportPath] = p.check(t, files)
				}
			}
			if checked[module+"cmd/placed"] == nil {
				t.Error("cmd/placed was not checked")
			}
		})
	}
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

// check parses the package, and reports its type errors. Of other modules, it reads only the declarations.
func (p *listedPackage) check(t *testing.T, files *token.FileSet) *types.Package {
	var parsed []*ast.File
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, file)
	}
	config := types.Config{Importer: p, IgnoreFuncBodies: !strings.HasPrefix(p.ImportPath, module)}
	result, err := config.Check(p.ImportPath, files, parsed, nil)
	if err != nil {
		t.Fatal(err)
	}
	return result
}
