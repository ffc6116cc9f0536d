package user

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// The answers and status messages that a user sends to sessions.

// unknown returns the answer for a placement whose outcome is not known. The client retries it with the same turn and
// nonce.
func (p *placing) unknown() board.PlaceOutcome {
	return board.PlaceOutcome{
		Verdict: board.VerdictUnknown, Turn: p.turn, Nonce: p.nonce, At: p.at, Colour: p.colour, WaitMs: BusyRetryMs,
	}
}

func (u *User) answer(to SessionRef, o board.PlaceOutcome) {
	u.emit(Answer{To: to, Outcome: o})
}

// answerAll answers every session that waits for the unfinished placement.
func (u *User) answerAll(o board.PlaceOutcome) {
	for _, to := range u.placing.waiters {
		u.answer(to, o)
	}
}

// refuse refuses a request that cannot be handled now.
func (u *User) refuse(m Message, code board.Code, waitMs int64) {
	switch m := m.(type) {
	case PlaceTile:
		u.answer(m.ReplyTo, u.refusal(m.Request, code, waitMs))
	case SetBan:
		u.answer(m.ReplyTo, board.PlaceOutcome{Verdict: board.VerdictRefused, Code: code, WaitMs: waitMs})
	default: // nobody waits for an answer
	}
}

func (u *User) refusal(r board.PlaceRequest, code board.Code, waitMs int64) board.PlaceOutcome {
	turn := r.Turn
	if turn == 0 { // the request names no turn
		turn = u.nextTurn()
	}
	o := board.PlaceOutcome{
		Verdict: board.VerdictRefused, Code: code, Turn: turn, Nonce: r.Nonce, At: r.At, Colour: r.Colour,
		WaitMs: waitMs,
	}
	if u.loaded {
		o.NextTurn = u.nextTurn()
	}
	return o
}

// acceptedOutcome returns the answer "accepted" for the placement in the user's row.
func (u *User) acceptedOutcome(wallMs int64, rules *partition.Rules) board.PlaceOutcome {
	status := u.status(wallMs, rules)
	return board.PlaceOutcome{
		Verdict: board.VerdictAccepted, Turn: u.row.Turn, Nonce: u.row.Nonce, At: u.row.At, Colour: u.row.Colour,
		Chunk: u.row.At.Chunk(), Sequence: u.row.Sequence,
		WaitMs: status.WaitMs, NextTurn: status.Turn, Turns: status.Turns,
	}
}

// chargedOutcome returns the answer "charged" for the placement in the user's row, which has no sequence number yet.
func (u *User) chargedOutcome(wallMs int64, rules *partition.Rules) board.PlaceOutcome {
	o := u.acceptedOutcome(wallMs, rules)
	o.Verdict = board.VerdictCharged
	o.Chunk = 0
	o.Sequence = 0
	return o
}

func (u *User) status(wallMs int64, rules *partition.Rules) board.UserStatus {
	return Status(wallMs, u.id, &u.row, rules, u.node)
}

// Status returns the status of the user with this row.
func Status(
	wallMs int64, id board.UserID, row *store.UserRow, rules *partition.Rules, node partition.Node,
) board.UserStatus {
	turns, _ := TurnsAt(wallMs, row, rules, node)
	s := board.UserStatus{User: id, Turn: row.Turn + 1, WaitMs: turns.WaitMs()}
	if rules.Settings().SavesTurns() {
		s.Turns = turns
	}
	if row.BannedUntilMs > wallMs {
		s.BannedUntil = row.BannedUntilMs
	}
	return s
}

func (u *User) sendStatusToAll(wallMs int64, rules *partition.Rules) {
	status := u.status(wallMs, rules)
	u.waitEndsMs = wallMs + status.WaitMs
	for _, s := range u.sessions {
		u.emit(TellStatus{To: s, Status: status})
	}
}

// UnknownInsteadOf returns the outcome "unknown" for a refused placement, which makes the client retry soon.
// colour is the requested colour.
func UnknownInsteadOf(refusal board.PlaceOutcome, colour board.Colour) board.PlaceOutcome {
	return board.PlaceOutcome{
		Verdict: board.VerdictUnknown, Turn: refusal.Turn, Nonce: refusal.Nonce, At: refusal.At, Colour: colour,
		WaitMs: min(refusal.WaitMs, BusyRetryMs),
	}
}
