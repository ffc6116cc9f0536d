package client

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/placed-board/placed/board"
)

// Admin is a client of a node's admin API. Error responses are returned as a wrapped *Problem.
type Admin struct {
	URL        string // of the admin listener, as "http://localhost:8081"
	Token      string // sent as a bearer token
	By         string // the operator's name, for the audit trail
	HTTPClient *http.Client
}

// SettingsPatch names the settings to change; nil fields stay as they are. Lists are replaced as a whole.
type SettingsPatch = board.SettingsPatch

// PlannedChange is a scheduled change of settings.
type PlannedChange struct {
	AtMs  int64         `json:"at_ms"` // Unix milliseconds
	Patch SettingsPatch `json:"patch"`
}

// SettingsChange is a request for the next version of the settings.
type SettingsChange struct {
	Base       uint64          `json:"base"`            // the version that the change is based on
	Patch      *SettingsPatch  `json:"patch,omitempty"` // applied immediately; may be nil
	PlanAdd    []PlannedChange `json:"plan_add,omitempty"`
	PlanRemove []string        `json:"plan_remove,omitempty"` // by board.PlannedChange.ID
	By         string          `json:"by,omitempty"`          // set by Change
	Why        string          `json:"why"`
}

// Settings returns the newest version of the settings.
func (a *Admin) Settings(ctx context.Context) (board.SettingsRecord, error) {
	return adminCall[board.SettingsRecord](ctx, a, http.MethodGet, "/admin/v1/settings", nil)
}

// SettingsHistory returns every version of the settings, with who, when and why.
func (a *Admin) SettingsHistory(ctx context.Context) ([]board.SettingsRecord, error) {
	return adminCall[[]board.SettingsRecord](ctx, a, http.MethodGet, "/admin/v1/settings/history", nil)
}

// ChangeSettings applies a patch to version base. The error wraps board.ErrConflict if base is outdated: read the
// settings again. Invalid values return a *Problem whose Detail lists them all.
func (a *Admin) ChangeSettings(ctx context.Context, base uint64, patch SettingsPatch, why string) (board.SettingsRecord, error) {
	return a.Change(ctx, SettingsChange{Base: base, Patch: &patch, Why: why})
}

// Change is like ChangeSettings, and can also edit the plan. It refuses planned changes that would be invalid when they
// are due.
func (a *Admin) Change(ctx context.Context, change SettingsChange) (board.SettingsRecord, error) {
	var out board.SettingsRecord
	change.By = a.By
	err := a.json(ctx, http.MethodPut, "/admin/v1/settings", change, &out)
	return out, wrapConflict(err)
}

// Clear starts a job that sets every tile of a rectangle to colour 0. Jobs reports its progress.
func (a *Admin) Clear(ctx context.Context, rect board.Rect, why string) (board.Job, error) {
	return adminCall[board.Job](ctx, a, http.MethodPost, "/admin/v1/clear", struct {
		Rect board.Rect `json:"rect"`
		By   string     `json:"by,omitempty"`
		Why  string     `json:"why"`
	}{rect, a.By, why})
}

// PlanClear is a dry run of Clear.
func (a *Admin) PlanClear(ctx context.Context, rect board.Rect) (board.RollbackPlan, error) {
	return adminCall[board.RollbackPlan](ctx, a, http.MethodPost, "/admin/v1/clear", struct {
		Rect   board.Rect `json:"rect"`
		DryRun bool       `json:"dry_run"`
		By     string     `json:"by,omitempty"`
	}{rect, true, a.By})
}

// Cluster returns the nodes of the board as this node sees them.
func (a *Admin) Cluster(ctx context.Context) (board.ClusterReport, error) {
	return adminCall[board.ClusterReport](ctx, a, http.MethodGet, "/admin/v1/cluster", nil)
}

// DrainNode asks the node to hand over what it owns, close its sessions and exit. It returns at once.
func (a *Admin) DrainNode(ctx context.Context) error {
	return a.json(ctx, http.MethodPost, "/admin/v1/cluster/drain", struct{}{}, &struct{}{})
}

// Backup returns an archive of the board as it is now; the caller closes it. An archive without its checksums is
// truncated. There is no timeout other than ctx.
func (a *Admin) Backup(ctx context.Context) (io.ReadCloser, error) {
	query := url.Values{}
	if a.By != "" {
		query.Set("by", a.By)
	}
	resp, err := a.withoutTimeout().do(ctx, http.MethodPost, "/admin/v1/backup?"+query.Encode(), a.header(), nil)
	if err != nil {
		return nil, err
	}
	return resp.Body, nil
}

// Reset replaces the board with an empty one that has a new epoch and the same settings, and restarts the node. epoch
// must be the current one, as Status returns it.
func (a *Admin) Reset(ctx context.Context, epoch, why string) error {
	return a.json(ctx, http.MethodPost, "/admin/v1/reset", struct {
		Epoch string `json:"epoch"`
		By    string `json:"by,omitempty"`
		Why   string `json:"why"`
	}{epoch, a.By, why}, nil)
}

