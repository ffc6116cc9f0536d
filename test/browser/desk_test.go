//go:build integration

package browser

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestDeskEvening fails if a moderator with nothing but a link cannot clean up after trolls, or if that disturbs
// the 200 people who paint meanwhile. The moderator works on an edge. With -v the test prints how long each tool took.
func TestDeskEvening(t *testing.T) {
	t.Parallel()
	for _, device := range []string{"desktop", "phone"} {
		t.Run(device, func(t *testing.T) {
			t.Parallel()
			owner, edge := startOwnerAndEdge(t)
			crowd := startCrowd(t, board.Rect{X: 96, Y: 47, Width: 21, Height: 14}, owner, edge)
			runScript(t, owner, "desk.test.mjs", t.ArtifactDir(), "PLACED_DEVICE="+device, "PLACED_EDGE_URL="+edge.url)
			crowd.finish()
		})
	}
}

// TestDeskHost fails if a host's tool does something other than it says, or hides a failure. One moderator works on a second
// node, an edge, which keeps serving the desk after the script has killed the node with the store.
func TestDeskHost(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	runScript(t, owner, "desk-host.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url, "PLACED_HOST_LINK_FILE="+filepath.Join(owner.data, "host-link"))
}

// TestDeskRaid fails if cleaning up after a troll with many names, an audience or a bad moderator takes many taps or leaves a trace.
// The script plays a proxy, so that its players come from several networks.
func TestDeskRaid(t *testing.T) {
	t.Parallel()
	s := startServer(t, 0, "--width", "60", "--height", "40", "--trusted-proxies", "127.0.0.1/32")
	runScript(t, s, "desk-raid.test.mjs", t.ArtifactDir())
}

// TestDeskParty fails if the highlighted buttons lead a host to ban a party, or if a phone hides the task or a preview.
func TestDeskParty(t *testing.T) {
	t.Parallel()
	s := startServer(t, 0, "--width", "100", "--height", "70", "--trusted-proxies", "127.0.0.1/32")
	runScript(t, s, "desk-party.test.mjs", t.ArtifactDir())
}

// TestDeskPictures fails if a misleading report leaves a host no way to remove just the offending drawing.
func TestDeskPictures(t *testing.T) {
	t.Parallel()
	s := newServer(t, 0)
	s.importHistory(t, slowTrollAndScribblers(), "--width=400", "--height=100", "--cooldown=0s")
	s.mustStart(t)
	runScript(t, s, "desk-pictures.test.mjs", t.ArtifactDir())
}

// slowTrollAndScribblers returns a history as CSV. A troll places a tile every five hours, from (20, 20) to (24, 20).
// 300 people scribble around (350, 50), each at a time of their own.
// Near (280, 80), Bob paints a bar. Later, Ann and Amy paint a picture, and a day after that a scribble.
func slowTrollAndScribblers() []byte {
	csv := []byte("ts,user,x_coordinate,y_coordinate,color\n")
	add := func(hoursAgo int, user string, x, y, colour int) {
		at := time.Now().Add(-time.Duration(hoursAgo) * time.Hour)
		csv = fmt.Appendf(csv, "%d,%s,%d,%d,%d\n", at.UnixMilli(), user, x, y, colour)
	}
	for person := range 300 {
		for i := range 6 {
			add(400-person, fmt.Sprint("Scribbler ", person), 340+person%7*3+i%3, 40+person%11*2+i/3, 1+person%15)
		}
	}
	for i := range 12 {
		add(70, "Bob", 270+i%6, 86+i/6, 5)
	}
	pair := []string{"Ann", "Amy"}
	for i := range 35 {
		add(54, pair[i%2], 270+i%7, 80+i/7, 13)
	}
	for i := range 25 {
		add(30, pair[i%2], 284+i%5, 80+i/5, 3)
	}
	for i := range 5 {
		add(25-5*i, "Slowpoke", 20+i, 20, 3)
	}
	return csv
}

// TestDeskCrowds fails if the ban of a large raid takes many taps, or hits somebody whose picture was never shown.
func TestDeskCrowds(t *testing.T) {
	t.Parallel()
	csv := []byte("ts,user,x_coordinate,y_coordinate,color\n")
	startMs := time.Now().Add(-time.Minute).UnixMilli()
	for i := range 300 + 330 {
		x, y := 10+i%30, 10+i/30
		if i >= 300 { // the second raid
			x, y = x+200, y-10
		}
		csv = fmt.Appendf(csv, "%d,Raider %d,%d,%d,3\n", startMs+int64(i), i, x, y)
	}
	s := newServer(t, 0)
	s.importHistory(t, csv, "--width=300", "--height=40", "--cooldown=0s")
	s.mustStart(t)
	runScript(t, s, "desk-crowds.test.mjs", t.ArtifactDir())
}

// TestNextEvent fails if a host on a phone cannot end an event, or if its page needs the node. The host works on an edge.
func TestNextEvent(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	runScript(t, owner, "next-event.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url)
}

// TestProjector fails if a projector shows what the staff has hidden, or takes a close-up during a report.
func TestProjector(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	runScript(t, owner, "projector.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url)
}

// TestDeskReasons fails if the report of a name or a bot leads to others than that player. The desk is on an edge.
func TestDeskReasons(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	runScript(t, owner, "desk-reasons.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url)
}

// TestDeskStamp fails if a host cannot put a logo on a closed board from a phone, or take it off again. The host works on an edge.
func TestDeskStamp(t *testing.T) {
	t.Parallel()
	owner, edge := startOwnerAndEdge(t)
	runScript(t, owner, "desk-stamp.test.mjs", t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url)
}

// startOwnerAndEdge runs two nodes on one store, without a cooldown. A cluster plays both.
func startOwnerAndEdge(t *testing.T) (owner, edge *server) {
	t.Helper()
	if *onCluster {
		owner = startServer(t, 0)
		return owner, owner
	}
	remote := testport.Browser.Free(t)
	owner = startServer(t, 0, "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge = startServer(t, 0, "--edge-of", remote, "--data-dir", owner.data)
	return owner, edge
}
