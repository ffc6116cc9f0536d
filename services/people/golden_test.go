package people

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/migrate"
	"github.com/placed-board/placed/test/contract"
	"github.com/placed-board/placed/test/kit/testfile"
)

func wantGolden(t *testing.T, path, got string) {
	t.Helper()
	if contract.Updating() {
		must(t, os.WriteFile(path, []byte(got), 0o644))
	}
	gotLines := strings.Split(got, "\n")
	wantLines := strings.Split(testfile.Text(t, path), "\n")
	for i := range min(len(gotLines), len(wantLines)) {
		if gotLines[i] != wantLines[i] {
			t.Fatalf("%s:%d:\n got %s\nwant %s", path, i+1, gotLines[i], wantLines[i])
		}
	}
	if len(gotLines) != len(wantLines) {
		t.Errorf("%s: got %d lines, want %d", path, len(gotLines), len(wantLines))
	}
}

// The previous release reads these events, and a restore matches events by their bytes.
func TestEventsKeepTheirBytes(t *testing.T) {
	var journals strings.Builder
	for _, write := range []func(*testing.T, *mem.Data){
		writeNamesAndLinks, writeUnderProvider, writeModeration, writeRestore,
	} {
		synctest.Test(t, func(t *testing.T) {
			data := mem.NewData()
			write(t, data)
			for _, entry := range data.Journal(store.People(), 1) {
				journals.Write(entry.Value)
			}
		})
	}
	wantGolden(t, "testdata/written.jsonl", withoutRandomness(journals.String()))
}

// withoutRandomness numbers the random texts in the order of their first appearance.
func withoutRandomness(events string) string {
	events = regexp.MustCompile(`"attempt":"[0-9a-f]{16}"`).ReplaceAllString(events, `"attempt":"random"`)
	random := regexp.MustCompile(`"[0-9a-f]{16}"|"` + names.ErasedPrefix + `\w{6}"|"Twin [0-9a-f]{6}"`)
	generated := regexp.MustCompile(`"` + names.AnonymousPrefix + `\w{16}"`)
	for i, user := range generated.FindAllString(events, -1) {
		events = strings.ReplaceAll(events, user, fmt.Sprintf(`"%snew%d"`, names.AnonymousPrefix, i))
	}
	numbers := map[string]int{}
	return random.ReplaceAllStringFunc(events, func(text string) string {
		if numbers[text] == 0 {
			numbers[text] = len(numbers) + 1
		}
		return fmt.Sprintf(`"%016x"`, numbers[text])
	})
}

// succeeds returns a function that takes the results of a call, and fails the test after an error.
func succeeds(t *testing.T) func(any, error) {
	return func(_ any, err error) {
		t.Helper()
		must(t, err)
		time.Sleep(time.Second) // so that each event has its own time
	}
}

func inHours(n int) int64 { return time.Now().Add(time.Duration(n) * time.Hour).UnixMilli() }

