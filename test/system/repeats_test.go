//go:build integration && unix

package system

import (
	"crypto/rand"
	"net/http"
	"regexp"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
)

// A page that gets no answer repeats its request, and the balancer may choose another node.
// The repeat must give the first result, and act once. A separate request must get a result of its own.
func TestRepeatedRequestsInACluster(t *testing.T) {
	t.Parallel()
	nodes := startCluster(t, setup{nodes: 2, flags: defaultFlags}).nodes
	role, err := nodes[0].admin().SetRole(t.Context(), board.RoleRequest{Name: "Hal", Role: board.RoleHost})
	if err != nil {
		t.Fatal(err)
	}
	host, err := nodes[1].api().UseInvite(t.Context(), role.Link, "")
	if err != nil {
		t.Fatal(err)
	}

	const blackPixel = "R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs="
	ids := regexp.MustCompile(`"id":"[^"]+"`)
	// The journal of people stores an invite, and the ops shard stores a stamp.
	for _, change := range []struct{ path, body, list string }{
		{"invites", `{"count":1}`, "invites"},
		{"stamp", `{"picture":"` + blackPixel + `","x":5,"y":5,"dry_run":false}`, "jobs"},
	} {
		send := func(n *node, key string) (id string) {
			url := n.url + "/api/v1/desk/" + change.path
			answer := mustRequest(t, http.DefaultClient, http.MethodPost, url, change.body,
				"Authorization: Bearer "+host.Token, "Content-Type: application/json", idempotency.Header+": "+key)
			id = string(ids.Find(answer.body))
			if answer.status >= http.StatusMultipleChoices || id == "" {
				t.Fatalf("%s: %d %s", change.path, answer.status, answer.body)
			}
			return id
		}
		count := func(n *node) int {
			return len(ids.FindAll(n.fetch(http.MethodGet, "/api/v1/desk/"+change.list, host.Token).body, -1))
		}
		before, results := count(nodes[0]), map[string]bool{}
		for i, n := range nodes { // each node gets a first request, and a repeat
			key, other := rand.Text(), nodes[1-i]
			first, repeat := send(n, key), send(other, key)
			if repeat != first || results[first] {
				t.Errorf("%s: got %s, and then %s. Earlier requests got %v", change.path, first, repeat, results)
			}
			results[first] = true
			if got := count(other) - before; got != i+1 {
				t.Errorf("%s: %d separate requests have added %d to the list", change.path, i+1, got)
			}
		}
	}
}
