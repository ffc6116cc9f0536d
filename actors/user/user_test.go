package user

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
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
			f := loadedFixture(t, c.row)
			if c.change != nil {
				f.rules = coretest.Rules(nil, c.change)
			}
			f.nowMs += c.afterS * 1000
			effects := f.placeAt(1, c.turn, c.nonce, c.at, c.colour)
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
			f := loadedFixture(t, lastRow()) // its last turn is 3
			f.user.node.Shared = true
			effects := f.place(1, c.turn, c.nonce)
			coretest.None[Answer](t, effects)
			coretest.One[RequestRow](t, effects)
			coretest.None[RequestRow](t, f.place(2, 12, 12)) // came after the row was asked for
			effects = f.send(RowLoaded{Generation: 7, Row: later, Rules: f.rules})
			wantAnswer(t, effects, 1, c.verdict, c.code)
			coretest.One[RequestRow](t, effects) // for the second
			f.send(RowLoaded{Generation: 7, Failed: true, Rules: f.rules})
			effects = f.send(RowLoaded{Generation: 7, Row: later, Rules: f.rules})
			coretest.None[Answer](t, effects)
			if !f.user.loaded {
				t.Error("the user is not loaded after RowLoaded")
			}
		})
	}
	f := loadedFixture(t, lastRow())
	f.user.node.Shared = true
	f.nowMs = coretest.StartMs                     // within the cooldown
	coretest.One[RequestRow](t, f.place(1, 0, 44)) // without a turn too: it may be the retry of a placement that another owner has accepted
	wantAnswer(t, f.send(RowLoaded{Generation: 7, Row: lastRow(), Rules: f.rules}), 1, board.VerdictRefused, board.CodeCooldown)
	coretest.One[RequestRow](t, f.place(1, 4, 44))
	wantAnswer(t, f.send(RowLoaded{Generation: 7, Row: lastRow(), Rules: f.rules}), 1, board.VerdictRefused, board.CodeCooldown)
}

// Another owner has accepted a placement, while our row still shows the cooldown of the one before. The retry must get "accepted" (I3).
func TestARetryWithoutATurnRereadsTheRow(t *testing.T) {
	f := loadedFixture(t, lastRow())
	f.user.node.Shared = true
	f.nowMs = coretest.StartMs
	coretest.One[RequestRow](t, f.place(1, 0, 44))
	newer := lastRow()
	newer.Turn, newer.Nonce = newer.Turn+1, 44
	wantAnswer(t, f.send(RowLoaded{Generation: 7, Row: newer, Rules: f.rules}), 1, board.VerdictAccepted, board.CodeOK)
}

// Another owner has accepted a placement, and then the board was frozen. The retry must still get "accepted" (I3).
func TestARetryOnAFrozenBoardRereadsTheRow(t *testing.T) {
	for _, turn := range []uint64{1, 0} { // with and without a turn
		f := loadedFixture(t, store.UserRow{})
		f.user.node.Shared = true
		f.rules = coretest.Rules(f.rules, func(s *board.Settings) { s.Frozen = true })
		coretest.One[RequestRow](t, f.place(1, turn, 11))
		accepted := store.UserRow{Turn: 1, Nonce: 11, Sequence: 5, AtMs: f.nowMs, SettingsVersion: 1}
		wantAnswer(t, f.send(RowLoaded{Generation: 7, Row: accepted, Rules: f.rules}), 1, board.VerdictAccepted, board.CodeOK)
	}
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
			f := loadedFixture(t, lastRow())
			for _, ms := range c.to {
				f.rules = coretest.Rules(f.rules, func(s *board.Settings) { s.CooldownMs = ms })
			}
			f.nowMs += c.after
			effects := f.place(1, 4, 44)
			if c.want == board.CodeOK {
				coretest.One[RequestPlacement](t, effects)
				return
			}
			wantAnswer(t, effects, 1, board.VerdictRefused, c.want)
		})
	}
}

