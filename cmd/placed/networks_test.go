package main

import (
	"fmt"
	"io/fs"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
	"github.com/placed-board/placed/test/kit/testport"
)

// raider is somebody whom the trusted proxy reports at 198.51.100.7.
func (s *testNode) raider() visitor {
	return visitor{t: s.t, url: s.board, header: http.Header{"X-Forwarded-For": {"198.51.100.7"}}}
}

// awaitGroup waits until an area has a group of three names, and returns it.
func (s *testNode) awaitGroup(rect string) board.PainterGroup {
	s.t.Helper()
	var list board.Painters
	eventually(s.t, "a group", func() bool {
		s.ctlJSON(&list, "painters", rect)
		return len(list.Groups) == 1 && list.Groups[0].Names == 3
	})
	return list.Groups[0]
}

// closeInStore closes a network in the store of a node that has stopped.
func closeInStore(t *testing.T, dir, network string) {
	t.Helper()
	config := pebble.DefaultConfig(backup.DataDir{Dir: dir}.Board())
	config.Logger = slog.New(slog.DiscardHandler)
	st, err := pebble.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	service := networks.Open(t.Context(), networks.Config{Store: st, Log: config.Logger})
	defer service.Close()
	if err := service.CloseNetwork(t.Context(), network, board.BannedForever); err != nil {
		t.Fatal(err)
	}
}

// filesBelow returns the contents of all files in a directory.
func filesBelow(t *testing.T, dir string) string {
	var all strings.Builder
	filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			all.WriteString(readText(t, path))
		}
		return err
	})
	return all.String()
}

// A raid through an owner and its edge is one group. Its network stays closed through a restore and a reset.
func TestNetworksOnARealBoard(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	const behindProxy = "--trusted-proxies=127.0.0.1/32"
	remote, archive := testport.Command.Free(t), filepath.Join(t.TempDir(), "x.tar")
	owner := startServe(t, behindProxy, "--width=100", "--height=100", "--cooldown=0s", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, behindProxy, "--edge-of", remote)
	var trolls []visitor
	for x, node := range []*testNode{owner, edge, edge} {
		v := node.raider()
		v.token = decodeReply[client.SignedIn](v.send("POST", "/api/v1/anonymous", "").want(200)).Token
		v.paint(x, 0, 3)
		trolls = append(trolls, v)
	}
	network := edge.awaitGroup("0,0,10,1").Network
	for command, want := range map[string]string{
		"":                                    network + "  3 ",
		"--network " + network + " --limit 2": "--offset 2",
		"--search ANON --offset 3":            "only 3 people",
		"--search nobody":                     "None of the 3 people",
		"--until 1h":                          "Nobody has painted",
	} {
		wantContains(t, owner.mustCtl(strings.Fields("painters 0,0,10,1 "+command)...).stdout, want)
	}
	mustRun(t, "backup", archive, "--admin", owner.admin, "--data-dir", owner.dir)
	edge.stop()
	owner.stop()
	written := filesBelow(t, owner.dir) + filesBelow(t, edge.dir) + readText(t, archive) + owner.stderr.String() + edge.stderr.String()
	if !strings.Contains(written, network) || strings.Contains(written, "198.51.100") || strings.Contains(written, "\xc6\x33\x64\x07") {
		t.Error("the files and logs must have the network's ID, and not its address")
	}

	closeInStore(t, owner.dir, network)
	mustRun(t, "restore", archive, "--data-dir", owner.dir, "--yes")
	t.Setenv("PLACED_DATA_DIR", owner.dir)
	s := startServe(t, behindProxy)
	wantClosed := func() {
		t.Helper()
		if g := s.awaitGroup("0,0,10,1"); g.Network != network || g.ClosedUntilMs != board.BannedForever {
			t.Errorf("got %+v, want the same group, closed", g)
		}
		s.raider().send("POST", "/api/v1/anonymous", "").want(403, `"network"`)
	}
	wantClosed()
	s.mustCtl("board", "reset", "--yes", "--backup", archive+".2")
	for x, v := range trolls {
		v.url = s.board
		v.paint(x, 0, 3) // from loopback, so only the old record keeps them in their group
	}
	wantClosed()
}

// TestProxyIsNoTroll: before a moderator removes the visitors of a proxy as one troll, the list and the preview warn.
// The visitors come through an edge, whose warning must reach its owner.
func TestProxyIsNoTroll(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	const behindProxy, remedy = "--trusted-proxies=127.0.0.1/32", "add cloudflare to --trusted-proxies"
	remote := testport.Command.Free(t)
	owner := startServe(t, "--width=100", "--height=100", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, behindProxy, "--edge-of", remote)
	for y, c := range []struct{ forwarded, proxy, want string }{
		{"192.0.2.1, 172.64.0.1", "cloudflare", remedy},
		{"172.64.0.1, 203.0.113.1", board.UnknownProxy, "a troll can fake that"},
		{"", board.UnknownProxy, "may be a proxy"},
		{"198.51.100.7", "", ""},
	} {
		var users []string
		for x := range 3 {
			v := visitor{t: t, url: edge.board, header: http.Header{"X-Forwarded-For": {c.forwarded}}}
			who := decodeReply[client.SignedIn](v.send("POST", "/api/v1/anonymous", "").want(200))
			v.token, users = who.Token, append(users, string(who.User))
			v.paint(x, y, 3)
		}
		row := fmt.Sprintf("0,%d,10,1", y)
		group := owner.awaitGroup(row)
		if group.Proxy != c.proxy {
			t.Errorf("%q: the proxy is %q, want %q", c.forwarded, group.Proxy, c.proxy)
		}
		remove := "remove --since 1h --png " + filepath.Join(t.TempDir(), "preview.png") + " "
		eventually(t, "the owner knows all active painters", func() bool { // until then, one troll looks like a large share
			var plan board.RemovalPlan
			owner.ctlJSON(&plan, strings.Fields(remove+users[0])...)
			return plan.Size.ActivePainters == len(users)*(y+1)
		})
		for command, want := range map[string]string{
			"painters " + row:                                       c.want,
			remove + strings.Join(users, " "):                       c.want,
			remove + users[0]:                                       "",
			remove + users[0] + " --close-network " + group.Network: c.want,
		} {
			got := owner.mustCtl(strings.Fields(command)...).stdout
			if !strings.Contains(got, want) || strings.Contains(got, "Warning") != (want != "") {
				t.Errorf("%q: %s must warn with %q:\n%s", c.forwarded, command, want, got)
			}
		}
	}
	eventually(t, "the edge's warning in the owner's status", func() bool {
		got := owner.mustCtl("status").stdout
		return strings.Contains(got, "on the node ") && strings.Contains(got, remedy)
	})
}
