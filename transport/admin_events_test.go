package transport

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/transport/problem"
)

// slowJobs reports every job as unfinished until done is set.
type slowJobs struct {
	operations
	done *atomic.Bool
}

func (s slowJobs) Jobs(ctx context.Context) ([]board.Job, error) {
	jobs, err := s.operations.Jobs(ctx)
	for i := range jobs {
		jobs[i].Done = s.done.Load()
	}
	return jobs, err
}

// Guests would lose their first tiles if the board opened before the clear has passed.
func TestNextEventOpensAfterItsClear(t *testing.T) {
	var done atomic.Bool
	h := startReal(t, nil, func(c *app.Config) { c.Operator = slowJobs{c.Operator.(operations), &done} })
	wantStatus(t, "the next event", h.admin("POST", "/admin/v1/next-event", `{"ends":1}`), 202)
	open := fmt.Sprintf(`{"base":%d,"patch":{"frozen":false}}`, h.settings().Version)
	wantProblem(t, "opening early", h.admin("PUT", "/admin/v1/settings", open), 409, problem.Refused)
	plan := fmt.Sprintf(`{"base":%d,"plan_add":[{"at_ms":%d,"patch":{"frozen":false}}]}`, h.settings().Version, time.Now().UnixMilli()+60_000)
	wantProblem(t, "planning the opening early", h.admin("PUT", "/admin/v1/settings", plan), 409, problem.Refused)
	wantProblem(t, "ending another event meanwhile", h.admin("POST", "/admin/v1/next-event", `{"ends":2}`), 409, problem.Refused)
	done.Store(true)
	wantStatus(t, "opening afterwards", h.admin("PUT", "/admin/v1/settings", open), 200)
}

// A node of 0.3.0 would serve a hidden event, and would end a rollback at the start of its event. Previews must not promise more.
func TestFinishedEventsDuringAnUpgrade(t *testing.T) {
	gate := &feature.Gate{}
	gate.SetMembers([]feature.Node{{Address: olderAddress, Level: 1}})
	h := startReal(t, nil, func(c *app.Config) { c.Gate = gate })
	h.paintAs(h.join("bob"), 1, 2)
	paintedMs := time.Now().UnixMilli()
	eventually(t, "a later millisecond", func() bool { return time.Now().UnixMilli() > paintedMs })
	wantStatus(t, "the next event", h.admin("POST", "/admin/v1/next-event", `{"ends":1}`), 202)
	wantPreviews := func(events string) {
		t.Helper()
		for _, path := range []string{"/admin/v1/rollback", "/admin/v1/removals"} {
			wantContain(t, string(h.admin("POST", path, `{"users":["bob"],"since_ms":7,"dry_run":true}`).body), events)
		}
	}
	wantPreviews(`"events":[{"number":1,"placements":0,"left_out":true}]`)
	wantProblem(t, "hiding early", h.admin("POST", "/admin/v1/finished-events/1", `{"hidden":true}`), 409, problem.Refused)

	gate.SetMembers([]feature.Node{{Address: olderAddress, Level: feature.Level()}})
	wantPreviews(`"events":[{"number":1,"placements":1}]`)
	before := h.upgradeReport().Level
	wantStatus(t, "hiding", h.admin("POST", "/admin/v1/finished-events/1", `{"hidden":true}`), 200)
	if after := h.upgradeReport().Level; before != 1 || after != 2 {
		t.Errorf("the level went from %d to %d, want from 1 to 2", before, after)
	}
}
