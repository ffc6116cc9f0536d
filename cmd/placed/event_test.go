package main

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"image"
	"image/png"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/test/kit/testport"
)

// noisyPNG writes a picture that does not compress, so that it needs several rows of the store. It returns the path.
func noisyPNG(t *testing.T, seed byte) string {
	picture := image.NewNRGBA(image.Rect(0, 0, 200, 100))
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(picture.Pix)
	var file bytes.Buffer
	if err := png.Encode(&file, picture); err != nil {
		t.Fatal(err)
	}
	return tempFile(t, "logo.png", file.String())
}

// TestEventKeepsItsName sets title, rules, links and logo through an edge, and finds them after a reset and after a restore.
func TestEventKeepsItsName(t *testing.T) {
	const title, escaped = `Club "<b>"`, "Club &#34;&lt;b&gt;&#34;"
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	owner := startServe(t, "--width", "100", "--height", "100", "--title", "First", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	// A reset copies names from the partitions in which a replaced logo stays.
	owner.login("ann")
	owner.settings("set", "--logo", noisyPNG(t, 1))
	edge := startServe(t, "--edge-of", remote)
	wantContains(t, edge.mustCtl("settings", "get").stdout, "First")
	set := edge.settings("set", "--title", title, "--rules-file", tempFile(t, "rules.txt", "\ufeffCafé <i>\r\n\r\nNo bots\r\n"),
		"--link", "Chat=https://example.org/?a=b", "--logo", noisyPNG(t, 2))
	wantEvent := func(s *testNode) {
		t.Helper()
		eventually(t, "the new settings", func() bool { return s.settings("get").LogoID == set.LogoID })
		get := func(path string, texts ...string) reply {
			t.Helper()
			return visitor{t: t, url: s.board}.send("GET", path, "").want(200, texts...)
		}
		get("/api/v1/attachments/rules/"+set.RulesID, "Café <i>\n\nNo bots")
		get("/api/v1/attachments/links/"+set.LinksID, `[{"label":"Chat","url":"https://example.org/?a=b"}]`)
		wantContains(t, get("/api/v1/attachments/logo/"+set.LogoID, "PNG").header.Get("Cache-Control"), "s-maxage=60, immutable")
		icon := "api/v1/attachments/icon/" + set.LogoID
		get("/"+icon, "PNG")
		get("/?at=1,2", "<title>"+escaped+"</title>", `content="(1, 2) on `+escaped, `rel="icon" href="`+icon+`">`, `"api/v1/manifest.webmanifest"`)
		get("/api/v1/manifest.webmanifest", `"name":"Club \"\u003cb\u003e\""`, icon)
	}
	wantEvent(edge)
	wantEvent(owner)
	edge.stop()
	wantContains(t, owner.mustCtl("settings", "get").stdout, "Café <i>\n", "Chat=https://example.org/?a=b")
	wantContains(t, owner.mustCtl("settings", "history").stdout, "new rules; new links; new logo")
	cards := filepath.Join(t.TempDir(), "cards.html")
	owner.mustCtl("invite", "create", "1", "--html", cards)
	wantContains(t, readText(t, cards), "<h2>"+escaped, `url("data:image/png;base64,iVBOR`)

	archive := filepath.Join(t.TempDir(), "backup.tar")
	owner.mustCtl("board", "reset", "--yes", "--backup", archive)
	wantEvent(owner)
	if r := owner.settings("set", "--title", "", "--rules", "", "--no-links", "--no-logo"); r.Title+r.RulesID+r.LinksID+r.LogoID != "" {
		t.Errorf("not everything was removed: %+v", r)
	}
	eventually(t, "the logo to be gone", func() bool { return getStatus(owner.board+"/api/v1/attachments/logo/"+set.LogoID) == 404 })
	owner.stop()
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	mustRun(t, "restore", archive)
	wantEvent(startServe(t))
}

// TestHostsFiles: each bad file gets a sentence that says what to do, and no other file can pass as a checked one.
func TestHostsFiles(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "100", "--height", "100")
	host := visitor{t: t, url: s.board}
	var invite struct{ Link string }
	s.ctlJSON(&invite, "moderator", "add", "Hal", "--role", "host")
	host.token = decodeReply[struct{ Token string }](host.send("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, invite.Link)).want(200)).Token

	host.desk("POST", "/attachments/logo", `<svg onload="alert(1)"/>`).want(422, "export it as PNG")
	host.desk("POST", "/attachments/rules", "PK\x03\x04\x00\x00").want(422, "not plain text")
	host.desk("POST", "/attachments/rules", "Ay\xfee").want(422, "UTF-8")
	host.desk("POST", "/attachments/blocked_words", "Ji\xf8\xed").want(422, "in Excel: CSV UTF-8")
	host.desk("POST", "/palette/parse", "#FFFFFF b\xedl\xe1\n#000000\n").want(422, "line 1", "in Excel: CSV UTF-8")
	host.desk("POST", "/attachments/links", `[{"label":"Win","url":"javascript:alert(1)"}]`).want(422, "link 1", "not a web or mail address")
	rules := decodeReply[struct{ ID string }](host.desk("POST", "/attachments/rules", `[{"label":"Win","url":"javascript:alert(1)"}]`).want(200))
	host.change(fmt.Sprintf(`"patch":{"links_id":%q}`, rules.ID)).want(422, "links_id", "unknown")
	host.change(`"plan_add":[{"at_ms":`+fmt.Sprint(time.Now().Add(time.Hour).UnixMilli())+`,"patch":{"logo_id":"../x"}}]`).want(422, "logo_id", "unknown")
	host.desk("POST", "/palette/parse", "GIMP Palette\r\n255 0 0 red\r\n").want(200, `[{"name":"red","rgb":16711680}]`)
	host.desk("POST", "/palette/parse", "#FF00 red").want(422, "line 1")

	// The node answers before the first byte of the body is sent.
	for _, c := range []struct {
		path, token   string
		bytes, status int
	}{
		{"/attachments/logo", host.token, 100 << 20, http.StatusRequestEntityTooLarge},
		{"/attachments/rules", host.token, 12 << 20, http.StatusRequestEntityTooLarge},
		{"/attachments/logo", "", 12 << 20, http.StatusUnauthorized},
		{"/stamp", "", 12 << 20, http.StatusUnauthorized},
	} {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", strings.TrimPrefix(s.board, "http://"))
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n",
			deskPath+c.path, c.token, c.bytes)
		if status, err := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(status, fmt.Sprint(c.status)) {
			t.Errorf("%d bytes for %s: got %q, %v, want %d", c.bytes, c.path, status, err, c.status)
		}
		conn.Close()
	}
	huge := tempFile(t, "huge.png", "")
	if err := os.Truncate(huge, 100<<20); err != nil {
		t.Fatal(err)
	}
	wantExit(t, s.ctl("settings", "set", "--logo", huge), 2, "at most 32 MB")
	photo := writePicture(t, "r")
	if err := os.Truncate(photo, 12<<20); err != nil { // as large as a phone's photo; decoders ignore the zeros
		t.Fatal(err)
	}
	s.mustCtl("settings", "set", "--logo", photo)
	s.mustCtl("stamp", photo, "--at", "0,0", "--yes")
	wantExit(t, s.ctl("settings", "set", "--rules-file", photo), 2, "at most 10 MB")
	wantExit(t, s.ctl("settings", "set", "--link", "https://example.org/?a=b"), 2, "no label")

	// A program that knows none of these settings replaces all the others.
	set := s.settings("set", "--title", "Club", "--rules", "Be kind", "--link", "Mail=mailto:a@example.org", "--logo", noisyPNG(t, 2))
	old, _ := json.Marshal(board.DefaultSettings())
	operator := visitor{t: t, url: s.admin, token: strings.TrimSpace(readText(t, filepath.Join(s.dir, datadir.AdminTokenFile)))}
	eventually(t, "the new settings", func() bool { return s.settings("get").Version == set.Version })
	operator.send("PUT", "/admin/v1/settings", fmt.Sprintf(`{"base":%d,"settings":%s}`, set.Version, old)).want(200, "Club", set.RulesID, set.LinksID, set.LogoID)
}
