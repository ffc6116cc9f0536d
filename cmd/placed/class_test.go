package main

import (
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// A pupil must not get around a ban, the blocked words or the guest list by reaching another node.
func TestClassRulesHoldOnAnEdge(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	owner := startServe(t, "--width=50", "--height=50", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, "--edge-of", remote)
	jar, _ := cookiejar.New(nil)
	post := func(s *testNode, path string) string {
		_, body := testrequest.Do(t, &http.Client{Jar: jar}, "POST", s.board+path, "", "Origin: "+s.board)
		return string(body)
	}
	awaitRefusal := func(path, text string) {
		t.Helper()
		for _, s := range []*testNode{edge, owner} {
			eventually(t, text, func() bool { return strings.Contains(post(s, path), text) })
		}
	}

	wantContains(t, post(owner, "/api/login/Kevin"), `"token"`)
	owner.mustCtl("ban", "add", "Kevin")
	post(edge, "/api/logout")
	awaitRefusal("/api/v1/anonymous", "browser_banned")

	var words strings.Builder
	for i := range 10_000 {
		fmt.Fprintf(&words, "word%d\r\n", i)
	}
	edge.mustCtl("settings", "set", "--invites-only", "--blocked-words", tempFile(t, "words.txt", words.String()))
	awaitRefusal("/api/login/W0rd_9999", "name_blocked")
	awaitRefusal("/api/login/Sword9999", "need an invite")
	edge.mustCtl("settings", "set", "--no-blocked-words")
	awaitRefusal("/api/login/W0rd_9999", "need an invite")
}
