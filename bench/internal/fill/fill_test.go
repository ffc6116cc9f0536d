package fill

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/verify"
	"github.com/placed-board/placed/store"
)

// A board that no node could have written would make the rehearsal's figures worthless.
func TestPaintedBoardPassesVerify(t *testing.T) {
	h := NewHistory(Size{Side: 300, Colours: 16, Players: 3000, Placements: cycleLength + 500, EndMs: time.Now().UnixMilli()})
	settings := board.DefaultSettings()
	settings.CooldownMs = BusiestEvery.Milliseconds() - 1 // times are rounded
	options := verify.Options{Settings: func(context.Context) ([]board.SettingsRecord, error) {
		return []board.SettingsRecord{{Settings: settings}}, nil
	}}
	err := Location{DataDir: t.TempDir()}.Use(t.Context(), func(st store.Loader) error {
		if err := st.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1, Shards: board.UserShards}); err != nil {
			return err
		}
		if err := Paint(t.Context(), st, h, t.TempDir(), func(string) {}); err != nil {
			return err
		}
		report, err := verify.Board(t.Context(), st, options)
		if report.Count > 0 || int64(report.Placements) != h.Placements || report.Commits != report.Placements || report.Users != h.Players {
			t.Errorf("got %+v, want %d placements and commits by %d users, and no violations", report, h.Placements, h.Players)
		}
		if err := Paint(t.Context(), st, h, t.TempDir(), func(string) {}); err == nil || !strings.Contains(err.Error(), "not empty") {
			t.Errorf("second fill: got %v, want an error that the board is not empty", err)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
