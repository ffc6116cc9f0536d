package transport

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport/problem"
)

const olderAddress = "10.0.0.7:7947"

// startUpgrading starts real actors in a cluster whose other member announces no level. finish replaces that member.
func startUpgrading(t *testing.T) (h *harness, finish func()) { return startUpgradingOn(t, mem.New()) }

// startUpgradingOn is startUpgrading with the names in a given store.
func startUpgradingOn(t *testing.T, st store.Store) (h *harness, finish func()) {
	gate := &feature.Gate{}
	gate.SetMembers([]feature.Node{{Address: olderAddress}})
	h = startReal(t, nil, func(c *app.Config) { c.PeopleStore, c.Gate = st, gate })
	h.patchSettings(`"keep_names":true`)
	return h, func() { gate.SetMembers([]feature.Node{{Address: olderAddress, Level: feature.Level()}}) }
}

func (h *harness) upgradeReport() board.UpgradeReport {
	var report board.ClusterReport
	decodeOK(h.t, h.admin("GET", "/admin/v1/cluster", ""), &report)
	return report.Upgrade
}

// An older node would misread each of these. For example, it would clear the area of a stamp.
func TestFeaturesWaitForOlderNodes(t *testing.T) {
	for _, c := range []struct{ path, body string }{
		{"/people/rename", `{"user":"bob","name":"Robert"}`},
		{"/people/link", `{"user":"bob"}`},
		{"/people/erase", `{"user":"bob"}`},
		{"/removals", `{"users":["bob"],"since_ms":7,"dry_run":false}`},
		{"/moderators/undo", `{"user":"Mo","since_ms":7,"dry_run":false}`},
		{"/stamp", `{"picture":"R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs=","x":3,"y":3,"protect":true,"dry_run":false}`},
		{"/rollback", `{"user":"bob","since_ms":7,"until_ms":9,"dry_run":false}`},
		{"/next-event", `{"ends":1}`},
		{"/invites/revoke", `{"invites":["bot"]}`},
	} {
		h, finish := startUpgrading(t)
		h.paintAs(h.join("bob"), 1, 2)
		h.paint("bot", 5, 5) // without a link
		wantStatus(t, "a role", h.admin("POST", "/admin/v1/moderators", `{"name":"Mo","role":"moderator"}`), 200)
		version, dryRun := h.settings().Version, strings.Replace(c.body, `"dry_run":false`, `"dry_run":true`, 1)
		for _, body := range []string{dryRun, c.body} {
			refusal := wantProblem(t, c.path, h.admin("POST", "/admin/v1"+c.path, body), 409, problem.Refused)
			wantContain(t, refusal.Detail, "Upgrade or stop "+olderAddress)
			if !refusal.Upgrading {
				t.Errorf("%s: the page cannot tell this refusal from others: %+v", c.path, refusal)
			}
		}
		if report := h.upgradeReport(); report.Level != 0 || len(report.Waiting) == 0 || h.settings().Version != version {
			t.Errorf("%s was refused, but the report is %+v, or the settings have changed", c.path, report)
		}
		finish()
		if dryRun != c.body {
			wantStatus(t, c.path, h.admin("POST", "/admin/v1"+c.path, dryRun), 200)
		}
		if report := h.upgradeReport(); report.Level != 0 || len(report.Waiting) != 0 {
			t.Errorf("before %s, the report is %+v", c.path, report)
		}
		if res := h.admin("POST", "/admin/v1"+c.path, c.body); res.StatusCode/100 != 2 || h.upgradeReport().Level != 1 {
			t.Errorf("%s must succeed and raise the level: %d %s", c.path, res.StatusCode, res.body)
		}
	}
}

// An older node would ignore the setting, and could not read the rows of users who have saved turns.
func TestSavedTurnsWaitForOlderNodes(t *testing.T) {
	const whole = `"width":9,"height":9,"cooldown_ms":0,"region_size":100,"palette":%s`
	for _, change := range []string{
		`"patch":{"saved_turns":%d}`,
		`"settings":{"saved_turns":%d,WHOLE}`,
		fmt.Sprintf(`"plan_add":[{"at_ms":%d,"patch":{"saved_turns":%%d}}]`, time.Now().Add(time.Hour).UnixMilli()),
	} {
		h, finish := startUpgrading(t)
		palette, _ := json.Marshal(h.settings().Palette)
		put := func(savedTurns int) response {
			body := strings.Replace(fmt.Sprintf(change, savedTurns), "WHOLE", fmt.Sprintf(whole, palette), 1)
			return h.admin("PUT", "/admin/v1/settings", fmt.Sprintf(`{"base":%d,%s}`, h.settings().Version, body))
		}
		wantStatus(t, change, put(1), 200)
		wantContain(t, wantProblem(t, change, put(2), 409, problem.Refused).Detail, "Upgrade or stop "+olderAddress)
		finish()
		before := h.upgradeReport().Level
		wantStatus(t, change, put(2), 200)
		if after := h.upgradeReport().Level; before != 0 || after != 1 {
			t.Errorf("%s: the level went from %d to %d, want from 0 to 1", change, before, after)
		}
	}
}

