package user

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

const alice, bob board.UserID = "alice", "bob"

func ref(session int) SessionRef {
	return SessionRef{Node: "a:1", Session: wire.SessionID(session)}
}

// userFixture is a user core with the time and the rules of its messages.
type userFixture struct {
	t     *testing.T
	user  *User
	nowMs int64
	rules *partition.Rules
}

func newUserFixture(t *testing.T) *userFixture {
	return &userFixture{t: t, user: New(alice, coretest.NodeA, 7, 0), nowMs: coretest.StartMs, rules: coretest.Rules(nil, nil)}
}

// loadedFixture is a user whose row is loaded.
func loadedFixture(t *testing.T, row store.UserRow) *userFixture {
	f := newUserFixture(t)
	f.send(RegisterSession{User: alice, Session: ref(9)})
	f.send(RowLoaded{Generation: 7, Row: row, Rules: f.rules})
	return f
}

func (f *userFixture) send(m Message) []Effect { return slices.Clone(f.user.Receive(f.nowMs, m)) }

func (f *userFixture) place(session int, turn, nonce uint64) []Effect {
	return f.placeAt(session, turn, nonce, board.Point{X: 5, Y: 6}, 3)
}

func (f *userFixture) placeAt(session int, turn, nonce uint64, at board.Point, colour board.Colour) []Effect {
	return f.send(PlaceTile{
		Request: board.PlaceRequest{User: alice, Turn: turn, Nonce: nonce, At: at, Colour: colour}, ReplyTo: ref(session), Rules: f.rules,
	})
}

// recorded places a tile up to the moment when the shard has recorded it, and returns the user's new row.
func (f *userFixture) recorded(session int, turn, nonce uint64) store.UserRow {
	f.t.Helper()
	request := coretest.One[RequestPlacement](f.t, f.place(session, turn, nonce))
	row := store.UserRow{
		Turn: request.Turn, Nonce: request.Nonce, At: request.At, Colour: request.Colour, AtMs: f.nowMs, SettingsVersion: f.rules.Version(), Node: coretest.NodeA.ID,
		Ban: request.RowBefore.Ban,
	}
	f.send(PlacementRecorded{Row: row})
	return row
}

// accepted brings a placement onto the board.
func (f *userFixture) accepted(session int, turn, nonce, sequence uint64) {
	f.t.Helper()
	row := f.recorded(session, turn, nonce)
	f.send(PlacementApplied{Turn: row.Turn, Sequence: sequence, Rules: f.rules})
}

func wantAnswer(t *testing.T, effects []Effect, session int, verdict board.Verdict, code board.Code) board.PlaceOutcome {
	t.Helper()
	for _, a := range coretest.Only[Answer](effects) {
		if a.To == ref(session) {
			if a.Outcome.Verdict != verdict || a.Outcome.Code != code {
				t.Fatalf("session %d got %v %v, want %v %v", session, a.Outcome.Verdict, a.Outcome.Code, verdict, code)
			}
			return a.Outcome
		}
	}
	t.Fatalf("session %d got no answer in %+v", session, effects)
	return board.PlaceOutcome{}
}

// lastRow is the row of a user who placed its third tile at the start.
func lastRow() store.UserRow {
	return store.UserRow{
		Turn: 3, Nonce: 33, At: board.Point{X: 1, Y: 1}, Colour: 2, AtMs: coretest.StartMs, SettingsVersion: 1, Node: coretest.NodeA.ID, Sequence: 8,
	}
}
