//go:build integration && unix

package system

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// cacheForgetsAfter is a little longer than the caches of docs/cache may serve a copy.
const cacheForgetsAfter = 32 * time.Second

// A board turns private. Its pictures, names and rules must leave the caches, although people keep asking for them.
// One node keeps serving a member, whose requests must not renew the public copies. The other node is down.
func TestCachesForgetABoardThatTurnsPrivate(t *testing.T) {
	t.Parallel()
	running, stopped := newCachedBoard(t), newCachedBoard(t)
	running.turnPrivate()
	stopped.turnPrivate()
	stopped.node.stop()

	for end := time.Now().Add(cacheForgetsAfter); time.Now().Before(end); <-time.After(time.Second) {
		running.statuses("Authorization: Bearer " + running.host.Token())
		running.statuses()
		stopped.statuses()
	}
	running.wantRefused("while the node runs")
	stopped.wantRefused("while the node is down")
	stopped.node.start()
	stopped.wantRefused("after a restart")
	for url, status := range running.statuses("Authorization: Bearer " + running.host.Token()) {
		if status != http.StatusOK && !strings.Contains(url, "/live/") { // the node may have dropped that second
			t.Errorf("%s: a member gets status %d", url, status)
		}
	}
}

// cachedBoard is a node behind nginx and behind Varnish.
type cachedBoard struct {
	t      *testing.T
	node   *node
	host   *client.API
	caches []*cache
	paths  []string // one of each kind that the caches keep
}

// newCachedBoard starts a public board that has a finished event, rules and a template.
func newCachedBoard(t *testing.T) *cachedBoard {
	t.Helper()
	n := startNode(t, "--width=100", "--height=100", "--trusted-proxies=127.0.0.1/32", "--unlimited=127.0.0.1/32")
	b := &cachedBoard{t: t, node: n, host: n.api()}
	var invite client.Invitation
	n.ctl(&invite, "moderator", "add", "Hal", "--role=host")
	if _, err := b.host.UseInvite(t.Context(), invite.Link, ""); err != nil {
		t.Fatal(err)
	}
	n.paintingVisitor(board.Point{X: 1, Y: 1})
	n.ctl(nil, "event", "next", "--yes", "--wait")

	rules := filepath.Join(t.TempDir(), "rules.txt")
	if err := os.WriteFile(rules, []byte("Be kind."), 0o600); err != nil {
		t.Fatal(err)
	}
	settings := n.set("--rules-file", rules)
	group, err := b.host.FoundGroup(t.Context(), "Cached")
	if err != nil {
		t.Fatal(err)
	}
	dot := &board.Picture{Width: 1, Height: 1, Tiles: []byte{0}, Palette: []uint32{0xffffff}}
	if group, err = b.host.PutTemplate(t.Context(), group.ID, "dot", board.TemplateEdit{Picture: dot}); err != nil {
		t.Fatal(err)
	}

	b.caches = []*cache{startNginxCache(t, n, nil), startVarnish(t, n, nil)}
	epoch, second := n.board().Epoch, time.Now().Unix()
	b.paths = []string{"/archive/", "/archive/1/", "/api/place/board-bitmap", secondPath(epoch, second)}
	for _, path := range []string{
		"board", "board.png", "overview.png", "heat.png?minutes=5", "preview.png", "previews/5/6/24", "config",
		"rankings", "directory", "chunks/0/0", "tiles/1/1", "tiles/1/1/history",
		"attachments/rules/" + settings.RulesID,
		fmt.Sprintf("past/%016x/board.png?at_ms=%d000", epoch, second),
		fmt.Sprint("groups/", group.ID),
		fmt.Sprint("groups/", group.ID, "/pictures/", group.Templates[0].Picture),
	} {
		b.paths = append(b.paths, "/api/v1/"+path)
	}
	return b
}

// turnPrivate fills the caches, and then makes the board private.
func (b *cachedBoard) turnPrivate() {
	b.t.Helper()
	for _, c := range b.caches {
		for _, path := range b.paths {
			eventually(b.t, cacheFreshTimeout, "a cached copy of "+c.url+path, func() bool {
				a := c.get(path)
				return a.status == http.StatusOK && a.header.Get("X-Cache") == "HIT"
			})
		}
	}
	b.statuses() // nginx may have deleted the first copies meanwhile
	b.node.set("--invites-only", "--private")
}

// statuses asks both caches for all paths, with the given header lines. It returns the status of each URL.
func (b *cachedBoard) statuses(lines ...string) map[string]int {
	b.t.Helper()
	statuses := map[string]int{}
	for _, c := range b.caches {
		for _, path := range b.paths {
			statuses[c.url+path] = c.get(path, lines...).status
		}
	}
	return statuses
}

// wantRefused checks that a stranger gets nothing from the caches.
func (b *cachedBoard) wantRefused(when string) {
	b.t.Helper()
	for url, status := range b.statuses() {
		if status < http.StatusBadRequest {
			b.t.Errorf("%s: a stranger gets status %d %s", url, status, when)
		}
	}
}
