package transport

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/png"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/test/kit/apptest"
	"github.com/placed-board/placed/transport/admin/moderate"
	"github.com/placed-board/placed/transport/problem"
)

func TestBans(t *testing.T) {
	h := startReal(t, nil, nil)
	for i, user := range []board.UserID{"ann", "anon-abc", "a/b", "bob"} {
		h.paint(user, i, 0)
	}
	until := time.Now().Add(time.Hour).UnixMilli()
	for _, c := range []struct{ method, path, body string }{
		{"POST", "/admin/v1/bans", `{"user":"ann","why":"spam","by":"zoe"}`},
		{"POST", "/admin/v1/bans", fmt.Sprintf(`{"user":"anon-abc","until_ms":%d}`, until)},
		{"POST", "/admin/v1/bans", `{"user":"a/b"}`},
		{"DELETE", "/admin/v1/bans/a%2Fb?by=zoe&why=sorry", ""},
		{"POST", "/admin/v1/bans", `{"user":"bob","why":"third time","reason":"Soyez gentils\u00a0! \u0645\u06cc\u200c\u062e"}`},
	} {
		if res := h.admin(c.method, c.path, c.body); res.StatusCode != 200 {
			t.Errorf("%s %s: %d %s", c.method, c.path, res.StatusCode, res.body)
		}
	}
	want := []board.Ban{
		{User: "a/b", By: "zoe", Why: "sorry"},
		{User: "ann", UntilMs: board.BannedForever, By: "zoe", Why: "spam"},
		{User: "anon-abc", UntilMs: until, By: "admin"},
		{User: "bob", UntilMs: board.BannedForever, By: "admin", Why: "third time", Reason: "Soyez gentils\u00a0! \u0645\u06cc\u200c\u062e"},
	}
	for body, c := range map[string]struct {
		status int
		code   string
	}{
		`{"user":""}`:                    {422, problem.UserName},
		`{"user":"ann","until_ms":0}`:    {400, problem.BadRequest},
		`{"user":"ann","until_ms":1}`:    {400, problem.BadRequest},
		`{"user":"ann","until_ms":1e17}`: {400, problem.BadRequest},
		`{"user":"ann","until":1}`:       {400, problem.BadRequest},
		`{"user":"ann","by":"\u0000"}`:   {400, problem.BadRequest},

		`{"user":"ann","reason":"\u001f"}`:                                                                    {400, problem.BadRequest},
		`{"user":"ann","reason":"` + strings.Repeat("x", 301) + `"}`:                                          {400, problem.BadRequest},
		`{"user":"ann","reason":"` + strings.Repeat("x", 200) + `","why":"` + strings.Repeat("x", 100) + `"}`: {400, problem.BadRequest},
	} {
		wantProblem(t, body, h.admin("POST", "/admin/v1/bans", body), c.status, c.code)
	}
	got := h.bans()
	for i := range got {
		got[i].AtMs = 0
	}
	slices.SortFunc(got, func(a, b board.Ban) int { return cmp.Compare(a.User, b.User) })
	if !slices.Equal(got, want) {
		t.Errorf("got bans %+v, want %+v", got, want)
	}
}

// Two people may deal with one troll at once. The milder one must not undo the other's ban by accident.
func TestTheDeskShortensBansOnlyOnRequest(t *testing.T) {
	h := startReal(t, nil, nil)
	h.paint("troll", 0, 0)
	ada := bearerHeader(h.withRole("Ada", board.RoleModerator))
	soon := time.Now().Add(time.Hour).UnixMilli()
	for _, c := range []struct {
		name      string
		operator  bool
		untilMs   int64
		shorten   bool
		wantUntil int64
		wantWhy   string
	}{
		{"first", false, soon, false, soon, "first"},
		{"longer", false, board.BannedForever, false, board.BannedForever, "longer"},
		{"shorter", false, soon, false, board.BannedForever, "longer"},
		{"as long", false, board.BannedForever, false, board.BannedForever, "as long"},
		{"shorter on purpose", false, soon + 1, true, soon + 1, "shorter on purpose"},
		{"shorter by an operator", true, soon, false, soon, "shorter by an operator"},
	} {
		url, token := "/api/v1/desk/bans", ada
		if c.operator {
			url, token = h.adminURL+"/admin/v1/bans", asAdmin
		}
		body := fmt.Sprintf(`{"user":"troll","until_ms":%d,"why":%q}`, c.untilMs, c.name)
		if c.shorten {
			body = `{"shorten":true,` + body[1:]
		}
		var answer board.Ban
		decodeOK(t, h.do("POST", url, body, contentJSON, token), &answer)
		if stored := h.bans()[0]; answer.UntilMs != c.wantUntil || stored.UntilMs != c.wantUntil || stored.Why != c.wantWhy {
			t.Errorf("%s: answered %d and stored %+v, want the ban %q until %d", c.name, answer.UntilMs, stored, c.wantWhy, c.wantUntil)
		}
	}
}

