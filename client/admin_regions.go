package client

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
)

// Regions returns every region of the board, row by row.
func (a *Admin) Regions(ctx context.Context) ([]board.RegionReport, error) {
	return adminCall[[]board.RegionReport](ctx, a, http.MethodGet, "/admin/v1/regions", nil)
}

// ChangeRegions splits, merges or moves regions, and returns the settings with the new layout.
func (a *Admin) ChangeRegions(ctx context.Context, change board.RegionChange, why string) (board.SettingsRecord, error) {
	record, err := adminCall[board.SettingsRecord](ctx, a, http.MethodPost, "/admin/v1/regions", struct {
		board.RegionChange
		By  string `json:"by,omitempty"`
		Why string `json:"why"`
	}{change, a.By, why})
	return record, wrapConflict(err)
}

// PlanBalance returns the plan that would even out the load of the cluster now. It changes nothing.
func (a *Admin) PlanBalance(ctx context.Context) (board.BalancePlan, error) {
	return adminCall[board.BalancePlan](ctx, a, http.MethodGet, "/admin/v1/cluster/balance", nil)
}

// Balance carries out a plan of PlanBalance. The error wraps board.ErrConflict if the settings have changed since.
// The sessions reconnect after Balance has returned.
func (a *Admin) Balance(ctx context.Context, plan board.BalancePlan, why string) error {
	return wrapConflict(a.json(ctx, http.MethodPost, "/admin/v1/cluster/balance", struct {
		Plan board.BalancePlan `json:"plan"`
		By   string            `json:"by,omitempty"`
		Why  string            `json:"why"`
	}{plan, a.By, why}, nil))
}
