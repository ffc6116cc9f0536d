package user

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// How a user handles bans.

// unrecordedBan is a ban that is not recorded yet.
//
// Bans and placements both rewrite the user's row, so they never overlap. The core requests a ban only when no
// placement is unfinished, and starts no placement until the shard has answered the ban.
type unrecordedBan struct {
	to        SessionRef // who waits for the answer
	ban       store.Ban
	isUpkeep  bool // see SetBan.Upkeep
	requested bool // RequestBan was sent
}

// requestBans asks the shard to record the waiting bans. While a placement is unfinished, the bans wait for endPlacing.
func (u *User) requestBans() {
	if u.placing != nil {
		return
	}
	for i := range u.bans {
		if b := &u.bans[i]; !b.requested {
			b.requested = true
			u.emit(RequestBan{
				User: u.id, Generation: u.generation, UntilMs: b.ban.BannedUntilMs, Note: b.ban.BanNote,
				To: b.to, RowBefore: u.row, Upkeep: b.isUpkeep,
			})
		}
	}
}

func (u *User) banRecorded(wallMs int64, m BanRecorded) {
	if !u.loaded {
		return // the row that is being read will include the ban
	}
	u.row.Ban = store.Ban{BannedUntilMs: m.UntilMs, BanNote: m.Note}
	u.answerBan(m.To, board.PlaceOutcome{Verdict: board.VerdictAccepted})
	u.sendStatusToAll(wallMs, m.Rules)
}

// answerBan answers and forgets the ban that a session has requested. It searches by session, because the shard may
// refuse a later ban before it commits an earlier ban. It ignores bans that an earlier actor of this user requested.
func (u *User) answerBan(to SessionRef, o board.PlaceOutcome) {
	if i := slices.IndexFunc(u.bans, func(b unrecordedBan) bool { return b.requested && b.to == to }); i >= 0 {
		u.answer(to, o)
		u.bans = slices.Delete(u.bans, i, i+1)
	}
}
