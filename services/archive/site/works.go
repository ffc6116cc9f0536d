package site

import (
	"context"
	"errors"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/people/groups/artwork"
	"github.com/placed-board/placed/store"
)

// Groups is what the pages need from package services/people/groups, which documents the methods.
type Groups interface {
	TemplatesAt(ctx context.Context, closedMs int64) ([]artwork.Version, map[board.UserID]board.GroupID, error)
	TemplatePicture(board.Template) (*board.Picture, error)
	ListedNames(context.Context, []artwork.Version) ([]board.Name, error)
}

// work is a version of a template that its group has painted, at least in some frames of an event.
type work struct {
	Version     artwork.Version
	First, Last int        // the first and the last of these frames
	Best        int        // the last one in which it was most complete
	Tiles       int        // how many tiles it had in that frame; 0 if it never was a work
	Outline     board.Rect // encloses these tiles
	Painters    int        // how many players had painted these tiles

	onBoard bool
	// changesNeeded is how many of the group's tiles in the template must change before it can be a work.
	// So a template that its followers do not paint is never compared with the board.
	changesNeeded int
}

// groupIndex is a group's index in workFinder.byGroup. 0 stands for no group.
type groupIndex uint16

// workFinder finds the works in a replay of an event.
// A tile belongs to the group of the player who gave it its colour.
// As in the rankings, repeating a colour does not change the owner.
type workFinder struct {
	groups  Groups
	picture *history.Picture
	palette []board.PaletteEntry

	byGroup   [][]work // each version of each template, even if it is not a work yet
	following map[board.UserID]groupIndex
	owners    map[board.ChunkID]*[board.ChunkSize * board.ChunkSize]groupIndex
	painters  tilePainters
	changed   map[board.ChunkID]bool // since the last frame
}

// newWorkFinder returns a finder for the templates and followers at an event's closing. The replay updates the picture.
func newWorkFinder(
	ctx context.Context, groups Groups, closedMs int64, picture *history.Picture, palette []board.PaletteEntry,
) (*workFinder, error) {
	versions, following, err := groups.TemplatesAt(ctx, closedMs)
	f := &workFinder{
		groups: groups, picture: picture, palette: palette, byGroup: [][]work{nil},
		following: map[board.UserID]groupIndex{}, changed: map[board.ChunkID]bool{},
		owners: map[board.ChunkID]*[board.ChunkSize * board.ChunkSize]groupIndex{}, painters: tilePainters{},
	}
	indexOf := map[board.GroupID]groupIndex{}
	for _, version := range versions {
		if indexOf[version.Group] == 0 && len(f.byGroup) <= math.MaxUint16 {
			indexOf[version.Group], f.byGroup = groupIndex(len(f.byGroup)), append(f.byGroup, nil)
		}
		if g := indexOf[version.Group]; g != 0 {
			f.byGroup[g] = append(f.byGroup[g], work{Version: version, changesNeeded: 1})
			f.painters.watch(version.Template.Intersect(picture.Rect))
		}
	}
	for user, group := range following {
		f.following[user] = indexOf[group]
	}
	return f, err
}

// place updates a tile's owner. Call it before painting the placement into the picture.
// player is "" unless a player has made it during the event.
func (f *workFinder) place(p *board.Placement, player board.UserID) {
	at, owner, owners := p.Point(), f.following[player], f.owners[p.Chunk]
	if f.picture.At(at) == p.Colour {
		return
	}
	f.changed[p.Chunk] = true
	f.painters.set(at, player)
	if owner == 0 && owners == nil {
		return
	}
	if owners == nil {
		owners = new([board.ChunkSize * board.ChunkSize]groupIndex)
		f.owners[p.Chunk] = owners
	}
	for _, g := range []groupIndex{owners[p.Tile], owner} {
		for i := range f.byGroup[g] {
			if w := &f.byGroup[g][i]; w.Version.Template.Contains(at) {
				w.changesNeeded--
			}
		}
	}
	owners[p.Tile] = owner
}

// inspect records which templates are works in this frame. The picture must show the frame.
func (f *workFinder) inspect(ctx context.Context, frame int) error {
	for g, works := range f.byGroup {
		for i := range works {
			w := &works[i]
			if w.changesNeeded <= 0 && f.changedIn(w.Version.Template.Rect) {
				if err := errors.Join(ctx.Err(), f.compare(w, groupIndex(g), frame)); err != nil {
					return err
				}
			}
			if w.onBoard {
				w.Last = frame
			}
		}
	}
	clear(f.changed)
	return nil
}

// changedIn reports whether a chunk that overlaps a rectangle has changed since the last frame.
func (f *workFinder) changedIn(r board.Rect) bool {
	for chunk := range chunksOf(r.Intersect(f.picture.Rect)) {
		if f.changed[chunk] {
			return true
		}
	}
	return false
}

// compare compares a template with the picture, and updates the work.
func (f *workFinder) compare(w *work, g groupIndex, frame int) error {
	wanted, err := f.groups.TemplatePicture(w.Version.Template)
	if errors.Is(err, store.ErrNotFound) { // one lost picture must not fail the whole page
		w.changesNeeded = math.MaxInt
		return nil
	} else if err != nil {
		return err
	}
	art := artwork.Artwork{Rect: w.Version.Template.Rect, Picture: wanted, Palette: f.palette}
	byFollower := func(at board.Point) bool {
		owners := f.owners[at.Chunk()]
		return owners != nil && owners[at.Tile()] == g
	}
	progress := art.Progress(f.picture.At, byFollower)
	part := progress.Work()
	w.changesNeeded = progress.FollowersLack()
	w.onBoard = part.Tiles > 0
	if w.onBoard && w.Tiles == 0 {
		w.First = frame
	}
	if w.onBoard && part.Tiles >= w.Tiles {
		w.Best, w.Tiles, w.Outline = frame, part.Tiles, part.Outline
		withHelpers := part == progress.Right
		w.Painters = f.painters.count(part.Outline, func(at board.Point) bool {
			colour, wanted := art.Wants(at)
			isRight := wanted && colour != 0 && colour == f.picture.At(at)
			return isRight && (withHelpers || byFollower(at))
		})
	}
	return nil
}

// works returns the versions that were works in some frame, in the order of Groups.TemplatesAt.
func (f *workFinder) works() []work {
	return slices.DeleteFunc(slices.Concat(f.byGroup...), func(w work) bool { return w.Tiles == 0 })
}
