//go:build integration && unix

package system

import (
	"regexp"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

// TestFirstClusterOfTheManual runs the commands with which docs/cluster.md begins, on one computer and with free ports.
// The other two nodes must go on when the first one stops.
func TestFirstClusterOfTheManual(t *testing.T) {
	t.Parallel()
	line := regexp.MustCompile(`placed --listen .*`).FindString(readFile(t, "../../docs/cluster.md"))
	first := newNode(t)
	line = strings.NewReplacer(
		":8080", hostOf(first.url),
		"10.0.0.1", "127.0.0.1 --gossip-listen 127.0.0.1:0 --remote-listen 127.0.0.1:0",
		"10.0.0.9", cassandratest.SharedAddr(t),
		"trial", cassandratest.NewKeyspace(),
	).Replace(line)
	first.paste(line + " --admin-listen " + hostOf(first.adminURL)).start()

	join := first.joinCommand()
	others := []*node{newNode(t), newNode(t)}
	for _, n := range others {
		n.paste(join + " --listen " + hostOf(n.url)).start()
	}
	(&testCluster{t: t}).awaitMembers(first, 3)
	first.stop()
	checkSignInCarriesOver(t, others[0], others[1], "ada", board.Point{})
}
