package client

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
)

// Report tells the moderators about the player who painted a tile.
// reason is "picture", "text", "bot" or "other", and text may be empty.
// A user may send five reports an hour. If no player painted the tile, the error is a *Problem with the code "refused".
func (a *API) Report(ctx context.Context, at board.Point, reason, text string) error {
	return a.json(ctx, http.MethodPost, "/api/v1/reports", nil, struct {
		X      int    `json:"x"`
		Y      int    `json:"y"`
		Reason string `json:"reason"`
		Text   string `json:"text,omitempty"`
	}{at.X, at.Y, reason, text}, nil)
}
