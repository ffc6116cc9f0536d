package user

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A placement that is not allowed is refused before the shard is asked to record it.
func TestUserRefusesBeforeRecording(t *testing.T) {
	p := board.Point{X: 5, Y: 6}
	for _, c := range []struct {
		name   string
		row    store.UserRow
		change func(*board.Settings)
		turn   uint64
		nonce  uint64
		at     board.Point
		colour board.Colour
		afterS int64
		want   board.Code
		waitMs int64
	}{
		{"left of the board", store.UserRow{}, nil, 1, 1, board.Point{X: -1, Y: 0}, 3, 0, board.CodeBounds, 0},
		{"x equal to the width", store.UserRow{}, nil, 1, 1, board.Point{X: 1000, Y: 0}, 3, 0, board.CodeBounds, 0},
		{"unknown colour", store.UserRow{}, nil, 1, 1, p, 16, 0, board.CodeColour, 0},
		{"closed colour", store.UserRow{}, func(s *board.Settings) { s.Palette[3].Closed = true }, 1, 1, p, 3, 0, board.CodeColour, 0},
		{"frozen", store.UserRow{}, func(s *board.Settings) { s.Frozen = true }, 1, 1, p, 3, 0, board.CodeFrozen, 0},
		{"loading", store.UserRow{}, func(s *board.Settings) { s.State = board.StateLoading }, 1, 1, p, 3, 0, board.CodeLoading, 0},
		{"protected", store.UserRow{}, func(s *board.Settings) { s.Protected = []board.Rect{{X: 5, Y: 6, Width: 1, Height: 1}} }, 1, 1, p, 3, 0, board.CodeProtected, 0},
		{"banned", store.UserRow{Ban: store.Ban{BannedUntilMs: coretest.StartMs + 500}}, nil, 1, 1, p, 3, 0, board.CodeBanned, 500},
		{"cooldown", lastRow(), nil, 4, 44, p, 3, 4, board.CodeCooldown, 6000},
		{"cooldown, any turn", lastRow(), nil, 0, 44, p, 3, 4, board.CodeCooldown, 6000},
		{"cooldown of another node's placement", store.UserRow{Turn: 1, Nonce: 1, AtMs: coretest.StartMs, SettingsVersion: 1, Node: 2, Sequence: 1}, nil, 2, 2, p, 3, 10, board.CodeCooldown, MaxClockSkewMs},
		{"turn too high", lastRow(), nil, 5, 44, p, 3, 60, board.CodeTurn, 0},
		{"an old turn", lastRow(), nil, 2, 22, p, 3, 60, board.CodeSuperseded, 0},
		{"last turn, another nonce", lastRow(), nil, 3, 34, p, 3, 60, board.CodeSuperseded, 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := loadedRig(t, c.row)
			if c.change != nil {
				r.rules = coretest.Rules(nil, c.change)
			}
			r.nowMs += c.afterS * 1000
			effects := r.placeAt(1, c.turn, c.nonce, c.at, c.colour)
			o := wantAnswer(t, effects, 1, board.VerdictRefused, c.want)
			coretest.None[RequestPlacement](t, effects)
			if o.WaitMs != c.waitMs || o.NextTurn != c.row.Turn+1 || o.Nonce != c.nonce || o.At != c.at {
				t.Errorf("answer %+v, want wait %d and next turn %d", o, c.waitMs, c.row.Turn+1)
			}
		})
	}
}

