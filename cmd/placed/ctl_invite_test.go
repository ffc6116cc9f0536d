package main

import (
	"context"
	"encoding/csv"
	"errors"
	"image"
	"image/color"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	goqr "github.com/piglig/go-qr"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// serveInviteOnly starts an invite-only board on a persistent store.
func serveInviteOnly(t *testing.T, dir string) *testNode {
	t.Helper()
	t.Setenv("PLACED_DATA_DIR", dir)
	return startServe(t, "--width", "100", "--height", "100", "--cooldown", "0s", "--auth", "invite")
}

// TestInvites creates links and uses them on several devices. It checks invalid links, a revocation during a session, and a restart.
func TestInvites(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	s := serveInviteOnly(t, dir)
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()
	var created []client.Invitation
	s.ctlJSON(&created, "invite", "create", "4", "--why", "evening")
	if len(created) != 4 || !strings.HasPrefix(created[0].Link, s.board+"/#invite=") || created[0].State != "open" {
		t.Fatalf("got %+v, want 4 open invites", created)
	}
	play := func(link, name string) *client.Session {
		t.Helper()
		session, err := client.Dial(ctx, s.board, client.Options{Invite: link, Name: name, Whole: true, Mirror: true, Backoff: client.Backoff{Base: 1, Max: 1}})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = session.Close() })
		return session
	}
	ann, phone := play(created[0].Link, "Ann"), play(created[0].Link, "")
	if ann.User() != "Ann" || phone.User() != "Ann" {
		t.Errorf("one link signs in as %q and %q, want Ann twice", ann.User(), phone.User())
	}
	if outcome, err := phone.Place(ctx, board.Point{X: 1, Y: 2}, 3); err != nil || outcome.Verdict == board.VerdictRefused {
		t.Errorf("got %+v, %v; want the tile placed", outcome, err)
	}
	bob := play(created[1].Link, "Bob")
	bobToken := bob.Token()

	api := &client.API{URL: s.board}
	checkRefusedSignIns(ctx, t, api, created[2])

	if r := s.ctl("invite", "revoke", "bob", "--why", "spam"); r.code != 0 || !strings.Contains(r.stdout, "revoked") {
		t.Fatalf("got %+v, want success", r)
	}
	eventually(t, "the revoked user's session to end", func() bool { return bob.State() == client.StateClosed })
	if _, err := api.UseInvite(ctx, created[1].Link, ""); statusOf(err) != http.StatusForbidden {
		t.Errorf("revoked link: got %v, want 403", err)
	}
	if _, err := client.Dial(ctx, s.board, client.Options{Token: bobToken}); err == nil || !strings.Contains(err.Error(), "revoked") {
		t.Errorf("revoked user's token: got %v, want a refusal", err)
	}
	if r := s.ctl("invite", "revoke", created[3].Link); r.code != 0 || !strings.Contains(r.stdout, created[3].ID) {
		t.Errorf("by link: %d %s %s", r.code, r.stdout, r.stderr)
	}
	failsWith(t, s.ctl("invite", "revoke", "nobody"), "nobody")
	if ann.State() == client.StateClosed {
		t.Error("somebody else's session ended")
	}

	token := ann.Token()
	_, _ = ann.Close(), phone.Close()
	if code := s.stop(); code != 0 {
		t.Fatalf("code %d: %s", code, s.stderr.String())
	}
	s = serveInviteOnly(t, dir)
	var after []client.Invitation
	s.ctlJSON(&after, "invite", "list")
	if len(after) != 4 || after[0].Name != "Ann" || after[1].State != "revoked" || after[1].Link != "" || after[2].State != "open" {
		t.Errorf("after a restart: %+v", after)
	}
	again, err := client.Dial(ctx, s.board, client.Options{Token: token})
	if err != nil || again.User() != "Ann" {
		t.Fatalf("after a restart: %v", err)
	}
	_ = again.Close()
}

