package transport

import (
	"os"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/placed-board/placed/test/contract"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/transport/admin"
	"github.com/placed-board/placed/transport/route"
)

// These lines of docs/openapi.yaml enclose its generated part.
const (
	generatedBegin = "  # BEGIN GENERATED. \"make generate\" copies these paths from /admin/v1. Do not edit them.\n"
	generatedEnd   = "  # END GENERATED\n"
)

// roleSuffixes end the summaries of the desk's operations.
var roleSuffixes = map[route.Role]string{route.Moderator: " (moderator)", route.Host: " (host)"}

// TestOpenAPIDeskPaths keeps the desk's paths in docs/openapi.yaml equal to those of operators, with the roles of
// the route table. With -update, it rewrites them.
func TestOpenAPIDeskPaths(t *testing.T) {
	const file = "../docs/openapi.yaml"
	text := testfile.Read(t, file)
	before, rest, _ := strings.Cut(string(text), generatedBegin)
	_, after, found := strings.Cut(rest, generatedEnd)
	if !found {
		t.Fatalf("docs/openapi.yaml needs these lines:\n%s%s", generatedBegin, generatedEnd)
	}
	var document struct{ Paths yaml.Node }
	if err := yaml.Load([]byte(before+after), &document); err != nil {
		t.Fatal(err)
	}
	paths := deskPaths(&document.Paths, newHarness(t, nil, nil).publicMux.Routes)
	generated, err := yaml.Dump(map[string]*yaml.Node{"paths": paths},
		yaml.WithCompactSeqIndent(false), yaml.WithLineWidth(-1))
	if err != nil {
		t.Fatal(err)
	}
	want := before + generatedBegin + strings.TrimPrefix(string(generated), "paths:\n") + generatedEnd + after
	if contract.Updating() {
		if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(text) != want {
		t.Error("the desk's paths in docs/openapi.yaml are out of date: run make generate")
	}
}

// A wrong role would mislead the authors of programs. This also checks the desk's own paths, which are hand-written.
func TestOpenAPIHasTheRoles(t *testing.T) {
	for _, r := range newHarness(t, nil, nil).publicMux.Routes {
		operation, suffix := openAPI(t).Operation(r.Pattern()), roleSuffixes[r.Role]
		if operation != nil && !strings.HasSuffix(operation.Summary, suffix) {
			t.Errorf("%s: the summary %q in docs/openapi.yaml must end in%s", r.Pattern(), operation.Summary, suffix)
		}
	}
}

// deskPaths returns the operators' paths that the desk serves too, in the desk's form. It reuses the nodes of paths.
// The results are whole copies, because generators of clients cannot follow a reference into another path.
func deskPaths(paths *yaml.Node, served []route.Route) *yaml.Node {
	result := &yaml.Node{Kind: yaml.MappingNode}
	for entry := range slices.Chunk(paths.Content, 2) {
		path, item := entry[0], entry[1]
		relative, ok := strings.CutPrefix(path.Value, "/admin/v1")
		if !ok {
			continue
		}
		path.Value = admin.DeskPath + relative
		var fields []*yaml.Node
		hasOperation := false
		for field := range slices.Chunk(item.Content, 2) {
			pattern := strings.ToUpper(field[0].Value) + " " + path.Value
			if i := slices.IndexFunc(served, func(r route.Route) bool { return r.Pattern() == pattern }); i >= 0 {
				adaptToDesk(field[1], served[i].Role)
				fields, hasOperation = append(fields, field...), true
			} else if field[0].Value == "parameters" {
				fields = append(fields, field...)
			}
		}
		if hasOperation {
			result.Content = append(result.Content, path, &yaml.Node{Kind: yaml.MappingNode, Content: fields})
		}
	}
	return result
}

// adaptToDesk turns an operation of operators into that of the desk.
func adaptToDesk(operation *yaml.Node, role route.Role) {
	var fields []*yaml.Node
	for field := range slices.Chunk(operation.Content, 2) {
		switch value := field[1]; field[0].Value {
		case "tags":
			value.Content[0].Value = "desk"
		case "operationId":
			value.Value = "desk" + strings.TrimPrefix(value.Value, "admin")
		case "summary":
			value.Value += roleSuffixes[role]
		case "security":
			_ = value.Encode([]map[string][]string{{"cookie": {}}, {"token": {}}}) // a constant always encodes
			value.Style = yaml.FlowStyle
		case "parameters":
			if value.Content = slices.DeleteFunc(value.Content, namesTheAuthor); len(value.Content) == 0 {
				continue
			}
		}
		fields = append(fields, field...)
	}
	operation.Content = fields
}

// namesTheAuthor reports whether a parameter gives the operator's name. The desk uses the signed-in name instead.
func namesTheAuthor(parameter *yaml.Node) bool {
	first := parameter.Content[1].Value // the value of "name" or "$ref"
	return first == "by" || first == "#/components/parameters/Operator"
}
