package client

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"

	"github.com/placed-board/placed/board"
)

// Painters returns who has painted in a rectangle since a time in Unix milliseconds; 0 means since the beginning.
func (a *Admin) Painters(ctx context.Context, r board.Rect, sinceMs int64) (board.Painters, error) {
	path := fmt.Sprintf("/admin/v1/painters?rect=%s&since=%d", board.FormatRect(r), sinceMs)
	return adminCall[board.Painters](ctx, a, http.MethodGet, path, nil)
}

// Reports returns players' open reports and then the latest handled ones, each newest first.
func (a *Admin) Reports(ctx context.Context) ([]board.Report, error) {
	return adminCall[[]board.Report](ctx, a, http.MethodGet, "/admin/v1/reports", nil)
}

// SettleReport closes an open report as settled or dismissed.
func (a *Admin) SettleReport(ctx context.Context, id string, state board.ReportState) (board.Report, error) {
	return adminCall[board.Report](ctx, a, http.MethodPost, "/admin/v1/reports/"+url.PathEscape(id), map[string]any{"state": state, "by": a.By})
}

// Moderators returns everybody who has a role.
func (a *Admin) Moderators(ctx context.Context) ([]Invitation, error) {
	return adminCall[[]Invitation](ctx, a, http.MethodGet, "/admin/v1/moderators", nil)
}

// SetRole gives a name a role or removes it, and returns the name's entry with its personal link. It ignores r.By and uses a.By.
func (a *Admin) SetRole(ctx context.Context, r board.RoleRequest) (Invitation, error) {
	r.By = a.By
	return adminCall[Invitation](ctx, a, http.MethodPost, "/admin/v1/moderators", r)
}

// Room is what newcomers need to join.
type Room struct {
	Code string `json:"code"` // "" if they need none
	Link string `json:"link"` // the page, with the code
}

// Room returns the current room code.
func (a *Admin) Room(ctx context.Context) (Room, error) {
	return adminCall[Room](ctx, a, http.MethodGet, "/admin/v1/room", nil)
}

// SetRoom makes a new room code, or turns it off.
func (a *Admin) SetRoom(ctx context.Context, on bool, why string) (Room, error) {
	return adminCall[Room](ctx, a, http.MethodPost, "/admin/v1/room", map[string]any{"on": on, "by": a.By, "why": why})
}

// BanRequest says whom to ban, until when and why.
type BanRequest struct {
	User    board.UserID `json:"user"`
	UntilMs int64        `json:"until_ms"`         // Unix milliseconds; board.BannedForever has no end
	Why     string       `json:"why"`              // the moderators' own note
	Reason  string       `json:"reason,omitempty"` // what the banned user reads
	Unseen  bool         `json:"unseen,omitempty"` // allow a user that the board has never seen; without it, that is refused
}

// BanUser stops a user from placing, and returns the user's full name. Pending placements still reach the board. An
// anonymous user's short name, such as "anon xk67", works if it matches exactly one user.
func (a *Admin) BanUser(ctx context.Context, r BanRequest) (board.UserID, error) {
	var out banReply
	err := a.json(ctx, http.MethodPost, "/admin/v1/bans", struct {
		BanRequest
		By string `json:"by,omitempty"`
	}{r, a.By}, &out)
	return out.User, err
}

// Ban bans a user that the board has seen, without a reason for the user to read.
func (a *Admin) Ban(ctx context.Context, user board.UserID, untilMs int64, why string) (board.UserID, error) {
	return a.BanUser(ctx, BanRequest{User: user, UntilMs: untilMs, Why: why})
}

// BanUnseen is like Ban, but also accepts a user that the board has never seen.
func (a *Admin) BanUnseen(ctx context.Context, user board.UserID, untilMs int64, why string) (board.UserID, error) {
	return a.BanUser(ctx, BanRequest{User: user, UntilMs: untilMs, Why: why, Unseen: true})
}

// banReply is the answer to a ban, and to lifting one.
type banReply struct {
	User board.UserID `json:"user"`
}

// Unban lifts a ban. It accepts the same names as Ban.
func (a *Admin) Unban(ctx context.Context, user board.UserID, why string) (board.UserID, error) {
	query := url.Values{"why": {why}}
	if a.By != "" {
		query.Set("by", a.By)
	}
	var out banReply
	err := a.json(ctx, http.MethodDelete, "/admin/v1/bans/"+pathSegment(string(user))+"?"+query.Encode(), nil, &out)
	return out.User, err
}

// Bans returns the newest ban of each user, lifted and ended ones included, the newest first.
// It returns at most 10,000 bans. Use SearchBans to page through more.
func (a *Admin) Bans(ctx context.Context) ([]board.Ban, error) {
	return adminCall[[]board.Ban](ctx, a, http.MethodGet, "/admin/v1/bans", nil)
}

// BanQuery selects a page of bans. The zero BanQuery selects the same ones as Admin.Bans.
type BanQuery struct {
	Text   string // a part of the user's name, of By, of Reason or of Why, in any case
	Active bool   // leave out lifted and ended bans
	Offset int
	Limit  int // 0: 10,000
}

// SearchBans returns the bans that match, the newest first. More may follow a full page.
func (a *Admin) SearchBans(ctx context.Context, q BanQuery) ([]board.Ban, error) {
	query := url.Values{"q": {q.Text}, "offset": {strconv.Itoa(q.Offset)}}
	if q.Active {
		query.Set("active", "1")
	}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	return adminCall[[]board.Ban](ctx, a, http.MethodGet, "/admin/v1/bans?"+query.Encode(), nil)
}
