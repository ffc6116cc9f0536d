package transport

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/artwork"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/problem"
)

// This file has what everybody sees of the listed groups: the directory, and the group in a tile's details.

// Bounds of the directory. A page compares one template of each of its groups with the board.
const (
	directoryPageSize = 12
	directoryPagesMax = 10_000 // a later page gets 400
	searchBytesMax    = 200    // a longer search gets 400
	directoryQueueMax = 32     // pages that may wait for the one being computed; further requests get "busy"
)

// getDirectory answers GET /api/v1/directory?search=TEXT&page=N.
func (s *Server) getDirectory(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "search", "page")
	if err != nil {
		return err
	}
	search := query["search"]
	page, ok := parseCanonicalInt(cmp.Or(query["page"], "1"))
	switch {
	case !ok || page < 1 || page > directoryPagesMax:
		return problem.New(problem.BadRequest, fmt.Sprintf("page is a whole number from 1 to %d", directoryPagesMax))
	case len(search) > searchBytesMax:
		return problem.New(problem.BadRequest, fmt.Sprintf("search has at most %d bytes", searchBytesMax))
	case s.deps.Board.Settings().GroupsOff:
		return problem.New(problem.GroupsOff, "")
	}
	compute := func(ctx context.Context) (slowResponse, error) {
		directory, err := s.readDirectory(ctx, search, page)
		if err != nil {
			return slowResponse{}, groups.Problem(err)
		}
		body, err := json.Marshal(directory)
		return slowResponse{body: body}, err
	}
	return s.serveSlow(w, r, &s.directory, slowKey{what: search, at: int64(page)}, "application/json", compute)
}

// readDirectory returns one page of the listed groups whose names contain a text. While memory is short, it computes only the
// first page, without a search.
func (s *Server) readDirectory(ctx context.Context, search string, page int) (board.Directory, error) {
	if search != "" || page > 1 {
		if err := s.checkMemory(); err != nil {
			return board.Directory{}, err
		}
	}
	matches := names.Search(search)
	all, err := s.deps.Groups.List(ctx, func(g *board.Group) bool { return g.Listed && matches(string(g.Name)) })
	if err != nil {
		return board.Directory{}, err
	}
	pages := (len(all) + directoryPageSize - 1) / directoryPageSize
	directory := board.Directory{Groups: []board.ListedGroup{}, Pages: pages}
	for _, g := range all[min((page-1)*directoryPageSize, len(all)):min(page*directoryPageSize, len(all))] {
		listed := board.ListedGroup{GroupLabel: board.GroupLabel{ID: g.ID, Name: g.Name}, Followers: g.Followers}
		if templates := s.deps.Groups.Known(g.ID).Templates; len(templates) > 0 {
			newest := templates[len(templates)-1]
			switch listed.Percent, err = s.percentPainted(ctx, g.ID, newest); {
			case err == nil:
				listed.Template = &newest
			case !errors.Is(err, board.ErrNoGroup): // ErrNoGroup means that the template was just deleted
				return board.Directory{}, err
			}
		}
		directory.Groups = append(directory.Groups, listed)
	}
	return directory, nil
}

// percentPainted returns how much of a template is right on the board.
func (s *Server) percentPainted(ctx context.Context, id board.GroupID, t board.Template) (int, error) {
	if !s.deps.Board.Loaded() {
		return 0, errNotLoaded
	}
	settings := s.deps.Board.Settings()
	art, err := s.artworkOf(ctx, id, t)
	area := t.Intersect(settings.Shown())
	if err != nil || !area.Valid() {
		return 0, err
	}
	chunks := map[board.ChunkID]*board.Tiles{}
	err = s.deps.Board.EachChunk(ctx, area, func(c board.PastChunk) { chunks[c.Chunk] = c.Tiles })
	return art.Percent(area, func(at board.Point) board.Colour {
		if tiles := chunks[at.Chunk()]; tiles != nil {
			return tiles[at.Tile()]
		}
		return 0
	}), err
}

// artworkOf reads the picture of a group's template. The error is board.ErrNoGroup if the group no longer has it.
func (s *Server) artworkOf(ctx context.Context, id board.GroupID, t board.Template) (artwork.Artwork, error) {
	encoded, _, err := s.deps.Groups.Picture(ctx, id, t.Picture)
	if err != nil {
		return artwork.Artwork{}, err
	}
	picture, err := board.DecodePicture(encoded, t.Width, t.Height)
	if err != nil {
		return artwork.Artwork{}, problem.Bug(err)
	}
	return artwork.Artwork{Rect: t.Rect, Picture: picture, Palette: s.deps.Board.Settings().Palette}, nil
}

// groupOfTile returns the listed group that the tile's painter follows, if its picture has the tile in this colour.
// So a group gets no credit for what others have painted. It also returns nil if it cannot read the picture.
func (s *Server) groupOfTile(ctx context.Context, details *board.TileDetails) *board.GroupLabel {
	placement, ok := details.ByPlayer()
	if !ok || s.deps.Board.Settings().GroupsOff {
		return nil
	}
	followed, _ := s.deps.Groups.Versions(placement.User, "")
	g, at := s.deps.Groups.Known(followed.ID), board.Point{X: details.X, Y: details.Y}
	if !g.Listed {
		return nil
	}
	for _, t := range slices.Backward(g.Templates) { // where they overlap, the later one wins
		if !t.Contains(at) {
			continue
		}
		art, err := s.artworkOf(ctx, g.ID, t)
		if err != nil {
			return nil
		}
		switch colour, wanted := art.Wants(at); {
		case wanted && colour == details.Colour:
			return &board.GroupLabel{ID: g.ID, Name: g.Name}
		case wanted:
			return nil
		}
	}
	return nil
}
