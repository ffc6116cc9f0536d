package main

import (
	"fmt"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// TestPlan adds, lists and removes planned changes, and checks that they take effect, even after a restart.
func TestPlan(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	args := []string{"--width", "200", "--height", "200"}
	s := startServe(t, args...)
	r := s.settings("set", "--frozen-until", "+2h", "--frozen-from", "+3h", "--announcement", "soon", "--announcement-until", "+1h", "--why", "tonight")
	if !r.Frozen || len(r.Plan) != 2 || r.Plan[0].ID != "2.1" || *r.Plan[0].Patch.Frozen || !*r.Plan[1].Patch.Frozen ||
		r.AnnouncementUntilMs == 0 || r.Plan[0].Why != "tonight" || r.Plan[0].By == "" {
		t.Fatalf("got %+v, want a frozen board with a planned opening and closing", r)
	}
	r = s.settings("plan", "add", "--at", "+90m", "--cooldown", "10s", "--width", "400", "--announcement", "faster", "--announcement-until", "+10m", "--why", "speed")
	if c := r.Plan[0]; c.ID != "3" || *c.Patch.AnnouncementUntilMs-c.AtMs != 600_000 {
		t.Errorf("got plan %+v, want change 3 first, with an announcement for 10 minutes", r.Plan)
	}
	if r := s.ctl("settings", "plan", "add", "--at", "+2h", "--width", "150"); r.code == 0 || !strings.Contains(r.stderr, "from 400x200 to 150x200") ||
		!strings.Contains(r.stderr, "--yes") {
		t.Errorf("shrinking after a planned growth: got code %d, %q; want a request for --yes", r.code, r.stderr)
	}
	shrunk := s.settings("plan", "add", "--at", "+4h", "--width", "150", "--yes").Plan
	s.settings("plan", "remove", shrunk[len(shrunk)-1].ID)
	s.settings("plan", "remove", "2.2", "--why", "longer")
	list := s.ctl("settings", "plan", "list")
	wantContains(t, list.stdout, "3 ", "cooldown 10s", "size 400x200", `announcement "faster" until`, "2.1", "no longer frozen", "speed")
	for words, args := range map[string][]string{
		"--at: 2001-01-01T01:00:00+01:00 is in the past": {"plan", "add", "--at", "2001-01-01T00:00:00Z", "--cooldown", "1s"},
		"a year ahead": {"plan", "add", "--at", "2201-01-01T00:00:00Z", "--cooldown", "1s"},
		"impossible":   {"plan", "add", "--at", "+1m", "--width", "0"},
	} {
		wantExit(t, s.ctl(append([]string{"settings"}, args...)...), 2, words)
	}
	failsWith(t, s.ctl("settings", "plan", "remove", "99"), "99")
	history := s.ctl("settings", "history")
	wantContains(t, history.stdout, "planned 2.1 at ", "no longer planned 2.2", `announcement "soon" until`, "longer")

	s.planSoon("--cooldown", "77s", "--why", "in a moment")
	eventually(t, "the planned change to apply", func() bool { return s.settings("get").CooldownMs == 77_000 })
	dueMs := s.planSoon("--cooldown", "88s").Plan[0].AtMs
	s.stop()
	eventually(t, "the change to become due", func() bool { return time.Now().UnixMilli() > dueMs })
	s = startServe(t, args...)
	eventually(t, "the overdue change to apply", func() bool { return s.settings("get").CooldownMs == 88_000 })
	if r := s.settings("get"); len(r.Plan) != 2 || !strings.HasPrefix(r.Why, "planned as ") {
		t.Errorf("after the restart: got %+v, want the planned change applied and two left", r)
	}
}

// A host cannot cancel the operator's plan to make the board private, not even by starting the next event.
func TestPlansStayConsistent(t *testing.T) {
	s := startServe(t, "--width=20", "--height=20")
	s.settings("plan", "add", "--at=+1h", "--private", "--cooldown=1s")
	s.settings("plan", "add", "--at=+2h", "--open-area=0,0,15,15")
	wantExit(t, s.ctl("settings", "set", "--width=14", "--yes"), 2, "cancel it first")
	s.settings("set", "--width=15", "--yes")

	s.mustCtl("event", "next", "--yes", "--wait")
	plan := s.settings("get").Plan
	if len(plan) != 1 || !reflect.DeepEqual(plan[0].Patch, board.SettingsPatch{Private: new(true)}) {
		t.Errorf("got the plan %+v, want only that the board becomes private", plan)
	}
}

// The next event keeps a planned pause and planned defences. No old plan may open or close it.
func TestNextEventKeepsPlannedDefences(t *testing.T) {
	s := startServe(t, "--width=20", "--height=20")
	s.settings("plan", "add", "--at=+1h", "--paused", "--newcomer-wait=1s", "--title=Night")
	s.settings("plan", "add", "--at=+2h", "--no-frozen", "--captcha=false")
	s.settings("plan", "add", "--at=+3h", "--frozen", "--protect=0,0,2,2")
	s.mustCtl("event", "next", "--yes", "--wait")
	var got []board.SettingsPatch
	for _, change := range s.settings("get").Plan {
		got = append(got, change.Patch)
	}
	want := []board.SettingsPatch{
		{Frozen: new(true), Paused: new(true), NewcomerWaitMs: new(int64(1000))}, {Captcha: new(false)},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got the plan\n%s", s.mustCtl("settings", "plan", "list").stdout)
	}
}

// TestFrozenTimesReplacePlannedOnes: new opening and closing times replace the old ones.
func TestFrozenTimesReplacePlannedOnes(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := startServe(t, "--width", "200", "--height", "200")
	planned := func(args ...string) string {
		t.Helper()
		r := s.settings(args...)
		var out []string
		if !r.Frozen {
			out = append(out, "open now")
		}
		for _, c := range r.Plan {
			what := "other"
			if c.Patch.Frozen != nil && c.Patch.CooldownMs == nil {
				what = map[bool]string{true: "close", false: "open"}[*c.Patch.Frozen]
			}
			out = append(out, fmt.Sprint(what, " ", time.Until(time.UnixMilli(c.AtMs)).Round(time.Hour).Hours()))
		}
		return strings.Join(out, ", ")
	}
	for _, step := range []struct{ args, plan string }{
		{"set --frozen-until +2h", "open 2"},
		{"set --frozen-until +4h", "open 4"},
		{"set --frozen-until +3h", "open 3"},
		{"set --frozen-from +6h", "open 3, close 6"},
		{"set --frozen-from +8h", "open 3, close 8"},
		{"set --frozen-until +5h --frozen-from +7h", "open 5, close 7"},
		{"set --cooldown 1s", "open 5, close 7"},
		// A change that also sets other fields stays, and so does the next cycle.
		{"plan add --at +4h --no-frozen --cooldown 9s", "other 4, open 5, close 7"},
		{"plan add --at +10h --no-frozen", "other 4, open 5, close 7, open 10"},
		{"plan add --at +20h --frozen", "other 4, open 5, close 7, open 10, close 20"},
		{"set --frozen-until +1h", "open 1, other 4, close 7, open 10, close 20"},
		{"set --frozen-from +6h", "open 1, other 4, close 6, open 10, close 20"},
		{"set --frozen-until +12h", "other 4, close 6, open 12, close 20"},
		// A pause leaves the board open until it begins.
		{"set --no-frozen", "open now, other 4, close 6, open 12, close 20"},
		{"set --frozen-from +1h --frozen-until +2h", "open now, close 1, open 2, other 4, close 20"},
		{"set --frozen-until +9h --frozen-from +5h", "open now, other 4, close 5, open 9, close 20"},
		{"set --frozen-from +5h --frozen-until +7h", "open now, other 4, close 5, open 7, close 20"},
		{"plan add --at +1h --no-frozen --why again", "open now, open 1, other 4, close 5, open 7, close 20"},
	} {
		if got := planned(strings.Fields(step.args)...); got != step.plan {
			t.Fatalf("after %s: %s; want %s", step.args, got, step.plan)
		}
	}
	// The last change opens an already open board. The output must still describe it.
	for _, command := range []string{"get", "plan list", "history"} {
		r := s.ctl(append([]string{"settings"}, strings.Fields(command)...)...)
		if !strings.Contains(r.stdout, "no longer frozen") || strings.Contains(r.stdout, "{") {
			t.Errorf("%s:\n%s", command, r.stdout)
		}
	}
}

// TestPlanByTimeOfDay plans changes by time of day, and expects output in local time.
func TestPlanByTimeOfDay(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "200", "--height", "200")
	start := time.Now()
	clock := start.Add(-time.Minute) // already past, so it means tomorrow
	for clock.Hour() == 2 {
		clock = clock.Add(-time.Hour) // daylight saving time skips or repeats this hour
	}
	r := s.ctl("settings", "set", "--frozen-until", clock.Format("15:04"))
	record := s.settings("get")
	if r.code != 0 || len(record.Plan) != 1 {
		t.Fatalf("got %+v and plan %+v, want one planned change", r, record.Plan)
	}
	opens := time.UnixMilli(record.Plan[0].AtMs)
	if opens.Format("15:04:05") != clock.Format("15:04")+":00" || !opens.After(start) || opens.After(start.Add(25*time.Hour)) {
		t.Errorf("got opening time %v, want tomorrow at the given time", opens)
	}
	if want := opens.Format("2006-01-02T15:04:05-07:00"); !strings.Contains(r.stdout, want) || strings.HasSuffix(want, "+00:00") {
		t.Errorf("the output lacks %s: %s", want, r.stdout)
	}
	if r := s.ctl("rollback", "--rect", "0,0,9,9", "--since", clock.Format("15:04"), "--yes"); r.code != 0 ||
		!strings.Contains(r.stdout, "since "+clock.Format("2006-01-02T15:04")) {
		t.Errorf("a rollback since a minute ago: %+v", r)
	}
}

// planSoon plans a change for one second from now, and tries again if that time passes before the request arrives.
func (s *testNode) planSoon(flags ...string) (record board.SettingsRecord) {
	s.t.Helper()
	var r result
	eventually(s.t, "a planned time to be accepted", func() bool {
		r = s.ctl(append([]string{"-o", "json", "settings", "plan", "add", "--at", "+1s"}, flags...)...)
		return !strings.Contains(r.stderr, "in the past")
	})
	decode(s.t, r, &record)
	return record
}