func writeNamesAndLinks(t *testing.T, data *mem.Data) {
	ctx, ok := t.Context(), succeeds(t)
	hasPainted := func(_ context.Context, user board.UserID) (bool, error) { // so the name stays the ID
		return user == "Hal" || user == "Jo" || user == "Mo", nil
	}
	s := openWith(t, Config{Store: mem.NewShared(data), SignIn: "open", KnownUser: hasPainted})
	for i, name := range []board.UserID{"Ann", "Bob", "Cy", "Dee", "Eve", "Fay"} {
		ok(s.Names.Claim(ctx, visitor(i+1, name)))
	}
	ok(s.Roles.UseHostLink(ctx, "00000000000000cc", "anon-1", "Ann"))
	unnamed := makeInvites(t, s, board.InviteRequest{Count: 3, ExpiresMs: inHours(1), Why: `<b> & "é"`})
	named := makeInvites(t, s, board.InviteRequest{Names: []board.UserID{"Gus", "Hal"}})
	ok(s.Links.Use(ctx, unnamed[0].ID, "anon-7", "Ida"))
	ok(s.Links.Use(ctx, unnamed[1].ID, "", "Jo"))
	ok(s.Links.Use(ctx, named[0].ID, "", ""))

	moderator := board.RoleModerator
	ok(s.Roles.Set(ctx, board.RoleRequest{Name: "Mo", Role: moderator, ExpiresMs: inHours(2), By: "zoe", Why: "new"}))
	ok(s.Roles.Set(ctx, board.RoleRequest{Name: "Bob", Role: moderator, Existing: true, By: "zoe", Why: "a row"}))
	ok(s.Roles.Set(ctx, board.RoleRequest{Name: "Bob", By: "zoe"}))
	ok(s.Roles.Set(ctx, board.RoleRequest{Name: "Cy", Role: board.RoleHost, NewLink: true}))

	ok(s.Links.Replace(ctx, board.PersonChange{User: "anon-4", By: "anon-4"}))
	ok(s.Links.Replace(ctx, board.PersonChange{User: "Mo", By: "zoe", Why: "lost", Staff: true}))
	ok(s.Names.Rename(ctx, board.PersonChange{User: "anon-4", Name: "Dora", By: "zoe", Why: "rude", Staff: true}))
	ok(s.Erasures.Erase(ctx, board.PersonChange{User: "anon-4", By: "anon-4"}))
	ok(s.Erasures.Erase(ctx, board.PersonChange{User: "Jo", By: "zoe", Why: "asked", Staff: true}))
	ok(s.Links.Revoke(ctx, []string{"Gus", "Hal"}, "zoe", "spam"))
	ok(s.Links.Revoke(ctx, []string{unnamed[2].ID, "Eve"}, "zoe", "", "anon-9"))
	ok(nil, s.Room.Set(ctx, true, "zoe", "a raid"))
	ok(nil, s.Room.Set(ctx, false, "zoe", ""))

	inviteMode := openInMode(t, data, "invite")
	makeInvites(t, inviteMode, board.InviteRequest{Names: []board.UserID{"Kim", "Fay"}})
}

func writeUnderProvider(t *testing.T, data *mem.Data) {
	ctx, ok := t.Context(), succeeds(t)
	s := openInMode(t, data, "jwt")
	ok(s.Roles.Set(ctx, board.RoleRequest{Name: "joe", Role: board.RoleModerator}))
	ok(s.Names.Rename(ctx, board.PersonChange{User: "joe", Name: "joseph", By: "zoe"}))
	ok(s.Links.Revoke(ctx, nil, "zoe", "", "kay", "lee"))
	ok(s.Links.Replace(ctx, board.PersonChange{User: "kay", By: "zoe", Staff: true}))
}

func writeModeration(t *testing.T, data *mem.Data) {
	ctx, ok := t.Context(), succeeds(t)
	s := openWith(t, Config{Store: mem.NewShared(data), Epoch: 7, CreatedMs: 3})
	ok(s.Roles.UseHostLink(ctx, "00000000000000dd", "anon-20", "Pat"))
	ok(nil, s.Reports.Add(ctx, board.Report{Reporter: "ann", User: "troll", X: 1, Y: 2, Reason: "text", Text: "<rude>"}))
	ok(nil, s.Reports.Add(ctx, board.Report{Reporter: "bob", User: "troll", Reason: "bot"}))
	report := s.Reports.List()[0].ID
	ok(nil, s.Reports.SettleByJob(ctx, report, board.Job{ID: "job", By: "Mo"}))
	ok(nil, s.Reports.Reopen(ctx, func(string) bool { return true }))
	ok(s.Reports.Settle(ctx, report, board.ReportDismissed, "Mo"))

	ban := board.Ban{User: "troll", UntilMs: inHours(1), By: "Mo", Why: "note", Reason: "spam"}
	ok(nil, s.Bans.Record(ctx, ban, board.Ban{User: "troll", UntilMs: 9, AtMs: 1}))
	ok(nil, s.Bans.Record(ctx, board.Ban{User: "bob", By: "Mo"}, board.Ban{User: "bob"}))
	ok(nil, s.Bans.RecordFound(ctx, []board.Ban{{User: "eve", UntilMs: 9, By: "root", AtMs: 2}}))
	scope := board.RemovalScope{Rect: board.Rect{Width: 9, Height: 9}, SinceMs: 5, BanUntilMs: inHours(2)}
	removal, err := s.Bulk.BeginRemoval(ctx, board.BulkAction{By: "Mo", Users: []board.UserID{"eve", "mal"}, Scope: scope})
	must(t, err)
	ok(nil, s.Bulk.Finish(ctx, s.Bulk.Actions()[0].AtMs))
	ok(nil, s.Bulk.UndoRemoval(ctx, board.BulkAction{Removal: removal, By: "Mo"}))
	ok(s.Bulk.UndoModerator(ctx, board.BulkAction{Moderator: "Mo", By: "Pat", SinceMs: 1}, nil, nil))

	end := board.Job{ID: "end", EndsEvent: 2}
	ok(nil, s.Corrections.Correct(ctx, 0, end, board.EventCorrection{Title: new("Spring")}, "Pat", "a typo"))
	ok(nil, s.Corrections.Correct(ctx, 5, end, board.EventCorrection{Hidden: new(true)}, "Pat", ""))
}