func TestUserRepeatsItsAnswerToARetry(t *testing.T) {
	f := loadedFixture(t, store.UserRow{})
	f.accepted(1, 1, 11, 5)
	for _, turn := range []uint64{1, 0} {
		o := wantAnswer(t, f.place(2, turn, 11), 2, board.VerdictAccepted, board.CodeOK)
		if o.Sequence != 5 || o.Turn != 1 || o.NextTurn != 2 || o.Chunk != o.At.Chunk() {
			t.Errorf("a retry with turn %d got %+v, want the first answer", turn, o)
		}
	}
	f.nowMs += 10_000
	coretest.One[RequestPlacement](t, f.place(1, 2, 22))
	if o := wantAnswer(t, f.place(3, 1, 11), 3, board.VerdictAccepted, board.CodeOK); o.Sequence != 5 {
		t.Errorf("a retry during the next placement got %+v, want sequence 5", o)
	}
	f.send(PlacementRecorded{Row: store.UserRow{Turn: 2, Nonce: 22, AtMs: f.nowMs, SettingsVersion: 1, Node: 1}})
	wantAnswer(t, f.place(3, 1, 11), 3, board.VerdictRefused, board.CodeSuperseded)
}

func TestRetriesJoinAnUnfinishedPlacement(t *testing.T) {
	f := loadedFixture(t, store.UserRow{})
	row := f.recorded(1, 1, 11)
	if e := f.place(2, 1, 11); len(e) != 0 {
		t.Fatalf("a retry of a pending placement caused %+v, want nothing yet", e)
	}
	f.place(2, 1, 11) // once more on the same session: one answer
	wantAnswer(t, f.place(3, 1, 12), 3, board.VerdictRefused, board.CodeSuperseded)
	wantAnswer(t, f.place(3, 2, 12), 3, board.VerdictRefused, board.CodeBusy)
	wantAnswer(t, f.place(3, 0, 12), 3, board.VerdictRefused, board.CodeBusy)

	delayed := f.send(ApplyingIsSlow{Turn: 1, Rules: f.rules})
	for _, session := range []int{1, 2} {
		if o := wantAnswer(t, delayed, session, board.VerdictCharged, board.CodeOK); o.Turn != 1 || o.Sequence != 0 {
			t.Errorf("got %+v, want turn 1 without a sequence", o)
		}
	}
	wantAnswer(t, f.place(4, 0, 11), 4, board.VerdictCharged, board.CodeOK)
	placed := f.send(PlacementApplied{Turn: row.Turn, Sequence: 2, Rules: f.rules})
	for _, session := range []int{1, 2, 4, 9} { // session 9 is registered, so it gets the result too
		wantAnswer(t, placed, session, board.VerdictAccepted, board.CodeOK)
	}
	if n := len(coretest.Only[Answer](placed)); n != 4 {
		t.Errorf("%d answers, want 4", n)
	}
}

func TestUserBounds(t *testing.T) {
	f := newUserFixture(t)
	for i := range waitingRequestsMax {
		if n := len(coretest.Only[Answer](f.place(i, 1, uint64(i)))); n != 0 {
			t.Fatal("answered before the row was loaded")
		}
	}
	wantAnswer(t, f.place(99, 1, 99), 99, board.VerdictRefused, board.CodeBusy)
	wantAnswer(t, f.send(SetBan{User: alice, UntilMs: 1, ReplyTo: ref(98)}), 98, board.VerdictRefused, board.CodeBusy)

	f = loadedFixture(t, store.UserRow{})
	for i := range waitersMax {
		f.place(100+i, 1, 11)
	}
	wantAnswer(t, f.place(99, 1, 11), 99, board.VerdictRefused, board.CodeBusy)
	for i := range SessionsMax + 3 {
		f.send(RegisterSession{User: alice, Session: ref(1000 + i), Rules: f.rules})
	}
	if n := len(f.user.sessions); n != SessionsMax {
		t.Errorf("%d sessions, want %d", n, SessionsMax)
	}
	for i := range bansMax {
		f.send(SetBan{User: alice, UntilMs: int64(i), ReplyTo: ref(50)})
	}
	wantAnswer(t, f.send(SetBan{User: alice, UntilMs: 1, ReplyTo: ref(98)}), 98, board.VerdictRefused, board.CodeBusy)
}

