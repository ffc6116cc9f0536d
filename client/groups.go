package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/placed-board/placed/board"
)

// pictureBytesMax is the size of the largest picture of a template. No more is read.
const pictureBytesMax = board.TemplateTilesMax + 3*board.PaletteMax

func groupPath(id board.GroupID) string { return "/api/v1/groups/" + url.PathEscape(string(id)) }

// FoundGroup founds a group, which the user then edits and follows. The user needs a name and some placed tiles.
func (a *API) FoundGroup(ctx context.Context, name string) (board.Group, error) {
	var out board.Group
	err := a.json(ctx, http.MethodPost, "/api/v1/groups", nil, map[string]string{"name": name}, &out)
	return out, err
}

// SetGroupListed lets the founder put a group into the directory, or take it out.
func (a *API) SetGroupListed(ctx context.Context, id board.GroupID, listed bool) (board.Group, error) {
	var out board.Group
	err := a.json(ctx, http.MethodPut, groupPath(id)+"/listed", nil, map[string]bool{"listed": listed}, &out)
	return out, err
}

// Directory returns a page of the listed groups whose names contain a text. The first page is 1.
func (a *API) Directory(ctx context.Context, search string, page int) (board.Directory, error) {
	return getJSON[board.Directory](ctx, a, fmt.Sprintf("/api/v1/directory?search=%s&page=%d", url.QueryEscape(search), page))
}

// PutTemplate adds a template to a group, or changes it. If another editor was first, the error is a *Problem with the code "edit_conflict".
func (a *API) PutTemplate(ctx context.Context, id board.GroupID, template string, edit board.TemplateEdit) (board.Group, error) {
	var out board.Group
	err := a.json(ctx, http.MethodPut, groupPath(id)+"/templates/"+url.PathEscape(template), nil, edit, &out)
	return out, err
}

// Follow makes the user follow a group instead of their current one. An empty ID leaves. Hooks.OnGroups tells of the group's edits.
func (a *API) Follow(ctx context.Context, id board.GroupID) error {
	return a.json(ctx, http.MethodPut, "/api/v1/me/group", nil, map[string]board.GroupID{"group": id}, nil)
}

// Group returns a group. Pass what Hooks.OnGroups has named, or version 0 for any.
func (a *API) Group(ctx context.Context, g board.GroupVersion) (board.Group, error) {
	return getJSON[board.Group](ctx, a, fmt.Sprintf("%s?version=%d", groupPath(g.ID), g.Version))
}

// GroupTiles fetches the pictures of a group's templates, and returns the colour that each tile should have.
// It leaves out the tiles that the board does not show, and those whose colour has changed in the palette.
func (a *API) GroupTiles(ctx context.Context, g *board.Group, settings *board.Settings) (map[board.Point]board.Colour, error) {
	tiles := map[board.Point]board.Colour{}
	for _, t := range g.Templates {
		picture, err := a.templatePicture(ctx, g.ID, &t)
		if err != nil {
			return nil, fmt.Errorf("client: read the template %q: %w", t.Title, err)
		}
		for i := range picture.Tiles {
			at := board.Point{X: t.X + i%t.Width, Y: t.Y + i/t.Width}
			if colour, ok := picture.Colour(i, settings.Palette); ok && settings.Shown().Contains(at) {
				tiles[at] = colour
			}
		}
	}
	return tiles, nil
}

func (a *API) templatePicture(ctx context.Context, id board.GroupID, t *board.Template) (*board.Picture, error) {
	resp, err := a.read(ctx, groupPath(id)+"/pictures/"+url.PathEscape(t.Picture), http.Header{})
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, pictureBytesMax))
	if err != nil {
		return nil, err
	}
	return board.DecodePicture(body, t.Width, t.Height)
}

// Reserve asks which of some tiles to place now, so that the group's other followers get different ones.
// Choose up to board.ReserveCandidatesMax of them at random. After an error, place any.
func (a *API) Reserve(ctx context.Context, id board.GroupID, candidates []board.Point) (board.Reservation, error) {
	var tiles []map[string]int
	for _, at := range candidates {
		tiles = append(tiles, map[string]int{"x": at.X, "y": at.Y})
	}
	var out board.Reservation
	err := a.json(ctx, http.MethodPost, groupPath(id)+"/reservations", nil, map[string]any{"tiles": tiles}, &out)
	return out, err
}

// Groups returns the largest groups. If search is not empty, it returns only those with this ID, or with this text in their name.
func (a *Admin) Groups(ctx context.Context, search string) ([]board.GroupSummary, error) {
	return adminCall[[]board.GroupSummary](ctx, a, http.MethodGet, "/admin/v1/groups?"+url.Values{"search": {search}}.Encode(), nil)
}

// RemoveGroup removes a group. RestoreGroup undoes that.
func (a *Admin) RemoveGroup(ctx context.Context, id board.GroupID, why string) error {
	return a.json(ctx, http.MethodDelete, adminGroupPath(id)+a.authorQuery(why), nil, nil)
}

// GroupDetails returns a group with the authors of its name and templates.
func (a *Admin) GroupDetails(ctx context.Context, id board.GroupID) (board.GroupDetails, error) {
	return adminCall[board.GroupDetails](ctx, a, http.MethodGet, adminGroupPath(id), nil)
}

// RestoreGroup undoes the removal of a group. Its followers return, unless they have left or follow another group now.
func (a *Admin) RestoreGroup(ctx context.Context, id board.GroupID, why string) error {
	return a.json(ctx, http.MethodPost, adminGroupPath(id)+"/restore", map[string]string{"by": a.By, "why": why}, nil)
}

// RenameGroup gives a group another name.
func (a *Admin) RenameGroup(ctx context.Context, id board.GroupID, name, why string) error {
	return a.json(ctx, http.MethodPut, adminGroupPath(id)+"/name", map[string]string{"name": name, "by": a.By, "why": why}, nil)
}

// HandOverGroup makes a player the founder of a group. They must edit or follow it, have a name, and not be banned.
func (a *Admin) HandOverGroup(ctx context.Context, id board.GroupID, user, why string) error {
	body := map[string]string{"user": user, "by": a.By, "why": why}
	return a.json(ctx, http.MethodPut, adminGroupPath(id)+"/founder", body, nil)
}

// DeleteTemplate deletes one of a group's templates.
func (a *Admin) DeleteTemplate(ctx context.Context, id board.GroupID, template, why string) error {
	return a.json(ctx, http.MethodDelete, adminGroupPath(id)+"/templates/"+url.PathEscape(template)+a.authorQuery(why), nil, nil)
}

func adminGroupPath(id board.GroupID) string { return "/admin/v1/groups/" + url.PathEscape(string(id)) }

func (a *Admin) authorQuery(why string) string {
	return "?" + url.Values{"by": {a.By}, "why": {why}}.Encode()
}
