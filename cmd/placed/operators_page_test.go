package main

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/transport/admin/mappage"
)

// askAsMapPage sends a request of the operators' page, and stops the test if it fails.
// Like the page, it repeats a read that the node is too busy for.
func (s *testNode) askAsMapPage(method, route, body string) (answer []byte) {
	s.t.Helper()
	token := strings.TrimSpace(testfile.Text(s.t, filepath.Join(s.dir, "admin-token")))
	var response *http.Response
	eventually(s.t, "an answer to "+route, func() bool {
		response, answer = testrequest.Do(s.t, statusClient, method, s.admin+mappage.Path+route, body,
			"Authorization: Bearer "+token, "Content-Type: application/json", mappage.ActionHeader+": 1")
		return method != "GET" || response.StatusCode != http.StatusServiceUnavailable
	})
	if response.StatusCode >= http.StatusBadRequest {
		s.t.Fatalf("%s %s: got %d %s", route, body, response.StatusCode, answer)
	}
	return answer
}

type mapState struct {
	Cluster board.ClusterReport
	Regions struct{ Size int }
	Traffic []traffic.Sample
}

func (s *testNode) mapState() (state mapState) {
	s.t.Helper()
	testjson.Decode(s.t, s.askAsMapPage("GET", "/state", ""), &state)
	return state
}

// TestOperatorsPageOnAnEdge: an edge's page shows the players of another edge, resizes, and drains the other nodes.
func TestOperatorsPageOnAnEdge(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	owner := startServe(t, "--store", "mem", "--cooldown", "0s", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge, other := startServe(t, "--edge-of", remote), startServe(t, "--edge-of", remote)

	session := dialSession(t, other.board, client.Options{Token: other.login("ann").Token()})
	eventually(t, "the other edge and its placements to appear", func() bool {
		_, _ = session.Place(t.Context(), board.Point{}, 3)
		state := edge.mapState()
		hasAnswers := func(s traffic.Sample) bool { return s.Accepted > 0 && s.Timed > 0 }
		return len(state.Cluster.Members) == 3 && slices.ContainsFunc(state.Traffic, hasAnswers)
	})
	session.Close()

	edge.askAsMapPage("POST", "/actions", `{"action":"resize","size":200}`)
	eventually(t, "the new size", func() bool { return owner.mapState().Regions.Size == 200 })

	for _, node := range []*testNode{other, owner} {
		edge.askAsMapPage("POST", "/actions", fmt.Sprintf(`{"action":"drain","node":%q}`, node.mapState().Cluster.Node))
		eventually(t, "the drained node to exit", func() bool { return len(node.code) > 0 })
		if code := node.stop(); code != 0 {
			t.Errorf("got the exit code %d: %s", code, node.stderr.String())
		}
	}
	eventually(t, "the edge to be alone", func() bool { return len(edge.mapState().Cluster.Members) == 1 })
}

// TestOperatorsPageOfAPrivateBoard: operators see the picture that strangers do not.
func TestOperatorsPageOfAPrivateBoard(t *testing.T) {
	node := startServe(t, "--store", "mem", "--auth", "invite", "--private")
	if got := getStatus(node.board + "/api/v1/board.png"); got != http.StatusUnauthorized {
		t.Errorf("a stranger got the status %d", got)
	}
	node.askAsMapPage("GET", "/board.png", "")
}
