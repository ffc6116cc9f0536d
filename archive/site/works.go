package site

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/artwork"
	"github.com/placed-board/placed/store"
)

// outlinePerTileMax is how many tiles an outline may enclose for each tile of its work.
// Without it, two dots in opposite corners would put a group's name on everybody's art.
const outlinePerTileMax = 50

// Groups knows the groups of players (package people/groups, which describes the methods).
type Groups interface {
	Claims(ctx context.Context, closedMs int64) ([]artwork.Claim, map[board.UserID]board.GroupID, error)
	ClaimedPicture(board.Template) (*board.Picture, error)
	Credits(context.Context, []artwork.Claim) ([]board.Name, error)
}

// work is a claim that has reached the board in some frames of an event.
type work struct {
	Claim       artwork.Claim
	First, Last int        // the first and the last of these frames
	Best        int        // the last one in which it was most complete
	Tiles       int        // how many of its tiles the followers had in that frame; 0 if it never was a work
	Outline     board.Rect // encloses these tiles

	onBoard bool
	// patience is how many of the group's tiles must change in the template before it can be a work, or a better one.
	// So a template that nobody paints is compared with the board at most once.
	patience int
}

// team is the position of a group in workFinder.teams. 0 stands for no group.
type team uint16

// workFinder finds the works in a replay of an event.
// A tile belongs to the group of the player who gave it its colour. As in the rankings, repeating a colour takes nothing over.
type workFinder struct {
	groups  Groups
	picture *history.Picture
	palette []board.PaletteEntry

	teams     [][]work
	following map[board.UserID]team
	owners    map[board.ChunkID]*[board.ChunkSize * board.ChunkSize]team
}

// newWorkFinder returns a finder for the templates and followers at an event's closing. The replay updates the picture.
func newWorkFinder(
	ctx context.Context, groups Groups, closedMs int64, picture *history.Picture, palette []board.PaletteEntry,
) (*workFinder, error) {
	claims, following, err := groups.Claims(ctx, closedMs)
	f := &workFinder{
		groups: groups, picture: picture, palette: palette, teams: [][]work{nil},
		following: map[board.UserID]team{}, owners: map[board.ChunkID]*[board.ChunkSize * board.ChunkSize]team{},
	}
	teamOf := map[board.GroupID]team{}
	for _, claim := range claims {
		if teamOf[claim.Group] == 0 && len(f.teams) <= math.MaxUint16 {
			teamOf[claim.Group], f.teams = team(len(f.teams)), append(f.teams, nil)
		}
		if t := teamOf[claim.Group]; t != 0 {
			f.teams[t] = append(f.teams[t], work{Claim: claim, patience: 1})
		}
	}
	for user, group := range following {
		f.following[user] = teamOf[group]
	}
	return f, err
}

// place notes a placement before the picture has it. player is "" unless a player has made it during the event.
func (f *workFinder) place(p *board.Placement, player board.UserID) {
	at, owner, owners := p.Point(), f.following[player], f.owners[p.Chunk]
	if f.picture.At(at) == p.Colour || owner == 0 && owners == nil {
		return
	}
	if owners == nil {
		owners = new([board.ChunkSize * board.ChunkSize]team)
		f.owners[p.Chunk] = owners
	}
	for _, t := range []team{owners[p.Tile], owner} {
		for i := range f.teams[t] {
			if w := &f.teams[t][i]; w.Claim.Template.Contains(at) {
				w.patience--
			}
		}
	}
	owners[p.Tile] = owner
}

// inspect notes which claims are works in the picture, which is this frame.
func (f *workFinder) inspect(ctx context.Context, frame int) error {
	for t, works := range f.teams {
		for i := range works {
			w := &works[i]
			if w.patience <= 0 {
				if err := errors.Join(ctx.Err(), f.compare(w, team(t), frame)); err != nil {
					return err
				}
			}
			if w.onBoard {
				w.Last = frame
			}
		}
	}
	return nil
}

// compare compares a template with the picture.
func (f *workFinder) compare(w *work, t team, frame int) error {
	wanted, err := f.groups.ClaimedPicture(w.Claim.Template)
	if errors.Is(err, store.ErrNotFound) { // one lost picture must not cost the whole page
		w.patience = math.MaxInt
		return nil
	} else if err != nil {
		return err
	}
	var outline board.Rect
	art := artwork.Artwork{Rect: w.Claim.Template.Rect, Picture: wanted, Palette: f.palette}
	own, needed := art.Painted(func(at board.Point, colour board.Colour) bool {
		if f.picture.At(at) != colour || f.owners[at.Chunk()] == nil || f.owners[at.Chunk()][at.Tile()] != t {
			return false
		}
		outline = outline.Union(board.Rect{X: at.X, Y: at.Y, Width: 1, Height: 1})
		return true
	})
	w.patience = max(needed-own, 1)
	w.onBoard = own >= needed && outline.Width*outline.Height <= own*outlinePerTileMax
	if w.onBoard && w.Tiles == 0 {
		w.First = frame
	}
	if w.onBoard && own >= w.Tiles {
		w.Best, w.Tiles, w.Outline = frame, own, outline
	}
	return nil
}

// works returns the claims that have reached the board, in the order of Groups.Claims.
func (f *workFinder) works() []work {
	return slices.DeleteFunc(slices.Concat(f.teams...), func(w work) bool { return w.Tiles == 0 })
}
