package main

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// The host of a single party closes the board on one node. Visitors get its atlas from another, with the rankings' totals.
func TestTheClosedEventHasAnAtlas(t *testing.T) {
	t.Parallel()
	nodes := startDeskNodes(t, 2)
	hal, guest := nodes[0].staff("Hal", board.RoleHost), nodes[1].signedOut()
	wantTotals := func(placements, players int, row []uint8, film ...uint8) {
		t.Helper()
		guest.wantArchive(1, fmt.Sprintf(`"placements":%d,"painters":%d`, placements, players), row, film...)
		eventually(t, "the same totals in the rankings", func() bool {
			answer := guest.send("GET", "/api/v1/rankings", "")
			if answer.status != http.StatusOK {
				return false
			}
			totals := decodeReply[board.Rankings](answer).Event
			return totals.Placements == placements && totals.Players == players
		})
	}
	hal.resize(eventSide)
	nodes[0].player("ann").paint(0, 0, 5)
	nodes[1].player("troll").paint(1, 0, 9)
	bob := nodes[1].player("bob")
	bob.paint(2, 0, 6)
	bob.paint(3, 0, 6)
	guest.send("GET", fmt.Sprintf("/api/v1/past/%016x", nodes[1].system.Reader.Epoch()), "").want(200, `"event":1`)
	guest.send("GET", "/archive/1/", "").want(404)

	hal.change(`"patch":{"frozen":true}`).want(200)
	hal.desk("POST", "/bans", `{"user":"bob"}`).want(200)
	wantTotals(2, 2, []uint8{5, 9, 6, 6}, 5, 6, 9)
	guest.send("GET", "/archive/1/players.bin", "").want(404)
	guest.send("GET", "/archive/", "").want(200, "no earlier events")

	hal.desk("POST", "/rollback", rollBackTroll).want(202)
	wantTotals(1, 1, []uint8{5, 0, 6, 6}, 5, 6)
	hal.awaitJobs()

	hal.change(`"patch":{"frozen":false}`).want(200)
	eventually(t, "the atlas to go", func() bool { return guest.send("GET", "/archive/1/", "").status == http.StatusNotFound })

	// The totals stay when the next event begins. A ban in that event does not change them.
	hal.endEvent(1)
	hal.desk("POST", "/bans", `{"user":"ann"}`).want(200)
	guest.wantArchive(1, `"placements":1,"painters":1`, []uint8{5, 0, 6, 6}, 5, 6)
}

// A host prepares the next event on one node. Pages on another must still draw the ending as the event closed.
func TestTheClosedEventKeepsItsSettings(t *testing.T) {
	t.Parallel()
	nodes := startDeskNodes(t, 2)
	hal, guest := nodes[0].staff("Hal", board.RoleHost), nodes[1].signedOut()
	span := func() string {
		return string(guest.send("GET", fmt.Sprintf("/api/v1/past/%016x", nodes[1].system.Reader.Epoch()), "").body)
	}
	hal.change(`"patch":{"title":"Spring"}`).want(200)
	hal.resize(eventSide)
	nodes[0].player("ann").paint(0, 0, 5)

	hal.change(`"patch":{"frozen":true,"title":"Autumn","width":5,"height":50}`).want(200)
	const want = `"closed":{"title":"Spring","area":{"x":0,"y":0,"width":20,"height":20},"colours":[16777215,`
	eventually(t, "the closed event", func() bool { return strings.Contains(span(), want) })

	hal.change(`"patch":{"frozen":true,"paused":true}`).want(200)
	eventually(t, "a pause to be no closing", func() bool { return strings.HasSuffix(span(), `"event":1}`) })
}
