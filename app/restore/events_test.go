package restore

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/corrections"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// 0.4.0 stores no start with a correction. An event that it has hidden must stay hidden too.
func TestTheStartOfAnOldCorrectionComesFromItsJob(t *testing.T) {
	hiding := func(endJob string) (c corrections.Correction) {
		c.EndJob, c.Hidden = endJob, new(true)
		return c
	}
	got := lastHideOrShowByStart([]corrections.Correction{hiding("known"), hiding("before a reset")}, eventStarts{"known": 7})
	if len(got) != 1 || got[7].EndJob != "known" {
		t.Errorf("got %+v, want only the event that began at 7", got)
	}
}

// withServices runs a stopped board while it calls use.
func withServices(t *testing.T, st store.Store, use func(*app.Offline)) {
	t.Helper()
	config := actors.DefaultConfig()
	config.Node = actors.Node{ID: 1, Address: ownerAddress, Incarnation: 1}
	config.Store, config.Logger, config.Metrics = st, quiet, prometheus.NewRegistry()
	system, err := actors.Start(t.Context(), config)
	must(t, err)
	defer system.Stop(t.Context())
	services, err := app.OpenOffline(t.Context(), app.Config{
		Store: st, Reader: system.Reader, Operator: system.Operator, Log: quiet,
		Owner: store.Owner{Address: ownerAddress, Incarnation: 1},
	})
	must(t, err)
	defer services.Close()
	use(services)
}

// firstCorrection returns what hosts have corrected about the first event of a stopped board.
func firstCorrection(t *testing.T, st store.Store) (c board.EventCorrection) {
	t.Helper()
	events, err := readEvents(t.Context(), st)
	must(t, err)
	withServices(t, st, func(s *app.Offline) { c = s.People.Corrections.EventCorrection(events[0].endJob) })
	return c
}

// hideFirstEvent ends the first event of a stopped board, and hides it.
func hideFirstEvent(t *testing.T, st store.Store) {
	t.Helper()
	var hiding corrections.Correction
	hiding.By = "op"
	k := keeper{report: &Report{}}
	withServices(t, st, func(s *app.Offline) { must(t, k.endAndHide(t.Context(), s, event{number: 1}, hiding)) })
}

// Ending the hidden event removes the kept plan, so the restore adds it twice. The operator must read of one plan.
func TestAPlanCountsOnceIfTheRestoreEndsAnEvent(t *testing.T) {
	st, result := restoreOver(t, nothing, func(st *pebble.Store) {
		hideFirstEvent(t, st)
		addVersions(t, st, func(r *board.SettingsRecord) {
			patch := patchOf(`"protected":[{"width":2,"height":2}]`)
			r.AddPlan(board.PlannedChange{ID: "3", AtMs: time.Now().Add(time.Hour).UnixMilli(), Patch: patch})
		})
	})
	settings, err := newestSettings(t.Context(), st)
	must(t, err)
	if len(settings.Plan) != 1 || result.Counts[Plans] != 1 || result.Counts[HiddenEvents] != 1 {
		t.Errorf("got %d plans and the report %q, want 1 plan and 1 hidden event", len(settings.Plan), result.Kept())
	}
}
