package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testjson"
)

// TestStatusIsDocumented compares the fields of ctl status -o json with the table of docs/monitoring.md, both ways.
func TestStatusIsDocumented(t *testing.T) {
	b := testjson.Encode(t, board.Status{})
	var fields map[string]any
	testjson.Decode(t, b, &fields)
	doc := readText(t, filepath.Join("..", "..", "docs", "monitoring.md"))
	_, table, ok := strings.Cut(doc, "| field of status | ")
	table, _, _ = strings.Cut(table, "\n\n")
	if !ok {
		t.Fatal("docs/monitoring.md has no table of the fields of status")
	}
	for _, row := range strings.Split(strings.TrimSpace(table), "\n")[2:] {
		names, _, _ := strings.Cut(strings.TrimPrefix(row, "| "), " |")
		for name := range strings.SplitSeq(names, ", ") {
			if _, ok := fields[name]; !ok {
				t.Errorf("docs/monitoring.md lists %q, which status does not have", name)
			}
			delete(fields, name)
		}
	}
	for name := range fields {
		t.Errorf("docs/monitoring.md does not list %q", name)
	}
}

// TestCtl: every command prints a table for people and JSON for programs, and says in one line what went wrong.
func TestCtl(t *testing.T) {
	s := startServe(t, "--width", "200", "--height", "200", "--store", "mem")
	picture := filepath.Join(t.TempDir(), "rollback.png")
	for _, args := range [][]string{
		{"settings", "get"},
		{"settings", "set", "--cooldown", "3s", "--why", "test"},
		{"settings", "set", "--protect", "1,2,3,4", "--protect", "5,6,7,8"},
		{"settings", "set", "--no-protect"},
		{"settings", "history"},
		{"ban", "somebody", "--for", "1h", "--why", "test", "--unseen"},
		{"ban", "list"},
		{"unban", "somebody"},
		{"ban", "list", "--all"},
		{"clear", "0,0,10,10", "--wait", "--why", "test"},
		{"rollback", "--user", "somebody", "--since", "30m", "--png", picture},
		{"rollback", "--rect", "0,0,10,10", "--since", "1h", "--yes", "--wait", "--why", "test"},
		{"jobs"},
		{"status"},
		{"verify"},
	} {
		text := s.ctl(args...)
		if text.code != 0 || text.stderr != "" || text.stdout == "" {
			t.Errorf("ctl %v: %+v", args, text)
		}
		var anything any
		decode(t, s.ctl(append([]string{"-o", "json"}, args...)...), &anything)
	}
	var history []board.SettingsRecord
	decode(t, s.ctl("-o", "json", "settings", "history"), &history)
	if last := history[len(history)-1]; len(history) != 7 || last.Version != 7 || history[1].Why != "test" || history[1].By == "" || len(history[3].Protected) != 2 {
		t.Errorf("got history %+v, want 7 versions with their notes", history)
	}
	var bans []board.Ban
	decode(t, s.ctl("-o", "json", "ban", "list", "--all"), &bans)
	if len(bans) != 1 || bans[0].UntilMs != 0 || bans[0].By == "" || bans[0].AtMs == 0 {
		t.Errorf("got bans %+v, want one lifted ban", bans)
	}
	s.verify()
	if r := s.ctl("settings", "set", "--width", "0"); r.code != 2 || !isOneLine(r.stderr) || strings.Count(r.stderr, "width 0") != 1 {
		t.Errorf("impossible settings: %+v, want code 2 and one line that says so once", r)
	}
	failsWith(t, s.ctl("settings", "set", "--width", "500", "--base", "2"), "nothing has changed", "version 7")
	if r := s.ctl("settings", "set", "--width", "20"); r.code == 0 || !strings.Contains(r.stderr, "shrinks from 200x200 to 20x200") {
		t.Errorf("shrinking without --yes: got %+v, want a refusal", r)
	}
	if r := s.ctl("settings", "set", "--width", "20", "--yes"); r.code != 0 {
		t.Errorf("shrinking with --yes: got %+v, want exit code 0", r)
	}
	failsWith(t, s.ctl("ban", "Somebody"), "nobody called", `"somebody"`)
	failsWith(t, s.ctl("unban", "nobody at all"), "nobody called")
	failsWith(t, s.ctl("rollback", "--user", "SOMEBODY", "--since", "30m"), `"somebody"`)
	failsWith(t, s.ctl("clear", "5000,5000,5,5"))
	failsWith(t, s.ctl("rollback", "--undo", "17", "--yes"), "no job")
	if png, err := os.ReadFile(picture); err != nil || !strings.HasPrefix(string(png), "\x89PNG") {
		t.Errorf("the rollback preview is not a PNG: %v", err)
	}
	failsWith(t, runPlaced(t.Context(), "ctl", "--admin", s.admin, "--data-dir", t.TempDir(), "status"), "no admin token", "PLACED_ADMIN_TOKEN")
	failsWith(t, runPlaced(t.Context(), "ctl", "--admin", "http://127.0.0.1:1", "--data-dir", s.dir, "status"), "127.0.0.1:1")
	t.Setenv("PLACED_ADMIN_TOKEN", "the wrong token")
	failsWith(t, s.ctl("status"), "admin token", "PLACED_ADMIN_TOKEN")
	failsWith(t, s.ctl("verify"), "admin token", "PLACED_ADMIN_TOKEN")
}
