package desktop

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/placed-board/placed/test/kit/testfile"
)

// TestDataDir: if these folders changed, hosts would not find their boards after an upgrade.
func TestDataDir(t *testing.T) {
	for _, c := range []struct{ system, xdg, want string }{
		{"linux", "", "/home/zoë/.local/share"},
		{"linux", "relative", "/home/zoë/.local/share"},
		{"linux", "/my data/", "/my data"},
		{"darwin", "/my data", "/home/zoë/Library/Application Support"},
		{"windows", "/my data", `C:\Local`},
	} {
		variables := map[string]string{"HOME": "/home/zoë", "LOCALAPPDATA": `C:\Local`, "XDG_DATA_HOME": c.xdg}
		got, err := dataDir(c.system, func(name string) string { return variables[name] })
		if err != nil || got != c.want {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
		if got, err := dataDir(c.system, func(string) string { return "" }); err == nil {
			t.Errorf("%s without variables: got %q, want an error", c.system, got)
		}
	}
}

// TestOpenBrowser: the browser gets the whole link, and the caller learns when no browser has opened.
func TestOpenBrowser(t *testing.T) {
	const link = "http://127.0.0.1:1/#a=b&c"
	opener := filepath.Join(t.TempDir(), "xdg-open")
	t.Setenv("PATH", filepath.Dir(opener))
	t.Setenv("WAYLAND_DISPLAY", "")
	if err := os.WriteFile(opener, []byte("#!/bin/sh\nprintf %s \"$1\" >\"$0.link\"\nexit $CODE\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		display, code string
		opens         bool
	}{{":0", "0", true}, {":0", "3", false}, {"", "0", false}} {
		t.Setenv("DISPLAY", c.display)
		t.Setenv("CODE", c.code)
		synctest.Test(t, func(t *testing.T) { // so that openerWait cannot pass on a busy machine
			if err := OpenBrowser(link); (err == nil) != c.opens {
				t.Errorf("%+v: got %v", c, err)
			}
		})
	}
	if got := testfile.Text(t, opener+".link"); got != link {
		t.Errorf("the browser got %q", got)
	}
}
