//go:build integration && unix

package system

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// signInAsPage posts to a sign-in route as a browser does, and returns the status and the new token. The status is 0 if the node has died.
func (n *node) signInAsPage(path, token string) (int, string) {
	header := []string{"Origin: " + n.url}
	if token != "" {
		header = append(header, "Authorization: Bearer "+token)
	}
	a, err := tryRequest(n.t.Context(), http.DefaultClient, http.MethodPost, n.url+path, "", header...)
	if err != nil {
		return 0, ""
	}
	var in client.SignedIn
	_ = json.Unmarshal(a.body, &in) // a refusal has no token
	return a.status, in.Token
}

func (n *node) claim(name, token string) (int, string) {
	return n.signInAsPage("/api/login/"+url.PathEscape(name), token)
}

// paintingVisitor returns the token of an anonymous visitor who has placed a tile.
func (n *node) paintingVisitor(at board.Point) string {
	n.t.Helper()
	_, token := n.signInAsPage("/api/v1/anonymous", "")
	session := n.connect(client.Options{Token: token})
	defer session.Close()
	placeUntil(n.t.(*testing.T), session, at, 1, board.CodeOK)
	return token
}

// awaitPainter waits until a tile's details have a name that begins with the prefix.
func (n *node) awaitPainter(at board.Point, prefix string) {
	n.t.Helper()
	eventually(n.t, waitTimeout, fmt.Sprintf("%s to name %q", n.url, prefix), func() bool {
		tile, err := n.api().Tile(n.t.Context(), at.X, at.Y)
		return err == nil && strings.HasPrefix(string(tile.User), prefix)
	})
}

// TestCrashBetweenAllStepsOfANameChange kills the node after every commit of a claim, a rename and an erasure, and repeats the request each time.
// The player always has either the old name or the new one, and ends with the new one.
func TestCrashBetweenAllStepsOfANameChange(t *testing.T) {
	t.Parallel()
	n := newCrashingNode(t, "--width", "100", "--height", "100")
	n.start()
	at, admin := board.Point{X: 1, Y: 2}, n.admin()
	visitor := n.paintingVisitor(at)
	n.awaitPainter(at, "anon-")
	n.kill()
	n.crashAt("after-people-commit")
	for _, step := range []struct {
		commits       int
		before, after string
		request       func()
	}{
		{3, "anon-", "Ian", func() { n.claim("Ian", visitor) }},                          // two skeletons, the player
		{3, "Ian", "Ida", func() { _, _ = admin.Rename(t.Context(), "Ian", "Ida", "") }}, // two skeletons, the event
		{1, "Ida", "former player", func() { _, _ = admin.Erase(t.Context(), "Ida", "") }},
	} {
		for range step.commits {
			n.start()
			n.awaitPainter(at, step.before)
			step.request()
			n.awaitCrash(step.after)
		}
	}
	for range 3 { // a starting node blanks the two skeletons and the player's row by itself. Their network stays for a day
		n.launch()
		n.awaitCrash("blanking")
	}
	n.start()
	n.awaitPainter(at, "former player")
	for _, name := range []string{"Ian", "lan", "Ida"} {
		if status, _ := n.claim(name, ""); status != http.StatusConflict {
			t.Errorf("a stranger who asks for %s gets %d", name, status)
		}
	}
	n.stop() // it has found nothing left to commit
}

// checkNamesAcross lets visitors on all nodes race for names that look alike. It then renames the winner, replaces their link and erases them,
// through different nodes. The winner places a tile at the given point.
func checkNamesAcross(t *testing.T, nodes []*node, at board.Point) {
	t.Helper()
	spellings := []string{"Robin", "robin", "R0bin", "ROBIN", "R\u043ebin", "rObin"}
	won := make(chan string, len(spellings))
	var claims sync.WaitGroup
	for i := range spellings {
		n := nodes[i%len(nodes)]
		_, visitor := n.signInAsPage("/api/v1/anonymous", "")
		claims.Go(func() {
			status, token := n.claim(spellings[i], visitor)
			for status == http.StatusServiceUnavailable { // the store was slow
				status, token = n.claim(spellings[i], visitor)
			}
			if status == http.StatusOK {
				won <- token
			}
		})
	}
	claims.Wait()
	if len(won) != 1 {
		t.Fatalf("%d people got names that look alike", len(won))
	}
	first, last, token := nodes[0], nodes[len(nodes)-1], <-won
	session := last.connect(client.Options{Token: token})
	defer session.Close()
	placeUntil(t, session, at, 1, board.CodeOK)
	onAll := func(name string) {
		t.Helper()
		for _, n := range nodes {
			n.awaitPainter(at, name)
		}
	}
	onAll(string(session.User()))
	last.ctl(nil, "people", "rename", string(session.User()), "Sam")
	onAll("Sam")
	var entry client.Invitation
	first.ctl(&entry, "people", "new-link", "Sam")
	eventually(t, waitTimeout, "the old token to end", func() bool { return last.fetch(http.MethodGet, "/api/v1/me", token).status == http.StatusUnauthorized })
	var page client.PeoplePage
	last.ctl(&page, "people", "list", "sa")
	if who, err := last.api().UseInvite(t.Context(), entry.Link, ""); err != nil || who.User != "Sam" || len(page.People) != 1 {
		t.Errorf("the new link signs in %q (%v), and the search finds %+v", who.User, err, page.People)
	}
	last.ctl(nil, "people", "erase", "Sam", "--yes")
	onAll("former player")
}
