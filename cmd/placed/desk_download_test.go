package main

import (
	"bytes"
	"fmt"
	"image"
	"image/gif"
	"image/png"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

func TestDeskFilmLeavesOutTrolls(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal, troll := n.staff("Hal", board.RoleHost), n.player("troll")
	n.player("ann").paint(0, 0, 5)
	troll.paint(0, 0, 9)
	troll.paint(1, 0, 9)
	n.awaitRow(9, 9)
	shows := func(colour uint8) bool {
		film, err := gif.DecodeAll(bytes.NewReader(hal.desk("GET", "/export?format=gif&rect=0,0,4,2&scale=3", "").want(200).body))
		if err != nil || film.Image[0].Rect != image.Rect(0, 0, 12, 6) {
			t.Fatalf("want a film of 12x6 pixels: %v", err)
		}
		return slices.ContainsFunc(film.Image, func(frame *image.Paletted) bool { return slices.Contains(frame.Pix, colour) })
	}
	job := decodeReply[board.Job](hal.desk("POST", "/rollback", rollBackTroll).want(202))
	n.awaitRow(5, 0)
	if shows(9) || !shows(5) {
		t.Error("the film must show Ann's tile and none of the troll's")
	}
	hal.desk("POST", "/rollback", fmt.Sprintf(`{"undo":%q,"dry_run":false}`, job.ID)).want(202)
	n.awaitRow(9, 9)
	if !shows(9) {
		t.Error("the film lacks the tiles that the undo brought back")
	}
}

// A host who downloads a picture of the past must not get a removed drawing, unless she asks for it.
func TestDeskPictureOfThePastLeavesOutTrolls(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal := n.staff("Hal", board.RoleHost)
	n.player("ann").paint(0, 0, 5)
	n.player("troll").paint(1, 0, 9)
	raidMs := time.Now().UnixMilli() + 1
	awaitClock(t, raidMs)
	hal.desk("POST", "/rollback", rollBackTroll).want(202)
	n.awaitRow(5, 0)
	for query, want := range map[string][]uint8{
		"format=png":          {5},
		"format=png&public=0": {5, 9},
		"format=csv":          {5, 9},
		"format=csv&public=1": {5},
	} {
		file := hal.desk("GET", fmt.Sprintf("/export?to=%d&%s", raidMs, query), "").want(200).body
		if got := coloursIn(t, file); !slices.Equal(got, want) {
			t.Errorf("%s has the colours %v, want %v", query, got, want)
		}
	}
}

func TestDeskEnlargesPictures(t *testing.T) {
	n := startDeskNodes(t, 1)[0]
	hal := n.staff("Hal", board.RoleHost)
	hal.paint(2, 0, 5)
	n.awaitRow(0, 0, 5)
	picture, err := png.Decode(bytes.NewReader(hal.desk("GET", "/export?format=png&rect=1,0,2,1&scale=2", "").want(200).body))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := picture.(*image.Paletted).Pix, []uint8{0, 0, 5, 5, 0, 0, 5, 5}; !slices.Equal(got, want) {
		t.Errorf("pixels %v, want %v", got, want)
	}
	for scale, status := range map[string]int{"0": 400, "1.5": 400, "5": 409, "2147483647": 409} {
		hal.desk("GET", "/export?format=gif&scale="+scale, "").want(status, "scale")
	}
}

// TestDeskDownloadsAndCtl runs the whole program, on its default store.
func TestDeskDownloadsAndCtl(t *testing.T) {
	const token = "the-admin-token-of-the-desk-tests"
	t.Setenv("PLACED_ADMIN_TOKEN", token)
	s := startServe(t, "--width", "100", "--height", "100")
	n := &deskNode{t: t, url: s.board, operator: visitor{t: t, url: s.admin, token: token}}
	hal := n.staff("Hal", board.RoleHost)
	hal.desk("GET", "/export?format=gif", "").want(409, "nothing to film")
	n.player("ann").paint(1, 1, 5)
	n.player("troll").paint(2, 2, 9)
	film := hal.desk("GET", "/export?format=gif", "").want(200)
	if g, err := gif.DecodeAll(bytes.NewReader(film.body)); err != nil || g.Image[len(g.Image)-1].ColorIndexAt(2, 2) != 9 {
		t.Errorf("the film does not end with the last tile: %v", err)
	}
	for extension, r := range map[string]reply{
		".gif": film,
		".png": hal.desk("GET", "/export?format=png", "").want(200, "PNG"),
		".csv": hal.desk("GET", "/export?format=csv", "").want(200, ",2,2,9"),
		".tar": hal.desk("POST", "/backup", "").want(200, "SHA256SUMS"),
	} {
		if got := r.header.Get("Content-Disposition"); !strings.HasSuffix(got, extension+`"`) {
			t.Errorf("%s: Content-Disposition %q", r.request, got)
		}
	}

	hal.send("POST", "/api/v1/reports", `{"x":2,"y":2,"reason":"text","text":"a rude word"}`).want(202)
	id := decodeReply[[]board.Report](hal.desk("GET", "/reports", ""))[0].ID
	for command, want := range map[string]string{
		"painters 2,2,5,5 --since 1h": "troll",
		"painters 50,50,5,5":          "Nobody",
		"reports":                     "a rude word",
		"reports --dismiss " + id:     "dismissed",
	} {
		if r := s.ctl(strings.Fields(command)...); r.code != 0 || !strings.Contains(r.stdout, want) {
			t.Errorf("ctl %s: %+v", command, r)
		}
	}
}