// A host must see that an operator banned somebody, even after the operator has lifted the ban.
func TestOperatorsBansStayInTheLog(t *testing.T) {
	h := startReal(t, nil, nil)
	wantStatus(t, "the ban", h.admin("POST", "/admin/v1/bans", `{"user":"troll","unseen":true,"by":"zoe"}`), 200)
	wantStatus(t, "the unban", h.admin("DELETE", "/admin/v1/bans/troll?by=max", ""), 200)
	var log []moderation.LogEntry
	decodeOK(t, h.do("GET", "/api/v1/desk/log?q=troll", "", bearerHeader(h.withRole("Hal", board.RoleHost))), &log)
	if len(log) != 2 || log[0].What != "unban" || log[0].By != "max" || log[1].What != "ban" || log[1].By != "zoe" {
		t.Errorf("got %+v, want the unban by max and the ban by zoe", log)
	}
}

// unreadableBans cannot read the ban that a new one replaces.
type unreadableBans struct{ operations }

func (unreadableBans) BansOf(context.Context, []board.UserID) ([]board.Ban, error) {
	return nil, errors.New("the store is down")
}

// An operator must be able to stop a troll while the log cannot be kept. A moderator's ban must stay reversible.
func TestOnlyOperatorsBanWithoutTheLog(t *testing.T) {
	h := startReal(t, nil, func(c *app.Config) { c.Operator = unreadableBans{c.Operator.(operations)} })
	const body = `{"user":"troll","unseen":true,"shorten":true}`
	ada := bearerHeader(h.withRole("Ada", board.RoleModerator))
	wantStatus(t, "a moderator's ban", h.do("POST", "/api/v1/desk/bans", body, contentJSON, ada), 503)
	h.people.Close()
	wantStatus(t, "an operator's ban", h.admin("POST", "/admin/v1/bans", body), 200)
	if bans := h.bans(); len(bans) != 1 || bans[0].By != "admin" {
		t.Errorf("got %+v, want only the operator's ban", bans)
	}
}

// TestAdminErrorResponses checks the responses to a refusal, an unknown outcome and a store failure.
func TestAdminErrorResponses(t *testing.T) {
	for code, err := range map[string]error{
		problem.Refused: fmt.Errorf("ban: %w: too many at once", board.ErrRefused), problem.ChangeUnknown: fmt.Errorf("ban: %w", board.ErrUnknown),
		board.CodeStore.String(): errors.New("no row"),
	} {
		t.Run(code, func(t *testing.T) {
			h := startReal(t, nil, failWith(err))
			status := 503
			if code == problem.Refused {
				status = 409
			}
			wantProblem(t, "a ban", h.admin("POST", "/admin/v1/bans", `{"user":"ann","unseen":true}`), status, code)
		})
	}
}

