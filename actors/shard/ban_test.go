package shard

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// TestTheLargestBansFitACommit: all bans that wait go into one commit, however long their reasons are.
func TestTheLargestBansFitACommit(t *testing.T) {
	f := newFixture(t)
	for i := range bansMax {
		userID := board.UserID(fmt.Sprintf("%s%02d", strings.Repeat("u", board.UserBytesMax-2), i))
		largest := store.UserRow{
			Turn: math.MaxUint64, Nonce: math.MaxUint64, At: board.Point{X: board.SideMax - 1, Y: board.SideMax - 1}, AtMs: math.MinInt64,
			SettingsVersion: math.MaxUint64, Node: math.MaxUint64, Sequence: math.MaxUint64,
			LastApplied: board.CommitRef{Block: board.NewBlockID(99, 99), Version: math.MaxUint64},
		}
		note := &store.BanNote{By: userID, Why: strings.Repeat("w", board.WhyBytesMax), AtMs: math.MinInt64}
		f.fromUser(user.RequestBan{User: userID, Generation: f.shard.Generation(), UntilMs: math.MinInt64, Note: note, To: ref(i + 1), RowBefore: largest})
	}
	effects := f.commit()
	for i := range bansMax {
		userID := board.UserID(fmt.Sprintf("%s%02d", strings.Repeat("u", board.UserBytesMax-2), i))
		if m := coretest.Only[user.BanRecorded](sentTo(userID, effects)); len(m) != 1 || f.row(userID).BanNote == nil || f.row(userID).BanNote.By != userID {
			t.Fatalf("ban %d: got %+v and row %+v, want it written with its note", i, m, f.row(userID))
		}
	}
}

func TestShardWritesBans(t *testing.T) {
	f := newFixture(t)
	ban := func(userID board.UserID, untilMs int64) []Effect {
		return f.fromUser(user.RequestBan{User: userID, Generation: f.shard.Generation(), UntilMs: untilMs, To: ref(int(untilMs)), RowBefore: f.row(userID)})
	}
	for i := range bansMax {
		ban(nthUser(i), int64(i+1))
	}
	if m := coretest.One[user.BanRefused](t, sentTo(alice, ban(alice, 7))); m.To != ref(7) || m.Code != board.CodeBusy {
		t.Fatalf("beyond %d bans: got %+v, want busy", bansMax, m)
	}
	effects := f.commit()
	for i := range bansMax {
		if m := coretest.One[user.BanRecorded](t, sentTo(nthUser(i), effects)); m.To != ref(i+1) || f.row(nthUser(i)).BannedUntilMs != int64(i+1) {
			t.Fatalf("ban %d: got %+v, want it written and answered", i, m)
		}
	}
	// A ban goes on top of the user's pending placement, and the removal keeps it.
	f.request(alice, inBlock(0))
	f.commit()
	row := f.row(alice)
	ban(alice, 9)
	f.commit()
	if row.BannedUntilMs = 9; f.row(alice) != row {
		t.Fatalf("row %+v, want %+v", f.row(alice), row)
	}
	f.confirm(f.outbox()...)
	f.commitRemovals()
	if row.Sequence = 1; f.row(alice) != row || len(f.outbox()) != 0 {
		t.Errorf("row %+v, want %+v", f.row(alice), row)
	}
}
