package transport

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
)

func (f *fakeSystem) SettingsHistory(context.Context) ([]board.SettingsRecord, error) {
	return []board.SettingsRecord{f.Settings()}, nil
}

func (f *fakeSystem) ChangeSettings(_ context.Context, base uint64, next board.Settings, by, why string) (board.SettingsRecord, error) {
	if f.change != nil {
		if err := f.change(base, next); err != nil {
			return board.SettingsRecord{}, err
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if base != f.settings.Version {
		return board.SettingsRecord{}, board.ErrConflict
	}
	next.Version = base + 1
	f.settings = board.SettingsRecord{Settings: next, By: by, Why: why, AtMs: 1}
	return f.settings, nil
}

func (f *fakeSystem) Ban(_ context.Context, b board.Ban) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.adminErr != nil {
		return f.adminErr
	}
	f.bans = append(f.bans, strings.TrimSuffix(fmt.Sprintf("%s %d %s %s %s", b.User, b.UntilMs, b.By, b.Why, b.Reason), " "))
	return nil
}

// KnownUser reports true for everybody, unless the test sets known.
func (f *fakeSystem) KnownUser(_ context.Context, user board.UserID) (bool, error) {
	return f.known == nil || slices.Contains(f.known, user), nil
}

func (f *fakeSystem) FindUsers(_ context.Context, match func(board.UserID) bool, limit int) ([]board.UserID, error) {
	var found []board.UserID
	for _, user := range f.known {
		if len(found) < limit && match(user) {
			found = append(found, user)
		}
	}
	return found, nil
}

func (f *fakeSystem) Bans(context.Context) ([]board.Ban, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return []board.Ban{{User: "ann", UntilMs: 5, By: "zoe", Why: "spam", AtMs: 1}}, f.adminErr
}

func (f *fakeSystem) Clear(_ context.Context, rect board.Rect, by, why string) (board.Job, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	job := board.Job{ID: "1", Kind: "clear", By: by, Why: why, Rect: rect}
	f.jobs = append(f.jobs, job)
	return job, nil
}

func (f *fakeSystem) PlanClear(_ context.Context, rect board.Rect, by, why string) (board.RollbackPlan, error) {
	return board.RollbackPlan{Job: board.Job{Kind: "clear", By: by, Why: why, Rect: rect}, Tiles: 5}, f.adminErr
}

func (f *fakeSystem) Rollback(_ context.Context, j board.Job) (board.Job, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.adminErr != nil {
		return j, f.adminErr
	}
	j.ID, j.Kind = "2", "rollback"
	f.jobs = append(f.jobs, j)
	return j, nil
}

func (f *fakeSystem) PlanRollback(_ context.Context, j board.Job) (board.RollbackPlan, error) {
	return board.RollbackPlan{
		Job: j, Tiles: 3, Placements: 4, Picture: board.Rect{X: 1, Y: 2, Width: 2, Height: 1}, Colours: []board.Colour{5, 200},
	}, f.adminErr
}

func (f *fakeSystem) Painters(context.Context, board.Rect, int64) (board.Painters, error) {
	return board.Painters{Placements: 1, People: []board.Painter{{User: "ann", Tiles: 1, Placements: 1}}}, f.adminErr
}

func (f *fakeSystem) Jobs(context.Context) ([]board.Job, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.jobs, nil
}

func (f *fakeSystem) Status(context.Context) board.Status {
	return board.Status{Version: "test", Readiness: f.ready}
}

func (f *fakeSystem) Cluster(context.Context) board.ClusterReport {
	return board.ClusterReport{Node: "h:1", Members: []board.NodeReport{{Address: "h:1", Incarnation: "1", Serving: true}}}
}

func (f *fakeSystem) Regions(context.Context) []board.RegionReport {
	return []board.RegionReport{{Rect: board.Rect{Width: 100, Height: 100}, Owner: "h:1", Placements: 3, PerSecond: 0.5}}
}

func (f *fakeSystem) OthersServe() bool { return f.othersServe.Load() }

func (f *fakeSystem) Verify(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error) {
	if f.verify != nil {
		return f.verify(ctx, progress)
	}
	return board.VerifyReport{}, errors.New("no journals")
}

// Backup implements Maintenance.
func (f *fakeSystem) Backup(_ context.Context, w io.Writer) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.adminErr != nil {
		return f.adminErr
	}
	if _, err := w.Write(append([]byte("tar"), f.archive...)); err != nil {
		return err
	}
	return f.archiveErr
}

// Reset implements Maintenance.
func (f *fakeSystem) Reset(_ context.Context, by, why string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.resets = append(f.resets, by+" "+why)
	return f.adminErr
}