func TestClear(t *testing.T) {
	h := startReal(t, nil, nil)
	res := h.admin("POST", "/admin/v1/clear", `{"rect":{"x":1,"y":2,"width":3,"height":4},"by":"zoe","why":"vandalism"}`)
	var job board.Job
	json.Unmarshal(res.body, &job)
	if res.StatusCode != 202 || job.ID == "" || job.Rect != (board.Rect{X: 1, Y: 2, Width: 3, Height: 4}) || job.By != "zoe" {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	eventually(t, "the clear to end", func() bool { return h.jobs()[0].Done })
	h.paint("ann", 1, 2)
	h.paint("ann", 3, 5)
	var plan board.RollbackPlan
	res = h.admin("POST", "/admin/v1/clear", `{"rect":{"x":1,"y":2,"width":3,"height":4},"dry_run":true}`)
	json.Unmarshal(res.body, &plan)
	if res.StatusCode != 200 || plan.Tiles != 2 || plan.Job.Kind != "clear" || plan.Job.Rect != job.Rect || len(h.jobs()) != 1 {
		t.Errorf("a dry run: %d %s, then there are %d jobs", res.StatusCode, res.body, len(h.jobs()))
	}
	if res := h.admin("GET", "/admin/v1/jobs", ""); res.StatusCode != 200 || !strings.Contains(string(res.body), "vandalism") {
		t.Errorf("jobs: %d %s", res.StatusCode, res.body)
	}
	for _, body := range []string{
		`{}`, `{"rect":{"x":0,"y":0,"width":0,"height":1}}`, `{"rect":{"x":-1,"y":0,"width":1,"height":1}}`, `{"rect":{"x":9999,"y":0,"width":2,"height":1}}`,
		`{"rect":{"x":9223372036854775807,"y":0,"width":1,"height":1}}`, `{"rect":{"x":1,"y":0,"width":9223372036854775807,"height":1}}`, `{"rect":{"x":0,"y":0,"w":1}}`,
	} {
		wantProblem(t, body, h.admin("POST", "/admin/v1/clear", body), 400, problem.BadRequest)
	}
	if len(h.jobs()) != 1 {
		t.Errorf("%d jobs", len(h.jobs()))
	}
}

func TestRollback(t *testing.T) {
	h := startReal(t, nil, nil)
	for i, user := range []board.UserID{"eve", "bob", "a,b", "eve, 2", "ann", "ann", "ann"} {
		h.paint(user, min(i, 5), 0) // the last two paint the same tile
	}
	eventually(t, "the history of ann", func() bool {
		items, _, _ := h.system.Reader.UserHistory(t.Context(), "ann", board.HistoryQuery{Limit: 5})
		return len(items) == 3
	})
	res := h.admin("POST", "/admin/v1/rollback", `{"user":"ann","since_ms":7,"dry_run":true}`)
	var plan moderate.RollbackPreview
	json.Unmarshal(res.body, &plan)
	if res.StatusCode != 200 || plan.Tiles != 2 || plan.Placements != 3 || plan.Job.User != "ann" || plan.Job.Rect.Width != 1000 || plan.Job.SinceMs != 7 {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	if img, err := png.Decode(bytes.NewReader(plan.PNG)); err != nil || img.Bounds() != image.Rect(0, 0, 1000, 1000) {
		t.Errorf("the picture: %v", err)
	}
	res = h.admin("POST", "/admin/v1/rollback", `{"rect":{"x":1,"y":2,"width":3,"height":4},"since_ms":7,"dry_run":false,"by":"zoe","why":"vandalism"}`)
	var job board.Job
	json.Unmarshal(res.body, &job)
	if res.StatusCode != 202 || job.ID == "" || job.Rect != (board.Rect{X: 1, Y: 2, Width: 3, Height: 4}) || job.By != "zoe" || job.User != "" {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	for body, want := range map[string][]board.UserID{
		`{"user":"ann","since_ms":7,"dry_run":true}`:                                         {"ann"},
		`{"users":["eve","ann","eve"],"since_ms":7,"dry_run":true}`:                          {"eve", "ann"},
		`{"user":"bob","users":["eve","ann"],"since_ms":7,"dry_run":true}`:                   {"bob", "eve", "ann"},
		`{"user":"ann","users":["eve","ann"],"since_ms":7,"dry_run":true}`:                   {"ann", "eve"},
		`{"user":"a,b","users":["eve, 2"],"since_ms":7,"dry_run":true}`:                      {"a,b", "eve, 2"},
		`{"rect":{"x":1,"y":2,"width":3,"height":4},"since_ms":7,"dry_run":true,"users":[]}`: nil,
	} {
		var plan moderate.RollbackPreview
		res := h.admin("POST", "/admin/v1/rollback", body)
		json.Unmarshal(res.body, &plan)
		if got := plan.Job.Users.Users(); res.StatusCode != 200 || !slices.Equal(got, want) || len(want) > 0 && plan.Job.User != want[0] {
			t.Errorf("%s: %d %s, want users %q", body, res.StatusCode, res.body, want)
		}
	}
	eventually(t, "the rollback to end", func() bool { return h.jobs()[0].Done })
	if res = h.admin("POST", "/admin/v1/rollback", `{"undo":"`+job.ID+`","dry_run":false}`); res.StatusCode != 202 || h.jobs()[0].Undoes != job.ID {
		t.Errorf("undo: %d %s", res.StatusCode, res.body)
	}
	names := make([]string, board.JobUsersMax+1)
	for i := range names {
		names[i] = fmt.Sprint("user ", i)
	}
	tooMany, _ := json.Marshal(names)
	for _, body := range []string{
		`{}`, `{"user":"ann","since_ms":7}`, `{"user":"ann","dry_run":true}`, `{"since_ms":7,"dry_run":true}`, `{"undo":"2","user":"ann","dry_run":true}`,
		`{"undo":"2","since_ms":7,"dry_run":true}`, `{"user":"ann","since_ms":-7,"dry_run":true}`, `{"user":"ann","since_ms":7,"dry_run":null}`,
		`{"rect":{"x":0,"y":0,"width":0,"height":1},"since_ms":7,"dry_run":true}`, `{"user":"ann","since":"30m","dry_run":true}`,
		`{"undo":"2","users":["ann"],"dry_run":true}`, `{"users":[],"since_ms":7,"dry_run":true}`, `{"users":"ann","since_ms":7,"dry_run":true}`,
		`{"users":` + string(tooMany) + `,"since_ms":7,"dry_run":true}`,
	} {
		wantProblem(t, body, h.admin("POST", "/admin/v1/rollback", body), 400, problem.BadRequest)
	}
	wantProblem(t, "a bad name", h.admin("POST", "/admin/v1/rollback", `{"user":" ","since_ms":7,"dry_run":false}`), 422, problem.UserName)
	if len(h.jobs()) != 2 {
		t.Errorf("%d jobs", len(h.jobs()))
	}
	res = h.admin("POST", "/admin/v1/rollback", `{"undo":"9","dry_run":true}`)
	if p := wantProblem(t, "refused", res, 409, problem.Refused); !strings.Contains(p.Detail, "9") || strings.Contains(p.Detail, board.ErrRefused.Error()) {
		t.Errorf("got %s", res.body)
	}
}

// TestUnknownUserGetsSuggestions: an unknown name is refused with suggestions, and nothing changes.
func TestUnknownUserGetsSuggestions(t *testing.T) {
	h := startReal(t, nil, nil)
	for i, user := range []board.UserID{"Guest1", "Anna", "anon-xk67aaaa", "anon-yy22aaaa", "anon-yy22bbbb"} {
		h.paint(user, i, 0)
	}
	for name, wantText := range map[string]string{"guest1": `"Guest1"`, "anon yy22": `"anon-yy22aaaa" or "anon-yy22bbbb"`, "\u0410nna": `"Anna"`, "anon xk": `"anon-xk67aaaa"`, "gest1": `"Guest1"`, "Guest": `"Guest1"`, "nobody": "exact"} {
		for what, res := range map[string]response{
			"ban":       h.admin("POST", "/admin/v1/bans", `{"user":"`+name+`","why":"x"}`),
			"unban":     h.admin("DELETE", "/admin/v1/bans/"+url.PathEscape(name), ""),
			"roll back": h.admin("POST", "/admin/v1/rollback", `{"user":"`+name+`","since_ms":7,"dry_run":false}`),
		} {
			if p := wantProblem(t, what+" "+name, res, 409, problem.Refused); !strings.Contains(p.Detail, wantText) {
				t.Errorf("%s %s: %s", what, name, p.Detail)
			}
		}
	}
	if len(h.bans())+len(h.jobs()) != 0 {
		t.Errorf("got bans %v and jobs %v, want none", h.bans(), h.jobs())
	}
	h.admin("POST", "/admin/v1/bans", `{"user":"anon xk67","until_ms":9000000000000}`)
	h.admin("POST", "/admin/v1/bans", `{"user":"eve","until_ms":9000000000000,"unseen":true}`)
	h.admin("POST", "/admin/v1/rollback", `{"user":"Anonym xk67","since_ms":7,"dry_run":false}`)
	if banned := fmt.Sprint(h.bans()); len(h.bans()) != 2 || !strings.Contains(banned, "{anon-xk67aaaa ") || !strings.Contains(banned, "{eve ") {
		t.Errorf("bans %v", h.bans())
	}
	if len(h.jobs()) != 1 || h.jobs()[0].User != "anon-xk67aaaa" {
		t.Errorf("jobs %+v", h.jobs())
	}
}

// A host must not be able to lock themselves out, however they spell their own name.
func TestHostCannotRevokeThemselves(t *testing.T) {
	h := startReal(t, nil, nil)
	token := bearerHeader(h.withRole("José", board.RoleHost))
	for _, spelling := range []string{"José", "JOSÉ", "Jose\u0301", "José\u200b"} {
		wantProblem(t, spelling, h.do("POST", "/api/v1/desk/invites/revoke", `{"invites":["`+spelling+`"]}`, contentJSON, token), 403, problem.Forbidden)
	}
}

// A full queue passes, so clients have to hear "try again", not "refused".
func TestReportsWhileTheRegistryIsBusy(t *testing.T) {
	h := startOn(t, apptest.Start(t, nil, nil), nil, nil)
	h.paint("bob", 1, 2)
	ann := h.bearer("ann")
	h.deps.Names.Close() // nothing empties its queues now
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for range 2000 { // more than either queue holds
		_ = h.deps.Names.Reports.Add(ended, board.Report{})
		_, _ = h.deps.Names.Reports.Settle(ended, "1", board.ReportSettled, "")
	}
	wantProblem(t, "a report", h.do("POST", "/api/v1/reports", `{"x":1,"y":2,"reason":"bot"}`, contentJSON, ann), 503, "busy")
	wantProblem(t, "settling", h.admin("POST", "/admin/v1/reports/1", `{"state":"settled"}`), 503, "busy")
}
