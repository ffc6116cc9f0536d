package history_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// hostedEvent is an event whose host changes the settings.
type hostedEvent struct {
	*historytest.Event
	settings board.SettingsRecord
}

func (e *hostedEvent) currentSettings() board.SettingsRecord { return e.settings }

// set stores the next version of the settings, and returns its time.
func (e *hostedEvent) set(change func(*board.Settings)) int64 {
	e.NowMs++
	e.settings.Version = must(e.Store.Head(e.T.Context(), store.Settings())).Version + 1
	e.settings.AtMs = e.NowMs
	change(&e.settings.Settings)
	e.Commit(store.Settings(), store.Row{Value: must(store.EncodeSettings(e.settings))})
	return e.NowMs
}

// The step in capitals is the closing.
func TestWhenAnEventHasClosed(t *testing.T) {
	for _, steps := range []string{
		"open", "open pause", "close", "open close plan", "open close open", "open close pause",
		"open CLOSE", "open pause CLOSE", "open CLOSE shrink", "open CLOSE plan cancel", "open close open CLOSE",
		"open close next", "open close next pause close", "open close next open CLOSE",
	} {
		synctest.Test(t, func(t *testing.T) {
			c := &hostedEvent{historytest.NewEvent(t, mem.New()), board.SettingsRecord{Settings: board.DefaultSettings()}}
			event, wantMs := history.NewCurrentEvent(c.Store, c.currentSettings), int64(0)
			var closing *board.SettingsRecord
			for step := range strings.FieldsSeq(steps) {
				if step == "next" {
					c.Run(store.Job{Clears: true, Rect: stage, EndsEvent: 1})
				} else if atMs := c.set(historytest.HostsSteps[strings.ToLower(step)]); step == "CLOSE" {
					wantMs = atMs
				}
				time.Sleep(time.Second)
				closing = must(event.Closing(t.Context()))
			}
			if closing == nil && wantMs != 0 || closing != nil && closing.AtMs != wantMs {
				t.Errorf("%s: got %+v, want a closing at %d", steps, closing, wantMs)
			}
		})
	}
}

// A history that is imported with --frozen has an ending and an atlas. A picture must stay the start of an event.
func TestOnlyAnImportedHistoryHasClosed(t *testing.T) {
	for source, want := range map[string]bool{"1 files of 2017": true, "a picture": false} {
		settings := board.SettingsRecord{Settings: board.DefaultSettings(), Why: "import 7: 2 placements of " + source}
		c := &hostedEvent{historytest.NewEvent(t, mem.New()), settings}
		c.set(func(s *board.Settings) { s.State, s.Frozen = board.StateLoading, true })
		loadedMs := c.set(func(s *board.Settings) { s.State = board.StateLoaded })
		closing := must(history.NewCurrentEvent(c.Store, c.currentSettings).Closing(t.Context()))
		if (closing != nil) != want || want && closing.AtMs != loadedMs {
			t.Errorf("%s: got the closing %+v", source, closing)
		}
	}
}
