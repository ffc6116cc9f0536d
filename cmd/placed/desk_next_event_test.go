package main

import (
	"archive/zip"
	"bytes"
	"fmt"
	"image"
	"image/gif"
	"image/png"
	"io/fs"
	"net/http"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// archived returns a file of a finished event's page. It waits while the node makes the page.
func (v visitor) archived(event int, file string) (r reply) {
	v.t.Helper()
	eventually(v.t, "the page of the event", func() bool {
		r = v.send("GET", fmt.Sprintf("/archive/%d/%s", event, file), "")
		return r.status == http.StatusOK
	})
	return r
}

// wantArchive checks an event's totals, the first tiles of its picture, and the colours of its film.
func (v visitor) wantArchive(event int, totals string, row []uint8, film ...uint8) {
	v.t.Helper()
	eventually(v.t, "the totals "+totals, func() bool { return bytes.Contains(v.archived(event, "totals.json").body, []byte(totals)) })
	picture, err := png.Decode(bytes.NewReader(v.archived(event, "board.png").body))
	if err != nil {
		v.t.Fatal(err)
	}
	for x, want := range row {
		if got := picture.(*image.Paletted).ColorIndexAt(x*picture.Bounds().Dx()/eventSide, 0); got != want {
			v.t.Errorf("event %d: tile %d has colour %d, want %d", event, x, got, want)
		}
	}
	frames, err := gif.DecodeAll(bytes.NewReader(v.archived(event, "film.gif").body))
	if err != nil {
		v.t.Fatal(err)
	}
	for colour := range uint8(16) {
		shown := slices.ContainsFunc(frames.Image, func(frame *image.Paletted) bool { return bytes.IndexByte(frame.Pix, colour) >= 0 })
		if colour != 0 && shown != slices.Contains(film, colour) {
			v.t.Errorf("event %d: the film shows colour %d: %v", event, colour, shown)
		}
	}
}

const eventSide = 20

// A club holds two events on one board of two nodes. Each keeps a page of its own, and nothing of the first leaks into the second.
func TestNextEvent(t *testing.T) {
	nodes := startDeskNodes(t, 2)
	hal, ann, troll := nodes[0].staff("Hal", board.RoleHost), nodes[1].player("ann"), nodes[1].player("troll")
	guest := nodes[1].signedOut()
	hal.change(fmt.Sprintf(`"patch":{"width":%d,"height":%[1]d,"announcement":"Bye","protected":[{"x":9,"y":9,"width":1,"height":1}]}`, eventSide)).want(200)
	ann.paint(0, 0, 5)
	troll.paint(1, 0, 9)
	nodes[0].player("bob").paint(2, 0, 6)
	ann.at(nodes[0]).send("POST", "/api/v1/reports", `{"x":2,"y":0,"reason":"picture"}`).want(202)
	hal.desk("POST", "/rollback", rollBackTroll).want(202)
	hal.desk("POST", "/bans", `{"user":"troll"}`).want(200)
	nodes[0].awaitRow(5, 0, 6)
	guest.send("GET", "/archive/1/", "").want(404)
	hal.awaitJobs()

	end := decodeReply[board.Job](hal.desk("POST", "/next-event", `{"ends":1}`).want(202))
	hal.desk("POST", "/next-event", `{"ends":1}`).want(409, "number 2")
	hal.desk("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, end.ID)).want(409, "cannot be undone")
	hal.awaitJobs()
	if o := hal.overview(); !o.Settings.Frozen || o.Settings.Paused || o.Settings.Announcement != "" || len(o.Settings.Protected) > 0 || o.OpenReports > 0 {
		t.Errorf("the next event begins with %+v", o)
	}
	guest.wantArchive(1, `"placements":2,"painters":2`, []uint8{5, 0, 6}, 5, 6)
	guest.send("GET", "/api/v1/tiles/0/0", "").want(200, `"placed":false`)
	nodes[0].signedOut().send("GET", fmt.Sprintf("/api/v1/past/%016x", nodes[0].system.Reader.Epoch()), "").want(200, `"first_ms":0`, `"previous_event":1`)
	guest.send("GET", "/api/v1/users/ann/history", "").want(200, `"items":[]`)
	hal.desk("GET", "/painters?rect=0,0,20,20", "").want(200, `"people":[]`)
	inFirstEvent := fmt.Sprintf("/painters?rect=0,0,20,20&until=%d", end.AtMs-1) // counts the tiles of its final picture
	hal.desk("GET", inFirstEvent, "").want(200, `"user":"ann","tiles":1,`, `"user":"troll","tiles":0,`)
	troll.send("GET", "/api/v1/me", "").want(200, fmt.Sprint(board.BannedForever))

	eventually(t, "a later millisecond", func() bool { return time.Now().UnixMilli() > end.AtMs+1 })
	opened := decodeReply[board.SettingsRecord](hal.change(`"patch":{"frozen":false}`).want(200))
	ann.paint(3, 0, 7)
	var logo bytes.Buffer
	if err := png.Encode(&logo, image.NewGray(image.Rect(0, 0, 8, 8))); err != nil {
		t.Fatal(err)
	}
	logoID := decodeReply[map[string]string](hal.desk("POST", "/attachments/logo", logo.String()).want(200))["id"]
	hal.change(fmt.Sprintf(`"patch":{"title":"Autumn","logo_id":%q}`, logoID)).want(200)
	hal.desk("POST", "/rollback", `{"rect":{"x":0,"y":0,"width":20,"height":20},"since_ms":1,"dry_run":true}`).want(200, `"tiles":1,`)
	eventually(t, "the guest's node to show the new event's past", func() bool {
		span := guest.send("GET", fmt.Sprintf("/api/v1/past/%016x", nodes[1].system.Reader.Epoch()), "").want(200)
		return bytes.Contains(span.body, fmt.Appendf(nil, `"first_ms":%d`, opened.AtMs))
	})

	hal.desk("POST", "/rollback", fmt.Sprintf(`{"user":"bob","since_ms":1,"until_ms":%d,"dry_run":false}`, end.AtMs-1)).want(202)
	hal.awaitJobs()
	nodes[0].awaitRow(0, 0, 0, 7)
	hal.desk("POST", "/next-event", `{"ends":2}`).want(202)
	acrossEvents := fmt.Sprintf(`{"rect":{"x":0,"y":0,"width":20,"height":20},"since_ms":1,"until_ms":%d,"dry_run":false}`, opened.AtMs-1)
	if job := decodeReply[board.Job](hal.desk("POST", "/rollback", acrossEvents).want(202)); job.SinceMs != end.AtMs+1 {
		t.Errorf("a rollback in the second event begins at %d, and the first ended at %d", job.SinceMs, end.AtMs)
	}
	guest.wantArchive(1, `"placements":1,"painters":1`, []uint8{5, 0, 0}, 5)
	guest.wantArchive(2, `"placements":1,"painters":1`, []uint8{0, 0, 0, 7}, 7)
	hal.desk("GET", "/finished-events", "").want(200, `"number":1,"title":""`, `"number":2,"title":"Autumn"`, `"path":"archive/2/"`)
	guest.archived(2, "logo.png").want(200, "PNG")
	guest.send("GET", "/archive/1/logo.png", "").want(404)

	// The download works without the node: it has every file that the page names.
	download := guest.archived(2, "event.zip").body
	folder, err := zip.NewReader(bytes.NewReader(download), int64(len(download)))
	if err != nil {
		t.Fatal(err)
	}
	named := regexp.MustCompile(`(?:src|href)="([^"]+)"`).FindAllSubmatch(guest.archived(2, "").body, -1)
	for _, match := range named {
		if _, err := fs.ReadFile(folder, string(match[1])); err != nil {
			t.Error(err)
		}
	}
	if len(named) < 4 {
		t.Errorf("the page names only %q", named)
	}
	for _, path := range []string{"/archive/3/", "/archive/0/", "/archive/x/", "/archive/1/manifest.json", "/archive/1/..%2Fadmin-token"} {
		guest.send("GET", path, "").want(404)
	}
}
