package transport

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

const longWait = 24 * time.Hour

func isLongWait(waitMs int64) bool { return waitMs > (longWait - time.Hour).Milliseconds() }

// setWait changes the newcomers' wait, and returns when the sessions have heard of the change.
func (h *harness) setWait(wait time.Duration) {
	h.t.Helper()
	spectator := h.dial()
	defer spectator.Close()
	send(h.t, spectator, &wire.Subscribe{Whole: true})
	nextOfType[*wire.Base](h.t, spectator)
	h.patchSettings(fmt.Sprintf(`"newcomer_wait_ms":%d`, wait.Milliseconds()))
	version := h.settings().Version
	for nextOfType[*wire.SettingsChanged](h.t, spectator).Settings.Version < version {
	}
}

func nextOfType[M wire.ServerMessage](t testing.TB, session *websocket.Conn) M {
	t.Helper()
	for {
		if m, ok := next(t, session).(M); ok {
			return m
		}
	}
}

// placeOn returns the final answer to a placement on a session.
func placeOn(t testing.TB, session *websocket.Conn, nonce uint64) *wire.Placed {
	t.Helper()
	send(t, session, &wire.Place{Nonce: nonce, X: 1, Y: 2, Colour: 3})
	for {
		answer := nextOfType[*wire.Placed](t, session)
		isFinal := answer.Verdict == board.VerdictAccepted || answer.Verdict == board.VerdictRefused
		if answer.Nonce == nonce && isFinal {
			return answer
		}
	}
}

// postWithNonce returns the HTTP status of a placement's final answer.
func (h *harness) postWithNonce(who string, nonce uint64) (status int) {
	h.t.Helper()
	key := fmt.Sprintf("Idempotency-Key: %016x", nonce)
	eventually(h.t, "a final answer", func() bool {
		status = h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, who, contentJSON, key).StatusCode
		return status != http.StatusAccepted
	})
	return status
}

// wantWait checks that every API makes a player wait, or that none does. Without a wait, it places three tiles.
func (h *harness) wantWait(what, who string, session *websocket.Conn, waits bool) {
	h.t.Helper()
	wantCode, wantStatus := board.CodeOK, http.StatusOK
	if waits {
		wantCode, wantStatus = board.CodeCooldown, http.StatusTooManyRequests
	}
	me, _ := h.me(who)
	var time2017 map[string]float64
	decodeOK(h.t, h.do("GET", "/api/place/time.json", "", who), &time2017)
	if isLongWait(me.WaitMs) != waits || isLongWait(int64(time2017["wait_seconds"]*1000)) != waits {
		h.t.Errorf("%s is told to wait %d ms, and by the 2017 API %v", what, me.WaitMs, time2017)
	}
	if answer := placeOn(h.t, session, 100); answer.Code != wantCode || isLongWait(answer.WaitMs) != waits {
		h.t.Errorf("%s, by websocket: %+v", what, answer)
	}
	own := h.postWithNonce(who, 101)
	status2017 := h.do("POST", "/api/place/draw.json", "x=1&y=2&color=3", who, contentForm).StatusCode
	if own != wantStatus || status2017 != wantStatus {
		h.t.Errorf("%s gets %d by HTTP and %d by the 2017 API, want %d", what, own, status2017, wantStatus)
	}
}

func TestNewcomersWaitOnEveryRoute(t *testing.T) {
	h := startReal(t, nil, nil)
	h.patchSettings(`"keep_names":true,"cooldown_ms":0`)
	anonymous := func(header ...string) string { return h.authHeader(h.anonymous(header...)) }
	early := anonymous()
	h.setWait(longWait)
	ann := h.authHeader(h.login("Ann"))
	waiting := map[string]string{
		"anonymous": anonymous(),
		"renewed":   anonymous(anonymous()),
		"named":     ann,
		"renamed":   h.join("Bob"),
		"by link":   bearerHeader(h.useLink(h.stringField(h.do("POST", "/api/v1/link", "", ann), "link"))),
		"program":   h.authHeader(h.do("POST", "/api/login/bot", "")),
	}
	for what, who := range waiting {
		h.wantWait(what, who, h.dial(who), true)
	}
	for what, who := range map[string]string{
		"an earlier player": h.authHeader(h.login("Early", early)),
		"an invited guest":  bearerHeader(h.useLink(h.invite(`{"names":["Guest"]}`))),
	} {
		h.wantWait(what, who, h.dial(who), false)
	}
	h.wantCount(float64(len(waiting)), "placed_ws_bad_messages_total", "newcomer")

	firstVisit := h.do("GET", "/place", "", "Accept: text/html", "Sec-Fetch-Mode: navigate", "Sec-Fetch-Dest: document")
	if stated := regexp.MustCompile(`"place_wait_seconds": 8\d{4}`); !stated.Match([]byte(firstVisit.body)) {
		t.Error("the page of 2017 does not state the wait at a newcomer's first visit")
	}
	h.setWait(time.Millisecond)
	h.wantWait("after a shorter setting, Ann", ann, h.dial(ann), false)
}

func TestNewcomersWaitTurnedOffAndOn(t *testing.T) {
	h := startReal(t, nil, nil)
	h.patchSettings(`"keep_names":true,"cooldown_ms":0`)
	h.setWait(longWait)
	ann, bob := h.join("Ann"), h.join("Bob")
	awaitCountdown := func(session *websocket.Conn, waits bool) {
		t.Helper()
		for isLongWait(nextOfType[*wire.Me](t, session).WaitMs) != waits {
		}
	}
	annsSession := h.dial(ann)
	awaitCountdown(annsSession, true)

	h.setWait(0)
	awaitCountdown(annsSession, false)
	bobsSession := h.dial(bob)
	awaitCountdown(bobsSession, false)
	first := placeOn(t, annsSession, 1)

	h.setWait(longWait)
	retry := placeOn(t, annsSession, 1)
	if retry.Verdict != board.VerdictAccepted || retry.Sequence != first.Sequence || h.postWithNonce(ann, 1) != 200 {
		t.Errorf("a retry of %+v got %+v, or was refused by HTTP", first, retry)
	}
	h.wantWait("Ann, who has placed,", ann, annsSession, false)
	awaitCountdown(bobsSession, true)
	h.wantWait("Bob", bob, bobsSession, true)

	promotion := h.admin("POST", "/admin/v1/moderators", `{"name":"Bob","role":"moderator","existing":true}`)
	wantStatus(t, "a role for Bob", promotion, 200)
	h.wantWait("Bob, as a moderator,", bob, bobsSession, false)

	h.patchSettings(`"cooldown_ms":3600000`)
	nonce := uint64(200)
	eventually(t, "a refusal for the cooldown", func() bool {
		nonce++
		return placeOn(t, annsSession, nonce).Code == board.CodeCooldown
	})
	h.wantCount(1, "placed_ws_bad_messages_total", "newcomer") // only Bob's try
}

// A troll must not skip the wait under the name of somebody who has painted.
func TestNewcomersWaitUnderAUsedName(t *testing.T) {
	h := startReal(t, nil, nil)
	h.patchSettings(`"keep_names":false,"cooldown_ms":0`)
	h.settings()
	ann := h.join("Ann")
	h.setWait(longWait)
	h.wantWait("the first Ann", ann, h.dial(ann), false)
	troll := h.join("Ann")
	h.wantWait("the second Ann", troll, h.dial(troll), true)

	h.patchSettings(`"keep_names":true`)
	h.settings()
	claimant := h.join("Ann")
	h.wantWait("the Ann who reserves the name", claimant, h.dial(claimant), true)
}
