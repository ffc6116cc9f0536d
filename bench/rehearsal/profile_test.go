package rehearsal

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/pprof/profile"
)

// Operators decide from this table which feature to turn off. So shared code must count for the feature that called it.
func TestProcessorTimeCountsForItsCause(t *testing.T) {
	const module = "github.com/placed-board/placed/"
	const serve, read = "net/http.(*conn).serve", "github.com/cockroachdb/pebble/v2.(*DB).Get"
	p := &profile.Profile{}
	add := func(samples int64, stack ...string) {
		sample := &profile.Sample{Value: []int64{samples}}
		for _, frame := range stack {
			location := &profile.Location{}
			for name := range strings.SplitSeq(frame, " inlined in ") {
				function := &profile.Function{Name: name}
				p.Function = append(p.Function, function)
				location.Line = append(location.Line, profile.Line{Function: function})
			}
			sample.Location = append(sample.Location, location)
		}
		p.Sample = append(p.Sample, sample)
	}
	add(8, read, module+"transport/placing.(*API).PostPlacement", serve)
	add(4, read+" inlined in "+module+"services/history/replay.(*block).update", serve)
	add(2, "syscall.Read", serve)
	add(1, read)
	add(1, "runtime.findRunnable")

	got := map[string]float64{}
	for row, share := range sharesOf(p) {
		if share > 0 {
			got[costs[row].name] = share * 16
		}
	}
	want := map[string]float64{"placements": 8, "the slider": 4, "HTTP itself": 2, "the store's writes": 1, "Go's scheduler, and the rest": 1}
	if !maps.Equal(got, want) {
		t.Errorf("got the samples %v, want %v", got, want)
	}
}

// If a function is renamed and its pattern is not, its samples move to another row, and operators blame that feature.
func TestCostsNameFunctionsThatExist(t *testing.T) {
	names := nodeFunctions(t)
	for _, c := range costs {
		for _, pattern := range c.own {
			if !slices.ContainsFunc(names, regexp.MustCompile(pattern).MatchString) {
				t.Errorf("%s: no function matches %s. Update the pattern in profile.go", c.name, pattern)
			}
		}
	}
}

// nodeFunctions returns the names of the functions in the node's source files, as a profile spells them.
func nodeFunctions(t *testing.T) []string {
	root := os.DirFS("../..")
	skipped := []string{"bench", "client", "examples", "test", "testdata", "node_modules", ".git"}
	var names []string
	err := fs.WalkDir(root, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && slices.Contains(skipped, entry.Name()) {
			return fs.SkipDir
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), "../../"+name, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				names = append(names, profileName(path.Dir(name), function))
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// profileName returns the name that a profile has for a function in a folder of this module.
func profileName(folder string, function *ast.FuncDecl) string {
	prefix := "github.com/placed-board/placed/" + folder + "."
	if function.Recv == nil {
		return prefix + function.Name.Name
	}
	receiver := types.ExprString(function.Recv.List[0].Type)
	if strings.HasPrefix(receiver, "*") {
		receiver = "(" + receiver + ")"
	}
	return prefix + receiver + "." + function.Name.Name
}
