package contract

import (
	"bufio"
	"bytes"
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
)

// module is the prefix of this module's import paths.
const module = "github.com/placed-board/placed/"

// TestPackages: programs that import board, wire or client still compile, and find the same fields in JSON.
func TestPackages(t *testing.T) {
	var lines []string
	for _, p := range loadPackages(t, "board", "wire", "client") {
		lines = append(lines, apiLines(p)...)
	}
	Check(t, "testdata/packages.txt", lines)
}

// loadPackages returns the types of packages of this module, as the compiler wrote them into the build cache.
func loadPackages(t *testing.T, names ...string) []*types.Package {
	t.Helper()
	command := goList(t, "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}")
	for _, name := range names {
		command.Args = append(command.Args, module+name)
	}
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for scanner := bufio.NewScanner(bytes.NewReader(out)); scanner.Scan(); {
		path, file, _ := strings.Cut(scanner.Text(), " ")
		files[path] = file
	}
	load := importer.ForCompiler(token.NewFileSet(), "gc", func(path string) (io.ReadCloser, error) { return os.Open(files[path]) })
	var packages []*types.Package
	for _, name := range names {
		p, err := load.Import(module + name)
		if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
	return packages
}

// apiLines returns one line for everything that p exports.
func apiLines(p *types.Package) []string {
	w := &apiWriter{p: p}
	for _, name := range p.Scope().Names() {
		if !token.IsExported(name) {
			continue
		}
		switch o := p.Scope().Lookup(name).(type) {
		case *types.Const:
			w.constant(o)
		case *types.Var:
			w.variable(o)
		case *types.Func:
			w.add("func %s%s", name, w.signature(o))
		case *types.TypeName:
			w.typeName(o)
		}
	}
	return w.lines
}

// apiWriter collects the lines of a package.
type apiWriter struct {
	p     *types.Package
	lines []string
}

func (w *apiWriter) add(format string, args ...any) {
	w.lines = append(w.lines, w.p.Name()+" "+fmt.Sprintf(format, args...))
}

// text formats a type. Types of other packages are qualified with the package's name.
func (w *apiWriter) text(t types.Type) string {
	return types.TypeString(t, func(p *types.Package) string {
		if p == w.p {
			return ""
		}
		return p.Name()
	})
}

// constant writes a constant with its value. It omits the values of upper limits, which may rise. The limits in wire are fixed.
func (w *apiWriter) constant(c *types.Const) {
	line := "const " + c.Name()
	if basic, ok := c.Type().(*types.Basic); !ok || basic.Info()&types.IsUntyped == 0 {
		line += " " + w.text(c.Type())
	}
	if !strings.HasSuffix(c.Name(), "Max") || w.p.Name() == "wire" {
		line += " = " + c.Val().ExactString()
	}
	w.add("%s", line)
}

// variable writes a variable. An array's length is left out: the table of refusals grows.
func (w *apiWriter) variable(v *types.Var) {
	if array, ok := v.Type().(*types.Array); ok {
		w.add("var %s [...]%s", v.Name(), w.text(array.Elem()))
		return
	}
	w.add("var %s %s", v.Name(), w.text(v.Type()))
}

// signature formats a function's parameters and results.
func (w *apiWriter) signature(o types.Object) string {
	return strings.TrimPrefix(w.text(unnamed(o.Type())), "func")
}

// unnamed returns the type of a function without the names of its parameters, which callers do not depend on. Other types are unchanged.
func unnamed(t types.Type) types.Type {
	s, ok := t.(*types.Signature)
	if !ok {
		return t
	}
	tuple := func(named *types.Tuple) *types.Tuple {
		var vars []*types.Var
		for v := range named.Variables() {
			vars = append(vars, types.NewParam(token.NoPos, nil, "", unnamed(v.Type())))
		}
		return types.NewTuple(vars...)
	}
	return types.NewSignatureType(nil, nil, nil, tuple(s.Params()), tuple(s.Results()), s.Variadic())
}

// typeName writes a type with its fields and methods. An alias gets them too, so a released type may become an alias of a better name.
func (w *apiWriter) typeName(o *types.TypeName) {
	name := o.Name()
	if o.IsAlias() {
		w.add("type %s = %s", name, w.text(types.Unalias(o.Type())))
	}
	switch u := o.Type().Underlying().(type) {
	case *types.Struct:
		w.add("type %s struct", name)
		if types.Comparable(u) {
			w.add("type %s struct, comparable with ==", name)
		}
		w.fields(name, u)
	case *types.Interface:
		w.interfaceType(name, u)
		return
	default:
		w.add("type %s %s", name, w.text(u))
	}
	onValues := types.NewMethodSet(o.Type())
	for m := range types.NewMethodSet(types.NewPointer(o.Type())).Methods() {
		if !m.Obj().Exported() {
			continue
		}
		receiver := "*" + name
		if onValues.Lookup(m.Obj().Pkg(), m.Obj().Name()) != nil {
			receiver = name
		}
		w.add("type %s, method (%s) %s%s", name, receiver, m.Obj().Name(), w.signature(m.Obj()))
	}
}

// interfaceType writes an interface. Others may implement one that is not sealed. It must not grow, so its methods share a line.
func (w *apiWriter) interfaceType(name string, i *types.Interface) {
	var methods []string
	for m := range i.Methods() {
		if !m.Exported() {
			w.add("type %s interface, sealed", name)
			return
		}
		methods = append(methods, m.Name()+w.signature(m))
	}
	slices.Sort(methods)
	w.add("type %s interface{%s}", name, strings.Join(methods, "; "))
}

func (w *apiWriter) fields(name string, s *types.Struct) {
	for i := range s.NumFields() {
		f := s.Field(i)
		if !f.Exported() {
			continue
		}
		line := fmt.Sprintf("type %s struct, %s %s", name, f.Name(), w.text(unnamed(f.Type())))
		if f.Embedded() {
			line += ", embedded"
		}
		if tag := s.Tag(i); tag != "" {
			line += " `" + tag + "`"
		}
		w.add("%s", line)
	}
}