func TestNewcomersGetNamesDuringAnUpgrade(t *testing.T) {
	h, finish := startUpgrading(t)
	visitor := h.authHeader(h.do("POST", "/api/v1/anonymous", ""))
	wantStatus(t, "a room code", h.admin("POST", "/admin/v1/room", `{"on":true}`), 200) // the visitor is in already
	wantStatus(t, "the lost answer", h.login("Ann", visitor), 200)
	ann := h.authHeader(h.login("Ann", visitor))
	h.paintAs(ann, 1, 2)
	h.wantMe(visitor, "401")
	wantProblem(t, "a stranger", h.login("Ann"), 409, problem.NameTaken)
	wantStatus(t, "no room code", h.admin("POST", "/admin/v1/room", `{"on":false}`), 200)
	for _, res := range []response{
		h.login(url.PathEscape(strings.Repeat("語", 20))), h.do("POST", "/api/v1/link/replace", "", ann),
		h.do("POST", "/api/v1/me/erase", `{"name":"Ann"}`, ann, contentJSON),
	} {
		if p := wantProblem(t, res.Request.URL.Path, res, 409, problem.Refused); strings.Contains(p.Detail, olderAddress) {
			t.Errorf("a player learns a node's address: %s", p.Detail)
		}
	}
	if p := wantProblem(t, "a mistake", h.admin("POST", "/admin/v1/bans", `{"user":"nobody"}`), 409, problem.Refused); p.Upgrading {
		t.Errorf("a mistake is blamed on the upgrade: %+v", p)
	}
	finish()
	h.wantMe(h.join("Bob"), "Bob/")
	h.wantMe(ann, "Ann/")
	if level := h.upgradeReport().Level; level != 1 || h.tile(1, 2).User != "Ann" {
		t.Errorf("the board has level %d, and the tile is %+v", level, h.tile(1, 2))
	}
}

// failAfterReservation refuses the user's row of a claim.
func failAfterReservation(c mem.Call) mem.Outcome {
	if c.Op == mem.OpCommit && len(c.Commit.Rows) > 1 {
		return mem.Refuse(store.ErrBusy)
	}
	return mem.Normal()
}

// A claim that begins after an upgrade may be retried on a node that has not yet heard that the upgrade is over.
func TestClaimCanBeRetriedOnANodeThatLags(t *testing.T) {
	st := mem.New()
	lagging, _ := startUpgradingOn(t, st)
	ahead, finish := startUpgradingOn(t, st)
	finish()
	visitor := ahead.authHeader(ahead.do("POST", "/api/v1/anonymous", ""))
	st.SetScript(failAfterReservation)
	wantStatus(t, "the first try", ahead.login("Ann", visitor), 503)
	st.SetScript(nil)
	retry := lagging.login("Ann", visitor)
	wantStatus(t, "the retry", retry, 200)
	lagging.wantMe(lagging.authHeader(retry), "Ann/")
}

// A claim that begins at the end of an upgrade reserves the name for a user with that ID. Its retry must not find the name taken.
func TestClaimFromAnUpgradeCanBeRetried(t *testing.T) {
	st := mem.New()
	h := startReal(t, nil, func(c *app.Config) { c.PeopleStore = st })
	h.patchSettings(`"keep_names":true`)
	st.SetScript(failAfterReservation)
	if _, err := h.people.Names.Claim(t.Context(), board.Claim{Name: "Ann"}); err == nil {
		t.Fatal("the claim did not fail")
	}
	st.SetScript(nil)
	newVisitor := func() string { return h.authHeader(h.do("POST", "/api/v1/anonymous", "")) }
	h.wantMe(h.authHeader(h.login("Ann", newVisitor())), "Ann/")
	for _, name := range []string{"Ann", "ANN"} {
		wantProblem(t, name, h.login(name, newVisitor()), 409, problem.NameTaken)
	}
}
