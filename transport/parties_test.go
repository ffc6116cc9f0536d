package transport

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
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
