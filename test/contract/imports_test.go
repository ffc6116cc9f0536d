package contract

import (
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testprogram"
)

// module is the prefix of this module's import paths.
const module = "github.com/placed-board/placed/"

// The tables below say which package may import which. Read a row as "the left side may import the right side".
// Each table begins with its highest layer, and imports only go down. Test files may import anything.

// folderImports has the top-level folders. Each name includes the packages below it, which may import each other
// unless a table below restricts them.
var folderImports = map[string][]string{
	// Programs, and test tooling. Only cmd connects transport, actors and cluster.
	"cmd":      {"transport", "app", "actors", "cluster", "services", "store", "client", "internal", "wire", "board"},
	"bench":    {"test/kit", "transport", "services", "store", "client", "internal", "wire", "board", "docs"},
	"examples": {"client", "board"},
	"test":     {"app", "actors", "services", "store", "client", "internal", "wire", "board"},

	// The wiring of the services. The tests of transport use it, so it must not import transport.
	"app": {"actors", "cluster", "services", "store", "internal", "board"},

	// The parts of a node, which never import each other.
	"transport": {
		"services/moderation", "services/people", "services/history/timing", "internal", "wire", "board", "docs",
	},
	"actors":  {"services/history", "store", "internal", "wire", "board"},
	"cluster": {"internal"},

	// The features around the core.
	"services": {"store", "internal", "board"},

	// Libraries.
	"store":    {"internal", "board"},
	"client":   {"internal/retryafter", "internal/safefile", "wire", "board"},
	"internal": {"board"},
	"wire":     {"board"},
	"board":    {},
	"docs":     {},
}

// serviceImports has the folders in services/. For their other imports, see the row "services" of folderImports.
var serviceImports = map[string][]string{
	"archive":    {"history", "people/groups/artwork"},
	"history":    {"people/names"},
	"moderation": {"people"},
	"people":     {},
}

// coreImports has the packages in actors/ that the simulation runs: the core of each actor, and what the cores share.
// All of them may also import board and store.
var coreImports = map[string][]string{
	"internal/envelope":  {"subscriber", "feed", "region", "shard", "user"},
	"subscriber":         {"feed", "user", "internal/partition"},
	"feed":               {"region", "internal/partition"},
	"region":             {"shard", "internal/partition"},
	"shard":              {"user", "internal/partition"},
	"user":               {"internal/partition"},
	"settings":           {"internal/partition"},
	"internal/partition": {},
	"crashpoint":         {},
}

// wireUsers are the cores that may also import wire.
var wireUsers = []string{"internal/envelope", "subscriber", "feed", "user"}

// nodeLayers has the other packages in actors/internal/. Each may import the cores and the packages after it, but not
// actors itself.
var nodeLayers = []string{"ops", "balance", "query", "membership", "fitness", "router", "storeio", "node", "coretest"}

// commandImports has the packages below cmd/placed/internal/. For their other imports, see the row "cmd" of folderImports.
var commandImports = map[string][]string{
	"serve":    {"node", "cassandraflags", "cmdline", "ctl", "datadir", "join", "parse", "terminal", "transfer"},
	"node":     {"ctl", "datadir", "join", "parse", "terminal", "transfer"},
	"transfer": {"cassandraflags", "ctl", "datadir", "parse", "terminal"},
	"ctl":      {"datadir", "parse", "terminal"},
	"join":     {"datadir"},
	"cmdline":  {"parse", "terminal"},
	"datadir":  {},
	"demo":     {},
	"desktop":  {},
	"parse":    {"terminal"},
	"terminal": {},

	"cassandraflags": {"terminal"},
	"democluster":    {"cassandraflags", "demo"},
}

func TestImportsGoDown(t *testing.T) {
	checkFolders(t, "", folderImports, 50)
	checkFolders(t, "services/", serviceImports, 4)
}

// checkFolders compares the imports between the folders in dir with a table. dir is empty or ends in a slash.
// It also fails if it finds fewer than importsMin imports, because it would then check too little.
func checkFolders(t *testing.T, dir string, table map[string][]string, importsMin int) {
	t.Helper()
	found := 0
	for pkg, imports := range listImports(t, dir) {
		from, _, _ := strings.Cut(pkg, "/")
		for _, path := range below(module+dir, imports) {
			contains := func(folder string) bool { return strings.HasPrefix(path+"/", folder+"/") }
			if contains(from) {
				continue
			}
			found++
			if !slices.ContainsFunc(table[from], contains) {
				t.Errorf("%s imports %s, which the table does not allow", dir+pkg, dir+path)
			}
		}
	}
	if found < importsMin {
		t.Errorf("found %d imports between the folders of %q, want at least %d", found, dir, importsMin)
	}
}