// RollbackRequest selects what to revert: placements since a time, by user, rectangle or both, or the writes of a job.
type RollbackRequest struct {
	User    board.UserID   `json:"user,omitempty"`
	Rect    *board.Rect    `json:"rect,omitempty"`
	SinceMs int64          `json:"since_ms,omitempty"` // Unix milliseconds
	Undo    string         `json:"undo,omitempty"`     // the ID of a job to revert; excludes the other selectors
	Why     string         `json:"why"`
	Users   board.UserList `json:"users,omitempty"`    // in addition to User; at most board.JobUsersMax
	UntilMs int64          `json:"until_ms,omitempty"` // keep the placements after this time
}

// RollbackPlan is what a rollback would do, with a picture of the result. PNG is empty if the rectangle is too large.
type RollbackPlan struct {
	board.RollbackPlan
	PNG []byte `json:"png"`
}

type rollbackBody struct {
	RollbackRequest
	DryRun bool   `json:"dry_run"`
	By     string `json:"by,omitempty"`
}

// PlanRollback is a dry run of Rollback.
func (a *Admin) PlanRollback(ctx context.Context, r RollbackRequest) (RollbackPlan, error) {
	return adminCall[RollbackPlan](ctx, a, http.MethodPost, "/admin/v1/rollback", rollbackBody{r, true, a.By})
}

// Rollback starts a job that restores tiles to their earlier colours. It keeps tiles that somebody else has painted
// since.
func (a *Admin) Rollback(ctx context.Context, r RollbackRequest) (board.Job, error) {
	return adminCall[board.Job](ctx, a, http.MethodPost, "/admin/v1/rollback", rollbackBody{r, false, a.By})
}

// Jobs returns running and recently finished jobs.
func (a *Admin) Jobs(ctx context.Context) ([]board.Job, error) {
	return adminCall[[]board.Job](ctx, a, http.MethodGet, "/admin/v1/jobs", nil)
}

// Status returns the node's status.
func (a *Admin) Status(ctx context.Context) (board.Status, error) {
	return adminCall[board.Status](ctx, a, http.MethodGet, "/admin/v1/status", nil)
}

// verifyLineBytesMax bounds a line of the response to Verify: a report keeps at most 100 violations.
const verifyLineBytesMax = 1 << 20

// Verify has the node replay its journals and check the invariants I1-I6. If progress is not nil, it is called with the
// blocks done. There is no timeout other than ctx.
func (a *Admin) Verify(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error) {
	resp, err := a.withoutTimeout().do(ctx, http.MethodPost, "/admin/v1/verify", a.header(), nil)
	if err != nil {
		return board.VerifyReport{}, err
	}
	defer resp.Body.Close()
	lines := bufio.NewScanner(resp.Body)
	lines.Buffer(nil, verifyLineBytesMax)
	for lines.Scan() {
		if len(lines.Bytes()) == 0 {
			continue
		}
		var line struct {
			Done   int                 `json:"done"`
			Total  int                 `json:"total"`
			Report *board.VerifyReport `json:"report"`
			Error  string              `json:"error"`
		}
		if err := json.Unmarshal(lines.Bytes(), &line); err != nil {
			return board.VerifyReport{}, fmt.Errorf("client: verify: %w", err)
		}
		switch {
		case line.Error != "":
			return board.VerifyReport{}, errors.New("client: verify: " + line.Error)
		case line.Report != nil:
			// Read to the end: the node allows the next verify only after this response is complete.
			_, err := io.Copy(io.Discard, resp.Body)
			return *line.Report, err
		case progress != nil:
			progress(line.Done, line.Total)
		}
	}
	if err := lines.Err(); err != nil {
		return board.VerifyReport{}, fmt.Errorf("client: verify: %w", err)
	}
	return board.VerifyReport{}, errors.New("client: verify: the response ended without a report")
}

func (a *Admin) header() http.Header { return http.Header{"Authorization": {"Bearer " + a.Token}} }

func (a *Admin) api() *API {
	return &API{URL: a.URL, HTTPClient: cmp.Or(a.HTTPClient, sharedHTTP)}
}

// withoutTimeout returns an API whose HTTP client has no timeout.
func (a *Admin) withoutTimeout() *API {
	api := a.api()
	hc := *api.HTTPClient
	hc.Timeout = 0
	api.HTTPClient = &hc
	return api
}

// adminCall sends in as JSON, unless it is nil, and decodes the response as a T.
func adminCall[T any](ctx context.Context, a *Admin, method, path string, in any) (T, error) {
	var out T
	err := a.json(ctx, method, path, in, &out)
	return out, err
}

func (a *Admin) json(ctx context.Context, method, path string, in, out any) error {
	return a.api().json(ctx, method, path, a.header(), in, out)
}
