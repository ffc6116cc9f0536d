package client

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
)

// StampRequest describes a picture to put on the board. The node gives each tile the nearest colour, and leaves transparent ones as they are.
type StampRequest struct {
	Picture []byte `json:"picture"` // a PNG, JPEG, GIF or WebP file of at most board.PictureBytesMax
	X       int    `json:"x"`       // of the top left corner
	Y       int    `json:"y"`
	Width   int    `json:"width,omitempty"`   // in tiles; 0: one tile per pixel
	Protect bool   `json:"protect,omitempty"` // protect the picture's rectangle first
	Why     string `json:"why"`
}

// StampPlan is what a stamp would do, with a picture of the result.
type StampPlan struct {
	RollbackPlan
	OffPalette int `json:"off_palette"` // tiles that get the nearest colour instead of their own
}

type stampBody struct {
	StampRequest
	DryRun bool   `json:"dry_run"`
	By     string `json:"by,omitempty"`
}

// PlanStamp is a dry run of Stamp.
func (a *Admin) PlanStamp(ctx context.Context, r StampRequest) (StampPlan, error) {
	return adminCall[StampPlan](ctx, a, http.MethodPost, "/admin/v1/stamp", stampBody{r, true, a.By})
}

// Stamp starts a job that puts a picture on the board. Jobs reports its progress, and Rollback can undo it.
func (a *Admin) Stamp(ctx context.Context, r StampRequest) (board.Job, error) {
	return adminCall[board.Job](ctx, a, http.MethodPost, "/admin/v1/stamp", stampBody{r, false, a.By})
}
