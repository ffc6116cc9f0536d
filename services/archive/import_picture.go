package archive

import (
	"errors"

	"github.com/placed-board/placed/board"
)

// readPicture puts the picture's tiles into the sorter, as placements at one time. It leaves out colour 0, which a new board has already.
func (im *importer) readPicture(atMs int64) error {
	picture, s := im.config.Picture, &im.config.Settings
	im.layout = Layout{Width: s.Width, Height: s.Height, Palette: s.Palette}
	im.users = []board.UserID{board.PictureUser}
	im.report.FirstMs, im.report.LastMs = atMs, atMs
	var err error
	// Going block by block keeps the commits full, because the loader starts a new commit whenever a user returns to a block.
	for y := 0; y < picture.Rect.Height; y += board.BlockSize {
		for x := 0; x < picture.Rect.Width; x += board.BlockSize {
			picture.Each(board.Point{X: x, Y: y}.Block().Rect(), func(at board.Point, colour board.Colour) {
				if colour != 0 && err == nil {
					err = im.sorter.add(newRecord(atMs, uint64(im.sorter.count), at, colour, 0))
				}
			})
		}
	}
	if err == nil && im.sorter.count == 0 {
		return errors.New("the picture is blank in this palette: choose another picture or palette")
	}
	return err
}