// The Go client imports internal/safefile, so every bot would get that package's dependencies.
func TestSafefileImportsOnlyTheStandardLibrary(t *testing.T) {
	for _, path := range listImports(t, "internal/")["safefile"] {
		if strings.Contains(path, ".") {
			t.Errorf("internal/safefile imports %s", path)
		}
	}
}

// impure matches what no core may import: other modules such as protoactor, clocks, locks, randomness and I/O.
var impure = regexp.MustCompile(`\.|^(time|context|sync|math/rand|crypto/rand|os|syscall|net|log)\b`)

// The simulation can replay a seed only while the cores depend on nothing but their arguments.
func TestCoresImportOnlyLowerCores(t *testing.T) {
	cores := listImports(t, "actors/")
	maps.DeleteFunc(cores, func(name string, _ []string) bool {
		return slices.Contains(nodeLayers, strings.TrimPrefix(name, "internal/"))
	})
	if len(cores) != len(coreImports) {
		t.Errorf("found %d packages below actors/, but coreImports lists %d", len(cores), len(coreImports))
	}
	for name, imports := range cores {
		pkg := "actors/" + name
		allowed := []string{"board", "store", "internal/player"}
		if slices.Contains(wireUsers, name) {
			allowed = append(allowed, "wire")
		}
		for _, lower := range coreImports[name] {
			allowed = append(allowed, "actors/"+lower)
		}
		for _, path := range imports {
			switch path, inModule := strings.CutPrefix(path, module); {
			case inModule && !slices.Contains(allowed, path):
				t.Errorf("%s imports %s, which coreImports does not allow", pkg, path)
			case !inModule && impure.MatchString(path):
				t.Errorf("%s imports %s, but a core must be deterministic", pkg, path)
			}
		}
	}
}

func TestNodeLayersImportOnlyLowerLayers(t *testing.T) {
	const dir = "actors/internal/"
	packages := listImports(t, dir)
	isCore := func(name string) bool { return coreImports["internal/"+name] != nil }
	maps.DeleteFunc(packages, func(name string, _ []string) bool { return isCore(name) })
	if len(packages) != len(nodeLayers) {
		t.Errorf("found %d packages in %s, but nodeLayers lists %d", len(packages), dir, len(nodeLayers))
	}
	for pkg, imports := range packages {
		for _, path := range below(module+dir, imports) {
			if !isCore(path) && slices.Index(nodeLayers, path) < slices.Index(nodeLayers, pkg) {
				t.Errorf("%s imports %s, which is a higher layer", dir+pkg, path)
			}
		}
	}
}

func TestCommandImportsGoDown(t *testing.T) {
	const dir = "cmd/placed/internal/"
	packages := listImports(t, dir)
	if len(packages) != len(commandImports) {
		t.Errorf("found %d packages below %s, but commandImports lists %d", len(packages), dir, len(commandImports))
	}
	for pkg, imports := range packages {
		for _, path := range below(module+dir, imports) {
			if !slices.Contains(commandImports[pkg], path) {
				t.Errorf("%s imports %s, which commandImports does not allow", dir+pkg, path)
			}
		}
	}
}

// goList returns the command `go list`. The test's cached result then depends on all sources.
func goList(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	if err := testprogram.DependOnSources(); err != nil {
		t.Fatal(err)
	}
	return exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...)
}

// listImports returns the imports of each package below dir, keyed by its path relative to dir. dir is empty or ends in a slash.
func listImports(t *testing.T, dir string) map[string][]string {
	t.Helper()
	out, err := goList(t, "-f", `{{.ImportPath}} {{join .Imports " "}}`, "../../"+dir+"...").Output()
	if err != nil {
		t.Fatal(err)
	}
	imports := map[string][]string{}
	for line := range strings.Lines(string(out)) {
		paths := strings.Fields(line)
		if pkg, ok := strings.CutPrefix(paths[0], module+dir); ok {
			imports[pkg] = paths[1:]
		}
	}
	return imports
}

// below returns the paths that begin with prefix, without it.
func below(prefix string, paths []string) (relative []string) {
	for _, path := range paths {
		if rest, ok := strings.CutPrefix(path, prefix); ok {
			relative = append(relative, rest)
		}
	}
	return relative
}
