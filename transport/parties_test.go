package transport

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
)

func (p *party) pictures(query string) []moderation.Party {
	return adminGet[moderation.Parties](p.harness, "/admin/v1/parties?"+query).Parties
}

// The host must see a scribble whole, without its painter's earlier work, even if a part is repaired by then.
func TestAReportShowsEachPartysOwnTiles(t *testing.T) {
	p := startParty(t)
	p.scribble(7, 10)
	report := p.report(0, 10, 3)
	p.place(1, 10, 3, flagColour)
	all := p.pictures("report=" + report)
	first, line := all[0], []int{0, black, 1, black, 2, black, 3, black, 4, black, 5, black}
	if !slices.Equal(first.Sample, []board.UserID{"Guest7"}) || !slices.Equal(first.Tiles, line) || first.Reported {
		t.Errorf("the first party is %+v, want only the scribble", first)
	}
	if !slices.ContainsFunc(all, func(party moderation.Party) bool { return party.Reported }) {
		t.Errorf("none of %+v has the reporter", all)
	}
	for _, query := range []string{"", "tile=1", "tile=-1,2", "tile=1,2,3"} {
		wantStatus(t, query, p.admin("GET", "/admin/v1/parties?"+query, ""), 400)
	}
	if painters := p.pictures("tile=9999,9999"); len(painters) != 0 {
		t.Errorf("a tile outside the board has the painters %+v", painters)
	}

	// A tap on a stamp must not accuse the guest below it.
	if painters := p.pictures("tile=2,2"); len(painters) != 1 || painters[0].Sample[0] != "Guest2" {
		t.Errorf("the painters of a tile are %+v, want Guest2", painters)
	}
	const dot = `{"picture":"R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs=","x":2,"y":2,"dry_run":false}`
	wantStatus(t, "a stamp", p.admin("POST", "/admin/v1/stamp", dot), 202)
	eventually(t, "the stamp to hide the painter", func() bool { return len(p.pictures("tile=2,2")) == 0 })
	onStamp := p.do("POST", "/api/v1/reports", `{"x":2,"y":2,"reason":"picture"}`, contentJSON, p.guests[0])
	wantStatus(t, "a report of the stamp", onStamp, 409)
}

// Before a ban, the host must see each person's own tiles, and nobody else's.
func TestEachPersonHasAPictureOfTheirOwn(t *testing.T) {
	p := startParty(t)
	p.scribble(7, 10)
	p.scribble(8, 11)
	all := p.pictures("report=" + p.report(0, 10, 3))
	column := func(x int) board.Rect { return board.Rect{X: x, Width: 1, Height: 6} }
	rects := map[board.UserID]board.Rect{}
	for _, person := range all[0].People {
		rects[person.User] = person.Rect
	}
	if len(rects) != 2 || rects["Guest7"] != column(10) || rects["Guest8"] != column(11) {
		t.Errorf("the people of the small party have painted %v, want a line for each of two", rects)
	}
	if flag := all[1]; flag.Names != partyGuests || flag.People != nil {
		t.Errorf("the flag has %d names and %d pictures, want a large party without any", flag.Names, len(flag.People))
	}

	var got []moderation.PersonPicture
	const body = `{"users":["Guest8","Guest11","Guest2"],"rect":{"x":10,"y":0,"width":2,"height":6},"since_ms":1}`
	decodeOK(t, p.admin("POST", "/admin/v1/pictures", body), &got)
	want := map[board.UserID][]int{
		"Guest11": {}, // has painted only outside the rectangle
		"Guest2":  {0, flagColour, 1, flagColour},
		"Guest8":  {0, black, 1, black, 2, black, 3, black, 4, black, 5, black},
	}
	if len(got) != len(want) || got[0].ID != "Guest11" {
		t.Fatalf("got %+v, want three pictures, the empty one first", got)
	}
	for _, picture := range got {
		if !slices.Equal(picture.Tiles, want[picture.ID]) {
			t.Errorf("%s has the tiles %v, want %v", picture.ID, picture.Tiles, want[picture.ID])
		}
	}
	for _, bad := range []string{`{"users":[],"since_ms":1}`, `{"users":["Guest2"]}`} {
		wantStatus(t, bad, p.admin("POST", "/admin/v1/pictures", bad), 400)
	}
}
