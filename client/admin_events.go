package client

import (
	"context"
	"fmt"
	"net/http"

	"github.com/placed-board/placed/board"
)

// FinishedEvents returns the events before the current one, oldest first. So the current event's number is their count plus one.
func (a *Admin) FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error) {
	return adminCall[[]board.FinishedEvent](ctx, a, http.MethodGet, "/admin/v1/finished-events", nil)
}

// NextEvent ends the current event. ends must be that event's number. It closes the board, and returns the job that clears it.
func (a *Admin) NextEvent(ctx context.Context, ends int, why string) (board.Job, error) {
	return adminCall[board.Job](ctx, a, http.MethodPost, "/admin/v1/next-event", map[string]any{"ends": ends, "by": a.By, "why": why})
}

// CorrectEvent changes a finished event's title, hides the event, or shows it again. It returns the event as it is then.
func (a *Admin) CorrectEvent(ctx context.Context, number int, change board.EventCorrection, why string) (board.FinishedEvent, error) {
	body := struct {
		board.EventCorrection
		By  string `json:"by,omitempty"`
		Why string `json:"why"`
	}{change, a.By, why}
	return adminCall[board.FinishedEvent](ctx, a, http.MethodPost, fmt.Sprintf("/admin/v1/finished-events/%d", number), body)
}