func TestUserReloadAnswersUnknown(t *testing.T) {
	f := loadedFixture(t, store.UserRow{})
	f.recorded(1, 1, 11)
	f.send(SetBan{User: alice, UntilMs: 5, ReplyTo: ref(2)})
	effects := f.send(Reload{Generation: 8})
	if o := wantAnswer(t, effects, 1, board.VerdictUnknown, board.CodeOK); o.Turn != 1 || o.Nonce != 11 {
		t.Errorf("got %+v, want turn 1 and nonce 11", o)
	}
	wantAnswer(t, effects, 2, board.VerdictUnknown, board.CodeOK)
	if request := coretest.One[RequestRow](t, effects); request.Generation != 8 {
		t.Errorf("asked for the row of generation %d, want 8", request.Generation)
	}
	f.place(3, 1, 11)
	if e := f.send(RowLoaded{Generation: 7, Rules: f.rules}); len(e) != 0 {
		t.Fatalf("a row of an earlier generation caused %+v, want nothing", e)
	}
	row := store.UserRow{Turn: 1, Nonce: 11, At: board.Point{X: 5, Y: 6}, Colour: 3, AtMs: f.nowMs, SettingsVersion: 1, Node: 1}
	effects = f.send(RowLoaded{Generation: 8, Row: row, AwaitsBlock: true, Rules: f.rules})
	coretest.None[Answer](t, effects)
	wantAnswer(t, f.send(PlacementApplied{Turn: 1, Sequence: 4, Rules: f.rules}), 3, board.VerdictAccepted, board.CodeOK)
}

// A restarted user actor must not request a second placement while the first is unfinished.
func TestUserTakesOverAnUnfinishedPlacement(t *testing.T) {
	f := newUserFixture(t)
	f.place(1, 1, 11)
	effects := f.send(RowLoaded{Generation: 7, UnrecordedPlacement: &store.OutboxRecord{User: alice, Turn: 1, Nonce: 11}, Rules: f.rules})
	coretest.None[RequestPlacement](t, effects)
	wantAnswer(t, f.place(2, 1, 12), 2, board.VerdictRefused, board.CodeBusy)
	wantAnswer(t, f.send(PlacementRefused{Turn: 1, Code: board.CodeBusy, WaitMs: 5}), 1, board.VerdictRefused, board.CodeBusy)
	coretest.One[RequestPlacement](t, f.place(1, 1, 11))
}

// If the outcome of a commit stays unknown, clients get "unknown" first and the final answer later (I8).
func TestUserAnswersUnknown(t *testing.T) {
	f := loadedFixture(t, store.UserRow{})
	request := coretest.One[RequestPlacement](t, f.place(1, 1, 11))
	if o := wantAnswer(t, f.send(RecordingIsSlow{Turn: 1}), 1, board.VerdictUnknown, board.CodeOK); o.Turn != 1 || o.Nonce != 11 || o.At != request.At {
		t.Errorf("got %+v, want the turn, nonce and tile of the request", o)
	}
	coretest.None[Answer](t, f.send(RecordingIsSlow{Turn: 1}))
	wantAnswer(t, f.place(2, 1, 11), 2, board.VerdictUnknown, board.CodeOK)
	wantAnswer(t, f.place(3, 1, 12), 3, board.VerdictRefused, board.CodeBusy)
	f.send(PlacementRecorded{Row: store.UserRow{Turn: 1, Nonce: 11, At: request.At, AtMs: f.nowMs, SettingsVersion: 1, Node: 1}})
	coretest.None[Answer](t, f.place(4, 1, 11))
	coretest.None[Answer](t, f.send(RecordingIsSlow{Turn: 1})) // too late: it is durable
	placed := f.send(PlacementApplied{Turn: 1, Sequence: 3, Rules: f.rules})
	for _, session := range []int{1, 2, 4} {
		wantAnswer(t, placed, session, board.VerdictAccepted, board.CodeOK)
	}
}