// checkRefusedSignIns tries bad names and damaged links of an unused invite, and sign-ins without a link. The name Ann must be taken.
func checkRefusedSignIns(ctx context.Context, t *testing.T, api *client.API, unused client.Invitation) {
	t.Helper()
	for name, c := range map[string]struct {
		link, name string
		status     int
	}{
		"no name yet":      {unused.Link, "", 422},
		"a taken name":     {unused.Link, "ANN", 409},
		"a reserved name":  {unused.Link, "anon-x", 422},
		"an empty code":    {"", "x", 403},
		"a changed code":   {unused.Link[:len(unused.Link)-1] + "~", "x", 403},
		"the id alone":     {unused.ID, "x", 403},
		"a changed ID":     {corruptID(unused.Link), "x", 403},
		"code with a tail": {unused.Link + "A", "x", 403},
	} {
		if _, err := api.UseInvite(ctx, c.link, c.name); statusOf(err) != c.status {
			t.Errorf("%s: %v, want %d", name, err, c.status)
		}
	}
	if _, err := api.Login(ctx, "Ann"); statusOf(err) != http.StatusForbidden {
		t.Errorf("sign-in by name: got %v, want 403", err)
	}
	if _, err := api.Anonymous(ctx); statusOf(err) != http.StatusForbidden {
		t.Errorf("anonymous sign-in: got %v, want 403", err)
	}
}

// corruptID changes one character of the ID in a link.
func corruptID(link string) string {
	at := strings.Index(link, "#invite=") + len("#invite=") + 3
	other := byte('A')
	if link[at] == 'A' {
		other = 'B'
	}
	return link[:at] + string(other) + link[at+1:]
}

// TestPrintedInvites prints links as CSV and as a self-contained page, and scans the QR codes.
func TestPrintedInvites(t *testing.T) {
	dir := t.TempDir()
	s := serveInviteOnly(t, filepath.Join(dir, "data"))
	names, page, table := filepath.Join(dir, "names.txt"), filepath.Join(dir, "page.html"), filepath.Join(dir, "links.csv")
	writeText(t, names, "\ufeffAda\r\n\n  Zoë \n<b>Bob</b>\n")
	if r := s.ctl("invite", "create", "--names-from", names, "--valid-for", "48h", "--html", page, "--csv", table, "--title", "Night of <Tiles>", "--url", "https://board.example.org/"); r.code != 0 || r.stdout != "" {
		t.Fatalf("got %+v, want success", r)
	}
	wantExit(t, s.ctl("invite", "create", "3", "--html", page), 2, "--force")
	if r := s.ctl("invite", "create", "1", "--html", filepath.Join(dir, "other.html")); r.code != 0 {
		t.Errorf("another file: %+v", r)
	}
	content := readText(t, table)
	rows, err := csv.NewReader(strings.NewReader(content)).ReadAll()
	if err != nil || len(rows) != 4 || rows[1][1] != "Ada" || rows[2][1] != "Zoë" || rows[3][1] != "<b>Bob</b>" || rows[1][3] == "" {
		t.Fatalf("got rows %q, %v; want a heading and 3 guests", rows, err)
	}
	html := readText(t, page)
	typed := rows[1][5]
	if in, err := (&client.API{URL: s.board}).UseInvite(t.Context(), typed, ""); err != nil || in.User != "Ada" {
		t.Errorf("the code %q signs in %+v, %v, want Ada", typed, in, err)
	}
	wantContains(t, html, "<code>"+typed+"</code>", "<b>https://board.example.org</b>")
	if strings.Contains(html, "<b>Bob</b>") || !strings.Contains(html, "Zoë") ||
		strings.Count(html, "<h2>Night of &lt;Tiles&gt;</h2>") != strings.Count(html, "<svg") {
		t.Error("names are not escaped, or missing")
	}
	for _, word := range []string{"src=", "href=", "<script", "url(", "@import", "<link"} {
		if strings.Contains(html, word) {
			t.Errorf("the page loads an external resource: %s", word)
		}
	}
	for _, path := range []string{page, table} {
		if info, err := os.Stat(path); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s may be read by others: %v %v", path, info.Mode(), err)
		}
	}
	codes := regexp.MustCompile(`<svg viewBox="0 0 (\d+) \d+".*?<path d="([^"]+)"`).FindAllStringSubmatch(html, -1)
	if len(codes) != 3 {
		t.Fatalf("got %d QR codes, want 3", len(codes))
	}
	for i, code := range codes {
		link := rows[i+1][4]
		if !strings.HasPrefix(link, "https://board.example.org/#invite=") {
			t.Errorf("got link %s, want the address in --url", link)
		}
		if read, err := goqr.Decode(drawQR(code[2])); err != nil || read != link {
			t.Errorf("a scanner reads %q, %v; the link is %s", read, err, link)
		}
	}
	if r := s.ctl("invite", "list", "--csv", table); r.code != 0 {
		t.Errorf("printing again: %s", r.stderr)
	}
}

