package transport

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

func (h *harness) list(who, path string, listed bool) response {
	return h.do("PUT", path+"/listed", fmt.Sprintf(`{"listed":%t}`, listed), who, contentJSON)
}

func TestTheDirectoryHasPagesAndASearch(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	var last board.Group
	for i := range directoryPageSize + 2 {
		founder := bearerHeader(h.withRole(fmt.Sprint("Founder ", i), board.RoleModerator))
		g, path := h.foundWithDot(founder, "Team "+string(rune('A'+i))+strings.Repeat("x", i))
		wantStatus(t, "the founder's choice", h.list(founder, path, i > 0), 200)
		last = g
	}
	fan := h.join("Fan")
	h.follow(fan, last.ID)
	wantProblem(t, "a follower's choice", h.list(fan, "/api/v1/groups/"+string(last.ID), false), 403, problem.Forbidden)
	for query, want := range map[string]string{
		"": "12 of 2 pages, Team N", "page=2": "1 of 2 pages, Team M", "page=3": "0 of 2 pages",
		"search=M+CX": "1 of 1 pages, Team C", "search=team+a": "0 of 0 pages",
	} {
		var d board.Directory
		decodeOK(t, h.do("GET", "/api/v1/directory?"+query, ""), &d)
		got := fmt.Sprintf("%d of %d pages", len(d.Groups), d.Pages)
		if len(d.Groups) > 0 {
			got += ", " + strings.TrimRight(string(d.Groups[0].Name), "x")
		}
		if got != want {
			t.Errorf("%q: got %s, want %s", query, got, want)
		}
	}
	for _, query := range []string{"page=0", "page=9223372036854775807", "search=" + strings.Repeat("a", searchBytesMax+1)} {
		wantProblem(t, query, h.do("GET", "/api/v1/directory?"+query, ""), 400, problem.BadRequest)
	}
	h.patchSettings(`"groups_off":true`)
	h.settings()
	wantProblem(t, "while groups are off", h.do("GET", "/api/v1/directory", ""), 403, problem.GroupsOff)
}

// A template that copies the board must not put its group's name on other people's art.
func TestATemplateClaimsOnlyItsFollowersTiles(t *testing.T) {
	t.Parallel()
	h := startRealNamed(t, "")
	thief := h.veteran("Thief")
	g, path := h.foundWithDot(thief, "Everything")
	picture := &board.Picture{Width: 8, Height: 8, Tiles: bytes.Repeat([]byte{3}, 64)}
	picture.Tiles[7*8+7], picture.Tiles[6*8+6] = 2, board.TemplateTransparent
	for _, entry := range h.settings().Palette {
		picture.Palette = append(picture.Palette, entry.RGB)
	}
	edit, _ := json.Marshal(board.TemplateEdit{Picture: picture})
	wantStatus(t, "the copy", h.do("PUT", path+"/templates/all", string(edit), thief, contentJSON), 200)
	h.paintAs(h.join("Artist"), 4, 4)
	for n := 5; n <= 8; n++ {
		h.paintAs(thief, n, n)
	}
	if group := h.tile(5, 5).Group; group != nil {
		t.Errorf("a tile names the unlisted group %+v", group)
	}
	wantStatus(t, "the listing", h.list(thief, path, true), 200)
	for n, why := range map[int]string{4: "another painter", 6: "transparent", 7: "another colour", 8: "outside"} {
		if group := h.tile(n, n).Group; group != nil {
			t.Errorf("%s: the tile names %+v", why, group)
		}
	}
	if group := h.tile(5, 5).Group; group == nil || *group != (board.GroupLabel{ID: g.ID, Name: g.Name}) {
		t.Errorf("the follower's own tile names %+v", group)
	}
}
