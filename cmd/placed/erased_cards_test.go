package main

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
)

func TestErasedCardsAreInNoArchive(t *testing.T) { checkErasedCardsAreInNoArchive(t) }

// checkErasedCardsAreInNoArchive gives out a name in every way that has a link. The owners play and moderate, and are
// erased. Neither a later archive nor the node's log may have their names. flags choose the store.
func checkErasedCardsAreInNoArchive(t *testing.T, flags ...string) {
	s := startServe(t, append(flags, "--width=20", "--height=20", "--cooldown=0s")...)
	list := tempFile(t, "class.txt", "Annika Qwixlist\nBruno Qwixlost\nCleo Stays\n")
	var cards, unnamed []client.Invitation
	s.ctlJSON(&cards, "invite", "create", "--names-from", list)
	s.ctlJSON(&unnamed, "invite", "create", "2")
	var replaced, moderator client.Invitation
	s.ctlJSON(&replaced, "people", "new-link", "Bruno Qwixlost")
	s.ctlJSON(&moderator, "moderator", "add", "Mo Qwixrole")

	guests := []struct {
		name, link   string
		wasAnonymous bool
		isStaff      bool
	}{
		{name: "Annika Qwixlist", link: cards[0].Link},
		{name: "Bruno Qwixlost", link: replaced.Link},
		{name: "Dora Qwixchosen", link: unnamed[0].Link},
		{name: "Emil Qwixvisitor", link: unnamed[1].Link, wasAnonymous: true},
		{name: "Mo Qwixrole", link: moderator.Link, isStaff: true},
		{name: "Hal Qwixhost", link: strings.TrimSpace(readText(t, filepath.Join(s.dir, serve.HostLinkFile))), isStaff: true},
	}
	s.paint("Troll", 19, 5)
	for x, guest := range guests {
		v := visitor{t: t, url: s.board}
		if guest.wasAnonymous {
			v.token = decodeReply[client.SignedIn](v.send("POST", "/api/v1/anonymous", "").want(200)).Token
		}
		signIn := fmt.Sprintf(`{"invite":%q,"name":%q}`, guest.link, guest.name)
		v.token = decodeReply[client.SignedIn](v.send("POST", "/api/v1/invite", signIn).want(200, guest.name)).Token
		for y := range 5 { // that many tiles let them found a group
			v.paint(x, y, 3)
		}
		v.send("POST", "/api/v1/groups", fmt.Sprintf(`{"name":"Team %d"}`, x)).want(200)
		if guest.isStaff {
			v.desk("POST", "/bans", `{"user":"Troll"}`).want(200)
		}
		wantLacks(t, string(v.send("POST", "/api/v1/link", "").want(200).body), "name_stays")
	}
	var troll client.Invitation
	s.ctlJSON(&troll, "moderator", "add", "Troll", "--role", string(board.RoleHost)) // the name stays the painter's ID
	s.ctlJSON(&moderator, "moderator", "add", "Next Host", "--role", string(board.RoleHost))
	v := visitor{t: t, url: s.board}
	signIn := v.send("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q}`, troll.Link)).want(200)
	v.token = decodeReply[client.SignedIn](signIn).Token
	v.send("POST", "/api/v1/link", "").want(200, `"name_stays":true`)
	s.mustCtl("event", "next", "--yes", "--wait")

	const onlyHidden = "The name is only hidden"
	wantContains(t, s.mustCtl("people", "erase", "Troll", "--yes").stdout, onlyHidden)
	for _, guest := range guests {
		wantLacks(t, s.mustCtl("people", "erase", guest.name, "--yes").stdout, onlyHidden)
	}
	archive := filepath.Join(t.TempDir(), "board.tar")
	mustRun(t, "backup", archive, "--admin", s.admin, "--data-dir", s.dir)
	stored := readText(t, archive)
	for name, want := range map[string]bool{"Qwix": false, "Cleo Stays": true, "Troll": true} {
		if got := strings.Contains(stored, name); got != want {
			t.Errorf("the archive has %q: %t, want %t", name, got, want)
		}
	}
	wantLacks(t, s.stderr.String(), "Qwix")
}
