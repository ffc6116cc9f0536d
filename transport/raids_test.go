package transport

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
)

const (
	partyGuests = 12
	flagWidth   = 24
	flagColour  = 5
	black       = 3
)

// party is a board on which guests from one network have painted a flag. Each has painted one row.
type party struct {
	*harness
	guests []string // their authorization headers
}

func guestName(i int) board.UserID { return board.UserID(fmt.Sprint("Guest", i)) }

func startParty(t *testing.T) *party {
	t.Helper()
	p := &party{harness: startReal(t, func(cfg *Config) { cfg.TrustedProxies = prefixes("127.0.0.1/32") }, nil)}
	p.patchSettings(`"cooldown_ms":0,"keep_names":true`)
	p.settings()
	for i := range partyGuests {
		p.guests = append(p.guests, p.authHeader(p.login(string(guestName(i)), forwardedFrom("198.51.100.7"))))
		for x := range flagWidth {
			p.place(i, x, i, flagColour)
		}
	}
	eventually(t, "the guests' networks", func() bool {
		groups := adminGet[board.Painters](p.harness, "/admin/v1/painters?rect=0,0,100,100").Groups
		return len(groups) == 1 && groups[0].Names == partyGuests
	})
	return p
}

func (p *party) place(guest, x, y, colour int) {
	p.t.Helper()
	body, key := fmt.Sprintf(`{"x":%d,"y":%d,"colour":%d}`, x, y, colour), fmt.Sprint("Idempotency-Key: ", rand.Uint32())
	res := p.do("POST", "/api/v1/placements", body, p.guests[guest], forwardedFrom("198.51.100.7"), contentJSON, key)
	if res.StatusCode/100 != 2 {
		p.t.Fatalf("cannot place: %d %s", res.StatusCode, res.body)
	}
}

// scribble lets a guest draw a black line through the top rows of the flag.
func (p *party) scribble(guest, x int) {
	for y := range 6 {
		p.place(guest, x, y, black)
	}
}

// report lets a guest report a tile, and returns the report's ID.
func (p *party) report(guest, x, y int) string {
	p.t.Helper()
	res := p.do("POST", "/api/v1/reports", fmt.Sprintf(`{"x":%d,"y":%d,"reason":"picture"}`, x, y), contentJSON, p.guests[guest])
	if res.StatusCode/100 != 2 {
		p.t.Fatalf("cannot report: %d %s", res.StatusCode, res.body)
	}
	return p.people.Reports.List()[0].ID
}

// crowds describes the answer of GET /raid.
func (p *party) crowds(query string) (described []string) {
	for _, crowd := range adminGet[moderation.Raid](p.harness, "/admin/v1/raid?"+query).Crowds {
		var users []board.UserID
		for _, painter := range crowd.People {
			users = append(users, painter.User)
		}
		slices.Sort(users)
		described = append(described, fmt.Sprint(crowd.Kind, " ", users, " spared ", crowd.Spared))
	}
	return described
}

// removal sends the removal of some guests, and decodes the answer.
func (p *party) removal(dryRun bool, answer any, guests ...int) {
	p.t.Helper()
	var users []board.UserID
	for _, i := range guests {
		users = append(users, guestName(i))
	}
	body, _ := json.Marshal(map[string]any{"users": users, "since_ms": 1, "dry_run": dryRun})
	res := p.admin("POST", "/admin/v1/removals", string(body))
	if res.StatusCode/100 != 2 || json.Unmarshal(res.body, answer) != nil {
		p.t.Fatalf("cannot remove: %d %s", res.StatusCode, res.body)
	}
}

// remove removes a guest, and waits until that is done and the event journal has all placements.
func (p *party) remove(guest, placements int) string {
	p.t.Helper()
	var removal board.Removal
	p.removal(false, &removal, guest)
	eventually(p.t, "the removal", func() bool {
		return adminGet[board.Removal](p.harness, "/admin/v1/removals/"+removal.ID).State == board.RemovalDone
	})
	p.awaitActivity(placements)
	return removal.ID
}

func (p *party) awaitActivity(placements int) (activity moderation.Activity) {
	p.t.Helper()
	eventually(p.t, "the recent placements", func() bool {
		activity = adminGet[moderation.Activity](p.harness, "/admin/v1/activity")
		sum := 0
		for _, count := range activity.TilesPerMinute {
			sum += count
		}
		return sum == placements
	})
	return activity
}

