package wire

import (
	"encoding/hex"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
)

// tables returns the rows of every table of a page in docs by the table's header, cells trimmed.
func tables(t *testing.T, page string) map[string][][]string {
	t.Helper()
	b := testfile.Read(t, "../docs/"+page)
	all := map[string][][]string{}
	header := ""
	for line := range strings.Lines(string(b)) {
		line = strings.TrimSpace(line)
		switch {
		case !strings.HasPrefix(line, "|"):
			header = ""
		case header == "":
			header = line
		case strings.HasPrefix(line, "| ---"):
		default:
			cells := strings.Split(strings.Trim(line, "|"), "|")
			for i := range cells {
				cells[i] = strings.TrimSpace(cells[i])
			}
			all[header] = append(all[header], cells)
		}
	}
	return all
}

// checkRows compares rows with the wanted ones, in order.
func checkRows(t *testing.T, what string, got, want [][]string) {
	t.Helper()
	if len(got) != len(want) {
		t.Errorf("%s: %d rows in docs/protocol.md, %d in the code", what, len(got), len(want))
	}
	for i := range min(len(got), len(want)) {
		if g, w := strings.Join(got[i][:len(want[i])], " | "), strings.Join(want[i], " | "); g != w {
			t.Errorf("%s: docs/protocol.md says\n%s, the code\n%s", what, g, w)
		}
	}
}

func TestDocumentedRefusals(t *testing.T) {
	var want [][]string
	for _, r := range board.Refusals {
		want = append(want, []string{strconv.Itoa(int(r.Code)), r.Label, strconv.Itoa(r.Status), r.Sentence})
	}
	checkRows(t, "refusals", tables(t, "protocol.md")["| code | label | status | for people |"], want)
}

// constants returns the integer constants of a file whose names begin with prefix, in their order.
func constants(t *testing.T, file, prefix string) [][2]string {
	t.Helper()
	f, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	var out [][2]string
	ast.Inspect(f, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if ok && strings.HasPrefix(spec.Names[0].Name, prefix) && len(spec.Values) == 1 {
			if value, ok := spec.Values[0].(*ast.BasicLit); ok {
				out = append(out, [2]string{spec.Names[0].Name, value.Value})
			}
		}
		return true
	})
	if len(out) == 0 {
		t.Fatalf("%s has no constants that begin with %s", file, prefix)
	}
	return out
}

func TestDocumentedCloseCodes(t *testing.T) {
	var want [][]string
	for _, c := range constants(t, "close.go", "Close") {
		want = append(want, []string{c[1], c[0]})
	}
	checkRows(t, "close codes", tables(t, "protocol.md")["| code | name | why | what a client does |"], want)
}

func TestDocumentedTypes(t *testing.T) {
	want := map[string]string{}
	for file, from := range map[string]string{"client.go": "client", "server.go": "node"} {
		for _, c := range constants(t, file, "type") {
			name := strings.TrimPrefix(c[0], "type")
			if name == "RepairFrame" {
				name = "Repair frame"
			}
			want[c[1]] = name + " from " + from
		}
	}
	rows := tables(t, "protocol.md")["| type | message | from |"]
	if len(rows) != len(want) {
		t.Errorf("%d types are documented, there are %d", len(rows), len(want))
	}
	for _, row := range rows {
		if got := row[1] + " from " + row[2]; got != want[row[0]] {
			t.Errorf("type %s: docs/protocol.md says %s, the code %s", row[0], got, want[row[0]])
		}
		delete(want, row[0]) // a type documented twice is not found again
	}
}

func TestDocumentedLimits(t *testing.T) {
	var want [][]string
	for _, c := range []struct {
		name  string
		value int
	}{
		{"ClientMessageBytesMax", ClientMessageBytesMax},
		{"RepairChunksMax", RepairChunksMax},
		{"SubscribeChunksMax", SubscribeChunksMax},
		{"HashesChunksMax", HashesChunksMax},
		{"NoticeDetailBytesMax", NoticeDetailBytesMax},
		{"UserBytesMax", board.UserBytesMax},
		{"SideMax", board.SideMax},
		{"PaletteMax", board.PaletteMax},
		{"WholeBoardTilesMax", board.WholeBoardTilesMax},
	} {
		want = append(want, []string{"`" + c.name + "`", withCommas(c.value)})
	}
	checkRows(t, "limits", tables(t, "protocol.md")["| constant | value | of |"], want)
}

// withCommas formats a number with thousands separators.
func withCommas(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}

// TestDocumentedValues compares what docs/protocol.md says of the values in golden.json with these values, name by name.
func TestDocumentedValues(t *testing.T) {
	want := map[string]map[string]bool{}
	for _, c := range goldenCases() {
		kind, value := goldenValue(c.message)
		var plain any
		testjson.Decode(t, plainJSON(t, value), &plain)
		if want[kind] == nil {
			want[kind] = map[string]bool{}
		}
		addNames(want[kind], plain)
	}
	rows := tables(t, "protocol.md")["| type | fields of `value` |"]
	if len(rows) != len(want) {
		t.Errorf("%d types are documented, there are %d", len(rows), len(want))
	}
	for _, row := range rows {
		kind, documented := strings.Trim(row[0], "`"), map[string]bool{}
		for i, text := range strings.Split(row[1], "`") {
			if i%2 == 1 {
				documented[text] = true
			}
		}
		if !maps.Equal(documented, want[kind]) {
			t.Errorf("%s: docs/protocol.md names %v, the golden values have %v", kind, slices.Sorted(maps.Keys(documented)), slices.Sorted(maps.Keys(want[kind])))
		}
	}
}

// addNames adds the names of all fields in a JSON value, without those of settings.
func addNames(names map[string]bool, value any) {
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			if names[name] = true; name != "settings" {
				addNames(names, field)
			}
		}
	case []any:
		for _, element := range v {
			addNames(names, element)
		}
	}
}

func TestDocumentedExamples(t *testing.T) {
	byName := map[string]string{}
	for _, c := range goldenCases() {
		byName[c.name] = hex.EncodeToString(encodeAny(c.message))
	}
	rows := tables(t, "protocol.md")["| message | bytes |"]
	if len(rows) < 5 {
		t.Errorf("got %d examples, want at least 5", len(rows))
	}
	for _, row := range rows {
		if got := strings.Trim(row[1], "`"); byName[row[0]] != got || got == "" {
			t.Errorf("example %q: docs/protocol.md says %s, the golden message is %s", row[0], got, byName[row[0]])
		}
	}
}