// writeRestore restores a backup over a board on which somebody else has one of its names.
func writeRestore(t *testing.T, backup *mem.Data) {
	replaced := mem.NewData()
	claim(t, openInMode(t, backup, "open"), visitor(30, "Twin"), nil)
	claim(t, openInMode(t, replaced, "open"), visitor(31, "Twin"), nil)
	restoreOver(t, replaced, backup)
}

// The journals in testdata/released are those of the boards in test/system/testdata, and one with all kinds of events.
// A node that read one of their events differently would give people other names, roles or bans.
func TestStoredEventsKeepTheirMeaning(t *testing.T) {
	paths, _ := filepath.Glob("testdata/released/*.jsonl")
	if len(paths) == 0 {
		t.Fatal("the journals of the releases are missing")
	}
	for _, path := range append(paths, "testdata/written.jsonl") {
		synctest.Test(t, func(t *testing.T) {
			st := mem.New()
			var version uint64
			for line := range strings.Lines(testfile.Text(t, path)) {
				version++
				_, err := store.Append(t.Context(), st, store.People(), version, []byte(line))
				must(t, err)
			}
			s := openWith(t, Config{Store: st, SignIn: "open"})
			wantGolden(t, strings.TrimSuffix(path, ".jsonl")+".txt", describeAll(t, s))
		})
	}
}

// describeAll returns what a service says about its journal, one fact on a line.
func describeAll(t *testing.T, s *Service) string {
	format, err := migrate.Read(t.Context(), s.cfg.Store)
	must(t, err)
	var b strings.Builder
	fmt.Fprintf(&b, "level %d, room %q, had a host: %t\n", format, s.Room.Seed(), s.Roles.HadHost())
	for _, entry := range entries(t, s) {
		fmt.Fprintf(&b, "entry %v, replaced: %t, locked out: %t\n", entry, s.Directory.LinkReplaced(entry.User), s.Directory.LockedOut(entry.User))
	}
	for _, user := range s.Erasures.Erased() {
		fmt.Fprintln(&b, "erased", user, s.Erasures.ErasedAtMs(user))
	}
	for _, action := range s.Actions() {
		fmt.Fprintln(&b, "action", action)
	}
	for _, report := range s.Reports.List() {
		fmt.Fprintf(&b, "report %q\n", fmt.Sprint(report))
	}
	for _, ban := range s.Bans.Single(nil) {
		fmt.Fprintln(&b, "ban", ban, "now", s.Bans.Recorded(ban.User))
	}
	for _, action := range s.Bulk.Actions() {
		fmt.Fprintln(&b, "bulk action", action)
	}
	for _, c := range s.Corrections.All() {
		fmt.Fprintln(&b, "correction", c.EndJob, c.Number, c.StartMs, c.AtMs, c.By, c.Title != nil, c.Hidden != nil)
	}
	fmt.Fprintln(&b, "changes of what is hidden:", s.Hiding.Revision())
	return b.String()
}