// TestInviteNamesTaken: the error lists the unusable names, and neither invites nor an empty page are created.
func TestInviteNamesTaken(t *testing.T) {
	dir := t.TempDir()
	s := serveInviteOnly(t, filepath.Join(dir, "data"))
	names, page := filepath.Join(dir, "names.txt"), filepath.Join(dir, "page.html")
	create := func(content string) result {
		t.Helper()
		writeText(t, names, content)
		return s.ctl("invite", "create", "--names-from", names, "--html", page)
	}
	wantRefused := func(content string, words ...string) {
		t.Helper()
		r := create(content)
		wantExit(t, r, 2, words...)
		if _, err := os.Stat(page); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%q left a page behind: %v", content, err)
		}
	}
	wantRefused("Ann\n\nBob\nann\n", `"ann" in line 4`, "first in line 1")
	if r := create("Ann\nBob\n"); r.code != 0 {
		t.Fatalf("got %+v, want success", r)
	}
	if err := os.Remove(page); err != nil {
		t.Fatal(err)
	}
	wantRefused("x\nBOB\nCleo\nAnn\n", `"BOB", "Ann"`)
	var created []client.Invitation
	if s.ctlJSON(&created, "invite", "list"); len(created) != 2 {
		t.Errorf("%d invites were made", len(created))
	}
}

// drawQR draws the SVG path of a QR code, at ten pixels per square.
func drawQR(path string) image.Image {
	const scale, side = 10, 70
	picture := image.NewGray(image.Rect(0, 0, side*scale, side*scale))
	for i := range picture.Pix {
		picture.Pix[i] = 255
	}
	for _, m := range regexp.MustCompile(`M(\d+) (\d+)h1v1h-1z`).FindAllStringSubmatch(path, -1) {
		x, _ := strconv.Atoi(m[1])
		y, _ := strconv.Atoi(m[2])
		for dy := range scale {
			for dx := range scale {
				picture.SetGray(x*scale+dx, y*scale+dy, color.Gray{})
			}
		}
	}
	return picture
}

// TestInviteUsage: invalid commands fail with one line and create nothing. A board without invites says so.
func TestInviteUsage(t *testing.T) {
	dir := t.TempDir()
	s := serveInviteOnly(t, filepath.Join(dir, "data"))
	empty, long := filepath.Join(dir, "empty"), filepath.Join(dir, "long")
	for path, content := range map[string]string{empty: "\n\n", long: strings.Repeat("x", 49)} {
		writeText(t, path, content)
	}
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"create"}, 2, "how many"},
		{[]string{"create", "0"}, 2, "how many"},
		{[]string{"create", "-5"}, 2, "-5"},
		{[]string{"create", "many"}, 2, "many"},
		{[]string{"create", "2000000"}, 2, "room for 100000 more"},
		{[]string{"create", "3", "--names-from", long}, 2, "not both"},
		{[]string{"create", "--names-from", empty}, 2, "no names"},
		{[]string{"create", "--names-from", long}, 2, "xxx"},
		{[]string{"create", "3", "--valid-for=-1h"}, 2, "future"},
		{[]string{"create", "3", "--url", "board.example.org"}, 2, "https://host"},
		{[]string{"create", "3", "--why", strings.Repeat("x", 301)}, 1, "why"},
		{[]string{"create", "3", "--csv", filepath.Join(dir, "no", "such")}, 2, "such"},
		{[]string{"revoke"}, 2, "invites"},
	} {
		wantExit(t, s.ctl(append([]string{"invite"}, c.args...)...), c.code, c.want)
	}
	var created []client.Invitation
	if s.ctlJSON(&created, "invite", "list"); len(created) != 0 {
		t.Errorf("%d invites were made", len(created))
	}
	proxied := startServe(t, "--auth", "proxy", "--trusted-proxies", "127.0.0.1", "--store", "mem", "--width", "100", "--height", "100")
	failsWith(t, proxied.ctl("invite", "create", "3"), "--auth=invite")
}
