package client

import (
	"context"
	"net/http"

	"github.com/placed-board/placed/board"
)

// Moderators returns everybody who has a role.
func (a *Admin) Moderators(ctx context.Context) ([]Invitation, error) {
	var out []Invitation
	err := a.json(ctx, http.MethodGet, "/admin/v1/moderators", nil, &out)
	return out, err
}

// SetRole gives a name a role or removes it, and returns the name's entry with its personal link. It ignores r.By and uses a.By.
func (a *Admin) SetRole(ctx context.Context, r board.RoleRequest) (Invitation, error) {
	var out Invitation
	r.By = a.By
	err := a.json(ctx, http.MethodPost, "/admin/v1/moderators", r, &out)
	return out, err
}

// Room is what newcomers need to join.
type Room struct {
	Code string `json:"code"` // "" if they need none
	Link string `json:"link"` // the page, with the code
}

// Room returns the current room code.
func (a *Admin) Room(ctx context.Context) (Room, error) {
	var out Room
	err := a.json(ctx, http.MethodGet, "/admin/v1/room", nil, &out)
	return out, err
}

// SetRoom makes a new room code, or turns it off.
func (a *Admin) SetRoom(ctx context.Context, on bool, why string) (Room, error) {
	var out Room
	err := a.json(ctx, http.MethodPost, "/admin/v1/room", map[string]any{"on": on, "by": a.By, "why": why}, &out)
	return out, err
}
