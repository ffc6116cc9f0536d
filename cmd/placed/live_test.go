package main

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/wire"
)

// request sends a request without a body, and returns the answer if it has the status.
func (s *testNode) request(method, path string, status int) (http.Header, []byte) {
	s.t.Helper()
	response, body := testrequest.Do(s.t, statusClient, method, s.board+path, "")
	if response.StatusCode != status {
		s.t.Fatalf("%s %s: got %d %q, want %d", method, path, response.StatusCode, body, status)
	}
	return response.Header, body
}

// A watcher loads the board from an edge, and then asks the edge and its owner in turn, as a cache may.
func TestWatcherFollowsTwoNodes(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	owner := startServe(t, "--width=100", "--height=100", "--cooldown=0s", "--gossip-listen=127.0.0.1:0", "--remote-listen", remote)
	ann := owner.login("ann")
	place(t, ann, client.PostRequest{X: 60, Y: 60, Colour: 4})
	edge := startServe(t, "--edge-of", remote)
	nodes := []*testNode{edge, owner}
	settings := owner.settings("set", "--polling")
	for _, node := range nodes {
		node.request("POST", "/api/v1/watchers?report=1", 204)
	}

	header, content := edge.request("GET", "/api/v1/board", 200)
	body, err := wire.DecodeBoard(content)
	if err != nil {
		t.Fatal(err)
	}
	mirror := client.NewMirror(body.Epoch, &settings.Settings)
	mirror.Watch(true, wire.ChunkRect{})
	mirror.ApplyBase(&wire.Base{})
	if err := mirror.ApplyBody(body); err != nil {
		t.Fatal(err)
	}
	place(t, ann, client.PostRequest{X: 61, Y: 60, Colour: 5})

	next, _ := strconv.ParseInt(header.Get("Placed-Second"), 10, 64)
	eventually(t, "a second with the setting, both watchers and the tile", func() bool {
		_, content := nodes[next%2].request("GET", fmt.Sprintf("/api/v1/live/%016x/%d", body.Epoch, next), 200)
		next++
		second, err := wire.DecodeSecond(content)
		if err != nil {
			t.Fatal(err)
		}
		if second.Frame != nil {
			mirror.ApplyFrame(second.Frame)
		}
		before, _ := mirror.Tile(board.Point{X: 60, Y: 60})
		after, _ := mirror.Tile(board.Point{X: 61, Y: 60})
		return second.Poll && second.SettingsVersion == settings.Version && second.Watchers == 2 && before == 4 && after == 5
	})
	eventually(t, "the status to count both watchers", func() bool {
		return strings.Contains(strings.Join(strings.Fields(owner.mustCtl("status").stdout), " "), "watchers 2")
	})
}
