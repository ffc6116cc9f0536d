package transport

import (
	"fmt"
	"testing"

	"github.com/placed-board/placed/board"
)

// The board knows players by their tiles, but a troll may do nothing else than report.
func TestStaffRemovesAReporterWithoutATile(t *testing.T) {
	h := startRealNamed(t, "")
	h.paint("artist", 1, 2)
	for _, r := range []board.Report{{Reporter: "anon-troll", Text: "a lie"}, {Reporter: "ann", Text: "rude"}} {
		r.X, r.Y, r.User, r.Reason = 1, 2, "artist", "picture"
		if err := h.people.Reports.Add(t.Context(), r); err != nil {
			t.Fatal(err)
		}
	}
	want := func(when, want string) {
		t.Helper()
		r := adminGet[[]board.Report](h, "/admin/v1/reports")[0]
		if got := fmt.Sprint(r.Reporters.Users(), " ", r.Text); got != want {
			t.Errorf("%s: got %q, want %q", when, got, want)
		}
	}
	want("at first", "[anon-troll ann] a lie")
	wantStatus(t, "the removal", h.admin("POST", "/admin/v1/removals", `{"users":["anon-troll"],"since_ms":1,"dry_run":false}`), 202)
	want("after the removal", "[ann] rude")
	wantStatus(t, "its undo", h.admin("POST", h.fill("/admin/v1/removals/{removal}/undo"), `{"dry_run":false}`), 202)
	want("after the undo", "[anon-troll ann] a lie")
}
