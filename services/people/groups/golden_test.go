package groups

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/contract"
	"github.com/placed-board/placed/test/kit/testfile"
)

func wantGolden(t *testing.T, path, got string) {
	t.Helper()
	if contract.Updating() {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want := testfile.Text(t, path); got != want {
		t.Errorf("%s: got\n%s\nwant\n%s", path, got, want)
	}
}

// Older releases read these events.
func TestEventsKeepTheirBytes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		data := mem.NewData()
		kept, dissolved := writeEveryKind(t, data)
		var events strings.Builder
		for _, entry := range data.Journal(store.Groups(), 1) {
			fmt.Fprintf(&events, "%s\n", entry.Value)
		}
		text := strings.NewReplacer(string(kept), "aaaaaaaa", string(dissolved), "bbbbbbbb").Replace(events.String())
		text = regexp.MustCompile(`"(attempt|picture)":"[^"]+"`).ReplaceAllString(text, `"$1":"some"`)
		wantGolden(t, "testdata/written.jsonl", text)
	})
}

// writeEveryKind makes each change that a player or the staff can make, and returns the IDs of the two groups.
func writeEveryKind(t *testing.T, data *mem.Data) (kept, dissolved board.GroupID) {
	ctx, settings := t.Context(), new(board.DefaultSettings())
	ok := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second) // so that each event has its own time
	}
	s := openNode(t, data, fixedPeople{}, nil)
	id := mustFound(t, s)
	ok(s.Rename(ctx, id, "ann", "Red & <Rose>"))
	ok(s.SetListed(ctx, id, "ann", true))
	ok(s.SetListed(ctx, id, "ann", false))
	for _, user := range []board.UserID{"bob", "cy", "dan"} {
		ok(s.Follow(ctx, user, id))
	}
	ok(s.Follow(ctx, "dan", ""))
	ok(s.AddEditor(ctx, id, "ann", "bob"))
	picture := &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{0xffffff}}
	for _, template := range []string{"a", "b", "c"} {
		ok(s.PutTemplate(ctx, id, "ann", template, board.TemplateEdit{Title: "Owl", Picture: picture}, settings))
	}
	templates := s.Known(id).Templates
	ok(s.PutTemplate(ctx, id, "bob", "a", board.TemplateEdit{Version: templates[0].Version, X: 5}, settings))
	ok(s.DeleteTemplate(ctx, id, "bob", "b", templates[1].Version))
	ok(s.RemoveEditor(ctx, id, "ann", "ann"))
	ok(s.TakeOver(ctx, id, "bob"))
	for _, d := range []board.GroupDecision{
		{Kind: board.GroupRenamed, Name: "Plain"},
		{Kind: board.GroupTemplateDeleted, Template: "c"},
		{Kind: board.GroupHandedOver, Founder: "cy"},
		{Kind: board.GroupRemoved},
		{Kind: board.GroupRestored},
	} {
		d.Group, d.By, d.Why = id, "mod", "a report"
		ok(s.Decide(ctx, d))
	}
	other, err := s.Found(ctx, "eve", "Blue")
	ok(err)
	ok(s.Dissolve(ctx, other, "eve"))
	openNode(t, data, fixedPeople{erased: []board.UserID{"bob"}, erasedMs: time.Now().UnixMilli()}, nil)
	ok(nil) // meanwhile, that node stores the erasure
	return id, other
}

// The journals in testdata/released are those of the boards in test/system/testdata.
// A node that read one of their events differently would show other groups, editors or templates.
func TestStoredEventsKeepTheirMeaning(t *testing.T) {
	for _, path := range storedJournals(t) {
		data := mem.NewData()
		var version uint64
		for line := range strings.Lines(testfile.Text(t, path)) {
			version++
			if _, err := store.Append(t.Context(), mem.NewShared(data), store.Groups(), version, []byte(line)); err != nil {
				t.Fatal(err)
			}
		}
		s := openNode(t, data, fixedPeople{}, nil)
		if err := s.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantGolden(t, strings.TrimSuffix(path, ".jsonl")+".txt", read(s, describeAll))
	}
}

func storedJournals(t *testing.T) []string {
	paths, _ := filepath.Glob("testdata/released/*.jsonl")
	if len(paths) == 0 {
		t.Fatal("the journals of the releases are missing")
	}
	return append(paths, "testdata/written.jsonl")
}

// describeAll returns the state, one fact on a line.
func describeAll(st *state) string {
	var b strings.Builder
	fmt.Fprintln(&b, "changes", st.allChanges, "picture bytes", st.pictureBytes, "dissolved", st.dissolvedMs)
	for _, id := range slices.Sorted(maps.Keys(st.all)) {
		g := st.all[id]
		fmt.Fprintln(&b, "group", g.Group, "shown", g.view.shown, "founded", g.foundedMs, "authors", g.authors)
		fmt.Fprintln(&b, "\teditors since", g.editorSinceMs, "followers", slices.Sorted(maps.Keys(g.followers)))
	}
	for _, version := range st.templateVersions() {
		fmt.Fprintln(&b, "template", version)
	}
	for _, d := range st.decisions {
		fmt.Fprintln(&b, "decision", d.GroupDecision, "named by", d.namedBy)
	}
	return b.String()
}
