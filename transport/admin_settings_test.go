package transport

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// TestSettingsChange changes settings in both ways and meets a conflict.
func TestSettingsChange(t *testing.T) {
	h := startReal(t, nil, nil)
	res := h.admin("PUT", "/admin/v1/settings", `{"base":1,"patch":{"cooldown_ms":1000,"palette":`+paletteJSON(20)+`},"by":"zoe","why":"storm"}`)
	var record board.SettingsRecord
	json.Unmarshal(res.body, &record)
	want := board.DefaultSettings()
	if res.StatusCode != 200 || record.Version != 2 || record.CooldownMs != 1000 || len(record.Palette) != 20 || record.Palette[3] != (board.PaletteEntry{Name: "c3"}) ||
		record.Width != want.Width || record.RegionSize != want.RegionSize || record.By != "zoe" || record.Why != "storm" {
		t.Fatalf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	p := wantProblem(t, "an old base", h.admin("PUT", "/admin/v1/settings", `{"base":1,"patch":{"frozen":true}}`), 409, problem.Conflict)
	if p.Newest == nil || p.Newest.Version != 2 || p.Newest.By != "zoe" {
		t.Errorf("the conflict lacks the newest settings: %+v", p)
	}
	const freeze = `{"base":1,"patch":{"frozen":true}}`
	racing := startReal(t, nil, failWith(fmt.Errorf("commit: %w", board.ErrConflict)))
	wantProblem(t, "a concurrent change", racing.admin("PUT", "/admin/v1/settings", freeze), 409, problem.Conflict)
	down := startReal(t, nil, failWith(errors.New("the store is down")))
	wantProblem(t, "the store is down", down.admin("PUT", "/admin/v1/settings", freeze), 503, "store")

	whole := h.settings().Settings
	whole.Width, whole.Announcement, whole.Version = 2000, "hello", 77
	b, _ := json.Marshal(whole)
	res = h.admin("PUT", "/admin/v1/settings", `{"base":2,"settings":`+string(b)+`}`, "Placed-Operator: max")
	json.Unmarshal(res.body, &record)
	if res.StatusCode != 200 || record.Version != 3 || record.Width != 2000 || record.Announcement != "hello" || record.By != "max" {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	if got := h.admin("GET", "/admin/v1/settings", ""); !bytes.Equal(got.body, res.body) {
		t.Errorf("GET differs from the response to PUT: %s", got.body)
	}
	if got := h.admin("GET", "/admin/v1/settings/history", ""); !strings.HasPrefix(string(got.body), "[") {
		t.Errorf("history %s", got.body)
	}
}

// TestOlderClientsKeepNewerSettings sends all settings except the newest fields, like an older client. Those fields keep their values.
func TestOlderClientsKeepNewerSettings(t *testing.T) {
	h := start(t, nil)
	h.fake.settings.SignIn = "invite"
	res := h.admin("PUT", "/admin/v1/settings", `{"base":1,"patch":{"connections_per_address":5,"requests_per_second":60,"sign_ins_per_hour":7}}`)
	if res.StatusCode != 200 {
		t.Fatalf("got %d %s, want 200", res.StatusCode, res.body)
	}
	var whole map[string]any
	json.Unmarshal(res.body, &whole)
	for _, name := range []string{"by", "why", "at_ms", "sign_in", "connections_per_address", "requests_per_second", "sign_ins_per_hour"} {
		delete(whole, name)
	}
	whole["cooldown_ms"] = 1000
	send := func(base int) board.SettingsRecord {
		t.Helper()
		b, _ := json.Marshal(map[string]any{"base": base, "settings": whole})
		res := h.admin("PUT", "/admin/v1/settings", string(b))
		var record board.SettingsRecord
		decodeOK(t, res, &record)
		return record
	}
	if r := send(2); r.CooldownMs != 1000 || r.SignIn != "invite" || r.ConnectionsPerAddress != 5 || r.RequestsPerSecond != 60 || r.SignInsPerHour != 7 {
		t.Errorf("after an older client's change: %+v", r.Settings)
	}
	whole["sign_ins_per_hour"] = 0
	if r := send(3); r.ConnectionsPerAddress != 5 || r.SignInsPerHour != 0 {
		t.Errorf("a limit in the request was not applied: %+v", r.Settings)
	}
	whole["sign_in"] = "open"
	b, _ := json.Marshal(map[string]any{"base": 4, "settings": whole})
	wantProblem(t, "another sign-in mode", h.admin("PUT", "/admin/v1/settings", string(b)), 400, problem.BadRequest)
}

func paletteJSON(n int) string {
	var entries []string
	for i := range n {
		entries = append(entries, fmt.Sprintf(`{"name":"c%d","rgb":0}`, i))
	}
	return "[" + strings.Join(entries, ",") + "]"
}

// TestInvalidSettings sends invalid settings. Each fault is reported, and nothing changes.
func TestInvalidSettings(t *testing.T) {
	h := startReal(t, nil, nil)
	soon := strconv.FormatInt(time.Now().Add(time.Hour).UnixMilli(), 10)
	for _, c := range []struct {
		change   string
		status   int
		wantText string
	}{
		{`"base":1,"patch":{"width":0}`, 422, "width"},
		{`"base":1,"patch":{"height":10001}`, 422, "height"},
		{`"base":1,"patch":{"cooldown_ms":31536000000}`, 422, "cooldown"},
		{`"base":1,"patch":{"cooldown_ms":-1}`, 422, "cooldown"},
		{`"base":1,"patch":{"palette":` + paletteJSON(1) + `}`, 422, "palette"},
		{`"base":1,"patch":{"palette":` + paletteJSON(300) + `}`, 422, "palette"},
		{`"base":1,"patch":{"palette":` + paletteJSON(15) + `}`, 422, "shrinks"},
		{`"base":1,"patch":{"region_size":150}`, 422, "region"},
		{`"base":1,"patch":{"protected":[{"x":-1,"y":0,"width":1,"height":1}]}`, 422, "protected"},
		{`"base":1,"patch":{"announcement":"` + strings.Repeat("x", 501) + `"}`, 422, "announcement"},
		{`"base":1,"settings":{}`, 422, "width"},
		{`"base":1,"patch":{"colour":3}`, 400, "colour"},
		{`"base":1,"patch":{"version":3}`, 400, "version"},
		{`"base":1,"patch":{"state":"loading"}`, 400, "state"},
		{`"base":1,"patch":{"frozen":null}`, 400, "frozen"},
		{`"base":1,"patch":{"frozen":"yes"}`, 400, "frozen"},
		{`"base":1,"patch":{"width":1.5}`, 400, "width"},
		{`"base":1,"patch":[]`, 400, ""},
		{`"base":1,"patch":{"palette":[{"name":"a","rgb":1,"alpha":2}]}`, 400, "alpha"},
		{`"base":1`, 400, "settings or patch"},
		{`"base":1,"patch":{},"settings":{}`, 400, "settings or patch"},
		{`"patch":{"frozen":true}`, 400, "base"},
		{`"base":1,"patch":{"announcement_until_ms":99999999999999}`, 422, "announcement"},
		{`"base":1,"patch":{"announcement":"x","announcement_until_ms":5}`, 422, "in the past"},
		{`"base":1,"plan_add":[{"at_ms":5,"patch":{"frozen":true}}]`, 422, "in the past"},
		{`"base":1,"plan_add":[{"at_ms":9e15,"patch":{"frozen":true}}]`, 400, "at_ms"},
		{`"base":1,"plan_add":[{"at_ms":9000000000000000,"patch":{"frozen":true}}]`, 422, "a year ahead"},
		{`"base":1,"plan_add":[{"at_ms":` + soon + `,"patch":{"width":0}}]`, 422, "impossible by then"},
		{`"base":1,"plan_add":[{"at_ms":` + soon + `,"patch":{}}]`, 422, "changes nothing"},
		{`"base":1,"plan_add":[{"at_ms":` + soon + `,"patch":{"frozen":null}}]`, 400, "frozen"},
		{`"base":1,"plan_add":[{"at_ms":` + soon + `,"patch":{"plan":[]}}]`, 400, "plan"},
		{`"base":1,"plan_add":[{"at_ms":` + soon + `}]`, 400, ""},
		{`"base":1,"plan_add":[` + strings.Repeat(`{"at_ms":`+soon+`,"patch":{"width":5}},`, 64) + `{"at_ms":` + soon + `,"patch":{"width":5}}]`, 422, "more than 64"},
		{`"base":1,"plan_remove":["7"]`, 400, "7"},
		{`"base":1,"settings":{"plan":[{"id":"x"}]}`, 400, "plan_add"},
		{`"base":1,"patch":{"frozen":true},"by":" x"`, 400, "by"},
		{`"base":1,"patch":{"frozen":true},"why":"` + strings.Repeat("x", 301) + `"`, 400, "why"},
		{`"base":1,"patch":{"frozen":true},"why":"a\u0007b"`, 400, "why"},
		{`"base":1,"patch":{"frozen":true},"reason":"x"`, 400, "reason"},
	} {
		code := problem.BadRequest
		if c.status == 422 {
			code = problem.Settings
		}
		p := wantProblem(t, c.change, h.admin("PUT", "/admin/v1/settings", "{"+c.change+"}"), c.status, code)
		if !strings.Contains(p.Detail, c.wantText) || (c.status == 422 && len(p.Faults) == 0) {
			t.Errorf("%.80s: %q does not mention %q", c.change, p.Detail, c.wantText)
		}
	}
	p := wantProblem(t, "two faults", h.admin("PUT", "/admin/v1/settings", `{"base":1,"patch":{"width":0,"region_size":7}}`), 422, problem.Settings)
	if len(p.Faults) != 2 {
		t.Errorf("faults %q", p.Faults)
	}
	wantProblem(t, "a form", h.do("PUT", h.adminURL+"/admin/v1/settings", "width=1", asAdmin, contentForm), 415, problem.MediaType)
	wantProblem(t, "too large", h.admin("PUT", "/admin/v1/settings", `{"why":"`+strings.Repeat("x", 256*1024)+`"}`), 413, problem.TooLarge)
	wantProblem(t, "another method", h.admin("POST", "/admin/v1/settings", "{}"), 405, problem.Method)
	if h.settings().Version != 1 {
		t.Errorf("the settings are at version %d", h.settings().Version)
	}
}

// TestPlanByHTTP adds and removes planned changes, which stay hidden from the public.
func TestPlanByHTTP(t *testing.T) {
	h := startReal(t, nil, nil)
	at := time.Now().Add(time.Hour).UnixMilli()
	change := fmt.Sprintf(`{"base":1,"patch":{"cooldown_ms":5},"plan_add":[{"at_ms":%d,"patch":{"frozen":true}},{"at_ms":%d,"patch":{"width":5}}],"by":"zoe","why":"secret"}`, at+1, at)
	if res := h.admin("PUT", "/admin/v1/settings", change); res.StatusCode != 200 {
		t.Fatalf("got %d %s, want 200", res.StatusCode, res.body)
	}
	s := h.settings()
	if len(s.Plan) != 2 || s.Plan[0].ID != "2.2" || s.Plan[1].ID != "2.1" || s.Plan[0].By != "zoe" || s.Plan[0].Why != "secret" || s.Plan[0].MadeMs == 0 || s.CooldownMs != 5 {
		t.Errorf("plan after adding: %+v", s.Plan)
	}
	if res := h.do("GET", h.url+"/api/v1/config", ""); res.StatusCode != 200 || strings.Contains(string(res.body), "secret") || strings.Contains(string(res.body), "plan") {
		t.Errorf("the public sees %s", res.body)
	}
	if res := h.admin("PUT", "/admin/v1/settings", `{"base":2,"plan_remove":["2.1"]}`); res.StatusCode != 200 {
		t.Errorf("got %d %s, want 200", res.StatusCode, res.body)
	}
	if plan := h.settings().Plan; len(plan) != 1 || plan[0].ID != "2.2" {
		t.Errorf("plan after removing: %+v", plan)
	}
}

// Moderators pause and resume, but hosts decide when the event runs.
func TestOnlyHostsOpenAndClose(t *testing.T) {
	const open, paused, closed = `"frozen":false`, `"frozen":true,"paused":true`, `"frozen":true`
	h := startReal(t, nil, nil)
	tokens := map[board.Role]string{
		board.RoleModerator: h.withRole("Ada", board.RoleModerator),
		board.RoleHost:      h.withRole("Hal", board.RoleHost),
	}
	for _, c := range []struct {
		name, from, patch string
		needs             board.Role
	}{
		{"pause", open, paused, board.RoleModerator},
		{"pause again", paused, paused, board.RoleModerator},
		{"resume", paused, open, board.RoleModerator},
		{"protect areas of a closed board", closed, `"protected":[]`, board.RoleModerator},
		{"reopen", closed, open, board.RoleHost},
		{"pause a closed board", closed, paused, board.RoleHost},
		{"mark a closed board as paused", closed, `"paused":true`, board.RoleHost},
		{"reopen with the mark of a pause", closed, `"frozen":false,"paused":true`, board.RoleHost},
		{"close", open, closed, board.RoleHost},
		{"close a paused board", paused, closed, board.RoleHost},
		{"mark a paused board as closed", paused, `"paused":false`, board.RoleHost},
	} {
		for role, token := range tokens {
			name := fmt.Sprintf("%s as %s", c.name, role)
			h.patchSettings(c.from)
			base := h.settings().Version
			body := fmt.Sprintf(`{"base":%d,"patch":{%s}}`, base, c.patch)
			res := h.do("PUT", "/api/v1/desk/settings", body, contentJSON, bearerHeader(token))
			if role.Includes(c.needs) {
				wantStatus(t, name, res, 200)
				continue
			}
			wantProblem(t, name, res, 403, problem.Forbidden)
			if got := h.settings().Version; got != base {
				t.Errorf("%s: got settings version %d, want %d", name, got, base)
			}
		}
	}
}