// One guest's scribble must not cost the whole party its names, even if the reported tile is repaired by then.
func TestAReportSuggestsThePainterAndSparesTheHelpers(t *testing.T) {
	p := startParty(t)
	p.scribble(7, 10)
	report := p.report(0, 10, 3)
	p.place(1, 10, 3, flagColour)
	want := []string{
		"painter [Guest7] spared 0",
		"network [Guest10 Guest11 Guest2 Guest3 Guest4 Guest5 Guest6 Guest7 Guest8 Guest9] spared 2",
	}
	if got := p.crowds("report=" + report); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A false report must not turn the reporter's fellow artists into a raid.
func TestAFalseReportSuggestsOnlyThePainterFirst(t *testing.T) {
	p := startParty(t)
	if got := p.crowds("report=" + p.report(0, 10, 3)); got[0] != "painter [Guest3] spared 0" {
		t.Errorf("the crowds are %q, want the painter first", got)
	}
}

func TestAPreviewSaysIfARemovalIsLarge(t *testing.T) {
	p := startParty(t)
	const art = partyGuests * flagWidth
	p.awaitActivity(art)
	for guests, isLarge := range map[int]bool{1: false, 4: false, 5: true} {
		want := board.RemovalSize{
			Large: isLarge, Painters: guests, ActivePainters: partyGuests, Tiles: guests * flagWidth, ArtTiles: art,
		}
		eventually(t, fmt.Sprintf("the size %+v", want), func() bool {
			var plan board.RemovalPlan
			p.removal(true, &plan, []int{0, 1, 2, 3, 4}[:guests]...)
			return plan.Size == want
		})
	}
	var column board.RollbackPlan // few tiles, but every painter
	decodeOK(t, p.admin("POST", "/admin/v1/rollback", `{"rect":{"x":0,"y":0,"width":1,"height":50},"since_ms":1,"dry_run":true}`), &column)
	if want := (board.RemovalSize{Large: true, Painters: 12, ActivePainters: 12, Tiles: 12, ArtTiles: art}); column.Size != want {
		t.Errorf("the rollback of a column has the size %+v, want %+v", column.Size, want)
	}
}

// After a removal, the host must hear of a troll who is left, and of no artist.
func TestThoseWhoStillPaintLikeTheRemovedAreFound(t *testing.T) {
	p := startParty(t)
	const placements = partyGuests*flagWidth + 12
	p.scribble(7, 10)
	p.scribble(9, 9) // the host has seen this one, and has spared them
	query := "removal=" + p.remove(7, placements)
	if got := p.crowds(query); len(got) != 0 {
		t.Errorf("nobody has painted since the removal, but the crowds are %q", got)
	}
	p.scribble(8, 11)
	p.awaitActivity(placements + 6)
	if got, want := p.crowds(query), []string{"spot [Guest8] spared 0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	wantStatus(t, "an unknown removal", p.admin("GET", "/admin/v1/raid?removal=none", ""), 404)
}

// A troll who paints the very tiles that a removal has restored must not pass for an opponent of the removed one.
func TestSomebodyWhoRedrawsTheRemovedTilesIsFound(t *testing.T) {
	p := startParty(t)
	const placements = partyGuests*flagWidth + 6
	p.scribble(7, 10)
	query := "removal=" + p.remove(7, placements)
	p.scribble(8, 10)
	p.awaitActivity(placements + 6)
	if got, want := p.crowds(query), []string{"spot [Guest8] spared 0"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A program that reads bursts must not hear of the opening of a party.
func TestAnOpeningIsNoBurst(t *testing.T) {
	p := startParty(t)
	const art = partyGuests * flagWidth
	for i := range partyGuests { // so that all of them end in one cell
		p.place(i, i, partyGuests, flagColour)
	}
	if bursts := p.awaitActivity(art + partyGuests).Bursts; len(bursts) != 0 {
		t.Errorf("the opening gives the bursts %+v", bursts)
	}
}

// A program that reads bursts must still hear of people who cover a picture together.
func TestARaidIsABurst(t *testing.T) {
	p := startParty(t)
	const left, row = 48, 50
	for i := range partyGuests {
		p.place(0, left+i, row, flagColour)
	}
	for i := range partyGuests {
		p.place(i, left+i, row, black)
	}
	bursts := p.awaitActivity(partyGuests*flagWidth + 2*partyGuests).Bursts
	if len(bursts) != 1 || bursts[0].Rect.Y != row || bursts[0].Names != partyGuests {
		t.Errorf("the bursts are %+v, want one of %d names in row %d", bursts, partyGuests, row)
	}
}