func TestUserRowCannotBeRead(t *testing.T) {
	f := newUserFixture(t)
	coretest.One[RequestRow](t, f.send(RegisterSession{User: alice, Session: ref(9)}))
	f.place(1, 1, 11)
	f.send(SetBan{User: alice, UntilMs: 5, ReplyTo: ref(2)})
	effects := f.send(RowLoaded{Generation: 7, Failed: true, Rules: f.rules})
	wantAnswer(t, effects, 1, board.VerdictRefused, board.CodeStore)
	wantAnswer(t, effects, 2, board.VerdictRefused, board.CodeStore)
	coretest.None[RequestRow](t, effects) // the shard asks again, at its own pace
	effects = f.send(RowLoaded{Generation: 7, Row: lastRow(), Rules: f.rules})
	if s := coretest.One[TellStatus](t, effects).Status; s.Turn != 4 || s.WaitMs != 10_000 {
		t.Errorf("status %+v, want turn 4 and a wait of 10 s", s)
	}
}

// A full shard refuses a second ban at once, while the first one waits for its commit. The user must not stay busy afterwards.
func TestARefusedBanOvertakesAnEarlierOne(t *testing.T) {
	f := loadedFixture(t, store.UserRow{})
	f.send(SetBan{User: alice, UntilMs: 7, ReplyTo: ref(2)})
	f.send(SetBan{User: alice, UntilMs: 8, ReplyTo: ref(3)})
	wantAnswer(t, f.send(BanRefused{To: ref(3), Code: board.CodeBusy}), 3, board.VerdictRefused, board.CodeBusy)
	wantAnswer(t, f.send(BanRecorded{UntilMs: 7, To: ref(2), Rules: f.rules}), 2, board.VerdictAccepted, board.CodeOK)
	coretest.One[RequestPlacement](t, f.place(1, 1, 11))
}

func TestUserBans(t *testing.T) {
	f := loadedFixture(t, store.UserRow{})
	request := coretest.One[RequestPlacement](t, f.place(1, 1, 11))
	if e := f.send(SetBan{User: alice, UntilMs: coretest.StartMs + 99, ReplyTo: ref(2)}); len(e) != 0 {
		t.Fatalf("a ban is written while a placement is on its way: %+v", e)
	}
	row := store.UserRow{Turn: 1, Nonce: 11, At: request.At, Colour: request.Colour, AtMs: f.nowMs, SettingsVersion: 1, Node: 1}
	f.send(PlacementRecorded{Row: row})
	effects := f.send(PlacementApplied{Turn: 1, Sequence: 6, Rules: f.rules})
	row.Sequence = 6
	if ban := coretest.One[RequestBan](t, effects); ban.RowBefore != row || ban.UntilMs != coretest.StartMs+99 {
		t.Fatalf("ban %+v, want it on top of %+v", ban, row)
	}
	f.nowMs += 20_000
	wantAnswer(t, f.place(1, 2, 22), 1, board.VerdictRefused, board.CodeBusy) // until the ban is written

	f.send(SetBan{User: alice, UntilMs: 7, ReplyTo: ref(3)})
	f.send(SetBan{User: alice, UntilMs: coretest.StartMs + 99, ReplyTo: ref(4)})
	coretest.None[Answer](t, f.send(BanRecorded{UntilMs: coretest.StartMs + 99, To: ref(7), Rules: f.rules})) // meant for an earlier actor
	effects = f.send(BanRecorded{UntilMs: coretest.StartMs + 99, To: ref(2), Rules: f.rules})
	wantAnswer(t, effects, 2, board.VerdictAccepted, board.CodeOK)
	if n := len(coretest.Only[Answer](effects)); n != 1 {
		t.Fatalf("%d bans are answered, want only the durable one", n)
	}
	wantAnswer(t, f.send(BanRefused{To: ref(3), Code: board.CodeBusy}), 3, board.VerdictRefused, board.CodeBusy)
	effects = f.send(BanRecorded{UntilMs: coretest.StartMs + 99, To: ref(4), Rules: f.rules})
	wantAnswer(t, effects, 4, board.VerdictAccepted, board.CodeOK)
	if s := coretest.One[TellStatus](t, effects).Status; s.BannedUntil != 0 { // the ban has ended
		t.Errorf("status %+v, want no ban", s)
	}
	coretest.One[RequestPlacement](t, f.place(1, 2, 22))
}

