package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/placed-board/placed/board"
)

// Painters returns who has painted in a rectangle since a time in Unix milliseconds; 0 means since the beginning.
func (a *Admin) Painters(ctx context.Context, r board.Rect, sinceMs int64) (board.Painters, error) {
	var out board.Painters
	err := a.json(ctx, http.MethodGet, fmt.Sprintf("/admin/v1/painters?rect=%d,%d,%d,%d&since=%d", r.X, r.Y, r.Width, r.Height, sinceMs), nil, &out)
	return out, err
}

// Reports returns players' open reports and then the latest handled ones, each newest first.
func (a *Admin) Reports(ctx context.Context) ([]board.Report, error) {
	var out []board.Report
	err := a.json(ctx, http.MethodGet, "/admin/v1/reports", nil, &out)
	return out, err
}

// SettleReport closes an open report as settled or dismissed.
func (a *Admin) SettleReport(ctx context.Context, id string, state board.ReportState) (board.Report, error) {
	var out board.Report
	err := a.json(ctx, http.MethodPost, "/admin/v1/reports/"+url.PathEscape(id), map[string]any{"state": state, "by": a.By}, &out)
	return out, err
}