// TestUserReadsItsRowAgain: another node has accepted placements that this one does not know. The user reads its row again before it refuses,
// so no retry of them is refused (I3).
func TestUserReadsItsRowAgain(t *testing.T) {
	later := lastRow()
	later.Turn, later.Nonce, later.AtMs = 5, 55, coretest.StartMs+20_000
	for _, c := range []struct {
		name        string
		turn, nonce uint64
		verdict     board.Verdict
		code        board.Code
	}{
		{"accepted there", 5, 55, board.VerdictAccepted, board.CodeOK},
		{"accepted there, long ago", 4, 44, board.VerdictRefused, board.CodeSuperseded},
		{"not accepted", 9, 99, board.VerdictRefused, board.CodeTurn},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := loadedRig(t, lastRow()) // its last turn is 3
			r.user.node.Shared = true
			effects := r.place(1, c.turn, c.nonce)
			coretest.None[Answer](t, effects)
			coretest.One[RequestRow](t, effects)
			coretest.None[RequestRow](t, r.place(2, 12, 12)) // came after the row was asked for
			effects = r.send(RowLoaded{Generation: 7, Row: later, Rules: r.rules})
			wantAnswer(t, effects, 1, c.verdict, c.code)
			coretest.One[RequestRow](t, effects) // for the second
			r.send(RowLoaded{Generation: 7, Failed: true, Rules: r.rules})
			effects = r.send(RowLoaded{Generation: 7, Row: later, Rules: r.rules})
			coretest.None[Answer](t, effects)
			if !r.user.loaded {
				t.Error("the user is not loaded after RowLoaded")
			}
		})
	}
	r := loadedRig(t, lastRow())
	r.user.node.Shared = true
	r.nowMs = coretest.StartMs // within the cooldown
	coretest.One[RequestRow](t, r.place(1, 4, 44))
	wantAnswer(t, r.send(RowLoaded{Generation: 7, Row: lastRow(), Rules: r.rules}), 1, board.VerdictRefused, board.CodeCooldown)
}

// A shorter cooldown also helps users who are waiting. A longer one does not extend their wait (I1).
func TestUserCooldownOverChanges(t *testing.T) {
	for _, c := range []struct {
		name  string
		to    []int64
		after int64
		want  board.Code
	}{
		{"cut", []int64{2000}, 2000, board.CodeOK},
		{"cut, too early", []int64{2000}, 1999, board.CodeCooldown},
		{"raised", []int64{60_000}, 10_000, board.CodeOK},
		{"cut and raised again", []int64{2000, 60_000}, 2000, board.CodeOK},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := loadedRig(t, lastRow())
			for _, ms := range c.to {
				r.rules = coretest.Rules(r.rules, func(s *board.Settings) { s.CooldownMs = ms })
			}
			r.nowMs += c.after
			effects := r.place(1, 4, 44)
			if c.want == board.CodeOK {
				coretest.One[RequestPlacement](t, effects)
				return
			}
			wantAnswer(t, effects, 1, board.VerdictRefused, c.want)
		})
	}
}

func TestUserAnswersARetryAlike(t *testing.T) {
	r := loadedRig(t, store.UserRow{})
	r.accepted(1, 1, 11, 5)
	for _, turn := range []uint64{1, 0} {
		o := wantAnswer(t, r.place(2, turn, 11), 2, board.VerdictAccepted, board.CodeOK)
		if o.Sequence != 5 || o.Turn != 1 || o.NextTurn != 2 || o.Chunk != o.At.Chunk() {
			t.Errorf("a retry with turn %d got %+v, want the first answer", turn, o)
		}
	}
	r.nowMs += 10_000
	coretest.One[RequestPlacement](t, r.place(1, 2, 22))
	if o := wantAnswer(t, r.place(3, 1, 11), 3, board.VerdictAccepted, board.CodeOK); o.Sequence != 5 {
		t.Errorf("a retry during the next placement got %+v, want sequence 5", o)
	}
	r.send(PlacementRecorded{Row: store.UserRow{Turn: 2, Nonce: 22, AtMs: r.nowMs, SettingsVersion: 1, Node: 1}})
	wantAnswer(t, r.place(3, 1, 11), 3, board.VerdictRefused, board.CodeSuperseded)
}

func TestUserJoinsCopies(t *testing.T) {
	r := loadedRig(t, store.UserRow{})
	row := r.recorded(1, 1, 11)
	if e := r.place(2, 1, 11); len(e) != 0 {
		t.Fatalf("a retry of a pending placement caused %+v, want nothing yet", e)
	}
	r.place(2, 1, 11) // once more on the same session: one answer
	wantAnswer(t, r.place(3, 1, 12), 3, board.VerdictRefused, board.CodeSuperseded)
	wantAnswer(t, r.place(3, 2, 12), 3, board.VerdictRefused, board.CodeBusy)
	wantAnswer(t, r.place(3, 0, 12), 3, board.VerdictRefused, board.CodeBusy)

	overdue := r.send(PlacementDelayed{Turn: 1, Rules: r.rules})
	for _, session := range []int{1, 2} {
		if o := wantAnswer(t, overdue, session, board.VerdictCharged, board.CodeOK); o.Turn != 1 || o.Sequence != 0 {
			t.Errorf("got %+v, want turn 1 without a sequence", o)
		}
	}
	wantAnswer(t, r.place(4, 0, 11), 4, board.VerdictCharged, board.CodeOK)
	placed := r.send(PlacementApplied{Turn: row.Turn, Sequence: 2, Rules: r.rules})
	for _, session := range []int{1, 2, 4, 9} { // session 9 is registered, so it gets the result too
		wantAnswer(t, placed, session, board.VerdictAccepted, board.CodeOK)
	}
	if n := len(coretest.Only[Answer](placed)); n != 4 {
		t.Errorf("%d answers, want 4", n)
	}
}

