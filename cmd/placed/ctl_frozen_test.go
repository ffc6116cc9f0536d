package main

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// suggestedCommand finds the command that an output suggests.
var suggestedCommand = regexp.MustCompile(`(?m)placed (ctl .*)$`)

// TestFreezingNamesThePlannedOpening: an emergency freeze names the opening that would end it, and the command that it prints cancels that.
func TestFreezingNamesThePlannedOpening(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "200", "--height", "200")
	for name, plan := range map[string][]string{
		"an evening with a pause":                   {"set", "--frozen-from", "+1h", "--frozen-until", "+2h", "--why", "supper"},
		"an opening that also changes the cooldown": {"plan", "add", "--at", "+2h", "--no-frozen", "--cooldown", "9s", "--why", "supper"},
	} {
		t.Run(name, func(t *testing.T) {
			s.settings("set", "--no-frozen")
			planned := s.settings(append(plan, "--by", "ann")...).Plan
			opensMs := planned[len(planned)-1].AtMs
			r := s.ctl("settings", "set", "--frozen", "--why", "vandals")
			if r.code != 0 || !strings.Contains(r.stdout, "opens by itself at "+terminal.FormatTime(opensMs)) || !strings.Contains(r.stdout, "ann: supper") {
				t.Fatalf("got %+v, want a warning about the opening at %s", r, terminal.FormatTime(opensMs))
			}
			cancel := suggestedCommand.FindStringSubmatch(r.stdout)
			if cancel == nil {
				t.Fatalf("no command to run in %s", r.stdout)
			}
			if r := runPlaced(t.Context(), strings.Fields(cancel[1])...); r.code != 0 || !strings.Contains(r.stdout, "frozen until you open it") {
				t.Errorf("%s: %+v", cancel[1], r)
			}
			now := s.settings("get")
			if next, ok := now.NextOpeningOrClosing(); !now.Frozen || ok {
				t.Errorf("the board still opens: %+v", next)
			}
			for i := range now.Plan { // other planned changes stay
				s.settings("plan", "remove", now.Plan[i].ID)
			}
			if name != "an evening with a pause" && (len(now.Plan) != 1 || *now.Plan[0].Patch.CooldownMs != 9000) {
				t.Errorf("got plan %+v, want only the cooldown change", now.Plan)
			}
			if r := s.ctl("settings", "set", "--cancel-opening"); r.code != 0 || s.settings("get").Version != s.settings("set", "--cancel-opening").Version {
				t.Errorf("without an opening: %+v", r)
			}
		})
	}
	if r := s.ctl("settings", "set", "--frozen-until", "+1h"); r.code != 0 || strings.Contains(r.stdout, "by itself") {
		t.Errorf("got %+v, want no warning about a requested opening", r)
	}
}

// A switch with the value false turns its setting off. Ignoring it would leave a board closed that the operator has opened.
func TestSwitchesTakeFalse(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "200", "--height", "200")
	for _, flag := range []string{"--paused", "--frozen"} {
		if on, off := s.settings("set", flag), s.settings("set", "--frozen=false", "--announcement", "hi"); !on.Frozen || off.Frozen || off.Paused {
			t.Errorf("%s: frozen is %t, then with --frozen=false %t (paused %t)", flag, on.Frozen, off.Frozen, off.Paused)
		}
	}
	s.settings("set", "--frozen")
	if r := s.ctl("settings", "set", "--paused=false"); r.code == 0 || !strings.Contains(r.stderr, "--no-frozen") || !s.settings("get").Frozen {
		t.Errorf("--paused=false on a closed board: got %+v, want a refusal that names --no-frozen", r)
	}
	s.settings("set", "--keep-names")
	if s.settings("set", "--keep-names=false").KeepNames {
		t.Error("--keep-names=false left the setting on")
	}
}

