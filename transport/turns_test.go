package transport

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/placing"
)

// A player's turns belong to their ID: neither a new name nor a ban changes them, and a new identity has one.
func TestSavedTurns(t *testing.T) {
	h := startRealNamed(t, "")
	if res := h.do("GET", "/api/v1/me", "", h.join("Eve")); strings.Contains(string(res.body), "turns") {
		t.Errorf("a board without saved turns answers %s", res.body)
	}
	wantTurns := func(when, who string, count int, collects bool) {
		t.Helper()
		if me, _ := h.me(who); me.Turns.Count != count || me.Turns.NextMs > 0 != collects || me.WaitMs != me.Turns.WaitMs() {
			t.Errorf("%s: got %+v, want %d turns", when, me, count)
		}
	}
	h.patchSettings(`"saved_turns":3`)
	ann := h.join("Ann")
	h.paintAs(ann, 0, 0) // without a cooldown, she has all turns at once
	h.patchSettings(`"cooldown_ms":3600000`)
	eventually(t, "the new cooldown", func() bool { return h.system.Reader.Settings().CooldownMs > 0 })
	wantTurns("at first", ann, 3, false)

	var answer placing.Response
	decodeOK(t, h.do("POST", "/api/v1/placements", `{"x":1,"y":0,"colour":3}`, ann, contentJSON), &answer)
	if answer.Turns.Count != 2 || answer.Turns.NextMs == 0 || answer.WaitMs != 0 {
		t.Errorf("the placement's answer is %+v, want 2 turns and no wait", answer)
	}
	wantStatus(t, "rename", h.admin("POST", "/admin/v1/people/rename", `{"user":"Ann","name":"Anna"}`), 200)
	wantStatus(t, "ban", h.admin("POST", "/admin/v1/bans", `{"user":"Anna"}`), 200)
	wantTurns("renamed and banned", ann, 2, true)

	wantTurns("a newcomer", h.join("Bob"), 1, false)
	h.patchSettings(`"newcomer_wait_ms":60000`)
	wantTurns("a newcomer who waits", h.join("Cleo"), 0, true)
}