func TestUserBounds(t *testing.T) {
	r := newUserRig(t)
	for i := range waitingMax {
		if n := len(coretest.Only[Answer](r.place(i, 1, uint64(i)))); n != 0 {
			t.Fatal("answered before the row was loaded")
		}
	}
	wantAnswer(t, r.place(99, 1, 99), 99, board.VerdictRefused, board.CodeBusy)
	wantAnswer(t, r.send(SetBan{User: alice, UntilMs: 1, ReplyTo: ref(98)}), 98, board.VerdictRefused, board.CodeBusy)

	r = loadedRig(t, store.UserRow{})
	for i := range retriesMax {
		r.place(100+i, 1, 11)
	}
	wantAnswer(t, r.place(99, 1, 11), 99, board.VerdictRefused, board.CodeBusy)
	for i := range SessionsMax + 3 {
		r.send(RegisterSession{User: alice, Session: ref(1000 + i), Rules: r.rules})
	}
	if n := len(r.user.sessions); n != SessionsMax {
		t.Errorf("%d sessions, want %d", n, SessionsMax)
	}
	for i := range bansMax {
		r.send(SetBan{User: alice, UntilMs: int64(i), ReplyTo: ref(50)})
	}
	wantAnswer(t, r.send(SetBan{User: alice, UntilMs: 1, ReplyTo: ref(98)}), 98, board.VerdictRefused, board.CodeBusy)
}

func TestUserReloadAnswersUnknown(t *testing.T) {
	r := loadedRig(t, store.UserRow{})
	r.recorded(1, 1, 11)
	r.send(SetBan{User: alice, UntilMs: 5, ReplyTo: ref(2)})
	effects := r.send(Reload{Generation: 8})
	if o := wantAnswer(t, effects, 1, board.VerdictUnknown, board.CodeOK); o.Turn != 1 || o.Nonce != 11 {
		t.Errorf("got %+v, want turn 1 and nonce 11", o)
	}
	wantAnswer(t, effects, 2, board.VerdictUnknown, board.CodeOK)
	if ask := coretest.One[RequestRow](t, effects); ask.Generation != 8 {
		t.Errorf("asked for the row of generation %d, want 8", ask.Generation)
	}
	r.place(3, 1, 11)
	if e := r.send(RowLoaded{Generation: 7, Rules: r.rules}); len(e) != 0 {
		t.Fatalf("a row of an earlier generation caused %+v, want nothing", e)
	}
	row := store.UserRow{Turn: 1, Nonce: 11, At: board.Point{X: 5, Y: 6}, Colour: 3, AtMs: r.nowMs, SettingsVersion: 1, Node: 1}
	effects = r.send(RowLoaded{Generation: 8, Row: row, Pending: true, Rules: r.rules})
	coretest.None[Answer](t, effects)
	wantAnswer(t, r.send(PlacementApplied{Turn: 1, Sequence: 4, Rules: r.rules}), 3, board.VerdictAccepted, board.CodeOK)
}

// A restarted user actor must not request a second placement while the first is unfinished.
func TestUserTakesOverAnUnfinishedPlacement(t *testing.T) {
	r := newUserRig(t)
	r.place(1, 1, 11)
	effects := r.send(RowLoaded{Generation: 7, Unrecorded: &store.Pending{User: alice, Turn: 1, Nonce: 11}, Rules: r.rules})
	coretest.None[RequestPlacement](t, effects)
	wantAnswer(t, r.place(2, 1, 12), 2, board.VerdictRefused, board.CodeBusy)
	wantAnswer(t, r.send(PlacementRejected{Turn: 1, Code: board.CodeBusy, WaitMs: 5}), 1, board.VerdictRefused, board.CodeBusy)
	coretest.One[RequestPlacement](t, r.place(1, 1, 11))
}

