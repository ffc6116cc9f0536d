package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// This file tries each cell of the table in docs/what-survives.md. survival_states_test.go has the code of its rows.

const survivalPage = "docs/what-survives.md"

// age says whether something is made before the backup or after it.
type age int

const (
	older age = iota
	newer
)

func (a age) String() string { return [...]string{"Old", "New"}[a] }

// cellMeanings says for the first word of a cell whether the older and the newer state is there afterwards.
var cellMeanings = map[string][2]bool{"kept": {true, true}, "backup": {true, false}, "gone": {false, false}}

// storedState is a row of the table.
type storedState struct {
	row     string
	stores  string                         // the kinds of stored state that it stands for; see storedKinds
	once    bool                           // it has no newer instance
	stopped bool                           // exists reads the files of the stopped node
	prepare func(b *usedBoard, a age)      // optional; runs before the backup, for both ages
	create  func(b *usedBoard, a age)      // optional
	exists  func(b *usedBoard, a age) bool // a newer value that replaces an older one counts for both
}

// survivalColumns has the operations in the order of the table's columns. Each gets a copy of the stopped board, and starts a node.
var survivalColumns = []struct {
	name string
	run  func(b *usedBoard)
}{
	{"restore", func(b *usedBoard) {
		b.start()
		b.do("event next --yes --wait --why end%v", newer)
		b.do("settings set --protect-add %d,40,1,1", newer) // the end of the event has removed it
		b.stop()
		mustRun(b.t, "restore", b.archive, "--yes")
		b.start()
	}},
	{"move", func(b *usedBoard) {
		b.t.Setenv("PLACED_DATA_DIR", filepath.Join(b.t.TempDir(), "data"))
		mustRun(b.t, "restore", b.archive)
		b.start()
	}},
	{"reset", func(b *usedBoard) {
		b.start()
		b.mustCtl("board", "reset", "--yes", "--backup", filepath.Join(b.t.TempDir(), "last.tar"))
	}},
	{"next event", func(b *usedBoard) {
		b.start()
		b.do("event next --yes --wait")
	}},
	{"erasure", func(b *usedBoard) {
		b.start()
		for _, name := range []string{"Ann", "Calm", "Raider", "Troll"} {
			b.do("people erase %s%v --yes", name, older)
			b.do("people erase %s%v --yes", name, newer)
		}
	}},
}

// TestWhatSurvives gives a board every kind of state, before a backup and after it. Then it runs each operation on a copy.
func TestWhatSurvives(t *testing.T) {
	table := readSurvivalTable(t)
	used := newUsedBoard(t)
	used.fill()
	used.stop()
	for column, operation := range survivalColumns {
		t.Run(operation.name, func(t *testing.T) {
			t.Setenv("PLACED_DATA_DIR", copyDataDir(t, used.dir))
			b := *used
			b.testNode = &testNode{t: t}
			operation.run(&b)
			cell := func(row string) string { return table[row][column] }
			b.await(false, cell)
			b.verify()
			b.stop()
			b.await(true, cell)
			if !b.pauseWasSentOnce(newer) { // a node that stops sends what is left
				t.Error("a webhook's message was repeated")
			}
			for _, name := range filesIn(t, b.dir) {
				wantRowFor(t, name)
			}
		})
	}
}

