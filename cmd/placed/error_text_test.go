package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testport"
)

// internals matches details that must not appear in users' errors: packages, requests, statuses and Go terms.
var internals = regexp.MustCompile(`\b(client|transport|actors|archive|store|board|pebble|backup|cluster): |/admin/v1|\b(GET|POST|PUT|DELETE|Get|Post|Put)\b|\b[45]\d\d\b|\([a-z]+_?[a-z]+\):|netip|dial tcp|context |no such file|resource temp|unexpected`)

// TestErrorsSayWhatToDo makes commands fail against a real node, and checks their messages.
func TestErrorsSayWhatToDo(t *testing.T) {
	s := startServe(t, "--width", "200", "--height", "200")
	s.mustCtl("ban", "--unseen", "John Smith")
	taken := testport.Listen(t)
	other := filepath.Join(t.TempDir(), "data")
	text := tempFile(t, "text", "hello")
	ctl := []string{"ctl", "--admin", s.admin, "--data-dir", s.dir}
	statusAt := func(admin string) []string { return []string{"ctl", "--admin", admin, "--data-dir", s.dir, "status"} }
	start := []string{"serve", "--data-dir", other, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"}
	for _, c := range []struct {
		args []string
		want string
	}{
		{append(ctl, "unban", "John"), `did you mean "John Smith"?`},
		{append(ctl, "unban", "jon smith"), `did you mean "John Smith"?`},
		{append(ctl, "ban", "Eve"), "--unseen"},
		{append(ctl, "ban", "Eve", "--unseen", "--why", "two\nlines"), "write it on one line"},
		{append(ctl, "ban", "Eve", "--unseen", "--reason", strings.Repeat("x", 301)), "reason: the text is 1 bytes too long"},
		{append(ctl, "settings", "set", "--width", "0", "--region-size", "5"), "width 0 is not possible"},
		{append(ctl, "settings", "set", "--cooldown", "2d"), "a cooldown of 48 hours"},
		{append(ctl, "settings", "set", "--width", "300", "--base", "7"), "placed ctl settings get"},
		{append(ctl, "settings", "set", "--protect", "1,2"), "X,Y,WIDTH,HEIGHT"},
		{append(ctl, "settings", "set", "--announcement-until", "2h"), "needs an announcement"},
		{append(ctl, "settings", "plan", "remove", "9"), "nothing is planned"},
		{append(ctl, "clear", "5000,5000,5,5"), "does not lie on the board"},
		{append(ctl, "rollback", "--undo", "17", "--yes"), `there is no job "17"`},
		{append(ctl, "--timeout", "1us", "ban", "list"), "--timeout"},
		{statusAt(s.board), "is not for operators"},
		{statusAt("http://127.0.0.1:1"), "Is placed running?"},
		{statusAt(strings.Replace(s.admin, "http:", "https:", 1)), "write http://"},
		{statusAt("http://no..such.host"), `no host called "no..such.host"`},
		{statusAt("localhost:8081"), "http://localhost:8081"},
		{[]string{"ctl", "--admin", s.admin, "--data-dir", other, "status"}, "--data-dir"},
		{[]string{"export", "--data-dir", s.dir}, "--admin http://"},
		{[]string{"export", "--data-dir", s.dir, "--admin", s.admin, "-o", filepath.Join(other, "x.csv")}, "the folder " + other},
		{[]string{"restore", "--data-dir", s.dir, text, "--yes"}, "stop it first"},
		{[]string{"restore", "--data-dir", other, text + "s"}, text + "s does not exist"},
		{append(start, "--listen", taken.Addr().String()), "Is another placed running?"},
		{append(start, "--admin-listen", taken.Addr().String()), "with --admin-listen"},
		{append(start, "--listen", "192.0.2.1:80"), "this machine does not have the address"},
		{append(start, "--listen", "8080"), "write it like localhost:8080"},
		{append(start, "--data-dir", s.dir), "another placed uses the data in " + s.dir},
		{append(start, "--trusted-proxies", "nginx"), "10.0.0.0/8"},
		{append(start, "--tls-cert", text), "--tls-key"},
		{append(start, "--allowed-origins", "example.org"), "https://host"},
	} {
		r := runPlaced(t.Context(), c.args...)
		if r.code == 0 || !isOneLine(r.stderr) || !strings.Contains(r.stderr, c.want) {
			t.Errorf("%q: code %d, %q; want one line with %q", c.args, r.code, r.stderr, c.want)
		}
		if found := internals.FindString(r.stderr); found != "" {
			t.Errorf("%q: %q exposes the internal detail %q", c.args, r.stderr, found)
		}
	}
}
