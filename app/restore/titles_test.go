package restore

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// unfinished returns a board in its first event, which began at the time 1.
func unfinished(t *testing.T) store.Store {
	st := mem.New()
	must(t, st.Create(t.Context(), store.Meta{Format: store.FormatVersion, Shards: board.UserShards, CreatedAtMs: 1}))
	first := board.SettingsRecord{Settings: board.DefaultSettings()}
	first.Width, first.Height = 20, 20
	must(t, commitSettings(t.Context(), st, first))
	return st
}

// finishedWith returns a board whose first event has an end job of its own, and these corrections.
// It needs virtual time.
func finishedWith(t *testing.T, changes ...board.EventCorrection) store.Store {
	st := unfinished(t)
	withServices(t, st, func(services *app.Offline) {
		time.Sleep(time.Second)
		_, err := services.Moderation.EndEvent(t.Context(), 1, "host", "")
		must(t, err)
		must(t, services.Moderation.FinishRestore(t.Context()))
		for _, change := range changes {
			must(t, services.Moderation.CorrectEvent(t.Context(), 1, change, "host", ""))
		}
	})
	return st
}

func keepFrom(t *testing.T, target, replaced store.Store) (report Report) {
	t.Helper()
	must(t, keepProtections(t.Context(), target, []newerBoard{{Store: replaced, isReplaced: true}}, &report, quiet))
	return report
}

func wantTitle(t *testing.T, st store.Store, want string) {
	t.Helper()
	got := ""
	if title := firstCorrection(t, st).Title; title != nil {
		got = *title
	}
	if got != want {
		t.Errorf("got the corrected title %q, want %q", got, want)
	}
}

// A host may have taken a pupil's name out of the title. The backup has ended the same event with another job.
func TestTheNewestTitleOfAnEventIsKept(t *testing.T) {
	for backupIsNewer, want := range map[bool]string{false: "[hidden or corrected events: 1] []", true: "[] []"} {
		inVirtualTime(t, func(t *testing.T) {
			target := finishedWith(t, board.EventCorrection{Title: new("older")})
			replaced := finishedWith(t, board.EventCorrection{Title: new("newer")})
			if backupIsNewer {
				target, replaced = replaced, target
			}
			report := keepFrom(t, target, replaced)
			wantTitle(t, target, "newer")
			if got := fmt.Sprint(report.Kept(), report.Notes); got != want {
				t.Errorf("got the report %s, want %s", got, want)
			}
		})
	}
}

// An earlier restore has left the title out, and the event went on. The title may no longer fit.
func TestATitleThatNoBoardShowsIsReportedOnce(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		target, replaced := finishedWith(t), unfinished(t)
		keepFrom(t, replaced, finishedWith(t, board.EventCorrection{Title: new("left out")}))
		for _, want := range []int{1, 0} {
			notes := keepFrom(t, target, replaced).Notes
			wantTitle(t, target, "")
			if strings.Count(fmt.Sprint(notes), `"left out"`) != want {
				t.Errorf("got the notes %q, want %d about the title", notes, want)
			}
		}
	})
}

// The backup's event may have tiles that the host has never made public.
func TestAKeptTitleDoesNotShowAHiddenEvent(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		target := finishedWith(t, board.EventCorrection{Hidden: new(true)})
		keepFrom(t, target, finishedWith(t, board.EventCorrection{Title: new("newer"), Hidden: new(false)}))
		wantTitle(t, target, "newer")
		if !*firstCorrection(t, target).Hidden {
			t.Error("the event is public")
		}
	})
}