// If the outcome of a commit stays unknown, clients get "unknown" first and the final answer later (I8).
func TestUserAnswersUnknown(t *testing.T) {
	r := loadedRig(t, store.UserRow{})
	ask := coretest.One[RequestPlacement](t, r.place(1, 1, 11))
	if o := wantAnswer(t, r.send(OutcomeUnknown{Turn: 1}), 1, board.VerdictUnknown, board.CodeOK); o.Turn != 1 || o.Nonce != 11 || o.At != ask.At {
		t.Errorf("got %+v, want the turn, nonce and tile of the request", o)
	}
	coretest.None[Answer](t, r.send(OutcomeUnknown{Turn: 1}))
	wantAnswer(t, r.place(2, 1, 11), 2, board.VerdictUnknown, board.CodeOK)
	wantAnswer(t, r.place(3, 1, 12), 3, board.VerdictRefused, board.CodeBusy)
	r.send(PlacementRecorded{Row: store.UserRow{Turn: 1, Nonce: 11, At: ask.At, AtMs: r.nowMs, SettingsVersion: 1, Node: 1}})
	coretest.None[Answer](t, r.place(4, 1, 11))
	coretest.None[Answer](t, r.send(OutcomeUnknown{Turn: 1})) // too late: it is durable
	placed := r.send(PlacementApplied{Turn: 1, Sequence: 3, Rules: r.rules})
	for _, session := range []int{1, 2, 4} {
		wantAnswer(t, placed, session, board.VerdictAccepted, board.CodeOK)
	}
}

func TestUserRowCannotBeRead(t *testing.T) {
	r := newUserRig(t)
	coretest.One[RequestRow](t, r.send(RegisterSession{User: alice, Session: ref(9)}))
	r.place(1, 1, 11)
	r.send(SetBan{User: alice, UntilMs: 5, ReplyTo: ref(2)})
	effects := r.send(RowLoaded{Generation: 7, Failed: true, Rules: r.rules})
	wantAnswer(t, effects, 1, board.VerdictRefused, board.CodeStore)
	wantAnswer(t, effects, 2, board.VerdictRefused, board.CodeStore)
	coretest.None[RequestRow](t, effects) // the shard asks again, at its own pace
	effects = r.send(RowLoaded{Generation: 7, Row: lastRow(), Rules: r.rules})
	if s := coretest.One[TellStatus](t, effects).Status; s.Turn != 4 || s.WaitMs != 10_000 {
		t.Errorf("status %+v, want turn 4 and a wait of 10 s", s)
	}
}

func TestUserBans(t *testing.T) {
	r := loadedRig(t, store.UserRow{})
	ask := coretest.One[RequestPlacement](t, r.place(1, 1, 11))
	if e := r.send(SetBan{User: alice, UntilMs: coretest.StartMs + 99, ReplyTo: ref(2)}); len(e) != 0 {
		t.Fatalf("a ban is written while a placement is on its way: %+v", e)
	}
	row := store.UserRow{Turn: 1, Nonce: 11, At: ask.At, Colour: ask.Colour, AtMs: r.nowMs, SettingsVersion: 1, Node: 1}
	r.send(PlacementRecorded{Row: row})
	effects := r.send(PlacementApplied{Turn: 1, Sequence: 6, Rules: r.rules})
	row.Sequence = 6
	if ban := coretest.One[RequestBan](t, effects); ban.Before != row || ban.UntilMs != coretest.StartMs+99 {
		t.Fatalf("ban %+v, want it on top of %+v", ban, row)
	}
	r.nowMs += 20_000
	wantAnswer(t, r.place(1, 2, 22), 1, board.VerdictRefused, board.CodeBusy) // until the ban is written

	r.send(SetBan{User: alice, UntilMs: 7, ReplyTo: ref(3)})
	r.send(SetBan{User: alice, UntilMs: coretest.StartMs + 99, ReplyTo: ref(4)})
	coretest.None[Answer](t, r.send(BanWritten{UntilMs: coretest.StartMs + 99, To: ref(7), Rules: r.rules})) // meant for an earlier actor
	effects = r.send(BanWritten{UntilMs: coretest.StartMs + 99, To: ref(2), Rules: r.rules})
	wantAnswer(t, effects, 2, board.VerdictAccepted, board.CodeOK)
	if n := len(coretest.Only[Answer](effects)); n != 1 {
		t.Fatalf("%d bans are answered, want only the durable one", n)
	}
	wantAnswer(t, r.send(BanRefused{To: ref(3), Code: board.CodeBusy}), 3, board.VerdictRefused, board.CodeBusy)
	effects = r.send(BanWritten{UntilMs: coretest.StartMs + 99, To: ref(4), Rules: r.rules})
	wantAnswer(t, effects, 4, board.VerdictAccepted, board.CodeOK)
	if s := coretest.One[TellStatus](t, effects).Status; s.BannedUntil != 0 { // the ban has ended
		t.Errorf("status %+v, want no ban", s)
	}
	coretest.One[RequestPlacement](t, r.place(1, 2, 22))
}