// TestProtectOneArea adds and removes areas, also by many operators at once.
func TestProtectOneArea(t *testing.T) {
	t.Parallel()
	s := startServe(t, "--store", "mem", "--width", "200", "--height", "200")
	areas := func() string {
		var texts []string
		for _, r := range s.settings("get").Protected {
			texts = append(texts, fmt.Sprintf("%d,%d,%d,%d", r.X, r.Y, r.Width, r.Height))
		}
		return strings.Join(texts, " ")
	}
	for _, step := range []struct{ args, areas string }{
		{"--protect-add 1,2,3,4", "1,2,3,4"},
		{"--protect-add 5,6,7,8 --cooldown 9s", "1,2,3,4 5,6,7,8"},
		{"--protect-add 5,6,7,8", "1,2,3,4 5,6,7,8"},
		{"--protect-remove 1,2,3,4 --protect-add 9,9,9,9 --protect-add 8,8,8,8", "5,6,7,8 9,9,9,9 8,8,8,8"},
		{"--protect 1,1,1,1 --protect-add 2,2,2,2", "1,1,1,1 2,2,2,2"},
		{"--protect-remove 1,1,1,1", "2,2,2,2"},
	} {
		if r := s.ctl(append([]string{"settings", "set"}, strings.Fields(step.args)...)...); r.code != 0 || areas() != step.areas {
			t.Fatalf("%s: %+v: got areas %q, want %q", step.args, r, areas(), step.areas)
		}
	}
	failsWith(t, s.ctl("settings", "set", "--protect-remove", "2,2,2,3"), "2,2,2,3", "2,2,2,2")
	if r := s.ctl("settings", "set", "--protect-remove", "2,2"); r.code != 2 {
		t.Errorf("incomplete area: got %+v, want exit code 2", r)
	}
	var operators sync.WaitGroup
	for i := range 8 {
		operators.Go(func() {
			if r := s.ctl("settings", "set", "--protect-add", fmt.Sprintf("%d,0,1,1", 10*i)); r.code != 0 {
				t.Errorf("operator %d: %+v", i, r)
			}
		})
	}
	operators.Wait()
	if got := strings.Fields(areas()); len(got) != 9 {
		t.Errorf("got %d areas after 8 concurrent additions, want 9: %v", len(got), got)
	}
	s.ctl("settings", "set", "--no-protect")
	failsWith(t, s.ctl("settings", "set", "--protect-remove", "2,2,2,2"), "no protected areas")
}

func TestOperatorsPauseOrClose(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "200", "--height", "200")
	for _, flag := range []string{"--paused", "--frozen", "--paused", "--no-frozen"} {
		r := s.settings("set", flag)
		if r.Frozen != (flag != "--no-frozen") || r.Paused != (flag == "--paused") {
			t.Errorf("after %s: frozen %v, paused %v", flag, r.Frozen, r.Paused)
		}
	}
}

// TestPlannedClosingReachesClients: a planned closing reaches open sessions, new ones and the configuration. Removing it reaches them too.
func TestPlannedClosingReachesClients(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "200", "--height", "200")
	before, err := client.Dial(t.Context(), s.board, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer before.Close()
	start := time.Now()
	s.mustCtl("settings", "set", "--frozen-from", "+2h")
	eventually(t, "an open session to receive the closing time", func() bool { return before.Settings().ClosesMs != 0 })
	closesMs := before.Settings().ClosesMs
	if at := time.UnixMilli(closesMs); at.Before(start.Add(2*time.Hour-time.Second)) || at.After(time.Now().Add(2*time.Hour)) {
		t.Errorf("got closing time %v, want two hours from now", at)
	}
	// A new session may belong to another subscriber, which gets the settings a moment later.
	var later *client.Session
	eventually(t, "a new session to start with a closing time", func() bool {
		if later != nil {
			_ = later.Close()
		}
		if later, err = client.Dial(t.Context(), s.board, client.Options{}); err != nil {
			t.Fatal(err)
		}
		return later.Hello().Settings.ClosesMs != 0
	})
	defer later.Close()
	if got := later.Hello().Settings.ClosesMs; got != closesMs {
		t.Errorf("new session: got closing time %d, want %d", got, closesMs)
	}
	config, err := later.HTTP().Config(t.Context())
	if err != nil || config.Settings.ClosesMs != closesMs || config.Settings.Plan != nil {
		t.Errorf("Config: got closing time %d, %v; want %d and no plan", config.Settings.ClosesMs, err, closesMs)
	}
	s.mustCtl("settings", "plan", "remove", "2")
	eventually(t, "sessions to drop the closing time", func() bool { return before.Settings().ClosesMs == 0 && later.Settings().ClosesMs == 0 })
}
