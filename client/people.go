package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/placed-board/placed/board"
)

// PeoplePage is one page of the people who own a name.
type PeoplePage struct {
	People []Invitation `json:"people"`
	Next   string       `json:"next,omitempty"` // for the next call; "" on the last page
}

// People returns a page of the people whose name contains search. page is "" or the Next of the page before.
// On a large board, a page may be empty although another follows.
func (a *Admin) People(ctx context.Context, search, page string) (PeoplePage, error) {
	return adminCall[PeoplePage](ctx, a, http.MethodGet, "/admin/v1/people?"+url.Values{"search": {search}, "page": {page}}.Encode(), nil)
}

// PersonChanged has a player's name after a rename or an erasure.
type PersonChanged struct {
	User        board.UserID `json:"user"`
	DisplayName board.Name   `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	NameStays   bool         `json:"name_stays,omitempty"`   // the erasure has only hidden a name: the store and its backups keep it
}

type personRequest struct {
	User string `json:"user"`
	Name string `json:"name,omitempty"`
	By   string `json:"by,omitempty"`
	Why  string `json:"why"`
}

// Rename gives a player another name. They keep their link, tiles, cooldown and ban.
func (a *Admin) Rename(ctx context.Context, user, name, why string) (PersonChanged, error) {
	return adminCall[PersonChanged](ctx, a, http.MethodPost, "/admin/v1/people/rename", personRequest{user, name, a.By, why})
}

// Erase erases a player. Their tiles stay, under the name that it returns. This cannot be undone.
func (a *Admin) Erase(ctx context.Context, user, why string) (PersonChanged, error) {
	return adminCall[PersonChanged](ctx, a, http.MethodPost, "/admin/v1/people/erase", personRequest{User: user, By: a.By, Why: why})
}

// ReplaceLink gives a player a new link. The old one stops working, and its devices are signed out.
// On a board without links, it lets a player in again whom RevokeInvites has signed out.
func (a *Admin) ReplaceLink(ctx context.Context, user, why string) (Invitation, error) {
	return adminCall[Invitation](ctx, a, http.MethodPost, "/admin/v1/people/link", personRequest{User: user, By: a.By, Why: why})
}