// A restarted actor keeps its mailbox, which may hold an outdated row that the previous core requested.
func TestUserIgnoresRowsOfEarlierInstances(t *testing.T) {
	f := newUserFixture(t)
	f.user = New(alice, coretest.NodeA, 7, 2)
	if request := coretest.One[RequestRow](t, f.place(1, 2, 22)); request.Instance != 2 {
		t.Fatalf("Instance = %d, want 2", request.Instance)
	}
	if effects := f.send(RowLoaded{Generation: 7, Instance: 1, Rules: f.rules}); len(effects) != 0 {
		t.Fatalf("a row for an earlier instance caused %+v, want nothing", effects)
	}
	effects := f.send(RowLoaded{Generation: 7, Instance: 2, Row: lastRow(), Rules: f.rules})
	coretest.None[RequestPlacement](t, effects)
}

func TestUserIdle(t *testing.T) {
	for _, c := range []struct {
		name  string
		setUp func(*userFixture)
		want  bool
	}{
		{"nothing known", func(*userFixture) {}, true},
		{"row asked for", func(f *userFixture) { f.place(1, 1, 1) }, false},
		{"ready", func(f *userFixture) {
			f.place(1, 2, 1)
			f.send(RowLoaded{Generation: 7, Rules: f.rules})
		}, true},
		{"cooling down", func(f *userFixture) {
			f.place(1, 1, 1)
			f.send(RowLoaded{Generation: 7, Row: lastRow(), Rules: f.rules})
		}, true},
		{"placing", func(f *userFixture) {
			f.place(1, 1, 1)
			f.send(RowLoaded{Generation: 7, Rules: f.rules})
		}, false},
		{"a session", func(f *userFixture) {
			f.send(RegisterSession{User: alice, Session: ref(1)})
			f.send(RowLoaded{Generation: 7, Rules: f.rules})
		}, true}, // the shard keeps the session
		{"a session that left", func(f *userFixture) {
			f.send(RegisterSession{User: alice, Session: ref(1)})
			f.send(RowLoaded{Generation: 7, Rules: f.rules})
			f.send(ForgetSession{User: alice, Session: ref(1)})
		}, true},
		{"a ban", func(f *userFixture) {
			f.send(SetBan{User: alice, UntilMs: 1, ReplyTo: ref(1)})
			f.send(RowLoaded{Generation: 7, Rules: f.rules})
		}, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := newUserFixture(t)
			c.setUp(f)
			if got := coretest.One[IdleReply](t, f.send(CheckIdle{MessageCount: 4})); got.Idle != c.want || got.MessageCount != 4 {
				t.Errorf("idle %+v, want %v", got, c.want)
			}
		})
	}
}

// TestUserLeaves: a stopping actor forwards the requests that wait for its row, and refuses those that were forwarded before.
func TestUserLeaves(t *testing.T) {
	u := New("user", partition.Node{ID: 1, Address: "a:1"}, 1, 1)
	for i, forwarded := range []bool{false, true} {
		u.Receive(0, PlaceTile{Request: board.PlaceRequest{User: "user", Turn: 1, Nonce: uint64(i)}, ReplyTo: SessionRef{Session: 1}, NoForward: forwarded})
	}
	toForward, effects := u.Leave()
	if len(toForward) != 1 || !toForward[0].(PlaceTile).NoForward || toForward[0].(PlaceTile).Request.Nonce != 0 {
		t.Errorf("forwarded %+v, want only the first request, marked", toForward)
	}
	if len(effects) != 1 || effects[0].(Answer).Outcome.Code != board.CodeBusy || effects[0].(Answer).Outcome.Nonce != 1 {
		t.Errorf("got %+v, want busy for the second request", effects)
	}
	if toForward, effects = u.Leave(); len(toForward)+len(effects) != 0 {
		t.Errorf("a second Leave returned %+v and %+v, want nothing", toForward, effects)
	}
}
