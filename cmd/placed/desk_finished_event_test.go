package main

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// resize changes the size of the square board, in a millisecond in which nobody has painted.
func (v visitor) resize(side int) {
	v.t.Helper()
	awaitClock(v.t, time.Now().UnixMilli())
	changed := decodeReply[board.SettingsRecord](v.change(fmt.Sprintf(`"patch":{"width":%d,"height":%[1]d}`, side)).want(200))
	awaitClock(v.t, changed.AtMs)
}

// awaitClock waits until a time in Unix milliseconds has passed.
func awaitClock(t *testing.T, ms int64) {
	t.Helper()
	eventually(t, "the clock to advance", func() bool { return time.Now().UnixMilli() > ms })
}

// endEvent starts the next event, and waits until the board is clear.
func (v visitor) endEvent(number int) board.Job {
	v.t.Helper()
	end := decodeReply[board.Job](v.desk("POST", "/next-event", fmt.Sprintf(`{"ends":%d}`, number)).want(202))
	v.awaitJobs()
	awaitClock(v.t, end.AtMs+1)
	return end
}

// The staff finds and previews what a shrink has hidden, but nothing beyond the largest size. TestModel checks the jobs' results.
func TestJobsCoverHiddenTiles(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal := n.staff("Hal", board.RoleHost)
	hal.resize(300)
	unused := decodeReply[board.Job](hal.desk("POST", "/rollback", `{"rect":{"x":250,"y":0,"width":1,"height":1},"since_ms":1,"dry_run":false}`).want(202))
	hal.resize(200)
	n.player("troll").paint(150, 2, 9)
	hal.resize(10)

	hal.desk("POST", "/removals", `{"users":["troll"],"since_ms":1,"dry_run":true}`).want(200, `"tiles":1,"picture":{"x":0,"y":0,"width":10,"height":10}`)
	hal.desk("GET", "/painters?rect=150,2,1,1", "").want(200, "troll")
	hal.desk("POST", "/rollback", `{"user":"troll","since_ms":1,"dry_run":false}`).want(202, `"width":200`)
	hal.desk("POST", "/rollback", `{"rect":{"x":200,"y":2,"width":1,"height":1},"since_ms":1,"dry_run":false}`).want(409, "does not lie on the board")
	hal.desk("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":true}`, unused.ID)).want(200, `"tiles":0`)
	hal.desk("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, unused.ID)).want(202)
	hal.awaitJobs()
}

// A host corrects a finished event on one node, and visitors ask another.
func TestCorrectFinishedEvent(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	hal, guest := nodes[0].staff("Hal", board.RoleHost), nodes[1].signedOut()
	hal.change(`"patch":{"title":"Sprang","width":20,"height":20}`).want(200)
	nodes[0].player("ann").paint(0, 0, 5)
	paintedMs := (time.Now().UnixMilli()/1000 + 1) * 1000 // past boards exist for whole seconds
	awaitClock(t, paintedMs)
	hal.change(`"patch":{"frozen":true,"title":"Autumn","width":10}`).want(200)
	hal.endEvent(1)
	before := guest.archived(1, "totals.json").want(200, `"title":"Sprang","width":20`)

	hal.desk("POST", "/finished-events/1", `{}`).want(400)
	hal.desk("POST", "/finished-events/1", `{"title":"a\nb"}`).want(400, "one line")
	hal.desk("POST", "/finished-events/2", `{"hidden":true}`).want(404)
	hal.desk("POST", "/finished-events/1", `{"title":"Spring"}`).want(200)
	guest.wantArchive(1, `"title":"Spring"`, []uint8{5}, 5)
	if guest.archived(1, "").header.Get("ETag") == before.header.Get("ETag") {
		t.Error("caches keep the page with the old title")
	}

	hal.desk("POST", "/finished-events/1", `{"hidden":true}`).want(200, `"title":"Spring"`, `"hidden":true`)
	eventually(t, "the page to go", func() bool { return guest.send("GET", "/archive/1/", "").status == http.StatusNotFound })
	past := fmt.Sprintf("/api/v1/past/%016x", nodes[0].system.Reader.Epoch())
	pastBoard := fmt.Sprintf("%s/board?at_ms=%d", past, paintedMs)
	for _, path := range []string{"/archive/1/board.png", "/archive/1/event.zip", pastBoard, fmt.Sprintf("%s/board.png?at_ms=%d", past, paintedMs)} {
		guest.send("GET", path, "").want(404)
	}
	guest.send("GET", "/archive/", "").want(200, "no earlier events")
	guest.send("GET", past, "").want(200, `"last_ms":0,"event":2}`) // without previous_event, pages show no ending
	eventually(t, "the staff's copy", func() bool {
		r := hal.desk("GET", "/finished-events/1/board.png", "")
		return r.status == http.StatusOK && r.header.Get("Cache-Control") == "private, no-store"
	})

	hal.desk("POST", "/finished-events/1", `{"hidden":false}`).want(200, `"title":"Spring"`)
	guest.archived(1, "").want(200, "Spring")
	guest.send("GET", "/archive/", "").want(200, `href="1/"`, "Spring")
	hal.send("GET", pastBoard, "").want(200)
	if log := hal.log(); !slices.Equal(log[len(log)-3:], []string{"Hal rename_event ", "Hal hide_event ", "Hal show_event "}) {
		t.Errorf("the log is %q", log)
	}
}
