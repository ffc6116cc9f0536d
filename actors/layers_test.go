package actors

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// layers are the parts of this package, from the lowest to the highest. A file may use what its own layer and lower ones declare.
var layers = []struct {
	name  string
	files string
}{
	{"partitions: commits, conflicts, clocks, rules", "commit conflict head_check rules clock slots"},
	{"settings", "settings settings_messages settings_plan"},
	{"users and shards", "user user_answers user_ban user_messages shard shard_deliver shard_messages shard_load shard_owned shard_seal shard_outbox ops ops_walk"},
	{"regions and blocks", "region region_messages region_owned region_snapshot"},
	{"feed and subscribers", "feed feed_messages feed_chunk feed_digest fanout fanout_pace subscriber subscriber_messages subscriber_register subscriber_session"},
	{"messages between nodes", "envelope envelope_decode remote_messages"},
	{"actors and the system", ""}, // all other files
}

// layerOf returns the index of a file's layer.
func layerOf(file string) int {
	for i, l := range layers {
		for name := range strings.FieldsSeq(l.files) {
			if file == name+".go" {
				return i
			}
		}
	}
	return len(layers) - 1
}

// TestLayers keeps the cores independent of the actors around them: a lower layer uses nothing that a higher one declares.
func TestLayers(t *testing.T) {
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	files, declared := map[string]*ast.File{}, map[string]string{} // by name: the file that declares it
	fset := token.NewFileSet()
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		f, err := parser.ParseFile(fset, path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		files[path] = f
		for name := range f.Scope.Objects {
			declared[name] = path
		}
	}
	uses := 0
	for path, f := range files {
		for _, name := range f.Unresolved {
			from, ok := declared[name.Name]
			if !ok {
				continue // predeclared, or imported
			}
			uses++
			if low, high := layerOf(path), layerOf(from); low < high {
				t.Errorf("%v: %q uses %s of %q", fset.Position(name.Pos()), layers[low].name, name.Name, layers[high].name)
			}
		}
	}
	if uses < 500 {
		t.Errorf("only %d uses between files were found", uses)
	}
}