// A restarted actor keeps its mailbox, which may hold an outdated row that the previous core requested.
func TestUserIgnoresRowsOfEarlierInstances(t *testing.T) {
	r := newUserRig(t)
	r.user = New(alice, coretest.NodeA, 7, 2)
	if ask := coretest.One[RequestRow](t, r.place(1, 2, 22)); ask.Instance != 2 {
		t.Fatalf("Instance = %d, want 2", ask.Instance)
	}
	if effects := r.send(RowLoaded{Generation: 7, Instance: 1, Rules: r.rules}); len(effects) != 0 {
		t.Fatalf("a row for an earlier instance caused %+v, want nothing", effects)
	}
	effects := r.send(RowLoaded{Generation: 7, Instance: 2, Row: lastRow(), Rules: r.rules})
	coretest.None[RequestPlacement](t, effects)
}

func TestUserIdle(t *testing.T) {
	for _, c := range []struct {
		name string
		rig  func(*userRig)
		want bool
	}{
		{"nothing known", func(*userRig) {}, true},
		{"row asked for", func(r *userRig) { r.place(1, 1, 1) }, false},
		{"ready", func(r *userRig) {
			r.place(1, 2, 1)
			r.send(RowLoaded{Generation: 7, Rules: r.rules})
		}, true},
		{"cooling down", func(r *userRig) {
			r.place(1, 1, 1)
			r.send(RowLoaded{Generation: 7, Row: lastRow(), Rules: r.rules})
		}, false},
		{"placing", func(r *userRig) {
			r.place(1, 1, 1)
			r.send(RowLoaded{Generation: 7, Rules: r.rules})
		}, false},
		{"a session", func(r *userRig) {
			r.send(RegisterSession{User: alice, Session: ref(1)})
			r.send(RowLoaded{Generation: 7, Rules: r.rules})
		}, true}, // the shard keeps the session
		{"a session that left", func(r *userRig) {
			r.send(RegisterSession{User: alice, Session: ref(1)})
			r.send(RowLoaded{Generation: 7, Rules: r.rules})
			r.send(ForgetSession{User: alice, Session: ref(1)})
		}, true},
		{"a ban", func(r *userRig) {
			r.send(SetBan{User: alice, UntilMs: 1, ReplyTo: ref(1)})
			r.send(RowLoaded{Generation: 7, Rules: r.rules})
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newUserRig(t)
			c.rig(r)
			if got := coretest.One[IdleReply](t, r.send(GetIdle{Messages: 4, Rules: r.rules})); got.Idle != c.want || got.Messages != 4 {
				t.Errorf("idle %+v, want %v", got, c.want)
			}
		})
	}
}

// TestUserLeaves: a stopping actor forwards the requests that wait for its row, and refuses those that were forwarded before.
func TestUserLeaves(t *testing.T) {
	u := New("user", partition.Node{ID: 1, Address: "a:1"}, 1, 1)
	for i, forwarded := range []bool{false, true} {
		u.Receive(0, PlaceTile{Request: board.PlaceRequest{User: "user", Turn: 1, Nonce: uint64(i)}, ReplyTo: SessionRef{Session: 1}, Forwarded: forwarded})
	}
	onward, effects := u.Leave()
	if len(onward) != 1 || !onward[0].(PlaceTile).Forwarded || onward[0].(PlaceTile).Request.Nonce != 0 {
		t.Errorf("forwarded %+v, want only the first request, marked", onward)
	}
	if len(effects) != 1 || effects[0].(Answer).Outcome.Code != board.CodeBusy || effects[0].(Answer).Outcome.Nonce != 1 {
		t.Errorf("got %+v, want busy for the second request", effects)
	}
	if onward, effects = u.Leave(); len(onward)+len(effects) != 0 {
		t.Errorf("a second Leave returned %+v and %+v, want nothing", onward, effects)
	}
}
