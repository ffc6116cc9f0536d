package user

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// TestTheLargestBansFitACommit: all bans that wait go into one commit, however long their reasons are.
func TestTheLargestBansFitACommit(t *testing.T) {
	r := newShardRig(t)
	for i := range shardBansMax {
		user := board.UserID(fmt.Sprintf("%s%02d", strings.Repeat("u", board.UserBytesMax-2), i))
		largest := store.UserRow{
			Turn: math.MaxUint64, Nonce: math.MaxUint64, At: board.Point{X: board.SideMax - 1, Y: board.SideMax - 1}, AtMs: math.MinInt64,
			SettingsVersion: math.MaxUint64, Node: math.MaxUint64, Sequence: math.MaxUint64,
			Newest: board.Entry{Block: board.NewBlockID(99, 99), Version: math.MaxUint64},
		}
		note := &store.BanNote{By: user, Why: strings.Repeat("w", board.WhyBytesMax), AtMs: math.MinInt64}
		r.user(RequestBan{User: user, Generation: r.shard.Generation(), UntilMs: math.MinInt64, Note: note, To: ref(i + 1), Before: largest})
	}
	effects := r.commit()
	for i := range shardBansMax {
		user := board.UserID(fmt.Sprintf("%s%02d", strings.Repeat("u", board.UserBytesMax-2), i))
		if m := coretest.Only[BanWritten](sentTo(user, effects)); len(m) != 1 || r.row(user).BanNote == nil || r.row(user).BanNote.By != user {
			t.Fatalf("ban %d: got %+v and row %+v, want it written with its note", i, m, r.row(user))
		}
	}
}

func TestShardWritesBans(t *testing.T) {
	r := newShardRig(t)
	ban := func(user board.UserID, untilMs int64) []ShardEffect {
		return r.user(RequestBan{User: user, Generation: r.shard.Generation(), UntilMs: untilMs, To: ref(int(untilMs)), Before: r.row(user)})
	}
	for i := range shardBansMax {
		ban(someone(i), int64(i+1))
	}
	if m := coretest.One[BanRefused](t, sentTo(alice, ban(alice, 7))); m.To != ref(7) || m.Code != board.CodeBusy {
		t.Fatalf("beyond %d bans: got %+v, want busy", shardBansMax, m)
	}
	effects := r.commit()
	for i := range shardBansMax {
		if m := coretest.One[BanWritten](t, sentTo(someone(i), effects)); m.To != ref(i+1) || r.row(someone(i)).BannedUntilMs != int64(i+1) {
			t.Fatalf("ban %d: got %+v, want it written and answered", i, m)
		}
	}
	// A ban goes on top of the user's pending placement, and the removal keeps it.
	r.ask(alice, inBlock(0))
	r.commit()
	row := r.row(alice)
	ban(alice, 9)
	r.commit()
	if row.BannedUntilMs = 9; r.row(alice) != row {
		t.Fatalf("row %+v, want %+v", r.row(alice), row)
	}
	r.placed(r.open()...)
	r.commitRemovals()
	if row.Sequence = 1; r.row(alice) != row || len(r.open()) != 0 {
		t.Errorf("row %+v, want %+v", r.row(alice), row)
	}
}