func copyDataDir(t *testing.T, from string) string {
	dir := filepath.Join(t.TempDir(), "data")
	err := os.CopyFS(dir, os.DirFS(from))
	for _, name := range filesIn(t, from) { // a node refuses secrets that others can read
		err = errors.Join(err, os.Chmod(filepath.Join(dir, name), 0o700))
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// fill creates all states, and makes the backup between the older and the newer ones.
func (b *usedBoard) fill() {
	b.do("event next --yes --wait --why end%v", older)
	b.do("settings set --no-frozen")
	b.join("Clerk", older) // reads the tiles and the log
	b.do("moderator add Clerk%v --existing", older)
	for _, a := range []age{older, newer} {
		for _, state := range storedStates {
			if state.prepare != nil {
				state.prepare(b, a)
			}
		}
	}
	for _, a := range []age{older, newer} {
		for _, state := range storedStates {
			if state.create != nil && (a == older || !state.once) {
				state.create(b, a)
			}
		}
		b.await(false, func(string) string { return [...]string{"backup", "kept"}[a] })
		if a == older {
			mustRun(b.t, "backup", b.archive, "--admin", b.admin)
			b.do("room off") // the newer players have to get in
		}
	}
}

// await waits until each state is as its cell says. It checks either the states that need a stopped node, or the others.
func (b *usedBoard) await(stopped bool, cell func(row string) string) {
	b.t.Helper()
	var wrong []string
	defer func() {
		for _, text := range wrong {
			b.t.Error(text)
		}
	}()
	eventually(b.t, "the board to agree with "+survivalPage, func() bool {
		wrong = nil
		clear(b.outputs)
		for _, state := range storedStates {
			for a, want := range cellMeanings[cell(state.row)] {
				if state.stopped == stopped && (age(a) == older || !state.once) && state.exists(b, age(a)) != want {
					wrong = append(wrong, fmt.Sprintf("%s: want %q, but %v exists: %t", state.row, cell(state.row), age(a), !want))
				}
			}
		}
		return len(wrong) == 0
	})
}

// readSurvivalTable returns the first word of each cell, by row. It stops the test unless the rows are those of storedStates.
func readSurvivalTable(t *testing.T) map[string][]string {
	table, link := map[string][]string{}, regexp.MustCompile(`\[(.*?)\]\(.*?\)`)
	firstSection, _, _ := strings.Cut(readText(t, "../../"+survivalPage), "\n## ")
	for line := range strings.Lines(firstSection) {
		cells := strings.Split(strings.Trim(link.ReplaceAllString(line, "$1"), "| \n"), " | ")
		if !strings.HasPrefix(line, "| ") || strings.HasPrefix(line, "| |") || cells[0] == "---" {
			continue
		}
		for _, cell := range cells[1:] {
			word := strings.TrimRight(strings.Fields(cell)[0], ",:")
			if _, ok := cellMeanings[word]; !ok || len(cells) != 1+len(survivalColumns) {
				t.Fatalf("%s: %q needs %d cells that begin with kept, backup or gone", survivalPage, cells[0], len(survivalColumns))
			}
			table[cells[0]] = append(table[cells[0]], word)
		}
	}
	for _, state := range storedStates {
		if table[state.row] == nil {
			t.Fatalf("%s has no row %q", survivalPage, state.row)
		}
	}
	for row := range table {
		if !slices.ContainsFunc(storedStates, func(state storedState) bool { return state.row == row }) {
			t.Fatalf("the row %q of %s has no test: add it to storedStates", row, survivalPage)
		}
	}
	return table
}

// storedKinds says where the source declares the kinds of stored state. A kind's name is the prefix and the pattern's match.
var storedKinds = []struct{ files, prefix, pattern string }{
	{"store/*.go", "", `(?m)^\t(Class\w+) +Class =`},
	{"store/claims.go", "", `(?m)^\t(\w+Prefix) += "`},
	{"services/people/internal/event/*.go", "people:", `(?m)^\tkind\w+ +kind = "(\w+)"`},
	{"services/people/groups/internal/event/*.go", "groups:", `(?m)^\tkind\w+ +kind = "(\w+)"`},
	{"cmd/placed/internal/serve/*.go", "", `\w(?:File|Dir) += "([\w.-]+)"|DataDir, "([\w.-]+)"\)`},
	{"cmd/placed/internal/*/*.go", "", `\w(?:File|Dir) += "([\w.-]+)"`},
}

// notStates are the files of a data directory that need no row: the store itself, and what a node writes again when it is missing.
const notStates = "board LOCK MOVED archive host-link join-command outgoing owner-address"

// TestEveryStoredKindHasARow fails for a new class of partitions, key prefix, kind of journal record or file in the data directory.
func TestEveryStoredKindHasARow(t *testing.T) {
	readSurvivalTable(t)
	for _, kinds := range storedKinds {
		paths, _ := filepath.Glob("../../" + kinds.files)
		paths = slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") })
		found := 0
		for _, path := range paths {
			for _, match := range regexp.MustCompile(kinds.pattern).FindAllStringSubmatch(readText(t, path), -1) {
				wantRowFor(t, kinds.prefix+strings.Join(match[1:], ""))
				found++
			}
		}
		if found == 0 {
			t.Errorf("nothing in %s matches %s", kinds.files, kinds.pattern)
		}
	}
}

func wantRowFor(t *testing.T, kind string) {
	t.Helper()
	lists := func(kinds string) bool { return slices.Contains(strings.Fields(kinds), kind) }
	if !lists(notStates) && !slices.ContainsFunc(storedStates, func(state storedState) bool { return lists(state.stores) }) {
		t.Errorf("%s does not say what happens to %s: name it in a row of storedStates, or add a row to both", survivalPage, kind)
	}
}

// filesIn returns the names in a directory, without the times in them.
func filesIn(t *testing.T, dir string) (names []string) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		name, _, _ := strings.Cut(entry.Name(), "-20")
		names = append(names, name)
	}
	return names
}
